import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { drawTestCase, formatTestCase } from "../../../../sim/fuzz/test-case.js";
import { readConfiguration } from "../../../../sim/scenario/configuration-text.js";

const CASES = Array.from({ length: 300 }, (_, index) => drawTestCase({ seed: index + 1 }));

describe("a test case", () => {
  it("depends only on the seed", () => {
    assert.deepEqual(drawTestCase({ seed: 1 }), CASES[0]);
    assert.notDeepEqual(CASES[1], CASES[0]);
  });

  it("has a valid configuration", () => {
    for (const { cluster, configuration } of CASES) {
      const nodes = cluster.split(" ").filter((word) => /^n\d$/.test(word));
      readConfiguration(configuration, Object.fromEntries(nodes.map((node, index) => [node, index + 1])));
    }
  });

  it("can have every size, requirement, policy, kind of arbiter and set-up", () => {
    const text = CASES.map(formatTestCase).join("");
    const expected = [
      ...[1, 2, 3, 4, 5, 6, 7].map((count) => `n${count} seed=`),
      ...["nothing", "quorum", "fencing", "unfencing", "lease"].map((value) => `requires=${value}`),
      ...["stop", "freeze", "demote", "suicide", "ignore"].map((value) => `no-quorum-policy=${value}`),
      ...["two_node", "witness=198", "witness=etcd", "stonith-watchdog-timeout", "promotable=true", "  group "],
      ...["address", "service", "load-balancer"].map((kind) => `${kind}:web`),
      ...["ocf:quorate:check", "check=tcp", "passes_on=one", "quorate.yaml n1"],
      ...["systemd:app-", "systemd:db-", "check no-alarm", "check alerts"],
    ];
    assert.deepEqual(
      expected.filter((word) => !text.includes(word)),
      [],
    );
  });
});
