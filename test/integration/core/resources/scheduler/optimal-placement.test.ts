// Tags: nightly
/**
 * Compares the scheduler with a brute-force search. Each random cluster is built twice: as a configuration, and
 * independently as a placement problem. The placement after one transition must be optimal for that problem, and must
 * need no second transition.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Random } from "../../../../../sim/random.js";
import type { Constraint, Primitive, Resource } from "../../../../../src/core/cib/configuration.js";
import { optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import { at } from "../../../../../src/core/model/collections.js";
import { INFINITY } from "../../../../../src/core/model/score.js";
import { runScheduler } from "../../../../../src/core/resources/scheduler/pipeline.js";
import type { Placement, Problem, Selector } from "../../../../../src/core/resources/scheduler/solve/problem.js";
import { type RunningResources, runTransition } from "../../../../unit/core/resources/scheduler/run-transitions.js";
import * as small from "../../../../unit/core/resources/scheduler/small-cluster.js";
import { bestCriteria, createScorer, isValid } from "../../../../unit/core/resources/scheduler/solve/brute-force.js";
import {
  nextProblem,
  onNode,
  ProblemBuilder,
  promoted,
  range,
  withStickiness,
} from "../../../../unit/core/resources/scheduler/solve/problems.js";

/** A resource of the configuration, and its first and last primitive in the reference problem. */
interface GeneratedResource {
  readonly id: string;
  readonly first: Selector;
  readonly last: Selector;
  readonly promotable?: boolean;
}

class RandomCluster {
  readonly reference: Problem<string>;
  readonly nodes: string[];
  cluster: small.Cluster;
  private readonly builder: ProblemBuilder;
  private readonly resources: Resource[] = [];
  private readonly constraints: Constraint[] = [];
  /** For each variable of the reference problem: its primitive and, for a clone instance, its node. */
  private readonly instances: { id: string; demand: number; node?: number }[] = [];
  private readonly attributes: Record<string, string>[];
  private readonly running: RunningResources = new Set();
  private readonly promotions = new Set<string>();

  constructor(
    private readonly random: Random,
    nodeCount: number,
    size: number,
    constraintCount: number,
  ) {
    this.nodes = range(nodeCount).map((node) => `n${node}`);
    this.attributes = this.nodes.map(() => ({}));
    this.builder = new ProblemBuilder(nodeCount);
    const entries: GeneratedResource[] = [];
    while (this.instances.length < size || entries.length < 2) entries.push(this.addResource(`r${entries.length}`));
    for (const number of range(constraintCount)) {
      const a = random.pick(entries);
      const b = random.pick(entries);
      if (a !== b) this.addConstraint(`c${number}`, a, b);
    }
    const strategy = random.pick(["default", "default", "default", "utilization", "balanced", "minimal"]);
    const available = this.nodes.map(() => 1 + random.integer(size + 2));
    if (strategy !== "default")
      this.builder.capacity(
        available,
        this.instances.map(({ demand }) => demand),
      );
    const stickiness = random.pick([0, 1, 40, 200]);
    this.reference = withStickiness(this.builder, stickiness);
    const settings = (node: number) => ({
      attributes: optionsOf(at(this.attributes, node)),
      utilization: optionsOf({ cpu: `${available[node]}` }),
    });
    this.cluster = small.cluster(this.nodes, {
      properties: optionsOf({ "stonith-enabled": "false", "placement-strategy": strategy }),
      rscDefaults: optionsOf({ "resource-stickiness": `${stickiness}` }),
      nodes: Object.fromEntries(this.nodes.map((name, node) => [name, settings(node)])),
      resources: this.resources,
      constraints: this.constraints,
    });
  }

  /** Runs one transition, asserts that no second one is needed, and returns the resulting placement. */
  transition(label: string): Placement {
    this.cluster = runTransition(this.cluster, this.running, undefined, (action) => {
      if (action.kind !== "resource") return;
      if (action.operation === "promote") this.promotions.add(`${action.resource}@${action.node}`);
      if (action.operation === "demote") this.promotions.delete(`${action.resource}@${action.node}`);
    });
    assert.deepEqual(small.actionNames(small.scheduleFor(this.cluster)), [], `${label}: second transition`);
    return this.instances.map(({ id, node: pinnedNode }) => {
      const node = this.nodes.findIndex(
        (name, index) => (pinnedNode ?? index) === index && this.running.has(`${id}@${name}`),
      );
      return node < 0 ? undefined : onNode(node, this.promotions.has(`${id}@n${node}`));
    });
  }

  setStandby(node: number, standby: boolean): void {
    this.cluster = small.withStatusAttributes(this.cluster, `n${node}`, { standby: `${standby}` });
  }

