import assert from "node:assert/strict";
import { test } from "node:test";
import { parseQuorateYaml } from "../../../../src/formats/node-config/quorate-yaml.js";
import { printQuorateYaml, withMembership } from "../../../../src/formats/node-config/quorate-yaml-printer.js";
import { membershipConfig } from "../../core/cluster/quorum/membership-configs.js";

function read(text: string) {
  const parsed = parseQuorateYaml(text, "quorate.yaml");
  assert.ok(parsed.kind === "ok", JSON.stringify(parsed));
  return parsed.config;
}

test("omits defaults from a new file, which parses back to the same settings", () => {
  const plain = {
    cluster: "web",
    tokenMs: 1000,
    port: 5405,
    linkMode: "passive",
    membership: membershipConfig("lb1 lb2 lb3"),
  } as const;
  const text = printQuorateYaml(plain);
  assert.deepEqual(text.split("\n").slice(1), [
    "",
    "cluster: web",
    "nodes:",
    "  - { name: lb1, id: 1, address: 198.18.0.1 }",
    "  - { name: lb2, id: 2, address: 198.18.0.2 }",
    "  - { name: lb3, id: 3, address: 198.18.0.3 }",
    "",
  ]);
  const membership = membershipConfig("lb1:2 lb2:0 lb3", {
    waitForAll: true,
    autoTieBreaker: { kind: "nodes", nodes: ["lb3", "lb1"] },
  });
  const special = {
    ...plain,
    tokenMs: 2500,
    port: 5500,
    linkMode: "active",
    membership,
    watchdog: { device: "/dev/watchdog" },
  } as const;
  const { cluster, tokenMs, port, linkMode, membership: found, watchdog } = read(printQuorateYaml(special));
  assert.deepEqual({ cluster, tokenMs, port, linkMode, membership: found, watchdog }, special);
});

test("updating the membership preserves other settings and comments", () => {
  const before = [
    "# ours",
    "cluster: web # not the other one",
    "nodes:",
    "  - name: lb1",
    "    id: 1",
    "    address: 198.18.0.1",
    "quorum: { two_node: false }",
    "log: debug",
    "",
  ];
  const grown = withMembership(before.join("\n"), membershipConfig("lb1 lb2", { twoNode: true, waitForAll: true }));
  assert.deepEqual(read(grown).membership, membershipConfig("lb1 lb2", { twoNode: true, waitForAll: true }));
  const kept = grown.split("\n");
  for (const line of ["# ours", "cluster: web # not the other one", "log: debug"])
    assert.ok(kept.includes(line), grown);
  assert.equal(withMembership(grown, membershipConfig("lb1")).includes("quorum"), false);
});
