/**
 * Generates random clusters for property tests: valid configurations with every kind of constraint, and realistic
 * operation histories that include failed and pending operations.
 */
import * as fc from "fast-check";
import type {
  Configuration,
  Constraint,
  Primitive,
  Resource,
  Values,
} from "../../../../../src/core/cib/configuration.js";
import { optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import type { NodeState, OperationOutcome } from "../../../../../src/core/cib/status.js";
import { INFINITY } from "../../../../../src/core/model/score.js";
import {
  type Cluster,
  clone,
  cluster,
  colocation,
  fenceDevice,
  group,
  location,
  monitor,
  order,
  primitive,
  withAwaited,
  withNode,
  withNodeAttribute,
  withOperation,
  withState,
  withStatusAttributes,
} from "./small-cluster.js";

const NODES = ["n1", "n2", "n3"];
const SCORES = [INFINITY, -INFINITY, 100, -100, 5, 1];

const anyMeta: fc.Arbitrary<Values> = fc.record(
  {
    "resource-stickiness": fc.constantFrom("0", "1", "100", "INFINITY"),
    priority: fc.constantFrom("0", "10"),
    "target-role": fc.constantFrom("Started", "Stopped"),
    "is-managed": fc.constantFrom("true", "true", "false"),
    "migration-threshold": fc.constantFrom("1", "3"),
    "multiple-active": fc.constantFrom("stop_start", "stop_only", "block"),
  },
  { requiredKeys: [] },
);

function anyPrimitive(id: string): fc.Arbitrary<Primitive> {
  return fc
    .record({
      meta: anyMeta,
      hasMonitor: fc.boolean(),
      onFail: fc.constantFrom("restart", "stop", "block", "fence", "standby"),
    })
    .map(({ meta, hasMonitor, onFail }) =>
      primitive(id, { meta: optionsOf(meta), operations: hasMonitor ? [monitor(10_000, { "on-fail": onFail })] : [] }),
    );
}

const anyResources: fc.Arbitrary<readonly Resource[]> = fc
  .record({
    a: anyPrimitive("a"),
    b: anyPrimitive("b"),
    c: anyPrimitive("c"),
    members: fc.tuple(anyPrimitive("g1"), anyPrimitive("g2"), anyPrimitive("g3")),
    cloned: anyPrimitive("x"),
    second: anyPrimitive("y"),
    cloneMeta: fc.record(
      {
        "clone-max": fc.constantFrom("1", "2", "3"),
        interleave: fc.constantFrom("true", "false"),
        ordered: fc.constantFrom("true", "false"),
        "globally-unique": fc.constantFrom("false", "true"),
      },
      { requiredKeys: [] },
    ),
    fencing: fc.constantFrom(true, true, true, true, true, true, false),
    size: fc.integer({ min: 1, max: 6 }),
  })
  .map(({ a, b, c, members, cloned, second, cloneMeta, fencing, size }) => [
    ...(fencing ? [fenceDevice()] : []),
    ...[
      a,
      group("g", members),
      clone("cx", cloned, cloneMeta),
      b,
      clone("cy", second, { interleave: "true" }),
      c,
    ].slice(0, size),
  ]);

function anyConstraint(ids: readonly string[]): fc.Arbitrary<Constraint> {
  const id = fc.constantFrom(...ids);
  const score = fc.constantFrom(...SCORES);
  return fc.oneof(
    fc.tuple(id, fc.constantFrom(...NODES), score).map(([resource, node, value]) => location(resource, node, value)),
    fc.tuple(id, id, score).map(([dependent, primary, value]) => colocation(dependent, primary, value)),
    fc
      .tuple(id, id, fc.constantFrom("Mandatory" as const, "Optional" as const, "Serialize" as const), fc.boolean())
      .map(([first, then, orderKind, symmetrical]) => order(first, then, { orderKind, symmetrical })),
  );
}

const anyConfiguration: fc.Arbitrary<Configuration> = anyResources.chain((resources) =>
  fc.record({
    resources: fc.constant(resources),
    constraints: fc.array(anyConstraint(resources.map((resource) => resource.id)), { maxLength: 5 }).map(withUniqueIds),
    properties: fc
      .record(
        {
          "no-quorum-policy": fc.constantFrom("stop", "freeze", "ignore", "demote", "suicide"),
          "symmetric-cluster": fc.constantFrom("true", "true", "true", "false"),
          "maintenance-mode": fc.constantFrom("false", "false", "false", "true"),
        },
        { requiredKeys: [] },
      )
      .map(optionsOf),
    nodes: fc.constant({}),
    fencingTopology: fc.constant([]),
    rscDefaults: fc.constant([]),
    opDefaults: fc.constant([]),
  }),
);

function withUniqueIds(constraints: readonly Constraint[]): readonly Constraint[] {
  return constraints.map((constraint, index) => ({ ...constraint, id: `${constraint.id}-${index}` }));
}

/** A cluster without any history. Nodes may be in standby or maintenance. */
export const anyNewCluster: fc.Arbitrary<Cluster> = fc
  .record({
    configuration: anyConfiguration,
    standby: fc.option(fc.constantFrom(...NODES), { freq: 4 }),
    maintenance: fc.option(fc.constantFrom(...NODES), { freq: 6 }),
  })
  .map(({ configuration, standby, maintenance }) => {
    let result = cluster(NODES, configuration);
    if (standby) result = withNodeAttribute(result, standby, { standby: "on" });
    if (maintenance) result = withNodeAttribute(result, maintenance, { maintenance: "true" });
    return result;
  });

/** An event in a running cluster. */
export interface ClusterEvent {
  readonly description: string;
  readonly apply: (before: Cluster) => Cluster;
}

function event(description: string, apply: ClusterEvent["apply"]): ClusterEvent {
  return { description, apply };
}

const HISTORY_IDS = ["a", "b", "c", "g1", "g2", "x", "y", "orphan"];

const anyNode = fc.constantFrom(...NODES);
const anyId = fc.constantFrom(...HISTORY_IDS);

const stateChange = (...states: readonly NodeState[]): fc.Arbitrary<ClusterEvent> =>
  fc
    .tuple(anyNode, fc.constantFrom(...states))
    .map(([node, state]) => event(`${node} is ${state}`, (before) => withState(before, node, state)));

const failCountChange: fc.Arbitrary<ClusterEvent> = fc
  .tuple(anyNode, anyId, fc.constantFrom("1", "3", "INFINITY"))
  .map(([node, id, count]) =>
    event(`${id} failed ${count} on ${node}`, (before) =>
      withStatusAttributes(before, node, { [`fail-count-${id}#monitor_10000`]: count }),
    ),
  );

const quorumChange: fc.Arbitrary<ClusterEvent> = fc
  .boolean()
  .map((quorate) => event(quorate ? "quorum" : "no quorum", (before) => ({ ...withQuorumHistory(before), quorate })));

function withQuorumHistory(before: Cluster): Cluster {
  return NODES.reduce((current, node) => withNode(current, node, { wasQuorate: true }), before);
}

const monitorResult: fc.Arbitrary<ClusterEvent> = fc
  .tuple(anyNode, anyId, fc.constantFrom(1, 5, 6, 7, 0))
  .map(([node, id, rc]) =>
    event(`monitor of ${id} on ${node}: ${rc}`, (before) =>
      withOperation(before, node, id, "monitor", { interval: 10_000, rc }),
    ),
  );

const operationResult: fc.Arbitrary<ClusterEvent> = fc
  .tuple(
    anyNode,
    anyId,
    fc.constantFrom("start", "stop"),
    fc.constantFrom<OperationOutcome>("pending", "complete", "timed-out"),
  )
  .map(([node, id, name, outcome]) =>
    event(`${name} of ${id} on ${node}: ${outcome}`, (before) =>
      withOperation(before, node, id, name, { outcome, rc: outcome === "complete" ? 0 : 1 }),
    ),
  );

const daemonExit: fc.Arbitrary<ClusterEvent> = anyNode.map((node) =>
  event(`${node} may come back`, (before) => withAwaited(before, node)),
);

export const anyEvent: fc.Arbitrary<ClusterEvent> = fc.oneof(
  daemonExit,
  stateChange("lost", "left", "unseen", "fenced", "member"),
  monitorResult,
  operationResult,
  failCountChange,
  quorumChange,
);

/** A lost node rejoins. Its new daemon has no operation history, so the node must be probed. */
const rejoin: fc.Arbitrary<ClusterEvent> = anyNode.map((node) =>
  event(`${node} is back`, (before) =>
    before.status.nodes[node]?.state === "lost" ? withNode(before, node, { state: "member", operations: {} }) : before,
  ),
);

const standbyChange: fc.Arbitrary<ClusterEvent> = fc
  .tuple(anyNode, fc.constantFrom("on", "off"))
  .map(([node, value]) =>
    event(`standby ${value} for ${node}`, (before) => withNodeAttribute(before, node, { standby: value })),
  );

/** Events that invent no operation records, so that the histories still match what really runs. */
export const anyConsistentEvent: fc.Arbitrary<ClusterEvent> = fc.oneof(
  stateChange("lost"),
  daemonExit,
  rejoin,
  failCountChange,
  standbyChange,
  quorumChange,
);
