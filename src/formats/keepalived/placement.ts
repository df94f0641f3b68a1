/** Translates the priorities and checks of a failover unit to location constraints. */
import type { AttributeCondition } from "../../core/cib/configuration.js";
import type { NodeName, ResourceId } from "../../core/model/names.js";
import { INFINITY, type Score } from "../../core/model/score.js";
import type { ImportBuilder } from "./builder.js";
import type { CheckResources } from "./checks.js";
import { type Candidate, computeScores, type ElectionScores, ineffectiveChecks, type NodeState } from "./election.js";
import { definitionsByNode, type FailoverUnit } from "./failover-units.js";
import { allOf, attributeCondition, nodeCondition, ruleConstraint } from "./rules.js";
import type { ReadScript } from "./script-analysis.js";
import type { Instance } from "./settings.js";
import type { Statement } from "./statements.js";
import { effectiveChecks } from "./tracking.js";

/** The name of the candidate that represents the nodes without a file. */
const OTHER_NODES = "";

/** A check as one node tracks it. It passes while `attribute` has `value`. */
export interface NodeCheck {
  readonly attribute: string;
  readonly value: string;
  readonly weight: number;
  readonly from: Statement;
}

interface Contender extends Candidate {
  /** The unit's first instance on the node, which supplies the priority. */
  readonly instance: Instance;
  readonly checks: readonly NodeCheck[];
}

export interface PlacementContext {
  readonly builder: ImportBuilder;
  readonly checks: CheckResources;
  readonly readScript: ReadScript;
  /** Only one file was given, so the other nodes are assumed to have a similar one. */
  readonly isSingleFile: boolean;
}

export class Placement {
  private readonly contenders: readonly Contender[];
  private readonly scores: ElectionScores;

  constructor(
    private readonly unit: FailoverUnit,
    private readonly context: PlacementContext,
  ) {
    const known = this.listContenders();
    this.contenders = context.isSingleFile ? [...known, ...known.map((each) => this.assumePeer(each))] : known;
    const { mismatch, ...scores } = computeScores(this.contenders);
    this.scores = scores;
    if (mismatch) {
      const { holder, challenger, movesInKeepalived } = mismatch;
      const move = `the address from ${describeState(holder)} to ${describeState(challenger)}`;
      if (movesInKeepalived) context.builder.addDifference(unit.from, `moves ${move}`, "does not");
      else context.builder.addDifference(unit.from, `does not move ${move}`, "does");
    }
    this.noteIneffectiveChecks();
    this.noteUnequalMembers();
  }

  get stickiness(): Score {
    return this.scores.stickiness;
  }

  get hasWeights(): boolean {
    return this.contenders.some(({ weights }) => weights.size > 0);
  }

  /** Returns the checks that put the node into the FAULT state. */
  mandatoryChecks(node: NodeName): readonly NodeCheck[] {
    return this.contenders.find((each) => each.node === node)?.checks.filter(({ weight }) => weight === 0) ?? [];
  }

  addConstraints(resource: ResourceId): void {
    const { builder, isSingleFile } = this.context;
    for (const { node, instance } of this.contenders) {
      const score = this.scores.locations.get(node) ?? 0;
      if (node === OTHER_NODES) this.addRule(resource, "elsewhere", score, [this.onNode(node)], instance.priorityFrom);
      else {
        const id = builder.uniqueId(`${resource}-on-${node}`);
        builder.addConstraint({ kind: "location", id, resource, node, score }, instance.priorityFrom);
      }
    }
    if (!isSingleFile)
      builder.restrictToNodes(
        resource,
        this.contenders.map(({ node }) => node),
        this.unit.from,
      );
    this.addCheckRules(resource);
    this.addCheckOrders(resource);
    this.addPreemptDelay(resource);
  }

  private listContenders(): readonly Contender[] {
    const { builder, readScript, checks: resources } = this.context;
    return [...definitionsByNode(this.unit)].flatMap(([node, definitions]) => {
      const instance = definitions[0]?.instance;
      if (!instance) return [];
      const checks = effectiveChecks(definitions, builder, readScript)
        .map(({ check, weight, reverse, from }) => ({
          attribute: resources.attributeOf(check, node),
          // `reverse` subtracts a positive weight on success, which is a negative weight on the opposite result.
          value: reverse ? "0" : "1",
          weight: reverse ? 0 - weight : weight,
          from,
        }))
        .filter((check, index, all) => all.findIndex(({ attribute }) => attribute === check.attribute) === index);
      const weights = new Map(checks.flatMap(({ attribute, weight }) => (weight === 0 ? [] : [[attribute, weight]])));
      const { priority, nopreempt, preemptDelay } = instance;
      return [{ node, instance, checks, weights, priority, nopreempt: !!nopreempt, hasPreemptDelay: !!preemptDelay }];
    });
  }

