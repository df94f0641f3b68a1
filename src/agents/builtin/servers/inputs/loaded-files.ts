/**
 * Remembers which contents a running server has loaded, and finds the files that have changed since.
 *
 * Anybody may reload the server, and it does not say what it has read. A file counts as loaded if it was older than the
 * load when the agent first saw that load. From then on, only its content is compared.
 */
import { existsSync, mkdirSync, readdirSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import type { LoadState, UnloadedChange } from "../../../../core/cib/files/unloaded-files.js";
import type { Millis } from "../../../../core/model/duration.js";
import { unlessThrown } from "../../../../core/model/invariant.js";
import { type AgentCall, replaceRunFile } from "../../agent.js";
import { readProcessFile, type ServerProcess } from "../../processes.js";
import { findFallbackTime, seesFiles, setActiveCopy } from "../configuration.js";
import { readText } from "../files.js";
import { type Load, type Server, type ServerInput, trySaveState } from "../server.js";
import { fingerprintOf, type InputScan, scanInputs } from "./input-scan.js";
import { findLastLoad, isSameLoad } from "./last-load.js";

/** The start of a process is known only in clock ticks. */
const CLOCK_ERROR_MS: Millis = 10;
/** The copies are in memory, like all state of the agents. */
const MAX_COPIED_BYTES = 2 * 2 ** 20;
/** The monitors of a server with more files than this look at them only once in `SLOW_SCAN_MS`. */
const MANY_FILES = 100;
const SLOW_SCAN_MS: Millis = 15_000;

interface LoadedFile extends ServerInput {
  /** Absent if the file was changed before the agent could read what the server has loaded. */
  readonly fingerprint?: string;
}

interface LoadRecord {
  readonly load: Load;
  readonly files: readonly LoadedFile[];
  readonly directories: readonly string[];
}

/** When the server has read each type of file, in milliseconds since 1970. Undefined if it has not read them again. */
type ReadTimes = (type: ServerInput["type"]) => number | undefined;

export interface Comparison {
  readonly scan: InputScan;
  readonly changes: readonly UnloadedChange[];
}

/** The state that the actions of one resource keep, so that a monitor reads no file while nothing changes. */
export class LoadedFiles {
  private last: { readonly record: LoadRecord; readonly comparison: Comparison } | undefined;
  private checkedAt: Millis = 0;

  /** Records a start or reload by the agent, which began at `time` (milliseconds since 1970). */
  async noteLoad(server: Server, main: ServerProcess, time: number): Promise<void> {
    if (!seesFiles(server, true)) return;
    const load = await findLastLoad(server, main);
    const readAt = Math.max(time, load.time) + CLOCK_ERROR_MS;
    const configurationAt = (await findFallbackTime(server)) ?? readAt;
    const scan = await scanInputs(server, [], this.last?.comparison.scan);
    const times: ReadTimes = (type) => (type === "configuration" ? configurationAt : readAt);
    await this.store(server.call, buildRecord(load, times, scan, readRecord(server.call)), scan);
  }

  /**
   * Returns how the files differ from what the server has loaded, or undefined if the agent cannot see them. The result
   * is the same object while nothing changes. Also records a start or reload by somebody else.
   */
  async compare(server: Server, main: ServerProcess): Promise<Comparison | undefined> {
    const { call } = server;
    if (!seesFiles(server, true)) return undefined;
    const { last } = this;
    const load = await findLastLoad(server, main);
    if (last && isSameLoad(last.record.load, load) && (await this.isCurrent(call, last.comparison.scan)))
      return last.comparison;
    const previous = last?.record ?? readRecord(call);
    const scan = await scanInputs(server, previous?.files ?? [], last?.comparison.scan);
    const record = followLoad(server, main, load, scan, previous);
    const comparison = await this.store(call, record, scan);
    const hasLoadedText = comparison.changes.every(({ type }) => type !== "configuration");
    if (record !== previous && hasLoadedText && scan.text !== undefined && !runsFromCopy(server, main))
      setActiveCopy(call, scan.text);
    return comparison;
  }

  /** Drops the record of a server that has stopped. */
  forget(call: AgentCall): void {
    this.last = undefined;
    call.tryTo("forget the loaded files", () => {
      call.clearState("loaded");
      rmSync(call.stateFile("copies"), { recursive: true, force: true });
    });
  }

  private async isCurrent(call: AgentCall, { files, reader }: InputScan): Promise<boolean> {
    if (files.size > MANY_FILES && performance.now() < this.checkedAt + SLOW_SCAN_MS) return true;
    this.checkedAt = performance.now();
    return !(await reader.hasChanged(call));
  }

  private async store(call: AgentCall, record: LoadRecord, scan: InputScan): Promise<Comparison> {
    const isNew = record !== this.last?.record;
    const comparison = { scan, changes: listChanges(call, record, scan) };
    this.last = { record, comparison };
    if (isNew) {
      trySaveState(call, "loaded", JSON.stringify(record));
      await saveCopies(call, record, scan);
    }
    return comparison;
  }
}

/** Returns what the server has loaded, from a fresh look at its files. Stores nothing, so it may run beside any action. */
export async function readLoadState(server: Server, main: ServerProcess | undefined): Promise<LoadState> {
  if (!main) return { kind: "stopped" };
  if (!seesFiles(server, true)) return { kind: "unknown" };
  const previous = readRecord(server.call);
  const load = await findLastLoad(server, main);
  const scan = await scanInputs(server, previous?.files ?? []);
  const record = followLoad(server, main, load, scan, previous);
  const loaded = record.files.filter((file) => isUnchanged(file, scan)).map(({ path }) => path);
  return {
    kind: "known",
    loaded: [...loaded, ...scan.readPerRequest],
    changes: listChanges(server.call, record, scan),
    ...(scan.reader.exposedPath && { isExposed: true }),
  };
}

/** Returns whether a reload would load nothing new, apart from files of the `ignored` type. */
export async function hasLoadedAllFiles(
  server: Server,
  main: ServerProcess | undefined,
  ignored?: UnloadedChange["type"],
): Promise<boolean> {
  const state = await readLoadState(server, main);
  return state.kind === "known" && state.changes.every(({ type }) => type === ignored);
}

function readRecord(call: AgentCall): LoadRecord | undefined {
  const text = call.loadState("loaded");
  return text ? unlessThrown(() => JSON.parse(text)) : undefined;
}

/** Returns `previous`, or a new record if somebody else has started or reloaded the server since. */
function followLoad(
  server: Server,
  main: ServerProcess,
  load: Load,
  scan: InputScan,
  previous: LoadRecord | undefined,
): LoadRecord {
  if (previous && isSameLoad(previous.load, load)) return previous;
  const keepsText = previous !== undefined && runsFromCopy(server, main);
  const times: ReadTimes = (type) => (keepsText && type === "configuration" ? undefined : load.time + CLOCK_ERROR_MS);
  return buildRecord(load, times, scan, previous);
}

/** Returns whether a signal makes the server read the agent's copy of the configuration, and not the administrator's. */
function runsFromCopy({ call, unit }: Server, { pid }: ServerProcess): boolean {
  const command = unit ? undefined : readProcessFile(pid, "cmdline");
  return ["launch", "active"].some((key) => command?.includes(call.stateFile(key)));
}

function buildRecord(load: Load, times: ReadTimes, scan: InputScan, previous: LoadRecord | undefined): LoadRecord {
  // A time in the future is from before the clock was set back.
  const isOlder = (changedAt: number, type: ServerInput["type"]) => {
    const readAt = times(type);
    return readAt !== undefined && (changedAt <= readAt || changedAt > Date.now() + CLOCK_ERROR_MS);
  };
  const earlier = new Map(previous?.files.map((file) => [file.path, file]));
  const present = [...scan.files].flatMap(([path, { type, fingerprint, changedAt }]): LoadedFile[] => {
    if (!scan.inputs.has(path)) return [];
    if (isOlder(changedAt, type)) return [{ path, type, fingerprint }];
    const known = earlier.get(path);
    if (!known) return previous ? [] : [{ path, type }];
    // The file may have had another content during the load, and have been changed back since.
    const isInDoubt = known.fingerprint === fingerprint && times(type) !== undefined;
    return [isInDoubt ? { path, type } : known];
  });
  const removedSince = [...earlier.values()].filter(({ path, type }) => {
    const changedAt = scan.directories.get(dirname(path));
    const isDropped = changedAt === undefined ? scan.text !== undefined : isOlder(changedAt, type);
    return !scan.inputs.has(path) && !isDropped;
  });
  return { load, files: [...present, ...removedSince], directories: [...scan.directories.keys()] };
}

function isUnchanged({ path, fingerprint }: LoadedFile, scan: InputScan): boolean {
  return fingerprint !== undefined && fingerprint === scan.files.get(path)?.fingerprint;
}

/** A file that only an edit names is no change of its own: it is loaded with that edit, or not at all. */
function listChanges(call: AgentCall, record: LoadRecord, scan: InputScan): UnloadedChange[] {
  // A pattern may also match a directory that is itself new, or gone.
  const isSearched = (directory: string): boolean => {
    const listings = [record.directories.includes(directory), scan.directories.has(directory)].filter(Boolean).length;
    return listings === 2 || (listings === 1 && directory !== "/" && isSearched(dirname(directory)));
  };
  const isIncluded = (path: string, type: ServerInput["type"]) => type !== "data" && isSearched(dirname(path));
  const changed = record.files
    .filter((file) => !isUnchanged(file, scan))
    .map(({ path, type, fingerprint }): UnloadedChange => {
      const absence = isIncluded(path, type) ? "removed" : "missing";
      const loadedCopy = fingerprint && join(call.stateFile("copies"), fingerprint);
      return {
        path,
        kind: scan.files.has(path) ? "changed" : absence,
        type,
        ...(loadedCopy && existsSync(loadedCopy) && { loadedCopy }),
      };
    });
  const known = new Set(record.files.map(({ path }) => path));
  const added = [...scan.files]
    .filter(([path, { type }]) => scan.inputs.has(path) && !known.has(path) && isIncluded(path, type))
    .map(([path, { type }]): UnloadedChange => ({ path, kind: "added", type }));
  return [...changed, ...added];
}

/** Keeps the loaded contents, so that a rollout can return to them after an edit. Private keys are not copied. */
async function saveCopies(call: AgentCall, { files }: LoadRecord, scan: InputScan): Promise<void> {
  const directory = call.stateFile("copies");
  const wanted = new Set(files.map(({ fingerprint }) => fingerprint));
  call.tryTo("remove old copies of the loaded files", () => {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    for (const name of readdirSync(directory)) if (!wanted.has(name)) rmSync(join(directory, name));
  });
  let bytesLeft = MAX_COPIED_BYTES;
  for (const { path, type, fingerprint } of files) {
    const size = scan.files.get(path)?.stats?.size ?? Infinity;
    if (type === "certificate" || fingerprint === undefined || size > bytesLeft) continue;
    bytesLeft -= size;
    const copy = join(directory, fingerprint);
    const content = existsSync(copy) ? undefined : await readText(call, path);
    if (content !== undefined && fingerprintOf(content) === fingerprint)
      call.tryTo(`copy ${path}`, () => replaceRunFile(copy, Buffer.from(content, "latin1")));
  }
}
