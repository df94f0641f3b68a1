/** Reads back from systemd whether the drop-ins of unit-drop-in.ts are in effect. Another file can override or mask them. */
import { shellQuote } from "../../core/model/shell.js";
import { hasDropIn, NO_RESTART, RESOURCES_TARGET, SHUTDOWN_ORDER } from "./unit-drop-in.js";
import type { Unit, UnitGraph, UnitParts } from "./unit-parts.js";
import { isDown, type UnitState } from "./units.js";

/** Returns the units whose crash only the cluster may recover, because its monitor covers them. */
export function monitoredServices({ main, essential }: UnitParts): Unit[] {
  return [main, ...essential].filter(({ name }) => name.endsWith(".service"));
}

/** Returns the first setting that is not in effect although the cluster has asked for it, and the remedy. */
export function describeOverridden(service: UnitParts): string | undefined {
  for (const { name, state, service: settings } of monitoredServices(service)) {
    if (settings.restartSetting === undefined) continue;
    const advice = state.dropIns.includes(NO_RESTART.name)
      ? `find the file that overrides or masks ${NO_RESTART.name} with 'systemctl cat ${shellQuote(name)}'`
      : `systemd has not loaded ${NO_RESTART.name}, so check that /run is writable and not full`;
    return `${name} still has ${settings.restartSetting}, so the cluster may not notice its crashes: ${advice}`;
  }
  for (const { name, state } of [service.main, ...service.parts]) {
    const problem = describeMissingOrder(name, state);
    if (problem) return problem;
  }
  return undefined;
}

/** Returns the problem if the unit has the drop-in for the shutdown, but not its effect. */
export function describeMissingOrder(unit: string, { before }: UnitState): string | undefined {
  if (before.includes(RESOURCES_TARGET) || !hasDropIn(unit, SHUTDOWN_ORDER)) return undefined;
  return `${unit} lacks Before=${RESOURCES_TARGET}, so a shutdown stops it before the cluster does: find the file that masks ${SHUTDOWN_ORDER.name} with 'systemctl cat ${shellQuote(unit)}'`;
}

/** Returns the problem if `Upholds=` restarts a crashed unit while the service runs. No drop-in can remove a dependency. */
export async function describeUpheld(graph: UnitGraph, service: UnitParts): Promise<string | undefined> {
  const own = [service.main, ...service.parts];
  for (const { name, state } of monitoredServices(service)) {
    const upholders = await graph.readAll(state.relations.upheldBy);
    const upholder = upholders.find((unit) => own.includes(unit) || !isDown(unit.state));
    if (upholder)
      return `${upholder.name} restarts ${name} through Upholds=, so the cluster may not notice its crashes: change that to Wants=`;
  }
  return undefined;
}
