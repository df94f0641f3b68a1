// Tags: full
/** The predicted impact of drawn changes is compared with what the simulated machines then do. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type NodeCore, productionCore } from "../../../../sim/node-core.js";
import { Random } from "../../../../sim/random.js";
import { commandRequest } from "../../../../sim/scenario/commands.js";
import { readConfiguration } from "../../../../sim/scenario/configuration-text.js";
import { Scenario } from "../../../../sim/scenario/scenario.js";
import { START_WALL_MS } from "../../../../sim/world/machine.js";
import type { Change } from "../../../../src/core/change/change.js";
import type { Impact } from "../../../../src/core/change/consequence.js";
import { predictImpact } from "../../../../src/core/change/predict.js";
import { DEFAULT_QUORUM } from "../../../../src/core/cib/membership/membership-config.js";
import type { NodeState } from "../../../../src/core/node/node.js";
import type { ClusterState, Request, Response } from "../../../../src/core/protocol/client-api.js";

const NODES = ["n1", "n2", "n3"];
const PRIMITIVES = ["vip", "proxy", "fs", "db", "job"];
const SEEDS = Number(process.env.IMPACT_SEEDS ?? 12);
const CHANGES_PER_SEED = 8;

function drawConfiguration(random: Random): string[] {
  const maybe = (line: string) => (random.chance(0.5) ? [line] : []);
  return [
    "primitive power stonith:fence_sim",
    `primitive vip ocf:quorate:vip params ip=198.18.0.100 meta requires=lease allow-migrate=${random.chance(0.7)}`,
    "primitive proxy ocf:test:Checked meta requires=quorum",
    "clone proxies proxy meta interleave=true",
    "colocation vip-with-proxy inf: vip proxies",
    "primitive fs ocf:test:Dummy",
    "primitive db ocf:test:Reloadable op monitor interval=10s",
    "primitive job ocf:test:Dummy",
    "group data fs db",
    ...maybe("order job-after-data Mandatory: data job"),
    ...maybe(`colocation job-and-data ${random.pick(["inf", "-inf"])}: job data`),
    ...maybe(`location home data ${random.pick(["50", "inf", "-inf"])}: ${random.pick(NODES)}`),
    `rsc_defaults resource-stickiness=${random.pick([1, 100])}`,
    `property no-quorum-policy=${random.pick(["stop", "freeze"])}`,
  ];
}

function drawChange(
  random: Random,
  { revision, status }: ClusterState,
  number: number,
): Request | Extract<Change, { kind: "stop-nodes" }> {
  const node = random.pick(NODES.filter((name) => status.nodes[name]?.state === "member"));
  const primitive = random.pick(PRIMITIVES);
  const service = random.pick(["vip", "data", "job"]);
  const command = (line: string) => () => commandRequest(line.split(" "));
  const edit = (change: Extract<Request, { kind: "edit" }>["edit"]) => () =>
    ({ kind: "edit", edit: change, comment: "" }) as const;
  const { configuration } = revision;
  const constraints = configuration.constraints.filter(({ id }) => id === "vip-with-proxy" || random.chance(0.5));
  return random.pick<() => ReturnType<typeof drawChange>>([
    command(`node standby ${node}`),
    command(`node online ${node}`),
    command(`resource stop ${primitive}`),
    command(`resource start ${primitive}`),
    command(`resource move ${service} ${node}`),
    command(`resource restart ${random.pick(["fs", "db", "job"])}`),
    edit({ kind: "add-location", resource: service, node, score: -1_000_000 }),
    edit({ kind: "clear-locations", resource: service }),
    edit({
      kind: "resource-params",
      resource: primitive,
      set: { [random.pick(["file", "level"])]: String(number) },
      remove: [],
    }),
    () => ({ kind: "replace-configuration", configuration: { ...configuration, constraints }, comment: "" }),
    () => ({ kind: "stop-nodes", nodes: [node] }),
    () => ({ kind: "fence", node }),
  ])();
}

class Cluster {
  /** The operations that the machines were told to run, as `OPERATION RESOURCE`. */
  readonly operations: string[] = [];
  readonly world;
  private response: Response | undefined;

  constructor(seed: number, lines: readonly string[]) {
    const core: NodeCore<NodeState> = {
      ...productionCore,
      step: (state, input, now) => {
        const step = productionCore.step(state, input, now);
        for (const effect of step.effects) {
          if (effect.kind === "run-operation")
            this.operations.push(`${effect.operation.operation} ${effect.operation.resource}`);
          if (effect.kind === "reply") this.response = effect.response;
        }
        return step;
      },
    };
    const scenario = new Scenario(core, "none");
    scenario.createWorld({ seed, nodes: NODES, tokenMs: 1000, quorum: DEFAULT_QUORUM, bootMs: Infinity }, []);
    scenario.preload(readConfiguration(lines, { n1: 1, n2: 2, n3: 3 }));
    scenario.begin();
    this.world = scenario.world;
    this.settle();
  }

  get state(): ClusterState | undefined {
    return NODES.map((node) => this.world.stateOf(node)).find((state) => state?.dc);
  }

  nodesOf(resource: string): string[] {
    return NODES.filter((node) => this.world.machine(node).resources.active.has(resource));
  }

  /** Outlasts the leases of a node that has gone. */
  settle(): void {
    this.world.runFor(5000);
    assert.ok(this.world.runUntilIdle(120_000));
  }

  /** Returns whether the cluster accepted the request. */
  send(node: string, request: Request): boolean {
    this.response = undefined;
    this.world.request(node, "change", request);
    this.world.runFor(500);
    return (this.response as Response | undefined)?.kind !== "refused";
  }
}

