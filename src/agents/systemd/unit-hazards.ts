/** Finds the ways in which a service could run on a node where the cluster has not started it. */

import { shellQuote } from "../../core/model/shell.js";
import { isInstanceOf, isUmbrella, type Unit, type UnitGraph, type UnitParts } from "./unit-parts.js";
import { isDown } from "./units.js";

/** An exit reason has room for 300 characters. */
const MAX_LISTED = 3;
/** Stock daemons that serve only programs of their own machine. Debian's nfs-server.service requires fsidd. */
const LOCAL_HELPERS: readonly string[] = ["fsidd.service"];

export function listUnits(units: readonly Unit[]): string {
  const names = units.slice(0, MAX_LISTED).map(({ name }) => name);
  return names.join(", ") + (units.length > MAX_LISTED ? ` and ${units.length - MAX_LISTED} more` : "");
}

/** Returns a part or trigger that must not be active while the main unit is stopped, but is. */
export function findActivePart(graph: UnitGraph, { parts }: UnitParts): Unit | undefined {
  return parts.find((part) => !isDown(part.state) && part.service.kind !== "task" && !graph.isShared(part));
}

/** Returns why the cluster could not stop the service, and the remedy. Undefined if it can. */
export async function whyUnstoppable(graph: UnitGraph, service: UnitParts): Promise<string | undefined> {
  const { main, parts, essential, followers } = service;
  if (main.state.relations.refusesManualStop)
    return `${main.name} has RefuseManualStop=yes, so the cluster could not stop it: set that to no with 'systemctl edit ${shellQuote(main.name)}'`;
  const propagated = [main, ...parts, ...followers].flatMap(({ state }) => state.relations.stops);
  const refusing = parts.find(
    ({ name, state: { relations } }) =>
      relations.refusesManualStop && !relations.stopsWhenUnneeded && !propagated.includes(name),
  );
  if (refusing) return `${refusing.name} has RefuseManualStop=yes: add PartOf=${main.name} to it`;
  for (const umbrella of [main, ...essential]) {
    const { name, state } = umbrella;
    const isEmpty = name.endsWith(".target") || umbrella.service.kind === "empty";
    if (!isEmpty || essential.some((part) => state.relations.starts.includes(part.name))) continue;
    const left = await findLeftRunning(graph, service, umbrella);
    if (left.length > 0)
      return `${name} starts ${listUnits(left)} but stops nothing: add PartOf=${name} to each, or manage each instead`;
    const instances = followers.filter((unit) => isInstanceOf(umbrella, unit.name) && !graph.isOtherResource(unit));
    if (umbrella === main && instances.length > 0)
      return `${name} starts nothing: manage ${listUnits(instances)} instead`;
  }
  return undefined;
}

/** Returns the units that `unit` starts as an umbrella, and that nothing stops. The host's basic units are left out. */
export async function findLeftRunning(graph: UnitGraph, { main, parts }: UnitParts, unit: Unit): Promise<Unit[]> {
  if (!isUmbrella(unit)) return [];
  const names = unit.state.relations.starts.filter((name) => /\.(?:service|target|socket|timer|path)$/.test(name));
  return (await graph.readAll(names)).filter((each) => {
    const { load, relations } = each.state;
    const isBasic = relations.isSpecial || !relations.hasDefaultDependencies;
    const isManaged = each === main || parts.includes(each) || graph.isOtherResource(each);
    return load === "loaded" && each.service.kind !== "task" && !isBasic && !isManaged;
  });
}

/**
 * Returns a daemon that runs only because the service starts it, but that does not stop with the service. A unit that the
 * boot, a trigger or any other unit starts too belongs to the host.
 */
export async function findOutlastingDaemon(
  graph: UnitGraph,
  { main, parts, followers }: UnitParts,
): Promise<Unit | undefined> {
  const reached = new Set([main, ...parts]);
  const isReached = (name: string) => [...reached].some(({ state }) => state.relations.names.includes(name));
  for (const { state } of reached) {
    for (const unit of await graph.readAll(
      state.relations.starts.filter((name) => /\.(?:service|target)$/.test(name)),
    )) {
      const { startedBy, triggeredBy, isSpecial, hasDefaultDependencies, stopsWhenUnneeded } = unit.state.relations;
      if (reached.has(unit) || unit.state.load !== "loaded" || graph.isOtherResource(unit)) continue;
      if (LOCAL_HELPERS.includes(unit.name)) continue;
      if (isSpecial || !hasDefaultDependencies || ![...startedBy, ...triggeredBy].every(isReached)) continue;
      if (unit.service.kind === "daemon" && !stopsWhenUnneeded && !followers.includes(unit)) return unit;
      reached.add(unit);
    }
  }
  return undefined;
}

/** Returns the units of the service whose `KillMode` lets child processes outlast a stop. */
export function findSparingUnits({ main, parts }: UnitParts): Unit[] {
  return [main, ...parts].filter(({ service }) => service.kind === "daemon" && service.leavesProcesses);
}

