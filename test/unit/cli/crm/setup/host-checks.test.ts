/** Which results of the nodes' checks stop `crm setup`. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { runHostChecks } from "../../../../../src/cli/crm/setup/host-checks.js";
import type { Session } from "../../../../../src/cli/operations/session.js";
import { OcfRc } from "../../../../../src/core/model/ocf.js";
import type { RequestOf } from "../../../../../src/core/protocol/client-api.js";
import { clusterState, member, primitive } from "../../../status/cluster-states.js";

const RESOURCES = [
  primitive("vip", "ocf:quorate:vip"),
  primitive("dns", "ocf:quorate:check"),
  primitive("web", "ocf:quorate:check"),
];

interface Case {
  /** These match `RESOURCE@NODE`. A health check that fails is degraded. */
  readonly failed?: RegExp;
  readonly degraded?: RegExp;
  /** lb3 is offline, which has this severity. */
  readonly offline?: "FAILED" | "warning";
  readonly force?: boolean;
  readonly refusal?: RegExp;
}

const CASES: Readonly<Record<string, Case>> = {
  "an error on one node": { failed: /vip@lb2/, refusal: /failed on lb2;/ },
  "an error with --force": { failed: /vip@lb2/, force: true },
  "a warning on every node": { degraded: /vip/ },
  "a health check that passes on one node": { degraded: /dns@lb[12]/ },
  "a health check that passes nowhere": { degraded: /dns/, refusal: /fails on every node/ },
  "health checks that pass only on different nodes": { degraded: /dns@lb[12]|web@lb3/, refusal: /on every node/ },
  "an offline node in a new set-up": { offline: "FAILED", refusal: /failed on lb3;/ },
  "an offline node in a change": { offline: "warning" },
  "a health check that fails on all online nodes": { offline: "warning", degraded: /dns/, refusal: /on every node/ },
};

for (const [title, { failed, degraded, offline, force, refusal }] of Object.entries(CASES)) {
  test(`crm setup ${refusal ? "refuses" : "accepts"} ${title}`, async () => {
    const session = {
      options: { force },
      print: () => undefined,
      async runForcedOperation({ node, operation }: RequestOf<"check-resource">) {
        const place = `${operation.resource}@${node}`;
        if (failed?.test(place)) return { rc: OcfRc.error };
        return { rc: degraded?.test(place) ? OcfRc.degraded : OcfRc.ok };
      },
    } as unknown as Session;
    const state = clusterState({ nodes: { lb3: member([], { state: offline ? "lost" : "member" }) } });
    const findings = runHostChecks(session, state, () => RESOURCES, offline);
    if (refusal) await assert.rejects(findings, { exitCode: 107, message: refusal });
    else assert.notDeepEqual(await findings, []);
  });
}

test("crm setup tries any number of checks, but no more at a time than a node accepts", async () => {
  const running = new Set<object>();
  const session = {
    options: {},
    print: () => undefined,
    async runForcedOperation(request: object) {
      running.add(request);
      assert.ok(running.size <= 8, "the node would refuse this check");
      await new Promise(setImmediate);
      running.delete(request);
      return { rc: OcfRc.degraded };
    },
  } as unknown as Session;
  const checks = Array.from({ length: 10 }, (_, index) => primitive(`check${index}`, "ocf:quorate:check"));
  const findings = await runHostChecks(session, clusterState(), (node) => (node === "lb1" ? checks : []));
  assert.equal(findings.length, checks.length);
});
