import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, createServer, Socket } from "node:net";
import { test } from "node:test";
import { mayBeBehindFirewall } from "../../../../src/daemon/links/machine-probe.js";

test("a silent peer may be behind a firewall if its port is open, but not if it is closed", async (context) => {
  // A busy machine could miss the time limit of the probe.
  context.mock.method(Socket.prototype, "setTimeout", () => undefined);
  const server = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
  context.after(() => server.close());
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  assert.equal(await mayBeBehindFirewall(["127.0.0.1"], port), true);
  assert.equal(await mayBeBehindFirewall(["127.0.0.2"], port), false);
});
