/**
 * Decides whether a server runs in a systemd unit, and reads from the unit which configuration that loads.
 *
 * The decision is saved from the start until the stop. So a server is stopped in the way that it was started, and a
 * monitor needs no answer from systemd while the main process lives.
 */
import { existsSync, readdirSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../../../core/model/duration.js";
import { readServiceCommand, type ServiceProperties } from "../../../systemd/service-command.js";
import { BusFailure } from "../../../systemd/systemd-bus.js";
import { isSystemdRunning, unitName } from "../../../systemd/unit-name.js";
import type { SystemdUnits } from "../../../systemd/units.js";
import { type AgentCall, notConfigured, notInstalled, readIfPresent } from "../../agent.js";
import { readText, SourceReader, toPath } from "../files.js";
import { isPrediction, programNames, type Server, type ServerUnit, trySaveState } from "../server.js";

/** Bounds an action that is run by hand, which has no timeout. */
const MAX_WAIT_MS: Millis = 600_000;
/** The part of the timeout that is left for reporting why systemd has not finished. */
const REPORT_MS: Millis = 500;
const RECONNECT_MS: Millis = 100;

/** Returns the result of a request to systemd. It is repeated if the connection is lost, as in `systemctl daemon-reexec`. */
export async function askSystemd<T>(call: AgentCall, request: (deadline: number) => Promise<T>): Promise<T> {
  const deadline = performance.now() + Math.min(MAX_WAIT_MS, call.remainingMs - REPORT_MS);
  for (;;) {
    try {
      return await request(deadline);
    } catch (error) {
      const isLost = error instanceof BusFailure && error.kind === "unreachable";
      if (!isLost || !call.isInCluster || performance.now() + RECONNECT_MS >= deadline) throw error;
      await delay(RECONNECT_MS, undefined, { signal: call.signal });
    }
  }
}

/**
 * Returns the unit that runs the server, or undefined if the agent starts it directly. Throws an AgentFailure if the
 * parameter `unit` names a unit that cannot run it.
 */
export async function findUnit(server: Server, systemd: SystemdUnits): Promise<ServerUnit | undefined> {
  const { call, kind, settings } = server;
  if (!kind.units || !isSystemdRunning()) return undefined;
  const saved = parseSavedUnit(call.loadState("unit"));
  if (saved && !isPrediction(call)) return saved;
  const runsDirectly = !saved && call.loadState("process") !== undefined;
  if (runsDirectly || settings.unit === "none") return undefined;
  if (settings.unit) return findNamedUnit(server, systemd, settings.unit);
  for (const name of kind.units.names) {
    const unit = await readUnit(server, systemd, name);
    if (unit) return findMismatch(server, unit, kind.units.defaultFiles) ? undefined : unit;
  }
  return undefined;
}

async function findNamedUnit(server: Server, systemd: SystemdUnits, given: string): Promise<ServerUnit | undefined> {
  const name = unitName(given);
  if (!name?.endsWith(".service")) throw notConfigured(`parameter unit: '${given}' is not the name of a service`);
  const unit = await readUnit(server, systemd, name);
  const problem = unit ? findMismatch(server, unit, [server.settings.conf]) : "is missing or masked on this node";
  if (!problem) return unit;
  // The resource cannot have started, and a failed stop would get the node fenced.
  if (server.call.action === "stop") return undefined;
  throw notInstalled(`parameter unit: ${name} ${problem}: correct that, or set unit=none to start without a unit`);
}

/** Describes why the unit runs another instance. `assumedFiles` apply if its command line names no configuration. */
function findMismatch({ call }: Server, unit: ServerUnit, assumedFiles: readonly string[]): string | undefined {
  const conf = call.parameter("conf");
  const binary = call.parameter("binary");
  const [program] = unit.command;
  const files = unit.files.length > 0 ? unit.files : assumedFiles;
  if (conf && !files.includes(resolve(conf))) return `does not read ${conf}`;
  if (binary && program && binary !== program && binary !== basename(program)) return `does not run ${binary}`;
  return undefined;
}

/** Returns the unit's current settings, or undefined if it is missing or masked. */
export async function readUnit(server: Server, systemd: SystemdUnits, name: string): Promise<ServerUnit | undefined> {
  const { call, kind } = server;
  const { load, path } = await askSystemd(call, (deadline) => systemd.summary(name, deadline));
  if (load === "not-found" || load === "masked") return undefined;
  const properties = await askSystemd(call, (deadline) => systemd.serviceProperties(path, deadline));
  const read = async (file: string) => toPath((await readText(call, file)) ?? "");
  const reader = new SourceReader(call);
  const { words, ...context } = await readServiceCommand(properties, read, (pattern) => reader.glob(pattern));
  // The audit must also cover the directories in which a new file would match a wildcard.
  const environmentFiles = [...new Set([...context.environmentFiles, ...reader.paths()])];
  // A program such as numactl may come first.
  const start = words.findIndex((word) => word.startsWith("/") && programNames(server).includes(basename(word)));
  const command = start < 0 ? [] : words.slice(start);
  const files = (kind.units?.filesIn(command) ?? []).map((file) => resolve(context.directory, file));
  const isRoot = ["", "root", "0"].includes(properties.User ?? "");
  const filesVisible = whenFilesAreVisible(properties, command);
  return { name, command, files, ...context, environmentFiles, isRoot, filesVisible };
}

function whenFilesAreVisible(unit: ServiceProperties, [program]: readonly string[]): ServerUnit["filesVisible"] {
  const mounts = [...(unit.BindPaths ?? []), ...(unit.BindReadOnlyPaths ?? [])];
  const movesFiles = mounts.some(([source, target]) => source !== target && !source.startsWith("/dev/"));
  const hasCredentials = Boolean(unit.LoadCredential?.length || unit.LoadCredentialEncrypted?.length);
  if (unit.RootDirectory || unit.RootImage || movesFiles || hasCredentials) return "never";
  const preparesFiles = unit.RuntimeDirectory?.length || unit.ExecStartPre?.some(([path]) => path !== program);
  return preparesFiles ? "while-running" : "always";
}

/** Returns the server with the program and the configuration of its unit. */
export function withUnit(server: Server, unit: ServerUnit): Server {
  const { settings } = server;
  const conf = unit.files.includes(resolve(settings.conf)) ? settings.conf : (unit.files[0] ?? settings.conf);
  return { ...server, unit, settings: { ...settings, conf, binary: unit.command[0] ?? settings.binary } };
}

/**
 * Records the unit that runs the server. `last-unit` outlasts the stop, so that `crm why` finds the journal of a failed
 * start.
 */
export function saveUnit(call: AgentCall, unit: ServerUnit): void {
  for (const key of ["unit", "last-unit"]) trySaveState(call, key, JSON.stringify(unit));
}

/** Returns the unit in the content of the state file `unit`, or undefined if that is missing. */
export function parseSavedUnit(text: string | undefined): ServerUnit | undefined {
  return text ? JSON.parse(text) : undefined;
}

/** Returns the id of another resource that runs in the unit on this node. */
export function findOtherOwner(call: AgentCall, unit: string): string | undefined {
  const prefix = `${call.type}-`;
  for (const name of existsSync(call.stateDirectory) ? readdirSync(call.stateDirectory) : []) {
    const file = join(call.stateDirectory, name);
    if (!name.startsWith(prefix) || !name.endsWith(".unit") || file === call.stateFile("unit")) continue;
    if (parseSavedUnit(readIfPresent(file))?.name === unit) return basename(name, ".unit").slice(prefix.length);
  }
  return undefined;
}
