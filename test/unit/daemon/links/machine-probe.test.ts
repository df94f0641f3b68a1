import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { test } from "node:test";
import { mayBeBehindFirewall, probeMachine } from "../../../../src/daemon/links/machine-probe.js";
import { eventually } from "../../../lab/support/eventually.js";

test("a silent peer may be behind a firewall if its port is open, but not if it is closed", async (context) => {
  const server = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
  context.after(() => server.close());
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  assert.equal(await mayBeBehindFirewall(["127.0.0.1"], port), true);
  assert.equal(await mayBeBehindFirewall(["127.0.0.2"], port), false);
});

test("a machine that answers pings is up, even if a listener on the port drops connections", async (context) => {
  const script = `use Socket; socket S, PF_INET, SOCK_STREAM, 0; bind S, pack_sockaddr_in(0, INADDR_LOOPBACK);
    listen S, 0; syswrite STDOUT, (unpack_sockaddr_in getsockname S)[0]; <STDIN>`;
  const listener = spawn("perl", ["-e", script]);
  context.after(() => listener.kill());
  const port = Number(String(await once(listener.stdout, "data")));
  // One connection fills the backlog.
  const first = connect(port, "127.0.0.1");
  await once(first, "connect");
  first.destroy();
  const onResponse = context.mock.fn();
  probeMachine(["127.0.0.1"], port, onResponse, async () => true);
  await eventually("the machine responds", () => onResponse.mock.callCount() > 0);
});
