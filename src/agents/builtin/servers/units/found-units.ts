/**
 * Remembers how the cluster found the unit of each server, and leaves it so when the resource or the package is removed.
 *
 * A record is the file `units/UNIT` in the agents' persistent directory, with the line `RUNS AGENT RESOURCE`.
 * deploy/debian/prerm reads it too.
 */

import { rmSync } from "node:fs";
import { join } from "node:path";
import type { Millis } from "../../../../core/model/duration.js";
import { errorSummary, unlessThrown } from "../../../../core/model/invariant.js";
import { primitiveId, type ResourceId } from "../../../../core/model/names.js";
import { shellQuote } from "../../../../core/model/shell.js";
import type { ProxyRelease } from "../../../../core/protocol/host-io.js";
import { listKeptFiles, readKeptFile, writeKeptFile } from "../../../kept-files.js";
import { TimeLimit } from "../../../systemd/time-limit.js";
import { removeDropIns } from "../../../systemd/unit-drop-in.js";
import { SystemdUnits } from "../../../systemd/units.js";
import { type AgentCall, readIfPresent } from "../../agent.js";
import { readProcess } from "../../processes.js";
import { isClone } from "../server.js";
import { isWantedUnit } from "./competitors.js";
import { releaseOldMasks } from "./old-masks.js";

const RECORDS = "units";
/** Holds the pid of the package's removal script, so that an interrupted removal has no lasting effect. */
const REMOVAL_FILE = "quorate-removal.pid";
const RESTORE_MS: Millis = 10_000;
/** The state files of a server in a unit. A pattern would also match those of another resource, whose id may have dots. */
const STATE_KEYS = [
  ...["unit", "last-unit", "process", "certificate", "states", "released", "stats-socket"],
  ...["active", "loaded", "copies", "active.rejected", "rejection"],
];

interface FoundUnit {
  readonly name: string;
  /** Whether it runs without the cluster. With `if-enabled`, the administrator can decide against that by disabling it. */
  readonly runs: "yes" | "if-enabled" | "no";
  readonly agent: string;
  readonly resource: ResourceId;
}

/** Records that the resource uses the unit. Only the first call decides how the unit was found. Logs errors. */
export function rememberUnit(call: AgentCall, name: string, state: "running" | "stopped"): void {
  const directory = call.environment.QUORATE_KEEP;
  if (!directory) return;
  call.tryTo(`remember the state of ${name}`, () => {
    const known = readRecords(directory).find((each) => each.name === name);
    if (known?.resource === call.instance) return;
    // A disabled unit that runs on only one node is part of a failover service, and may depend on shared storage.
    const whenRunning = isClone(call) && !isWantedUnit(name) ? "yes" : "if-enabled";
    const runs = known?.runs ?? (state === "running" ? whenRunning : "no");
    writeRecord(directory, { name, runs, agent: call.type, resource: call.instance }).catch((error) =>
      call.log(`cannot remember the state of ${name}: ${errorSummary(error)}`),
    );
  });
}

/** Returns the units that the resource has used on this node, including those of its earlier agents. */
export function listFoundUnits({ environment, instance }: AgentCall): FoundUnit[] {
  const directory = environment.QUORATE_KEEP;
  // A broken disk must not fail a stop.
  const records = directory ? unlessThrown(() => readRecords(directory)) : undefined;
  return (records ?? []).filter(({ resource }) => resource === instance);
}

/** Returns whether no resource has used the unit on this node yet. A record that cannot be read may say otherwise. */
export function isNewUnit(call: AgentCall, unit: string): boolean {
  if (call.loadState("process") !== undefined) return false;
  const directory = call.environment.QUORATE_KEEP;
  return !directory || unlessThrown(() => readRecords(directory).every(({ name }) => name !== unit)) === true;
}

/** Returns whether this stop is the resource's last, and the unit is meant to run without the cluster. */
export function outlastsStop(call: AgentCall, unit: string): boolean {
  const isLast = call.parameter("CRM_meta_deleted") === "true" || isPackageRemoval(call);
  return isLast && listFoundUnits(call).some((each) => each.name === unit && runsWithoutCluster(each));
}

/** Returns whether the package's removal script is waiting for the daemon to stop. */
export function isPackageRemoval({ stateDirectory }: AgentCall): boolean {
  const pid = Number(readIfPresent(join(stateDirectory, REMOVAL_FILE)));
  return pid > 0 && readProcess(pid) !== undefined;
}

/** Removes what a deleted resource has left, and starts its units if `release` asks for it. Rejects if one does not start. */
export async function releaseUnits(
  resource: ResourceId,
  release: ProxyRelease,
  { persistent, temporary }: { readonly persistent: string; readonly temporary: string },
): Promise<void> {
  const writes = [releaseOldMasks(persistent, resource, release)];
  const units = readRecords(persistent).filter((each) => primitiveId(each.resource) === resource);
  for (const unit of units) {
    for (const key of STATE_KEYS)
      rmSync(join(temporary, `${unit.agent}-${unit.resource}.${key}`), { recursive: true, force: true });
    if (release.kind === "pass-on") writes.push(writeRecord(persistent, { ...unit, resource: release.successor }));
    else writes.push(writeKeptFile(join(persistent, RECORDS, unit.name), undefined));
  }
  const reset = (unit: FoundUnit) => resetUnit(unit.name, release.kind === "restore" && runsWithoutCluster(unit));
  await Promise.all([...writes, ...(release.kind === "pass-on" ? [] : units.map(reset))]);
}

async function resetUnit(name: string, shouldRun: boolean): Promise<void> {
  const systemd = new SystemdUnits();
  const deadline = performance.now() + RESTORE_MS;
  try {
    if (removeDropIns(name)) await systemd.reloadIfNeeded(name, deadline);
    if (!shouldRun) return;
    const { result = "done" } = await systemd.startOnce(name, TimeLimit.until(deadline));
    if (result !== "done") throw new Error(`${name} failed to start: see 'journalctl -u ${shellQuote(name)}'`);
  } finally {
    systemd.close();
  }
}

function runsWithoutCluster({ name, runs }: FoundUnit): boolean {
  return runs === "yes" || (runs === "if-enabled" && isWantedUnit(name));
}

/** Skips a damaged record. */
function readRecords(persistent: string): FoundUnit[] {
  const directory = join(persistent, RECORDS);
  const names = listKeptFiles(directory).filter((name) => name.endsWith(".service"));
  return names.flatMap((name): FoundUnit[] => {
    const [runs, agent, resource] = (readKeptFile(join(directory, name)) ?? "").trim().split(" ");
    const isValid = runs === "yes" || runs === "if-enabled" || runs === "no";
    return isValid && agent && resource ? [{ name, runs, agent, resource }] : [];
  });
}

function writeRecord(persistent: string, { name, runs, agent, resource }: FoundUnit): Promise<void> {
  return writeKeptFile(join(persistent, RECORDS, name), `${runs} ${agent} ${resource}\n`);
}
