// Tags: computation
import assert from "node:assert/strict";
import { test } from "node:test";
import { findLocalNode } from "../../../../src/daemon/config/local-node.js";
import { parseQuorateYaml } from "../../../../src/formats/node-config/quorate-yaml.js";

test("the local node is found by the setting, else by the host name, else by an address", () => {
  for (const [setting, hostname, addresses, expected] of [
    ["node: lb2", "lb1", ["198.18.0.1"], /^lb2$/],
    ["", "lb1.example.org", ["198.18.0.2"], /^lb1$/],
    ["", "other", ["127.0.0.1", "198.19.0.2"], /^lb2$/],
    ["", "other", ["198.18.0.1", "198.18.0.2"], /^several configured nodes/],
    ["", "lb10", ["198.18.0.10"], /^no configured node/],
  ] as const) {
    const nodes =
      "nodes:\n  - { name: lb1, id: 1, addresses: [198.18.0.1, 198.19.0.1] }\n  - { name: lb2, id: 2, addresses: [198.18.0.2, 198.19.0.2] }";
    const parsed = parseQuorateYaml(`cluster: web\n${nodes}\n${setting}`, "quorate.yaml");
    assert.ok(parsed.kind === "ok", JSON.stringify(parsed));
    const result = findLocalNode(parsed.config, { hostname, addresses });
    assert.match(result.ok ? result.name : result.reason, expected);
  }
});
