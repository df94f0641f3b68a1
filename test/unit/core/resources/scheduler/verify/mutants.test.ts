// Tags: full, long
/**
 * Each mutant breaks one stage of the scheduler. The verifier must report a violation with the mutant, and none without
 * it.
 */

import assert from "node:assert/strict";
import { test } from "node:test";
import { readConfiguration } from "../../../../../../sim/scenario/configuration-text.js";
import { publicText } from "../../../../../../src/core/model/public-text.js";
import { mapValues } from "../../../../../../src/core/model/records.js";
import { compile } from "../../../../../../src/core/resources/scheduler/compile/compile.js";
import type { Model } from "../../../../../../src/core/resources/scheduler/compile/model.js";
import { diff } from "../../../../../../src/core/resources/scheduler/diff/diff.js";
import type { Action } from "../../../../../../src/core/resources/scheduler/graph.js";
import { withStatus } from "../../../../../../src/core/resources/scheduler/input.js";
import { observe } from "../../../../../../src/core/resources/scheduler/observe/observe.js";
import { runScheduler, type Stages } from "../../../../../../src/core/resources/scheduler/pipeline.js";
import { toSchedule } from "../../../../../../src/core/resources/scheduler/schedule.js";
import { sequence } from "../../../../../../src/core/resources/scheduler/sequence/sequence.js";
import { solve } from "../../../../../../src/core/resources/scheduler/solve/solve.js";
import { converged } from "../run-transitions.js";
import {
  actionName,
  actionNames,
  type Cluster,
  cluster,
  summary,
  toSnapshot,
  waitsFor,
  withMeta,
  withNodeAttribute,
  withOperation,
  withState,
} from "../small-cluster.js";

type Mutant = Partial<Stages>;

/** The resources `a` and `b` prefer n2. */
function newCluster(...lines: string[]): Cluster {
  const base = ["a", "b"].flatMap((id) => [
    `primitive ${id} Dummy utilization cpu=1`,
    `location ${id}-n2 ${id} 10: n2`,
  ]);
  const nodes = [1, 2].map((number) => `node n${number} attributes master-p=${number} utilization cpu=1`);
  const text = [...nodes, "primitive fence stonith:fence_sim", ...base, ...lines];
  return cluster(["n1", "n2"], readConfiguration(text, { n1: 1, n2: 2 }));
}

const withN2InStandby = (...lines: string[]) =>
  withNodeAttribute(converged(newCluster(...lines)), "n2", { standby: "on" });
const runWithMutant = (state: Cluster, mutant?: Mutant) => runScheduler(toSnapshot(state), mutant);

const overlooksActivity: Mutant = {
  observe(input, settings) {
    const nodes = mapValues(input.status.nodes, (node, name) => (name === "n2" ? { ...node, operations: {} } : node));
    return observe(withStatus(input, { nodes }), settings);
  },
};
const dropsOrders: Mutant = { compile: (...input) => ({ ...compile(...input), orders: [] }) };
const dropsConstraints: Mutant = {
  compile(input, ...rest) {
    const configuration = { ...input.configuration, constraints: [] };
    return { ...compile({ ...input, configuration }, ...rest), input };
  },
};
const assumesQuorum: Mutant = {
  compile: (input, ...rest) => ({ ...compile({ ...input, quorate: true }, ...rest), input }),
};
const ignoresRelations: Mutant = { solve: ({ problem }) => solve({ ...problem, relations: [] }) };
/** Attaches each colocation only to the first of its dependents. */
const checksFirstMember: Mutant = {
  solve({ problem }) {
    const relations = problem.relations.map((each) =>
      each.kind === "colocation" ? { ...each, dependent: { variables: each.dependent.variables.slice(0, 1) } } : each,
    );
    return solve({ ...problem, relations });
  },
};
const neverMoves: Mutant = {
  solve: ({ problem }) => ({ ...solve(problem), placement: problem.variables.map(({ current }) => current) }),
};
const skipsProbes: Mutant = { diff: (...input) => ({ ...diff(...input), probes: [] }) };
const skipsFencing: Mutant = { diff: (...input) => ({ ...diff(...input), fencing: [] }) };
const fencesN2: Mutant = {
  diff: (...input) => ({ ...diff(...input), fencing: [{ node: 1, action: "off", reason: publicText`` }] }),
};
const stopsUnmanaged: Mutant = {
  diff(model, solution) {
    const instances: Model["instances"] = model.instances.map((policy) => ({ ...policy, fixed: undefined }));
    return diff({ ...model, instances }, { ...solution, placement: instances.map(() => undefined) });
  },
};