  private addResource(id: string): GeneratedResource {
    const { random, builder } = this;
    const scores = this.nodes.map((node) => {
      const score = random.pick([0, 0, 0, 0, 10, 50, 100, -Infinity]);
      if (score !== 0) this.constraints.push(small.location(id, node, Math.max(score, -INFINITY)));
      return score;
    });
    const kind = random.pick(["primitive", "primitive", "primitive", "primitive", "group", "clone"]);
    if (kind === "clone") return this.addClone(id, scores);
    const priority = random.pick([0, 0, 0, 5]);
    const meta = { priority: `${priority}` };
    if (kind === "primitive") this.resources.push({ ...this.addPrimitive(id), meta: optionsOf(meta) });
    else this.resources.push(small.group(id, [this.addPrimitive(`${id}a`), this.addPrimitive(`${id}b`)], meta));
    const first = builder.group(kind === "group" ? 2 : 1, scores, { priority });
    if (kind === "group") this.copyBans(scores);
    return { id, first, last: { variables: [builder.variables.length - 1] } };
  }

  /** A ban on a group also applies to its last member. */
  private copyBans(scores: readonly number[]): void {
    const { variables } = this.builder;
    const last = at(variables, variables.length - 1);
    variables.splice(-1, 1, { ...last, candidates: last.candidates.filter(({ node }) => at(scores, node) >= 0) });
  }

  private addClone(id: string, scores: readonly number[]): GeneratedResource {
    const promotable = this.random.chance(0.5);
    const total = this.nodes.length - this.random.integer(2);
    const promotion = this.attributes.map((attributes, node) => {
      const score = this.random.pick([5, 10, 100]);
      attributes[`master-${id}a`] = `${score}`;
      return score + at(scores, node);
    });
    const child = this.addPrimitive(`${id}a`, range(this.nodes.length));
    this.resources.push(small.clone(id, child, { promotable: `${promotable}`, "clone-max": `${total}` }));
    const allInstances = this.builder.clone(promotable ? promotion : undefined, total, scores);
    return { id, first: allInstances, last: allInstances, promotable };
  }

  private addPrimitive(id: string, nodes: readonly (number | undefined)[] = [undefined]): Primitive {
    const demand = this.random.integer(4);
    for (const node of nodes) this.instances.push({ id, demand, node });
    return { ...small.primitive(id), utilization: optionsOf({ cpu: `${demand}` }) };
  }

  /** Colocations may form cycles. Orders do not, because a cycle of orders blocks actions. */
  private addConstraint(id: string, dependent: GeneratedResource, primary: GeneratedResource): void {
    if (primary.id < dependent.id && this.random.chance(0.25)) {
      this.constraints.push(small.order(primary.id, dependent.id, { id }));
      this.builder.require(dependent.first, primary.last);
      return;
    }
    const score = this.random.pick([INFINITY, -INFINITY, 30, -30]);
    const withRole = primary.promotable ? "Promoted" : undefined;
    this.constraints.push({ kind: "colocation", id, resource: dependent.id, with: primary.id, withRole, score });
    const target = score === INFINITY ? primary.last : primary.first;
    this.builder.colocate(dependent.first, withRole ? promoted(target) : target, score);
  }
}

test("5,000 small clusters are placed optimally, and every fifth also when a node leaves and returns", () => {
  for (const seed of range(5_000)) {
    const random = new Random(seed, "small cluster");
    const randomCluster = new RandomCluster(random, random.pick([2, 3, 3]), 3 + random.integer(3), random.integer(7));
    const node = random.integer(randomCluster.nodes.length);
    let placement: Placement = [];
    const phases = seed % 5 === 0 ? [false, true, false] : [false];
    for (const [phase, standby] of phases.entries()) {
      const label = `seed ${seed}, phase ${phase}`;
      const problem = nextProblem(randomCluster.reference, placement, standby ? node : undefined);
      randomCluster.setStandby(node, standby);
      placement = randomCluster.transition(label);
      assert.ok(isValid(problem, placement), `${label}: invalid`);
      assert.deepEqual(createScorer(problem)(placement), bestCriteria(problem), `${label}: not optimal`);
    }
  }
});

test("a cluster that exhausts the search budget gets a valid placement, and needs no second transition", () => {
  let exhausted = 0;
  for (const seed of range(4)) {
    const randomCluster = new RandomCluster(new Random(seed, "hard cluster"), 5, 60, 60);
    for (const standby of [false, true]) {
      randomCluster.setStandby(1, standby);
      if (runScheduler(small.toSnapshot(randomCluster.cluster)).solution.exhausted.length > 0) exhausted++;
      assert.ok(isValid(randomCluster.reference, randomCluster.transition(`seed ${seed}`)), `seed ${seed}: invalid`);
    }
  }
  assert.ok(exhausted > 0, "the clusters are no longer hard enough for this test");
});
