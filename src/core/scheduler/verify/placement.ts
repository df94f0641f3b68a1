/** Checks the state after the transition against the hard constraints. */
import { INFINITY } from "../../model/score.js";
import type { Source } from "../compile/model.js";
import type { Capacity, Colocation, Limit, Relation, Selector, Value } from "../solve/problem.js";
import { activations, nodeName, type Replay, type Timeline, timelinesOf } from "./replay.js";
import { unsafe, type Violation } from "./violation.js";

/** An instance on a node where it is active after the transition. */
interface PlacedInstance extends Value {
  readonly timeline: Timeline;
}

/**
 * No action may create a breach. An existing breach must be repaired, unless an instance that takes part in it is
 * fixed, is in `blocked` or has an operation in flight.
 */
export function* checkPlacement(replay: Replay, blocked: ReadonlySet<number>): Iterable<Violation> {
  const { variables, relations } = replay.model.problem;
  const isBusy = (index: number) => replay.timelines[index]?.instance.active.some(({ pending }) => pending) === true;
  const isStuck = (index: number) => blocked.has(index) || variables[index]?.fixed === true || isBusy(index);
  for (const place of selectInstances(replay, { variables: [...variables.keys()] })) {
    const ban = findBan(replay, place);
    if (ban) yield* report(replay, place, ban, isStuck(place.timeline.instance.index));
  }
  for (const [place, id] of bannedByLocation(replay)) {
    yield* report(replay, place, `constraint ${id}`, isStuck(place.timeline.instance.index));
  }
  for (const relation of relations) {
    const places = breaches(replay, relation);
    if (places.length === 0) continue;
    const { kind, source } = relation;
    const rule = "id" in source ? `the ${kind} of ${source.kind} ${source.id}` : `a ${kind}`;
    const excused = participants(relation).some(isStuck);
    // Every instance starts unpromoted, and stays so if its promotion is blocked.
    if (excused && "primary" in relation && [relation.primary.role, relation.dependent.role].includes("unpromoted"))
      continue;
    for (const place of places) yield* report(replay, place, rule, excused);
  }
}

function* report(
  replay: Replay,
  { timeline, node }: PlacedInstance,
  rule: string,
  excused: boolean,
): Iterable<Violation> {
  const cause = activations(timeline).findLast((change) => change.node === node);
  if (cause) yield unsafe("placement", cause.action, `violates ${rule}`);
  else if (!excused) {
    const message = `${timeline.instance.historyId} stays on ${nodeName(replay, node)}, which violates ${rule}`;
    yield { property: "placement", message };
  }
}

function selectInstances(replay: Replay, { variables, role }: Selector): PlacedInstance[] {
  const places: PlacedInstance[] = [];
  for (const timeline of timelinesOf(replay, variables)) {
    const variable = replay.model.problem.variables[timeline.instance.index];
    for (const { node, promoted } of timeline.final) {
      // The model gives a fixed instance one node, even if it is active on several.
      if (variable?.fixed && node !== variable.current?.node && timeline.changes.length === 0) continue;
      if (role === undefined || promoted === (role === "promoted")) places.push({ timeline, node, promoted });
    }
  }
  return places;
}

/** The candidates should already reflect the target role and the node's state. Checking those too covers compile. */
function findBan({ model }: Replay, { timeline, node, promoted }: PlacedInstance): string | undefined {
  const { index, resource } = timeline.instance;
  if (resource.targetRole === "Stopped" || (promoted && resource.targetRole === "Unpromoted")) return "its target-role";
  const state = model.observation.nodes[node];
  if (state?.standby || state?.shutdown || state?.unclean) return "the state of the node";
  const candidates = model.problem.variables[index]?.candidates ?? [];
  return candidates.some((value) => value.node === node && (value.promoted || !promoted)) ? undefined : "a ban";
}

/** Unconditional bans, read from the configuration to check the compile stage. Yields the constraint's id as well. */
function* bannedByLocation(replay: Replay): Iterable<readonly [PlacedInstance, string]> {
  for (const ban of replay.model.input.configuration.constraints) {
    if (ban.kind !== "location" || ban.score > -INFINITY || ban.role || ban.until) continue;
    for (const place of selectInstances(replay, { variables: replay.model.instancesOf(ban.resource) })) {
      if (nodeName(replay, place.node) === ban.node) yield [place, ban.id];
    }
  }
}

function participants(relation: Relation<Source>): readonly number[] {
  if (relation.kind === "capacity") return [...relation.demands.keys()];
  if (relation.kind === "limit") return relation.members.variables;
  return [...relation.dependent.variables, ...relation.primary.variables];
}

function breaches(replay: Replay, relation: Relation<Source>): readonly PlacedInstance[] {
  switch (relation.kind) {
    case "colocation":
      return colocationBreaches(replay, relation);
    case "requirement":
      return selectInstances(replay, relation.primary).length < relation.minimum
        ? selectInstances(replay, relation.dependent)
        : [];
    case "limit":
      return limitBreaches(replay, relation);
    case "capacity":
      return capacityBreaches(replay, relation);
  }
}

function colocationBreaches(
  replay: Replay,
  { dependent, primary, score, classes }: Colocation<Source>,
): PlacedInstance[] {
  if (Math.abs(score) < INFINITY) return [];
  const classOf = ({ node }: PlacedInstance) => classes?.[node] ?? node;
  const occupied = new Set(selectInstances(replay, primary).map(classOf));
  return selectInstances(replay, dependent).filter((place) => occupied.has(classOf(place)) !== score > 0);
}

function limitBreaches(replay: Replay, { members, total, perNode }: Limit<Source>): PlacedInstance[] {
  const places = selectInstances(replay, members);
  if (total !== undefined && new Set(places.map(({ timeline }) => timeline)).size > total) return places;
  if (perNode === undefined) return [];
  const counts = sumByNode(places, () => 1);
  return places.filter(({ node }) => (counts[node] ?? 0) > perNode);
}

function capacityBreaches(replay: Replay, { available, demands }: Capacity<Source>): PlacedInstance[] {
  const demandOf = ({ timeline }: PlacedInstance) => demands.get(timeline.instance.index) ?? 0;
  const places = selectInstances(replay, { variables: [...demands.keys()] }).filter((place) => demandOf(place) > 0);
  const used = sumByNode(places, demandOf);
  return places.filter(({ node }) => (used[node] ?? 0) > (available[node] ?? 0));
}

function sumByNode(places: readonly PlacedInstance[], weight: (place: PlacedInstance) => number): readonly number[] {
  const sums: number[] = [];
  for (const place of places) sums[place.node] = (sums[place.node] ?? 0) + weight(place);
  return sums;
}
