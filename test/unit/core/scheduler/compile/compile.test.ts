/** The meaning of each configuration construct, checked by the placement that a cluster of n1 and n2 settles on. */
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { applyGraph } from "../../../../../src/core/planner/apply-graph.js";
import type { ScheduleInput } from "../../../../../src/core/scheduler/input.js";
import { runScheduler } from "../../../../../src/core/scheduler/pipeline.js";
import { snapshotToInput } from "../../../../../src/core/scheduler/snapshot.js";
import { readCrmText } from "../../../../../src/formats/crm/parser.js";
import { cluster, toSnapshot } from "../small-cluster.js";

const EMPTY = snapshotToInput(toSnapshot(cluster(["n1", "n2"], {})));

/** Replaces the configuration. Statements are separated by semicolons, and `@a` defines the primitive `a`. */
function withConfigurationText(text: string, before: ScheduleInput = EMPTY): ScheduleInput {
  const lines = `property stonith-enabled=${text.includes("stonith:")}; ${text}`
    .replace(/; @(\w+)/g, "; primitive $1 Dummy")
    .replaceAll("; ", "\n");
  const { configuration, problems } = readCrmText(lines, "test");
  assert.deepEqual(problems, []);
  return { ...before, configuration };
}

/**
 * Runs one transition and asserts that the cluster is then idle. In `placement`, `a1 b2*` means that a runs on n1 and b
 * is promoted on n2.
 */
function settle(before: ScheduleInput): { after: ScheduleInput; placement: string } {
  const { graph, violations } = runScheduler(before);
  assert.deepEqual(violations, []);
  const after = applyGraph(before, graph).input;
  const next = runScheduler(after);
  assert.deepEqual(next.graph.actions, []);
  const active = next.observation.instances.flatMap(({ resource, active }) =>
    active.map(({ node, role }) => `${resource.id}${node + 1}${role === "Promoted" ? "*" : ""}`),
  );
  return { after, placement: active.sort().join(" ") };
}

/**
 * Defines a test of the placement that a configuration produces. With `change`, the cluster first converges with the
 * extra statements in `initially`, which are then replaced by those in `later`.
 */
function places(title: string, text: string, expected: string, change?: { initially?: string; later?: string }): void {
  test(title, () => {
    const before = change && settle(withConfigurationText(`${text}; ${change.initially ?? ""}`)).after;
    assert.equal(settle(withConfigurationText(`${text}; ${change?.later ?? ""}`, before)).placement, expected);
  });
}

const OFF = "meta target-role=Stopped";
const GROUP = "@a; @b; group g a b";
const PROMOTABLE = "@a; clone m a meta promotable=true";
const RATED = `${PROMOTABLE}; node n1 attributes master-a=5; node n2 attributes master-a=10`;

describe("locations", () => {
  const sticky = `${GROUP} meta resource-stickiness=10`;
  places("a negative total rules a node out", "@a; clone c a; location l c -5: n1", "a2");
  places("a group's location score counts once, not once per member", sticky, "a1 b1", { later: "location l g 19: n2" });
  places("a group moves if a location score exceeds its total stickiness", sticky, "a2 b2", { later: "location l g 21: n2" });
  places("a group's stickiness can outweigh a negative score", sticky, "a1 b1", { later: "location l g -15: n1" });
  places("negative stickiness moves nothing", "@a meta resource-stickiness=-5", "a1");
  places("in an opt-in cluster, a group's location constraint enables all its members", `${GROUP}; @c; property symmetric-cluster=false; location l g 0: n2`, "a2 b2");
  places("a pattern selects resources", "@a; @b; @c; location l /^[ab]/ 5: n2", "a2 b2 c1");
  places("a negated pattern selects the others", "@a; @b; @c; location l /!^c/ 5: n2", "a2 b2 c1");
  places("a tag stands for its members", "@a; @b; tag t a b; location l t 5: n2", "a2 b2");
  const red = 'property node-health-strategy=migrate-on-red; node n1 attributes "#health-disk"=red';
  places("only exempt resources use an unhealthy node", `${red}; @a; @b meta allow-unhealthy-nodes=true`, "a2 b1");

  test("exclusive discovery limits probes and placement", () => {
    const { graph } = runScheduler(withConfigurationText("@a; location l a resource-discovery=exclusive 0: n2"));
    const actions = graph.actions.flatMap((each) => (each.kind === "resource" ? `${each.operation} ${each.node}` : []));
    assert.deepEqual(actions.sort(), ["monitor n2", "start n2"]);
  });
});

