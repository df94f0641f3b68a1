/** Turns the preferences of each instance into the solver's candidates, and into score terms for explanations. */
import { append } from "../../model/collections.js";
import { addScores, INFINITY, type Score } from "../../model/score.js";
import type { ObservedNode } from "../observe/observation.js";
import type { Candidate, Colocation, Relation, Variable } from "../solve/problem.js";
import type { CompiledInstance } from "./instances.js";
import { totalOn } from "./preference.js";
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
      return {
        resource: observed.kind === "orphan" ? observed.index : observed.resource.id,
        candidates: this.#candidates(instance),
        priority: observed.resource.priority,
        current: current && { node: current.node, promoted: current.role === "Promoted" },
        fixed: instance.fixed !== undefined,
        anchored: instance.stickiness >= INFINITY,
      };
    });
  }

  /** See `Model.termsOf`. */
  terms(index: number, node: number, promoted: boolean): Term[] {
    const [instance, observedNode] = [this.instances[index], this.nodes[node]];
    if (!instance || !observedNode) return [];
    const terms: Term[] = [];
    const addBan = (source: Source) => terms.push({ score: -INFINITY, source });
    if (!observedNode.available) addBan({ kind: "node", state: unavailability(observedNode) });
    for (const promotion of promoted ? [false, true] : [false]) {
      if (promotion) terms.push(...terms.filter((term) => term.score > -INFINITY && countsForPromotion(term)));
      for (const preference of instance.preferences) {
        const score = preference.promotion === promotion ? preference.scoreOn(node) : undefined;
        if (score !== undefined) terms.push({ score, source: preference.source });
      }
      const total = totalOn(instance.preferences, node, promotion);
      if (total <= -INFINITY) continue;
      if (promotion && !this.#mayPromote(instance, node, total)) addBan({ kind: "promotion-score" });
      if (!promotion && !this.#mayRun(instance, node, total)) addBan({ kind: "negative-score", total });
    }
    return terms;
  }

  #candidates(instance: CompiledInstance): Candidate[] {
    const { observed, preferences } = instance;
    const candidates: Candidate[] = [];
    for (const node of this.#available) {
      if (observed.kind === "anonymous" && node !== observed.node) continue;
      const score = totalOn(preferences, node, false);
      if (!this.#mayRun(instance, node, score)) continue;
      candidates.push({ node, promoted: false, score });
      if (!observed.resource.clone?.promotable) continue;
      const promotion = totalOn(preferences, node, true);
      if (!this.#mayPromote(instance, node, promotion)) continue;
      const locations = preferences.filter(countsForPromotion);
      candidates.push({ node, promoted: true, score: score + promotion + totalOn(locations, node, false) });
    }
    return candidates;
  }

  /**
   * A negative total rules a node out (Pacemaker Explained, "Scores"). Colocations belong to that total, but their
   * effect is known only after solving, so the node stays a candidate if they could make up the deficit.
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
   * Promotion needs a reason (Pacemaker Explained, "Determining Which Instance is Promoted"): a score from the agent that
   * is not negative, a positive total, or a mandatory colocation of the promoted role.
   */
  #mayPromote({ observed, preferences }: CompiledInstance, node: number, total: Score): boolean {
    if (total > 0 || total <= -INFINITY) return total > 0;
    const rated = preferences.some(
      (each) => each.source.kind === "promotion-score" && each.scoreOn(node) !== undefined,
    );
    if (rated) return total === 0;
    const colocations = this.#asDependent.get(observed.index) ?? [];
    return colocations.some(({ dependent, score }) => dependent.role === "promoted" && score >= INFINITY);
  }
}

/** A preference for a node is also a preference for promotion there, but stickiness is not. */
function countsForPromotion({ source }: { readonly source: Source }): boolean {
  return source.kind !== "stickiness";
}

function unavailability(node: ObservedNode): Unavailability {
  if (node.unclean && node.presence !== "awaited") return "unclean";
  if (node.presence !== "online") return node.presence;
  if (node.shutdown) return "shutdown";
  return node.maintenance ? "maintenance" : "standby";
}
