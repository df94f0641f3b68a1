/** Turns the preferences of each instance into the solver's candidates, and into score terms for explanations. */
import { append } from "../../../model/collections.js";
import { addScores, INFINITY, type Score } from "../../../model/score.js";
import type { ObservedNode } from "../observe/observation.js";
import type { Candidate, Colocation, Relation, Variable } from "../solve/problem.js";
import type { CompiledInstance } from "./instances.js";
import { penaltyOn } from "./penalties.js";
import { termsOn, totalOn } from "./preference.js";
import type { Source, Term, Unavailability } from "./source.js";

export class Candidates {
  readonly #available: readonly number[];
  /** The positive colocations of each instance, by the side that it is on. */
  readonly #asDependent = new Map<number, Colocation<Source>[]>();
  readonly #asPrimary = new Map<number, Colocation<Source>[]>();

  constructor(
    private readonly nodes: readonly ObservedNode[],
    private readonly instances: readonly CompiledInstance[],
    relations: readonly Relation<Source>[],
  ) {
    this.#available = nodes.filter(({ available }) => available).map(({ index }) => index);
    for (const relation of relations) {
      if (relation.kind !== "colocation" || relation.score <= 0) continue;
      for (const index of relation.dependent.variables) append(this.#asDependent, index, relation);
      for (const index of relation.primary.variables) append(this.#asPrimary, index, relation);
    }
  }

  variables(): Variable[] {
    return this.instances.map((instance) => {
      const { observed, current } = instance;
      const node = current?.node ?? instance.restoreOn;
      return {
        resource: observed.kind === "orphan" ? observed.index : observed.resource.id,
        candidates: this.#candidates(instance),
        priority: observed.resource.priority,
        current: node === undefined ? undefined : { node, promoted: current?.role === "Promoted" },
        fixed: instance.fixed !== undefined,
        stickiness: current ? instance.stickiness : Math.max(0, observed.resource.stickiness),
        anchored: instance.stickiness >= INFINITY,
      };
    });
  }

  /** Returns the score terms of one instance on one node, in the given role. Implements `Model.termsOf`. */
  terms(index: number, node: number, promoted: boolean): Term[] {
    const instance = this.instances[index];
    const observedNode = this.nodes[node];
    if (!instance || !observedNode) return [];
    const terms = termsOn(instance.preferences, node, false);
    const total = totalOn(instance.preferences, node, false);
    if (!observedNode.available) terms.unshift(banTerm({ kind: "node", state: unavailability(observedNode) }));
    if (total > -INFINITY && !this.#mayRun(instance, node, total))
      terms.push(banTerm({ kind: "negative-score", total }));
    const penalty = penaltyOn(instance, node);
    if (penalty) terms.push(penalty);
    return promoted ? [...terms, ...this.#promotionTerms(instance, node)] : terms;
  }

  #candidates(instance: CompiledInstance): Candidate[] {
    const { observed, preferences } = instance;
    const candidates: Candidate[] = [];
    for (const node of this.#available) {
      if (observed.kind === "anonymous" && node !== observed.node) continue;
      const total = totalOn(preferences, node, false);
      if (!this.#mayRun(instance, node, total)) continue;
      const score = total + (penaltyOn(instance, node)?.score ?? 0);
      candidates.push({ node, promoted: false, score });
      if (!observed.resource.clone?.promotable) continue;
      const promotion = this.#promotionTerms(instance, node).reduce((sum, term) => addScores(sum, term.score), 0);
      if (promotion > -INFINITY) candidates.push({ node, promoted: true, score: score + promotion });
    }
    return candidates;
  }

  /**
   * Returns whether the node is a candidate with this total score. A negative total rules a node out (Pacemaker
   * Explained, "Scores"). Colocations belong to that total, but their effect is known only after solving, so the node
   * stays a candidate if they could make up the deficit.
   */
  #mayRun({ observed }: CompiledInstance, node: number, total: Score): boolean {
    if (total >= 0 || total <= -INFINITY) return total >= 0;
    let best = total;
    for (const { score } of this.#asDependent.get(observed.index) ?? []) if (score < INFINITY) best += score;
    const reached = new Set([observed.index]);
    for (const primary of reached) {
      for (const dependent of this.#mandatoryDependents(primary, node)) {
        const score = totalOn(dependent.preferences, node, false);
        if (score < 0 || reached.has(dependent.observed.index)) continue;
        reached.add(dependent.observed.index);
        best = addScores(best, score);
      }
    }
    return best >= 0;
  }

  #mandatoryDependents(primary: number, node: number): CompiledInstance[] {
    return (this.#asPrimary.get(primary) ?? [])
      .flatMap(({ score, dependent }) => (score >= INFINITY ? dependent.variables : []))
      .flatMap((index) => this.instances[index] ?? [])
      .filter(({ observed }) => (observed.node ?? node) === node);
  }

  /**
   * Returns the score terms for promoting the instance on the node. Promotion needs a reason (Pacemaker Explained,
   * "Determining Which Instance is Promoted"): a score from the agent that is not negative, a positive total, or a
   * mandatory colocation of the promoted role.
   */
  #promotionTerms({ observed, preferences }: CompiledInstance, node: number): Term[] {
    const terms = termsOn(preferences, node, true);
    const total = totalOn(preferences, node, true);
    if (total <= -INFINITY) return terms;
    const agentScore = terms.find(({ source }) => source.kind === "promotion-score");
    const colocations = (this.#asDependent.get(observed.index) ?? []).filter(
      ({ dependent, score }) => dependent.role === "promoted" && score >= INFINITY,
    );
    const eligible = agentScore ? total >= 0 : total > 0 || colocations.length > 0;
    if (!eligible) return [...terms, banTerm({ kind: "promotion-score" })];
    // Quorate rule: a better promotion score does not move an uncloned resource that the promoted role must follow.
    const followsUnclonedResource = colocations.some(
      ({ primary, classes }) =>
        !classes && primary.variables.some((index) => this.instances[index]?.observed.kind === "primitive"),
    );
    const inherited = termsOn(preferences, node, false).filter(countsForPromotion);
    return [...inherited, ...terms.filter((term) => !(followsUnclonedResource && term === agentScore))];
  }
}

/**
 * Returns whether a term for running on a node also counts for promotion. A preference for a node is also a preference
 * for promotion there, unless it only concerns moving the instance.
 */
function countsForPromotion({ score, source }: Term): boolean {
  return score > -INFINITY && source.kind !== "stickiness" && source.kind !== "rebalance";
}

function banTerm(source: Source): Term {
  return { score: -INFINITY, source };
}

function unavailability(node: ObservedNode): Unavailability {
  if (node.unclean && node.presence !== "awaited") return "unclean";
  if (node.presence !== "online") return node.presence;
  if (node.shutdown) return "shutdown";
  return node.maintenance ? "maintenance" : "standby";
}
