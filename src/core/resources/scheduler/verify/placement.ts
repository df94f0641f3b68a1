/** Checks the state after the transition against the hard constraints. */
import { INFINITY } from "../../../model/score.js";
import type { Source } from "../compile/model.js";
import type { Capacity, Colocation, Limit, NodeAndRole, Relation, Selector } from "../solve/problem.js";
import {
  activations,
  isRestoration,
  nodeName,
  type Replay,
  type RoleChange,
  type Timeline,
  timelinesOf,
  unsafeAction,
  type Violation,
} from "./replay.js";

/** An instance on a node where it is active after the transition. */
interface PlacedInstance extends NodeAndRole {
  readonly timeline: Timeline;
}

/**
 * Yields the violations of bans and mandatory relations in the final placement. No action may create a violation. An
 * existing violation must be repaired, unless an instance that takes part in it is fixed, is in `blocked` or has an
 * operation in flight.
 */
export function* checkPlacement(replay: Replay, blocked: ReadonlySet<number>): Iterable<Violation> {
  const { variables, relations } = replay.model.problem;
  const isBusy = (index: number) => replay.timelines[index]?.instance.active.some(({ pending }) => pending) === true;
  const isStuck = (index: number) => blocked.has(index) || variables[index]?.fixed === true || isBusy(index);
  for (const placed of selectInstances(replay, { variables: [...variables.keys()] })) {
    const ban = findBan(replay, placed);
    if (ban) yield* reportViolation(replay, placed, ban, isStuck(placed.timeline.instance.index));
  }
  for (const [placed, id] of bannedByLocation(replay))
    yield* reportViolation(replay, placed, `constraint ${id}`, isStuck(placed.timeline.instance.index));
  for (const relation of relations.map(withWholeGroups)) {
    const placedInstances = findViolators(replay, relation);
    if (placedInstances.length === 0) continue;
    const { kind, source } = relation;
    const rule = "id" in source ? `the ${kind} of ${source.kind} ${source.id}` : `a ${kind}`;
    const excused = participants(relation).some(isStuck);
    // Every instance starts unpromoted, and stays so if its promotion is blocked.
    if (excused && "primary" in relation && [relation.primary.role, relation.dependent.role].includes("unpromoted"))
      continue;
    const causes = countsInstances(relation) ? starts : activations;
    for (const placed of placedInstances) yield* reportViolation(replay, placed, rule, excused, causes);
  }
}

/** Returns whether the relation counts instances in any role, so that a promotion changes nothing about it. */
function countsInstances(relation: Relation<Source>): boolean {
  return relation.kind === "capacity" || (relation.kind === "limit" && relation.members.role === undefined);
}

function starts({ changes }: Timeline): RoleChange[] {
  return changes.filter(({ effect }) => effect === "start");
}

/**
 * Returns the relation, extended to all members of a dependent group. The solver relies on group members following each
 * other. The verifier checks each of them.
 */
function withWholeGroups(relation: Relation<Source>): Relation<Source> {
  return relation.kind === "colocation" && relation.bound ? { ...relation, dependent: relation.bound } : relation;
}

function* reportViolation(
  replay: Replay,
  { timeline, node }: PlacedInstance,
  rule: string,
  excused: boolean,
  causes = activations,
): Iterable<Violation> {
  // Like any fixed instance, a restored address stays where it was.
  if (isRestoration(replay, timeline)) return;
  const cause = causes(timeline).findLast((change) => change.node === node);
  if (cause) yield unsafeAction(cause.action, `violates ${rule}`);
  else if (!excused) {
    const message = `${timeline.instance.historyId} stays on ${nodeName(replay, node)}, which violates ${rule}`;
    yield { message };
  }
}

function selectInstances(replay: Replay, { variables, role }: Selector): PlacedInstance[] {
  const placedInstances: PlacedInstance[] = [];
  for (const timeline of timelinesOf(replay, variables)) {
    const variable = replay.model.problem.variables[timeline.instance.index];
    for (const { node, promoted } of timeline.final) {
      // The model gives a fixed instance one node, even if it is active on several.
      if (variable?.fixed && node !== variable.current?.node && timeline.changes.length === 0) continue;
      if (role === undefined || promoted === (role === "promoted")) placedInstances.push({ timeline, node, promoted });
    }
  }
  return placedInstances;
}

