/**
 * Keeps a server running when its configuration file is half-edited, invalid or unusable on this node.
 *
 * The agent keeps copies of the configuration, each a single file:
 *   active      what the server has loaded
 *   last good   the newest active copy that has served. Persistent, and never written by start
 *   rejected    valid, but the start or reload failed. It is reported until the file changes
 * A direct start that fails with the configuration file is repeated with the last good copy. A unit reads only its own
 * files, so a server that runs in one has no last good copy.
 */

import { readFileSync, rmSync, statSync } from "node:fs";
import { isAbsolute, join } from "node:path";
import { queueWrite, replaceDurably } from "../../kept-files.js";
import { findExposure, findRedirection } from "../../path-audit.js";
import { isSystemdRunning } from "../../systemd/unit-name.js";
import { type AgentCall, AgentFailure, failure, isShortage, replaceRunFile } from "../agent.js";
import { advisory, onDisk, readText, SourceReader, stampOf, statFile } from "./files.js";
import { findPortConflict } from "./ports.js";
import {
  type Configuration,
  isPrediction,
  problemOf,
  type Server,
  type ServerRunner,
  trySaveState,
  unlessFailed,
} from "./server.js";
import { skipValidation } from "./validation.js";

const ACTIVE = "active";
const REJECTED = "active.rejected";

/** Reads the administrator's files. */
export async function readConfiguration(
  server: Server,
  reader = new SourceReader(server.call),
): Promise<Configuration> {
  const text = await unlessFailed(server.kind.render(server, reader));
  const exposedPath = needsAudit(server) ? await findExposedPath(server, reader, text) : undefined;
  return { file: server.settings.conf, text, exposedPath };
}

/**
 * Returns whether the action depends on who can change the server's paths. The only exception is a direct start or reload
 * that the administrator has accepted. It loads the files as root in any case, so its validation adds no risk.
 */
function needsAudit(server: Server): boolean {
  return isPrediction(server.call) || mayUseUnit(server);
}

/**
 * Returns whether `crm` has accepted the server's files with any owner, because a unit may load them. That unit can be
 * missing on this node.
 */
function mayUseUnit({ kind, settings, unit }: Server): boolean {
  return unit !== undefined || (kind.units !== undefined && settings.unit !== "none" && isSystemdRunning());
}

/**
 * Returns the first path that another user can change. It examines the files that `reader` has read, the code that the
 * server loads, the unit's command, and the directories above the paths that the server writes.
 */
export async function findExposedPath(server: Server, reader: SourceReader, text = ""): Promise<string | undefined> {
  const { call, kind, unit } = server;
  const code = kind.codeFiles?.(text).filter(isAbsolute) ?? [];
  const ofUnit = unit ? [...unit.command.slice(0, 1), ...unit.environmentFiles, unit.directory] : [];
  const exposedInput = await onDisk(call, async () => {
    if (reader.exposedPath) return reader.exposedPath;
    for (const path of [...code, ...ofUnit]) if (await findExposure(path)) return path;
    return undefined;
  });
  return exposedInput ?? findExposedOutput(server, text);
}

/** Returns the first directory or link through which another user can redirect what the server writes as root. */
export async function findExposedOutput(server: Server, text = ""): Promise<string | undefined> {
  const { call, kind, unit } = server;
  if (unit?.isRoot === false || !seesFiles(server, true)) return undefined;
  for (const path of (await kind.writtenPaths?.(server, text)) ?? []) {
    const exposed = await onDisk(call, () => findRedirection(path));
    if (exposed) return exposed;
  }
  return undefined;
}

/** Returns whether the agent sees the files that the server would read. */
export function seesFiles({ unit }: Server, isRunning: boolean): boolean {
  return !unit || unit.filesVisible === "always" || (unit.filesVisible === "while-running" && isRunning);
}

export async function readLastGood({ call, unit }: Server): Promise<Configuration> {
  return { file: lastGoodFile(call), text: unit ? undefined : await readText(call, lastGoodFile(call)) };
}