function predictedNodes(impact: Impact, resource: string, before: readonly string[]): string[] {
  const nodes = new Set(before);
  for (const each of impact.filter((consequence) => "resource" in consequence && consequence.resource === resource)) {
    if (each.kind === "stop" || each.kind === "stop-instances") for (const node of each.nodes) nodes.delete(node);
    if (each.kind === "start") for (const node of each.nodes) nodes.add(node);
    if (each.kind === "move") return [...each.to];
  }
  return [...nodes].sort();
}

test("the predicted impact is what then happens", () => {
  const seen = new Set<string>();
  for (let seed = 1; seed <= SEEDS; seed++) {
    const random = new Random(seed, "impact");
    const cluster = new Cluster(seed, drawConfiguration(random));
    let stuck: Extract<Impact[number], { kind: "no-failover" | "cannot-start" }> | undefined;
    for (
      let number = 1, state = cluster.state;
      number <= CHANGES_PER_SEED && state?.quorate;
      number++, state = cluster.state
    ) {
      const change = drawChange(random, state, number);
      const before = PRIMITIVES.map((id) => cluster.nodesOf(id));
      const impact = predictImpact(state, [change], [], START_WALL_MS + cluster.world.now);
      const context = `seed ${seed}, change ${number}: ${JSON.stringify({ ...change, configuration: undefined })} ${JSON.stringify(impact)}`;
      cluster.operations.length = 0;
      if (change.kind === "stop-nodes") for (const node of change.nodes) cluster.world.shutdown(node);
      else {
        const isValid = cluster.send(state.self, { ...change, validateOnly: true });
        assert.deepEqual(
          [cluster.state?.revision, PRIMITIVES.map((id) => cluster.nodesOf(id))],
          [state.revision, before],
          context,
        );
        if (!isValid) {
          assert.equal(cluster.send(state.self, change), false, context);
          continue;
        }
        cluster.send(state.self, change);
      }
      cluster.settle();
      const has = (id: string, ...kinds: readonly string[]) =>
        impact.some((each) => "resource" in each && each.resource === id && kinds.includes(each.kind));
      for (const [index, id] of PRIMITIVES.entries()) {
        assert.deepEqual(cluster.nodesOf(id), predictedNodes(impact, id, before[index] ?? []), `${id}, ${context}`);
        if (change.kind === "fence") continue;
        const hasRun = (operation: string) => cluster.operations.includes(`${operation} ${id}`);
        assert.equal(hasRun("stop"), has(id, "stop", "stop-instances", "restart", "move"), `stop of ${id}, ${context}`);
        const keepsSessions = impact.some((each) => each.kind === "move" && each.resource === id && each.keepsSessions);
        if (has(id, "move"))
          assert.equal(
            hasRun("migrate_from") && !cluster.operations.includes("stop proxy"),
            keepsSessions,
            `migration of ${id}, ${context}`,
          );
      }
      assert.equal(
        !cluster.state?.quorate,
        impact.some(({ kind }) => kind === "lose-quorum"),
        context,
      );
      for (const { kind } of impact) seen.add(kind);
      stuck = impact.flatMap((each) => (each.kind === "no-failover" ? each : []))[0];
      if (stuck && random.chance(0.3)) break;
    }
    if (!stuck) continue;
    cluster.world.crash(stuck.node);
    cluster.world.runFor(30_000);
    assert.deepEqual(cluster.nodesOf(stuck.resource), [], `seed ${seed}: ${JSON.stringify(stuck)}`);
  }
  for (const kind of ["start", "stop", "restart", "move", "lose-quorum", "no-failover"])
    assert.ok(seen.has(kind), kind);
});