describe("colocations", () => {
  places("a dependent needs the whole group", `@a; @b ${OFF}; group g a b; @c; colocation w inf: c g`, "a1");
  places("set members follow the previous one", `@a; @b ${OFF}; @c; colocation w inf: a b c`, "a1");
  places("an unordered set has no internal dependency", `@a ${OFF}; @b; @c; colocation w inf: ( a b ) c`, "b1 c1");
  places("a negative set keeps all members apart", "@a; @b; @c; colocation w -inf: a b c", "a1 b2");
  places("a role is ignored unless the resource is promotable", "@a; @b; colocation w inf: b a:Promoted", "a1 b1");
  const racks = "node n1 attributes rack=1; node n2 attributes rack=1";
  places("node-attribute applies a colocation to all nodes with the same value", `${racks}; @a; @b; colocation w -inf: b a node-attribute=rack`, "a1");
  const later = "location l c -inf: n1";
  places("a critical member moves its group", "@a; @b; @c; group g a b c", "a2 b2 c2", { later });
  places("members after a noncritical member do not move the group", "@a; @b meta critical=false; @c; group g a b c", "a1 b1", { later });
});

describe("orders", () => {
  const half = "@a; @b; location l c -inf: n1; clone c a";
  places("one running clone instance satisfies an order by default", `${half}; order o Mandatory: c b`, "a2 b1");
  places("clone-min sets the number of instances that an order requires", `${half} meta clone-min=2; order o Mandatory: c b`, "a2");
  places(
    "an interleaved clone needs an instance on the same node",
    `${half}; clone d b meta interleave=true; order o Mandatory: c d`,
    "a2 b2",
  );
  places("an order after a set requires all its members", `@a ${OFF}; @b; @c; order o Mandatory: ( a b ) c`, "b1");
  places("with require-all=false, one member of the set is enough", `@a ${OFF}; @b; @c; order o Mandatory: [ a b ] c`, "b1 c2");
  const asymmetrical = "order o Mandatory: a b symmetrical=false";
  places("an asymmetrical order prevents a start", `@a ${OFF}; @b; ${asymmetrical}`, "");
  places("an asymmetrical order stops nothing", `@a ${OFF}; @b`, "b1", { later: asymmetrical });
});

describe("clones", () => {
  places("no replica is promoted without a score", PROMOTABLE, "a1 a2");
  places("the highest promotion score wins", RATED, "a1 a2*");
  places("a location constraint on the promoted role can serve as the promotion score", `${PROMOTABLE}; location l m role=Promoted 1: n2`, "a1 a2*");
  places("a ban on the role leaves the replica running", `${RATED}; location l m role=Promoted -inf: n2`, "a1* a2");
  places(
    "the promoted role follows its primary",
    `${RATED}; @b; location l b 1: n1; colocation w inf: m:Promoted b`,
    "a1* a2 b1",
  );
  const groups = `${GROUP}; clone m g meta promotable=true; node n1 attributes master-a=5`;
  places("a cloned group is promoted by the sum of its members' promotion scores", `${groups}; node n2 attributes master-a=3 master-b=3`, "a1 a2* b1 b2*");
  const unique = "@a; clone c a meta globally-unique=true clone-max=4 clone-node-max=4";
  const initially = "node n2 attributes standby=on";
  places("globally unique instances stay on one node by default", unique, "a1 a1 a1 a1", { initially });
  places("globally unique instances spread out if they have no stickiness", `${unique} resource-stickiness=0`, "a1 a1 a2 a2", { initially });

  test("the terms of each candidate add up to its score", () => {
    const { model } = runScheduler(settle(withConfigurationText(`${RATED}; location l m 7: n1`)).after);
    const scores = model.problem.variables.flatMap(({ candidates }, index) =>
      candidates.map(({ node, promoted, score }) => {
        assert.equal(
          model.termsOf(index, node, promoted).reduce((sum, term) => sum + term.score, 0),
          score,
        );
        return score;
      }),
    );
    assert.deepEqual(scores, [8, 20, 1, 11]);
  });
});

describe("tickets", () => {
  const ticket = (granted: boolean, standby = false) => ({ tickets: { t: { granted, standby, attributes: {} } } });
  const outcomes = {
    stop: { revoked: "f1", standby: "f1" },
    demote: { revoked: "a1 a2 f1", standby: "a1 a2 f1" },
    freeze: { revoked: "a1 a2* f1", standby: "a1 a2 f1" },
    fence: { revoked: "a1 f1", standby: "a1 a2 f1" },
  };
  for (const [policy, { revoked, standby }] of Object.entries(outcomes)) {
    test(`loss-policy=${policy} for the promoted role`, () => {
      const text = `primitive f stonith:fence_lab; ${RATED}; rsc_ticket r t: m:Promoted loss-policy=${policy}`;
      const { after, placement } = settle({ ...withConfigurationText(text), ...ticket(true) });
      assert.equal(placement, "a1 a2* f1");
      assert.equal(settle({ ...after, ...ticket(false) }).placement, revoked);
      assert.equal(settle({ ...after, ...ticket(true, true) }).placement, standby);
    });
  }
});