/** Returns the last good configuration for a test or a start. Only root can change it, but perhaps not the paths in it. */
export async function readFallback(server: Server): Promise<Configuration> {
  const good = await readLastGood(server);
  if (!good.text || !needsAudit(server)) return good;
  return { ...good, exposedPath: await findExposedPath(server, new SourceReader(server.call), good.text) };
}

/** Returns when the last good configuration was saved, in milliseconds since 1970, if the server was started with it. */
export async function findFallbackTime({ call }: Server): Promise<number | undefined> {
  if (call.loadState("fallback") === undefined) return undefined;
  return (await statFile(call, lastGoodFile(call)))?.mtimeMs ?? 0;
}

function lastGoodFile({ environment, stateDirectory, type, instance }: AgentCall): string {
  return join(environment.QUORATE_KEEP || stateDirectory, `${type}-${instance}.conf`);
}

/** Resolves with the reason why the server refuses the configuration, if it does. */
export async function findInvalidity(server: Server, configuration: Configuration, isRunning: boolean) {
  const { call, kind } = server;
  const { exposedPath } = configuration;
  if (exposedPath && !server.unit && mayUseUnit(server))
    return `another user can change ${exposedPath}, and no unit runs ${server.name} on this node: make root its only writer, or provide the unit`;
  // A test loads modules and scripts, and writes files, as root.
  if (exposedPath) return skipValidation(call, "exposed-path");
  if (!seesFiles(server, isRunning)) return skipValidation(call, "hidden-files");
  if (server.unit && kind.loadsUnknownFiles?.(configuration.text ?? "")) return skipValidation(call, "unknown-code");
  // A unit with `User=` never runs them as root, and could not use the logs that a test creates.
  if (server.unit?.isRoot === false) return skipValidation(call, "unit-user");
  // A file that could not be read may hide includes that have not been examined.
  if (server.unit && configuration.text === undefined)
    return `cannot read ${configuration.file} or a file that it includes`;
  const problem = await kind.test(server, configuration, isRunning);
  return problem && `${configuration.file}: ${problem}`;
}

/** Returns why the last start or reload with this text failed, or undefined if it did not. */
export function findRejection(call: AgentCall, text: string | undefined): string | undefined {
  return text !== undefined && text === readCopy(call, REJECTED) ? call.loadState("rejection") : undefined;
}

/** Returns the files that the cluster distributes. It reloads the resource when they change. */
export function managedFiles({ environment }: AgentCall): string[] {
  return environment.QUORATE_MANAGED_FILES?.split("\n") ?? [];
}

/**
 * Returns a saved copy of the configuration, or undefined if there is none. The state directory is in memory, so this
 * does not block.
 */
export function readCopy(call: AgentCall, key = ACTIVE): string | undefined {
  const file = call.stateFile(key);
  return statSync(file, { throwIfNoEntry: false }) && readFileSync(file, "latin1");
}

/** Returns the path, or undefined if there is no text or no space. Only root may read it: it may contain passwords. */
export function writeCopy(call: AgentCall, key: string, text: string | undefined): string | undefined {
  const file = call.stateFile(key);
  try {
    if (text === undefined) return void rmSync(file, { force: true });
    replaceRunFile(file, Buffer.from(text, "latin1"));
    return file;
  } catch (error) {
    if (isShortage(error)) throw error;
    return void call.log(`cannot write ${file}`);
  }
}

/** Writes a copy like `writeCopy` and returns its path, but throws if it cannot be written. */
export function requireCopy(call: AgentCall, key: string, text: string): string {
  const file = writeCopy(call, key, text);
  if (!file) throw failure(`cannot write ${call.stateFile(key)}: check the free space`);
  return file;
}

/** Forgets the failures of earlier starts and reloads. */
export function forgetChanges(call: AgentCall): void {
  for (const key of [REJECTED, "fallback"]) writeCopy(call, key, undefined);
}

/** Records the text that the server has just loaded. */
export function setActiveCopy(call: AgentCall, text: string | undefined): void {
  forgetChanges(call);
  if (!writeCopy(call, ACTIVE, text)) writeCopy(call, ACTIVE, undefined);
}

