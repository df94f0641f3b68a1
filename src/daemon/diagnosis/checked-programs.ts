/**
 * Finds the program behind a health check. The cluster does not manage it, and once it has died nothing connects its
 * port with its unit. The unit is therefore recorded while the check passes, in a file that survives a reboot.
 */

import { join } from "node:path";
import { findLocalListeners, listListeningSockets } from "../../agents/builtin/checks/listeners.js";
import { readProcess } from "../../agents/builtin/processes.js";
import { readKeptFile, writeKeptFile } from "../../agents/kept-files.js";
import { isSystemdRunning } from "../../agents/systemd/unit-name.js";
import type { CheckResult } from "../../core/cib/health/check-results.js";
import { type CheckPort, type CheckTarget, checkedPort } from "../../core/cib/health/check-settings.js";
import type { Millis } from "../../core/model/duration.js";
import { unlessThrown } from "../../core/model/invariant.js";
import type { ResourceId } from "../../core/model/names.js";
import { shellQuote } from "../../core/model/shell.js";
import type { Excerpt } from "../../core/protocol/diagnosis.js";
import { findSocketOwner, socketsOf, unitOf } from "../../linux/programs.js";
import { readUnitProperties } from "./unit-properties.js";
import { listFailedUnits, unitExcerpts } from "./units.js";

/** The search for a listener's process must not compete with the move that follows a new result. */
const RECORD_DELAY_MS: Millis = 2000;

interface LocalPort extends CheckPort {
  readonly listener:
    | { readonly addresses: readonly string[]; readonly uid: number; readonly pid: number | undefined }
    | undefined;
}

export class CheckedPrograms {
  private readonly targets = new Map<ResourceId, CheckTarget>();
  private readonly timers = new Map<ResourceId, NodeJS.Timeout>();

  /** Only root can write to `directory`. */
  constructor(private readonly directory: string) {}

  setTarget(resource: ResourceId, target: CheckTarget | undefined): void {
    if (target) this.targets.set(resource, target);
    else this.targets.delete(resource);
  }

  handleResult(resource: ResourceId, { state }: CheckResult): void {
    clearTimeout(this.timers.get(resource));
    this.timers.delete(resource);
    const target = this.targets.get(resource);
    if (state !== "passing" || !target || !isSystemdRunning()) return;
    // Without the record, a diagnosis only lacks the journal.
    const record = () => this.recordUnit(target).catch(() => undefined);
    this.timers.set(resource, setTimeout(record, RECORD_DELAY_MS).unref());
  }

  async excerpts(target: CheckTarget): Promise<Excerpt[]> {
    if (target.kind === "systemd") return unitExcerpts(target.unit);
    if (target.kind === "process" || target.kind === "command") return [await failedUnitsExcerpt()];
    const local = await inspectPort(target);
    if (!local) return [];
    const unit = this.recordedUnit(local) ?? listeningUnit(local);
    return [await portExcerpt(local, unit), ...(unit ? await unitExcerpts(unit) : [await failedUnitsExcerpt()])];
  }

  private async recordUnit(target: CheckTarget): Promise<void> {
    const local = await inspectPort(target);
    const unit = local && listeningUnit(local);
    if (local && unit && unit !== this.recordedUnit(local)) await writeKeptFile(this.fileOf(local), unit);
  }

  private recordedUnit(local: LocalPort): string | undefined {
    return unlessThrown(() => readKeptFile(this.fileOf(local)));
  }

  private fileOf({ host, port }: LocalPort): string {
    return join(this.directory, `listener-${encodeURIComponent(host)}-${port}.unit`);
  }
}

/** Says who listens on the checked port. Empty unless the target is a port of this machine. */
export async function listenerExcerpts(target: CheckTarget, unit: string | undefined): Promise<Excerpt[]> {
  const local = await inspectPort(target);
  return local ? [await portExcerpt(local, unit)] : [];
}

async function inspectPort(target: CheckTarget): Promise<LocalPort | undefined> {
  const endpoint = checkedPort(target);
  if (!endpoint) return undefined;
  const sockets = await findLocalListeners(endpoint);
  if (!sockets) return undefined;
  const [socket] = sockets;
  const addresses = listListeningSockets(endpoint.protocol, { ports: [endpoint.port] }).map(
    ({ local }) => local.address,
  );
  return {
    ...endpoint,
    listener: socket && { addresses: [...new Set(addresses)], uid: socket.uid, pid: findSocketOwner(socket) },
  };
}

/**
 * Returns the unit of the process that listens on the port, unless that is the daemon's. A program that got no scope
 * shares the daemon's unit, whose journal is not its own.
 */
function listeningUnit({ listener }: LocalPort): string | undefined {
  const unit = listener?.pid === undefined ? undefined : unitOf(listener.pid);
  return unit === unitOf(process.pid) ? undefined : unit;
}

async function portExcerpt(local: LocalPort, unit: string | undefined): Promise<Excerpt> {
  const others = unit && !local.listener ? await describeUnitListeners(unit, local.protocol) : [];
  const lines = [describeListener(local), ...others];
  return { source: `port ${local.port} of ${local.host}`, lines, command: "ss -tulpn" };
}

async function describeUnitListeners(unit: string, protocol: LocalPort["protocol"]): Promise<string[]> {
  const properties = await readUnitProperties(unit);
  const inodes = socketsOf(Number(properties("MainPID")[0] ?? 0));
  const endpoints = listListeningSockets(protocol)
    .filter(({ inode }) => inodes.has(inode))
    .map(({ local }) => `port ${local.port} of ${local.address}`);
  return endpoints.length > 0 ? [`${unit} listens on ${[...new Set(endpoints)].join(", ")}`] : [];
}

function describeListener(local: LocalPort): string {
  if (!local.listener) return "nothing listens: the program is stopped, or uses another address or port";
  const { addresses, uid, pid } = local.listener;
  const owner = pid === undefined ? undefined : readProcess(pid);
  if (!owner) return `a process of uid ${uid} listens on ${addresses.join(", ")}`;
  const who = `${owner.name} (pid ${pid}, ${listeningUnit(local) ?? `uid ${uid}`})`;
  if (owner.isSuspended)
    return `${who} listens, but is suspended by a signal: resume it with 'kill -CONT ${shellQuote(owner.pid)}'`;
  return `${who} listens on ${addresses.join(", ")}`;
}

async function failedUnitsExcerpt(): Promise<Excerpt> {
  return {
    source: "the failed units, which may be unrelated",
    lines: await listFailedUnits(),
    command: "systemctl status --failed",
  };
}
