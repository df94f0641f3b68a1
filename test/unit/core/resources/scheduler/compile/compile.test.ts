/** The meaning of each configuration construct, checked by the placement that a cluster of n1 and n2 settles on. */
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { applyGraph } from "../../../../../../src/core/resources/planner/apply-graph.js";
import { type ScheduleInput, withStatus } from "../../../../../../src/core/resources/scheduler/input.js";
import { runScheduler } from "../../../../../../src/core/resources/scheduler/pipeline.js";
import { readCrmText } from "../../../../../../src/formats/crm/parser.js";
import { cluster, toSnapshot } from "../small-cluster.js";

const EMPTY_INPUT = toSnapshot(cluster(["n1", "n2"], {}));

/** Replaces the configuration. Statements are separated by semicolons, and `@a` defines the primitive `a`. */
function withConfigurationText(text: string, before: ScheduleInput = EMPTY_INPUT): ScheduleInput {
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
function applyTransition(before: ScheduleInput): { after: ScheduleInput; placement: string } {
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
function testPlacement(
  title: string,
  text: string,
  expected: string,
  change?: { initially?: string; later?: string },
): void {
  test(title, () => {
    const before = change && applyTransition(withConfigurationText(`${text}; ${change.initially ?? ""}`)).after;
    assert.equal(applyTransition(withConfigurationText(`${text}; ${change?.later ?? ""}`, before)).placement, expected);
  });
}

const STOPPED = "meta target-role=Stopped";
const GROUP = "@a; @b; group g a b";
const PROMOTABLE = "@a; clone m a meta promotable=true";
const WITH_PROMOTION_SCORES = `${PROMOTABLE}; node n1 attributes master-a=5; node n2 attributes master-a=10`;

describe("locations", () => {
  const stickyGroup = `${GROUP} meta resource-stickiness=10`;
  testPlacement("a negative total rules a node out", "@a; clone c a; location l c -5: n1", "a2");
  testPlacement("a group's location score counts once, not once per member", stickyGroup, "a1 b1", {
    later: "location l g 19: n2",
  });
  testPlacement("a group moves if a location score exceeds its total stickiness", stickyGroup, "a2 b2", {
    later: "location l g 21: n2",
  });
  testPlacement("a group's stickiness can outweigh a negative score", stickyGroup, "a1 b1", {
    later: "location l g -15: n1",
  });
  testPlacement("negative stickiness moves nothing", "@a meta resource-stickiness=-5", "a1");
  testPlacement(
    "in an opt-in cluster, a group's location constraint enables all its members",
    `${GROUP}; @c; property symmetric-cluster=false; location l g 0: n2`,
    "a2 b2",
  );
  testPlacement("a pattern selects resources", "@a; @b; @c; location l /^[ab]/ 5: n2", "a2 b2 c1");
  testPlacement("a negated pattern selects the others", "@a; @b; @c; location l /!^c/ 5: n2", "a2 b2 c1");
  testPlacement("a tag stands for its members", "@a; @b; tag t a b; location l t 5: n2", "a2 b2");
  const unhealthyN1 = 'property node-health-strategy=migrate-on-red; node n1 attributes "#health-disk"=red';
  testPlacement(
    "only exempt resources use an unhealthy node",
    `${unhealthyN1}; @a; @b meta allow-unhealthy-nodes=true`,
    "a2 b1",
  );

  test("exclusive discovery limits probes and placement", () => {
    const { graph } = runScheduler(withConfigurationText("@a; location l a resource-discovery=exclusive 0: n2"));
    const actions = graph.actions.flatMap((each) => (each.kind === "resource" ? `${each.operation} ${each.node}` : []));
    assert.deepEqual(actions.sort(), ["monitor n2", "start n2"]);
  });
});

describe("colocations", () => {
  testPlacement("a dependent needs the whole group", `@a; @b ${STOPPED}; group g a b; @c; colocation w inf: c g`, "a1");
  testPlacement("set members follow the previous one", `@a; @b ${STOPPED}; @c; colocation w inf: a b c`, "a1");
  testPlacement(
    "an unordered set has no internal dependency",
    `@a ${STOPPED}; @b; @c; colocation w inf: ( a b ) c`,
    "b1 c1",
  );
  testPlacement("a negative set keeps all members apart", "@a; @b; @c; colocation w -inf: a b c", "a1 b2");
  testPlacement(
    "a role is ignored unless the resource is promotable",
    "@a; @b; colocation w inf: b a:Promoted",
    "a1 b1",
  );
  const sameRack = "node n1 attributes rack=1; node n2 attributes rack=1";
  testPlacement(
    "node-attribute applies a colocation to all nodes with the same value",
    `${sameRack}; @a; @b; colocation w -inf: b a node-attribute=rack`,
    "a1",
  );
  const later = "location l c -inf: n1";
  testPlacement("a critical member moves its group", "@a; @b; @c; group g a b c", "a2 b2 c2", { later });
  testPlacement(
    "members after a noncritical member do not move the group",
    "@a; @b meta critical=false; @c; group g a b c",
    "a1 b1",
    { later },
  );
});

describe("orders", () => {
  const cloneOnN2Only = "@a; @b; location l c -inf: n1; clone c a";
  testPlacement(
    "one running clone instance satisfies an order by default",
    `${cloneOnN2Only}; order o Mandatory: c b`,
    "a2 b1",
  );
  testPlacement(
    "an order between two stops makes neither resource depend on the other",
    "@a; @b; @c; location l1 b -inf: n1; location l2 b -inf: n2; order o Mandatory: a:stop b:stop c:stop",
    "a1 c2",
  );
  testPlacement(
    "nor does an order between a stop and a demotion",
    "@a; @b; clone c b meta promotable=true promoted-max=0; order o Mandatory: a:stop c:demote",
    "a1 b1 b2",
  );
  testPlacement(
    "clone-min sets the number of instances that an order requires",
    `${cloneOnN2Only} meta clone-min=2; order o Mandatory: c b`,
    "a2",
  );
  testPlacement(
    "an interleaved clone needs an instance on the same node",
    `${cloneOnN2Only}; clone d b meta interleave=true; order o Mandatory: c d`,
    "a2 b2",
  );
  testPlacement(
    "an order after a set requires all its members",
    `@a ${STOPPED}; @b; @c; order o Mandatory: ( a b ) c`,
    "b1",
  );
  testPlacement(
    "with require-all=false, one member of the set is enough",
    `@a ${STOPPED}; @b; @c; order o Mandatory: [ a b ] c`,
    "b1 c2",
  );
  const asymmetrical = "order o Mandatory: a b symmetrical=false";
  testPlacement("an asymmetrical order prevents a start", `@a ${STOPPED}; @b; ${asymmetrical}`, "");
  testPlacement("an asymmetrical order stops nothing", `@a ${STOPPED}; @b`, "b1", { later: asymmetrical });
});

describe("clones", () => {
  testPlacement("no replica is promoted without a score", PROMOTABLE, "a1 a2");
  testPlacement("the highest promotion score wins", WITH_PROMOTION_SCORES, "a1 a2*");
  testPlacement(
    "a location constraint on the promoted role can serve as the promotion score",
    `${PROMOTABLE}; location l m role=Promoted 1: n2`,
    "a1 a2*",
  );
  testPlacement(
    "a ban on the role leaves the replica running",
    `${WITH_PROMOTION_SCORES}; location l m role=Promoted -inf: n2`,
    "a1* a2",
  );
  testPlacement(
    "the promoted role follows its primary",
    `${WITH_PROMOTION_SCORES}; @b; location l b 1: n1; colocation w inf: m:Promoted b`,
    "a1* a2 b1",
  );
  const promotableGroup = `${GROUP}; clone m g meta promotable=true; node n1 attributes master-a=5`;
  testPlacement(
    "a cloned group is promoted by the sum of its members' promotion scores",
    `${promotableGroup}; node n2 attributes master-a=3 master-b=3`,
    "a1 a2* b1 b2*",
  );
  const uniqueClone = "@a; clone c a meta globally-unique=true clone-max=4 clone-node-max=4";
  const initially = "node n2 attributes standby=on";
  testPlacement("globally unique instances stay on one node by default", uniqueClone, "a1 a1 a1 a1", { initially });
  testPlacement(
    "globally unique instances spread out if they have no stickiness",
    `${uniqueClone} resource-stickiness=0`,
    "a1 a1 a2 a2",
    { initially },
  );

  test("the terms of each candidate add up to its score", () => {
    const { model } = runScheduler(
      applyTransition(withConfigurationText(`${WITH_PROMOTION_SCORES}; location l m 7: n1`)).after,
    );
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
  const withTicket = (input: ScheduleInput, granted: boolean, standby = false) =>
    withStatus(input, { tickets: { t: { granted, standby, attributes: {} } } });
  const outcomes = {
    stop: { revoked: "f1", standby: "f1" },
    demote: { revoked: "a1 a2 f1", standby: "a1 a2 f1" },
    freeze: { revoked: "a1 a2* f1", standby: "a1 a2 f1" },
    fence: { revoked: "a1 f1", standby: "a1 a2 f1" },
  };
  for (const [policy, { revoked, standby }] of Object.entries(outcomes)) {
    test(`loss-policy=${policy} for the promoted role`, () => {
      const text = `primitive f stonith:fence_lab; ${WITH_PROMOTION_SCORES}; rsc_ticket r t: m:Promoted loss-policy=${policy}`;
      const { after, placement } = applyTransition(withTicket(withConfigurationText(text), true));
      assert.equal(placement, "a1 a2* f1");
      assert.equal(applyTransition(withTicket(after, false)).placement, revoked);
      assert.equal(applyTransition(withTicket(after, true, true)).placement, standby);
    });
  }
});