/** Returns an active unit outside the service that would undo its stop. */
export async function findUpholder(graph: UnitGraph, { main, parts, followers }: UnitParts): Promise<Unit | undefined> {
  const own = [main, ...parts];
  const upholders = await graph.readAll(own.flatMap(({ state }) => state.relations.upheldBy));
  return upholders.find(
    (unit) => !isDown(unit.state) && !own.includes(unit) && !followers.includes(unit) && !graph.isOtherResource(unit),
  );
}

/** A dependency of a service on the unit of a resource that may run on another node. */
export interface SeparateDependency {
  readonly unit: Unit;
  /** The service only wants `unit`, but systemd would start this dependency of it before it tests the guard. */
  readonly sideEffect?: Unit;
}

/**
 * Returns a dependency on one of the units `names` that the start guards do not make harmless. `isConfined` says whether
 * a guard lets a unit start only where the cluster runs one of `names`. A service that merely wants such a unit starts
 * without it. One that requires it would fail, and one that upholds or activates it would keep asking for it.
 */
export async function findSeparateDependency(
  graph: UnitGraph,
  service: UnitParts,
  names: readonly string[],
  isConfined: (unit: Unit) => boolean,
): Promise<SeparateDependency | undefined> {
  if (names.length === 0) return undefined;
  const reached = await findStartedWith(graph, service, () => true);
  const separate = reached.filter((each) => each !== service.main && hasName(each, names));
  const unit = separate.find((each) => !isConfined(each)) ?? separate[0];
  if (!unit || !isConfined(unit)) return unit && { unit };
  const confined = reached.filter(isConfined);
  const direct = await findStartedWith(graph, service, (each) => !isConfined(each));
  const started = direct.filter((each) => !isConfined(each));
  const required = await findRequired(
    graph,
    service,
    confined.map(({ name }) => name),
  );
  const needed = confined.find(({ name, state: { relations } }) => {
    const askers = [...relations.upheldBy, ...relations.triggeredBy];
    return name === required || started.some((each) => hasName(each, askers));
  });
  if (needed) return { unit: needed };
  const sideEffect = reached.find((each) => !direct.includes(each) && !isConfined(each) && startsSomething(each));
  return sideEffect && { unit, sideEffect };
}

/**
 * Returns the units of the service, and those that systemd starts or activates with it, directly or through the units
 * that pass `isFollowed`. The host's basic units, such as multi-user.target, are not followed.
 */
async function findStartedWith(
  graph: UnitGraph,
  { main, parts }: UnitParts,
  isFollowed: (unit: Unit) => boolean,
): Promise<Unit[]> {
  const reached = new Set([main, ...parts]);
  for (const unit of reached) {
    const { starts, triggers, isSpecial } = unit.state.relations;
    if (isSpecial || !isFollowed(unit)) continue;
    for (const next of await graph.readAll([...starts, ...triggers])) reached.add(next);
  }
  return [...reached];
}

/** Returns whether a start job for the unit would run a program or attach storage. */
function startsSomething({ name, state }: Unit): boolean {
  return state.load === "loaded" && state.active !== "active" && !/\.(?:slice|target|device)$/.test(name);
}

function hasName({ state }: Unit, names: readonly string[]): boolean {
  return state.relations.names.some((name) => names.includes(name));
}

/**
 * Returns an enabled unit that starts the service or a part of it after a boot, directly or through other units. A part
 * that is enabled only for its umbrella does not count.
 */
export async function findBootUnit(graph: UnitGraph, { main, parts }: UnitParts): Promise<Unit | undefined> {
  if (main.state.fileState === "enabled") return main;
  const reached = new Set([main, ...parts]);
  for (const unit of reached) {
    const { startedBy, triggeredBy } = unit.state.relations;
    for (const starter of await graph.readAll([...startedBy, ...triggeredBy])) {
      if (!starter.state.relations.isSpecial) reached.add(starter);
      else if (unit.state.fileState === "enabled") return unit;
    }
  }
  return undefined;
}

/**
 * Returns a basic unit of the host that fails if `unit` does not start. For local-fs.target, that would end the boot in
 * emergency mode.
 */
export async function findRequiringTarget(graph: UnitGraph, unit: Unit): Promise<Unit | undefined> {
  const reached = new Set([unit]);
  for (const each of reached) {
    if (each.state.relations.isSpecial) return each;
    for (const next of await graph.readAll(each.state.relations.requiredBy)) reached.add(next);
  }
  return undefined;
}

/** Returns the first of `names` without which the service does not start, directly or through other units. */
export async function findRequired(
  graph: UnitGraph,
  { main, essential }: UnitParts,
  names: readonly string[],
): Promise<string | undefined> {
  if (names.length === 0) return undefined;
  const reached = new Set([main, ...essential]);
  for (const {
    state: { relations },
  } of reached) {
    const found = relations.names.find((name) => names.includes(name));
    if (found) return found;
    if (!relations.isSpecial) for (const unit of await graph.readAll(relations.requires)) reached.add(unit);
  }
  return undefined;
}