/** Changes the actions whose name begins with `prefix`. */
function mutateActions(prefix: string, edit: (action: Action) => Action): Mutant {
  const mutate = (action: Action) => (actionName(action).startsWith(prefix) ? edit(action) : action);
  return { sequence: (...input) => ({ actions: sequence(...input).actions.map(mutate) }) };
}

const dropsPrerequisites = (prefix: string) => mutateActions(prefix, (action) => ({ ...action, after: [] }));
const waitsForItself = mutateActions("start a", (action) => ({ ...action, after: [action.id] }));
const startsOnN2 = mutateActions("start a", (action) => ({ ...action, node: "n2" }));

const PROMOTABLE = ["primitive p Stateful", "clone cp p meta promotable=true"];
const N2_LOST = withState(converged(newCluster()), "n2", "lost");
const UNFENCING = newCluster("primitive s stonith:fence_scsi meta provides=unfencing");

const BEHIND_UNMANAGED = withOperation(
  newCluster(
    "primitive first Dummy meta is-managed=false",
    "primitive stopped Dummy meta target-role=Stopped",
    "group g first b",
    "colocation c inf: g stopped",
  ),
  "n1",
  "first",
  "start",
);

const CASES: readonly (readonly [string, Mutant, Cluster, RegExp])[] = [
  ["observe overlooks a running resource", overlooksActivity, withN2InStandby(), /start a on n1.* active on n2/],
  ["compile drops the order of a group", dropsOrders, withN2InStandby("group g a b"), /stop a .* wait for "stop b/],
  ["compile drops an order constraint", dropsOrders, newCluster("order o a b"), /start b .* wait for "start a/],
  ["compile drops a ban", dropsConstraints, newCluster("location l fence -inf: n1"), /violates constraint l/],
  ["compile assumes quorum", assumesQuorum, { ...newCluster(), quorate: false }, /start a .* needs quorum/],
  ["solve ignores a colocation", ignoresRelations, newCluster("colocation c -inf: a b"), /colocation of constraint c/],
  ["solve checks only the first member of a group", checksFirstMember, BEHIND_UNMANAGED, /start b .* constraint c/],
  ["solve ignores capacity", ignoresRelations, newCluster("property placement-strategy=balanced"), /capacity/],
  ["solve ignores clone limits", ignoresRelations, newCluster(...PROMOTABLE), /limit of clone cp/],
  ["solve ignores standby", neverMoves, withN2InStandby(), /a stays on n2/],
  ["diff omits probes", skipsProbes, newCluster(), /start a .* no probe/],
  ["diff omits fencing", skipsFencing, withState(newCluster(), "n2", "unseen"), /start a .* before n2 is fenced/],
  ["diff fences a healthy node", fencesN2, newCluster(), /not unclean/],
  [
    "diff stops an unmanaged resource",
    stopsUnmanaged,
    withMeta(withN2InStandby(), "a", { "is-managed": "false" }),
    /unmanaged/,
  ],
  ["sequence starts before the stop", dropsPrerequisites("start a"), withN2InStandby(), /active on n2/],
  ["sequence starts before the probes", dropsPrerequisites("start a"), newCluster(), /wait for "monitor a/],
  ["sequence starts before fencing", dropsPrerequisites("start a"), N2_LOST, /active on n2/],
  ["sequence starts before unfencing", dropsPrerequisites("start a"), UNFENCING, /wait for unfencing/],
  [
    "sequence promotes before the demote",
    dropsPrerequisites("promote"),
    withN2InStandby(...PROMOTABLE),
    /promoted-max/,
  ],
  [
    "sequence stops before the demote",
    dropsPrerequisites("stop p"),
    withN2InStandby(...PROMOTABLE),
    /not wait for|not active/,
  ],
  ["sequence makes a cycle", waitsForItself, newCluster(), /cycle/],
  ["sequence uses a lost node", startsOnN2, N2_LOST, /not online/],
];

for (const [name, mutant, state, expected] of CASES) {
  test(`the verifier notices when ${name}`, () => {
    assert.deepEqual(runWithMutant(state).violations, []);
    const { violations, graph } = runWithMutant(state, mutant);
    assert.match(violations.map(({ message }) => message).join("\n"), expected);
    for (const { action } of violations) assert.ok(!action || !graph.actions.includes(action));
  });
}

test("an unrelated resource still fails over when verification fails", () => {
  const result = toSchedule(runWithMutant(N2_LOST, dropsPrerequisites("start a")));
  assert.match(result.error ?? "", /the verifier found that "start a on n1"/);
  assert.deepEqual(summary(result), ["fence n2", "move b n2 -> n1"]);
});

for (const dependency of ["group g a b", "order o a b", "colocation c inf: b a"]) {
  test(`with "${dependency}", b keeps running when the move of a is withheld`, () => {
    assert.deepEqual(
      actionNames(toSchedule(runWithMutant(withN2InStandby(dependency), dropsPrerequisites("start a")))),
      [],
    );
  });
}

test("an ordering cycle is a warning that names its constraints", () => {
  const state = newCluster("order ab a b");
  const constraints = [
    ...state.configuration.constraints,
    ...newCluster("order ba b a").configuration.constraints.slice(-1),
  ];
  const { warnings, violations } = runWithMutant({ ...state, configuration: { ...state.configuration, constraints } });
  assert.deepEqual(violations, []);
  assert.match(warnings.join(), /cycle .* constraint ab and constraint ba/);
});

test("an exhausted search budget is a warning", () => {
  const { warnings } = runWithMutant(newCluster(), { solve: ({ problem }) => ({ ...solve(problem), exhausted: [1] }) });
  assert.match(warnings.join(), /placement of a is valid but may not be optimal/);
});

test("a promotion waits for the demotion of an orphaned instance of the same clone", () => {
  const { configuration } = newCluster("primitive p Stateful", "clone cp p meta promotable=true globally-unique=true");
  const result = toSchedule(runWithMutant({ ...converged(newCluster(...PROMOTABLE)), configuration }));
  assert.equal(result.error, undefined);
  const promote = actionNames(result).find((name) => name.startsWith("promote")) ?? "promote";
  assert.ok(waitsFor(result, promote, "demote p on n2"));
});

test("a dependent does not follow a promotion that is not planned because a stop is in flight", () => {
  const stopping = withOperation(withN2InStandby(...PROMOTABLE, "colocation c inf: a cp:Promoted"), "n1", "p", "stop", {
    agent: { class: "ocf", provider: "heartbeat", type: "Stateful" },
    outcome: "pending",
  });
  assert.deepEqual(runWithMutant(stopping).violations, []);
});

test("an unmanaged resource on a lost node causes no violation for its dependents", () => {
  const unmanaged = withMeta(converged(newCluster("order o a b")), "a", { "is-managed": "false" });
  assert.deepEqual(runWithMutant(withState(unmanaged, "n2", "lost")).violations, []);
});

test("without a device, the verifier rejects a start during a lease, and the start of a resource that needs fencing", () => {
  const text = ["primitive vip ocf:quorate:vip meta requires=lease", "primitive db Dummy"];
  const state = withState(cluster(["n1", "n2"], readConfiguration(text, { n1: 1, n2: 2 })), "n2", "lost");
  const input = { ...toSnapshot(state), leases: "running" as const };
  const violations = (mutant?: Mutant) =>
    runScheduler(input, mutant)
      .violations.map(({ message }) => message)
      .join("\n");
  const assumesExpiry: Mutant = {
    diff: (model, solution) => diff({ ...model, input: { ...input, leases: "over" } }, solution),
  };
  const ignoresDevice: Mutant = {
    compile(_input, settings, observation) {
      const nodes = observation.nodes.map((node) => ({ ...node, unclean: undefined }));
      return { ...compile(input, { ...settings, hasFenceDevice: true }, { ...observation, nodes }), settings };
    },
  };
  assert.equal(violations(), "");
  assert.match(violations(assumesExpiry), /start vip .* before the lease of n2 has expired/);
  assert.match(violations(ignoresDevice), /start db .* needs a fence device/);
});