  /**
   * Returns a contender that stands for the nodes whose files were not given, and notes the assumption. The other nodes
   * are assumed to have a priority that is lower by 1, or higher for a BACKUP. `nopreempt` and `preempt_delay` require
   * `state BACKUP`, so with them the state says nothing about the rank.
   */
  private assumePeer(contender: Contender): Contender {
    const { instance, nopreempt, hasPreemptDelay, priority } = contender;
    const isLower = instance.isBackup && !nopreempt && !hasPreemptDelay;
    const peers = this.unit.routers[0]?.[0].settings.peers.map(({ keyword }) => keyword).join(", ");
    const assumption = `${peers ? `the nodes at ${peers}` : "the other nodes"} have a ${isLower ? "higher" : "lower"}`;
    this.context.builder.addNote(
      "assumed",
      instance.priorityFrom,
      `assuming that ${assumption} priority for ${instance.name}; pass NODE=FILE for each node to import the real priorities`,
    );
    const peerPriority = priority + (isLower ? 1 : -1);
    return { ...contender, node: OTHER_NODES, priority: peerPriority, nopreempt: false, hasPreemptDelay: false };
  }

  /** Adds one rule for a check that all nodes track alike, and otherwise one per node. */
  private addCheckRules(resource: ResourceId): void {
    const rules = this.contenders.flatMap(({ node, checks }) =>
      checks.map((check) => {
        const score = this.scores.checks.get(node)?.get(check.attribute) ?? -INFINITY;
        return { ...check, node, score, key: `${check.attribute} ${check.value} ${score}` };
      }),
    );
    for (const rule of rules) {
      const { attribute, value, score, node, from } = rule;
      const equalRules = rules.filter(({ key }) => key === rule.key);
      // `ne` also holds while the check has no result.
      const condition = attributeCondition(attribute, score === -INFINITY ? "ne" : "eq", value);
      if (equalRules.length < this.contenders.length)
        this.addRule(resource, `${attribute}-${node}`, score, [condition, this.onNode(node)], from);
      else if (equalRules[0] === rule) this.addRule(resource, attribute, score, [condition], from);
    }
  }

  /**
   * Orders the resource after its checks. Otherwise a sticky address would start on the node whose check reports first.
   */
  private addCheckOrders(resource: ResourceId): void {
    const { builder, checks } = this.context;
    const sources = new Map(
      this.contenders.flatMap((each) => each.checks.map(({ attribute, from }) => [attribute, from])),
    );
    for (const [attribute, from] of sources)
      builder.addStartOrder(`${resource}-after-${attribute}`, checks.cloneOf(attribute), resource, "start", from);
  }

  private addPreemptDelay(resource: ResourceId): void {
    const { builder, checks } = this.context;
    const { preemption } = this.scores;
    for (const { node, instance, hasPreemptDelay } of this.contenders) {
      const delay = instance.preemptDelay;
      if (!delay || !hasPreemptDelay) continue;
      if (preemption?.node === node) {
        const condition = attributeCondition(checks.uptimeAttribute(delay.seconds, node, delay.from), "eq", "1");
        this.addRule(resource, `back-to-${node}`, preemption.score, [condition, this.onNode(node)], delay.from);
        builder.addDifference(
          delay.from,
          "waits before every failback",
          "waits after the node has started, but not after a check or an interface has recovered",
        );
      } else if (this.contenders.length > 2 || this.contenders.some((each) => each.weights.size > 0)) {
        builder.addDifference(delay.from, "waits before this node takes over from a lower priority", "does not wait");
      }
    }
  }

  private addRule(
    resource: ResourceId,
    name: string,
    score: Score,
    conditions: readonly AttributeCondition[],
    from: Statement,
  ): void {
    const { builder } = this.context;
    builder.addConstraint(
      ruleConstraint(builder.uniqueId(`${resource}-${name}`), resource, allOf(score, conditions)),
      from,
    );
  }

  private onNode(node: NodeName): AttributeCondition {
    return node === OTHER_NODES ? nodeCondition("ne", this.contenders[0]?.node ?? "") : nodeCondition("eq", node);
  }

  private noteIneffectiveChecks(): void {
    for (const name of ineffectiveChecks(this.contenders)) {
      const check = this.contenders.flatMap(({ checks }) => checks).find(({ attribute }) => attribute === name);
      const message =
        "as in keepalived, this check alone does not move the address: its weight is too small, or nopreempt is set";
      if (check) this.context.builder.addNote("ineffective", check.from, message);
    }
  }

  /**
   * Notes a difference for each member of a sync group whose ranking or preemption differs from the first one's. The
   * members of a sync group must rank the nodes alike. Otherwise keepalived holds elections forever.
   */
  private noteUnequalMembers(): void {
    const ranking = (router: FailoverUnit["routers"][number]) =>
      router
        .map(({ instance: own }) => [
          router.filter(({ instance }) => instance.priority > own.priority).length,
          own.nopreempt !== undefined,
          own.preemptDelay?.seconds,
        ])
        .join();
    const [first, ...others] = this.unit.routers;
    for (const router of others) {
      if (!first || ranking(router) === ranking(first)) continue;
      const quorate = `uses those of ${first[0].instance.name} for the whole sync group`;
      this.context.builder.addDifference(
        router[0].instance.from,
        "uses this member's own priorities and preemption",
        quorate,
      );
    }
  }
}

function describeState({ candidate: { node }, failing }: NodeState): string {
  return `${node === OTHER_NODES ? "another node" : node}${failing.length > 0 ? ` (where ${failing.join(" and ")} fails)` : ""}`;
}