function reject(call: AgentCall, text: string | undefined, reason: string): void {
  if (writeCopy(call, REJECTED, text)) trySaveState(call, "rejection", reason);
}

/**
 * Starts the server, and resolves with the text that it runs. Nothing is validated beforehand: the server does that
 * itself, and start time adds to every outage. `cleanUp` runs between the attempts, and tells whether the server runs.
 */
export async function launchWithFallback(server: Server, cleanUp: () => Promise<boolean>): Promise<string> {
  const { call, kind, name } = server;
  const current = await readConfiguration(server);
  setActiveCopy(call, current.text);
  const launchProblem = current.exposedPath
    ? await findInvalidity(server, current, false)
    : await problemOf(kind.launch(server, current));
  if (launchProblem === undefined) return current.text ?? "";

  const invalidity = await findInvalidity(server, current, false);
  const reason =
    invalidity ??
    `${name} failed to start with ${current.file}: ${(await findPortConflict(server, current.text ?? "")) ?? launchProblem}`;
  const good = await readFallback(server);
  if (!good.text || good.exposedPath || good.text === current.text) throw failure(reason);
  if (await cleanUp()) return current.text ?? "";
  const copy = { file: writeCopy(call, ACTIVE, good.text) ?? good.file, text: good.text };
  if ((await problemOf(kind.launch(server, copy))) !== undefined)
    throw failure(`${reason}; the last good configuration failed too`);
  if (!invalidity) reject(call, current.text, reason);
  call.setExitReason(`${reason}; starting with the last good configuration, ${good.file}`);
  trySaveState(call, "fallback", `${reason}; using the last good configuration, ${good.file}`);
  return good.text;
}

/** Validates and activates the configuration. Throws an AgentFailure if `previous` remains in force. */
export async function reloadConfiguration(
  server: Server,
  runner: ServerRunner,
  current: Configuration,
  previous: string,
): Promise<void> {
  const { call, kind } = server;
  const { file, text } = current;
  const invalidity = await findInvalidity(server, current, true);
  if (invalidity || text === undefined) throw failure(invalidity ?? `cannot read ${file} or a file that it includes`);
  if (text !== (await readConfiguration(server)).text)
    throw failure(`${file} changed while it was being checked: try again`);
  requireCopy(call, ACTIVE, text);
  try {
    await runner.reload(server, text, previous);
  } catch (error) {
    writeCopy(call, ACTIVE, previous || undefined);
    if (error instanceof AgentFailure) reject(call, text, error.message);
    throw error;
  }
  forgetChanges(call);
  await kind.afterLoad?.(server, text);
}

/** The state that the monitors of one resource keep, so that they read no file while nothing changes. */
export class ConfigurationWatch {
  private active = { stamp: "", text: "" };
  /** The stamps of the active and the last good copy, when they were last found to be equal. */
  private saved = "";

  /** Returns the text that the server has loaded. Without an active copy, the last good one is the best guess. */
  async activeText(server: Server): Promise<string> {
    const { call } = server;
    const stamp = stampOf(statSync(call.stateFile(ACTIVE), { throwIfNoEntry: false }));
    if (stamp !== this.active.stamp) this.active = { stamp, text: readCopy(call) ?? "" };
    if (stamp) return this.active.text;
    return (await advisory(call, "read the last good configuration", readLastGood(server)))?.text ?? "";
  }

  /** Makes the active copy the last good one if it differs and has served. Call after `activeText`. */
  async saveIfServed({ call, unit }: Server, hasServed: () => Promise<boolean>): Promise<void> {
    const file = lastGoodFile(call);
    const { stamp, text } = this.active;
    const save = async () => {
      const stamps = `${stamp},${stampOf(await statFile(call, file))}`;
      if (stamps === this.saved || text === (await readText(call, file))) this.saved = stamps;
      else if (await hasServed()) await queueWrite(file, () => replaceDurably(file, Buffer.from(text, "latin1")));
    };
    if (text && !unit) await advisory(call, `save the last good configuration as ${file}`, save());
  }
}
