import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { test } from "node:test";
import { choosePort } from "../../../src/daemon/config/previous-settings.js";
import { parseQuorateYaml } from "../../../src/formats/node-config/quorate-yaml.js";

test("an edited port takes effect only when no other node uses the previous one", async (context) => {
  const nodes = "[{ name: a, id: 1, address: 127.0.0.1 }, { name: b, id: 2, address: 127.0.0.2 }]";
  const parsed = parseQuorateYaml(`cluster: web\nnodes: ${nodes}\nport: 999\n`, "quorate.yaml");
  assert.ok(parsed.kind === "ok");
  const edited = parsed.config;
  const peer = createServer((socket) => socket.destroy()).listen(0, "127.0.0.2");
  context.after(() => peer.close());
  await once(peer, "listening");
  const previous = (peer.address() as AddressInfo).port;
  assert.equal(await choosePort(edited, "a"), 999, "a first start");
  assert.equal(await choosePort(edited, "a", previous), previous);
  await once(peer.close(), "close");
  assert.equal(await choosePort(edited, "a", previous), 999);
});