/**
 * Returns what forbids the instance's node or role, or undefined if nothing does. The candidates should already reflect
 * target-role and node state. Checking both again tests the compile stage.
 */
function findBan({ model }: Replay, { timeline, node, promoted }: PlacedInstance): string | undefined {
  const { index, resource } = timeline.instance;
  if (resource.targetRole === "Stopped" || (promoted && resource.targetRole === "Unpromoted")) return "its target-role";
  const state = model.observation.nodes[node];
  if (state?.standby || state?.shutdown || state?.unclean) return "the state of the node";
  const candidates = model.problem.variables[index]?.candidates ?? [];
  return candidates.some((value) => value.node === node && (value.promoted || !promoted)) ? undefined : "a ban";
}

/**
 * Yields each instance that is placed in spite of an unconditional ban, with the constraint's id. The bans are read
 * from the configuration to check the compile stage.
 */
function* bannedByLocation(replay: Replay): Iterable<readonly [PlacedInstance, string]> {
  for (const ban of replay.model.input.configuration.constraints) {
    if (ban.kind !== "location" || ban.score > -INFINITY || ban.role || ban.until) continue;
    for (const placed of selectInstances(replay, { variables: replay.model.instancesOf(ban.resource) }))
      if (nodeName(replay, placed.node) === ban.node) yield [placed, ban.id];
  }
}

function participants(relation: Relation<Source>): readonly number[] {
  if (relation.kind === "capacity") return [...relation.demands.keys()];
  if (relation.kind === "limit") return relation.members.variables;
  return [...relation.dependent.variables, ...relation.primary.variables];
}

function findViolators(replay: Replay, relation: Relation<Source>): readonly PlacedInstance[] {
  switch (relation.kind) {
    case "colocation":
      return colocationViolators(replay, relation);
    case "requirement":
      return selectInstances(replay, relation.primary).length < relation.minimum
        ? selectInstances(replay, relation.dependent)
        : [];
    case "limit":
      return limitViolators(replay, relation);
    case "capacity":
      return capacityViolators(replay, relation);
  }
}

function colocationViolators(
  replay: Replay,
  { dependent, primary, score, classes }: Colocation<Source>,
): PlacedInstance[] {
  if (Math.abs(score) < INFINITY) return [];
  const classOf = ({ node }: PlacedInstance) => classes?.[node] ?? node;
  const occupied = new Set(selectInstances(replay, primary).map(classOf));
  return selectInstances(replay, dependent).filter((placed) => occupied.has(classOf(placed)) !== score > 0);
}

function limitViolators(replay: Replay, { members, total, perNode }: Limit<Source>): PlacedInstance[] {
  const placedInstances = selectInstances(replay, members);
  if (total !== undefined && new Set(placedInstances.map(({ timeline }) => timeline)).size > total)
    return placedInstances;
  if (perNode === undefined) return [];
  const counts = sumByNode(placedInstances, () => 1);
  return placedInstances.filter(({ node }) => (counts[node] ?? 0) > perNode);
}

function capacityViolators(replay: Replay, { available, demands }: Capacity<Source>): PlacedInstance[] {
  const demandOf = ({ timeline }: PlacedInstance) => demands.get(timeline.instance.index) ?? 0;
  const placedInstances = selectInstances(replay, { variables: [...demands.keys()] }).filter(
    (placed) => demandOf(placed) > 0,
  );
  const used = sumByNode(placedInstances, demandOf);
  return placedInstances.filter(({ node }) => (used[node] ?? 0) > (available[node] ?? 0));
}

function sumByNode(
  placedInstances: readonly PlacedInstance[],
  weight: (placed: PlacedInstance) => number,
): readonly number[] {
  const sums: number[] = [];
  for (const placed of placedInstances) sums[placed.node] = (sums[placed.node] ?? 0) + weight(placed);
  return sums;
}
