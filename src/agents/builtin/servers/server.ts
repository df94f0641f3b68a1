/**
 * The common model of the agents haproxy, nginx, httpd and lvs: a server whose main process leads a group of workers. A
 * `ServerKind` describes the program, and a `ServerRunner` starts and stops it.
 */

import { basename } from "node:path";
import type { ServiceCommand } from "../../systemd/service-command.js";
import { type AgentCall, AgentFailure } from "../agent.js";
import type { AgentDescription } from "../description.js";
import { readParameters } from "../parameters.js";
import type { ServerProcess } from "../processes.js";
import type { SourceReader } from "./files.js";
import type { TrafficLog } from "./traffic-log.js";

/** The parameters, with their defaults. */
type Settings = Readonly<Record<string, string> & { conf: string; binary: string; pidfile: string }>;

/** One action's view of a server, which may not be running. */
export interface Server {
  readonly kind: ServerKind;
  readonly call: AgentCall;
  readonly settings: Settings;
  /** The name of its processes, which the kernel truncates to 15 characters. */
  readonly name: string;
  /** Absent if the agent starts the server directly. */
  readonly unit?: ServerUnit;
  /** Problems that degrade the resource. */
  readonly warnings: string[];
}

/** One action's view of a running server. */
export interface Inspection extends Server {
  readonly main: ServerProcess;
  /** OCF_CHECK_LEVEL. */
  readonly level: number;
  /** The text of the configuration that the server has loaded. Empty if it is unknown. */
  readonly configuration: string;
  /** The workers that are still draining after a reload, oldest first. */
  readonly oldWorkers: readonly number[];
}

/** The administrator's file, or one of the agent's copies. */
export interface Configuration {
  readonly file: string;
  /** With all includes expanded, one character per byte. Undefined if it cannot be read. */
  readonly text: string | undefined;
  /** The first path that it reads or writes and another user can change, if the action depends on that (`needsAudit`). */
  readonly exposedPath?: string | undefined;
}

/** The settings of a systemd unit that tell the agent which configuration to read, and how to validate it. */
export interface ServerUnit extends Omit<ServiceCommand, "words"> {
  readonly name: string;
  /** The server's program and its arguments. Empty if the unit runs a script, such as apachectl. */
  readonly command: readonly string[];
  /** The configuration files and directories that the command names, in order. */
  readonly files: readonly string[];
  readonly isRoot: boolean;
  /** When a process outside the unit sees the same files. The unit may create them at its start, or mount them. */
  readonly filesVisible: "always" | "while-running" | "never";
}

/** Starts and stops the processes of a server: through its unit, or directly. A problem is an AgentFailure. */
export interface ServerRunner {
  /** Returns the main process, or undefined if the server is not running. Changes nothing. */
  findMain(server: Server): Promise<ServerProcess | undefined>;
  /** Records that the running process belongs to the resource. */
  track(server: Server, main: ServerProcess): Promise<void>;
  /** Runs `check`, which fails if there is no main process. Repeats it if somebody has restarted the server meanwhile. */
  monitor(server: Server, check: (main: ServerProcess | undefined) => Promise<void>): Promise<void>;
  /** Starts a server that is not running, and resolves with the text of its configuration. */
  start(server: Server): Promise<string>;
  /** Activates `text`, which is already the active copy, or leaves `previous` in force. */
  reload(server: Server, text: string, previous: string): Promise<void>;
  /** Stops the server, whatever its state. `configuration` is the active text. */
  stop(server: Server, configuration: string): Promise<void>;
}

/** A file that a server reads for its configuration. */
export interface ServerInput {
  /** As the server opens it, so it may be a symbolic link. */
  readonly path: string;
  /** `certificate` includes keys, revocation lists and key parameters. `data` is the rest: maps, error pages, code. */
  readonly type: "configuration" | "certificate" | "data";
  /** The server opens the file for each request, so a change takes effect without a reload. */
  readonly isReadPerRequest?: boolean;
}

/** A start or a reload. */
export interface Load {
  /** Differs from that of any other load. */
  readonly id: string;
  /** In milliseconds since 1970. */
  readonly time: number;
  /** The main process, and the number of bytes that it has read so far. Absent if that is unknown. */
  readonly reads?: string;
}

/** `begun`: the main process has got the request. `loading`: a new worker exists, but may still fail. */
export type ReloadState = "not-begun" | "begun" | "loading" | "done";

/** Resolves with how far a reload has come. Throws an AgentFailure if the server has given it up. */
export type ReloadProgress = () => Promise<ReloadState>;

/** A TCP listener in a configuration. */
export interface Listener {
  /** In canonical form. */
  readonly address: string;
  readonly ports: readonly [first: number, last: number];
  /** The server can bind the address on a node that does not have it. */
  readonly isTransparent: boolean;
}

/** The health that a server reports. */
export interface ServerHealth {
  /** It has answered a request that involves no backend. */
  readonly isResponsive: boolean;
  /**
   * Returns whether the server has served with the active configuration, which cannot become the last good one before
   * that.
   */
  hasServed(): Promise<boolean>;
}

/** Threads that serve connections together (worker-threads.ts). */
export interface ThreadGroup {
  readonly threads: readonly number[];
  /** How many of them must work. */
  readonly needed: number;
  /** Matches the kernel functions in which a working thread may sleep for long. */
  readonly waitsIn: RegExp;
}

/** One kind of server. An instance belongs to one resource. A method reports a problem by throwing an AgentFailure. */
export interface ServerKind {
  readonly description: AgentDescription;
  /** The names of its package, which are also names of its program. They may differ between distributions. */
  readonly packages: readonly string[];
  /** Makes the server close its listeners, and exit when its connections have ended. */
  readonly stopSignal: NodeJS.Signals;
  /** After a reload, the old workers finish their connections as they do after `stopSignal`, and within the same limit. */
  readonly drainsInReload?: boolean;
  readonly traffic?: TrafficLog;
  /** How long workers get to clean up by themselves after their main process has died. */
  readonly orphanGraceMs?: number;
  /** Absent if the server never runs in a unit. */
  readonly units?: {
    /** The units that distributions ship. */
    readonly names: readonly string[];
    /** The configuration of such a unit, if its command line names none. */
    readonly defaultFiles: readonly string[];
    /** Reloads the server if its unit cannot. */
    readonly reloadSignal: NodeJS.Signals;
    /** Returns the configuration files and directories that a command line names. */
    filesIn(command: readonly string[]): string[];
  };

  /** Returns the defaults that depend on the node. */
  defaults?(call: AgentCall, settings: Settings): Promise<Partial<Settings>>;
  validateSettings?(server: Server): Promise<void>;

  /** Returns the configuration as a single text, from which the server can run in any directory. */
  render(server: Server, reader: SourceReader): Promise<string>;
  /** Returns the problem that the server's own validation finds in a configuration, or undefined if there is none. */
  test(server: Server, configuration: Configuration, isRunning: boolean): Promise<string | undefined>;
  /** Extracts the error from the lines that the server has printed. */
  findError(lines: readonly string[]): string | undefined;
  /** Returns the TCP listeners, except those that depend on a condition. */
  listeners(text: string): Listener[];
  /** Returns the modules, scripts and programs that the configuration names. Even its test may run them. */
  codeFiles?(text: string): string[];
  /** Returns the absolute paths that the server or its test creates or writes as root. */
  writtenPaths?(server: Server, text: string): Promise<string[]>;
  /** Returns whether the test may load files that the agent cannot audit: through a script, or an unexpanded include. */
  loadsUnknownFiles?(text: string): boolean;
  /** Returns the certificate files, and directories of them. */
  certificates?(server: Server, text: string): Promise<string[]>;
  /** Returns the files that the configuration names, apart from its includes. A path may be missing, or have a variable. */
  referencedFiles?(server: Server, text: string, reader: SourceReader): Promise<ServerInput[]>;
  /** Checks what a start needs, but the server's own test ignores. */
  checkHost?(server: Server, text: string): Promise<void>;
  /** Replaces the check that the server listens on the virtual addresses. */
  checkAddresses?(server: Server, configuration: Configuration, addresses: readonly string[]): void;
  /** Returns whether the configuration passes requests to other servers. The default is that it does. */
  hasBackends?(text: string): boolean;
  /** Returns whether the configuration asks the server to keep accepting connections after the stop signal. */
  delaysStop?(text: string): boolean;
  /** Returns the time after the stop signal at which the server closes its connections, or undefined if it never does. */
  stopLimitMs?(text: string): number | undefined;

  /** Starts the server directly, with `startDaemon`. */
  launch(server: Server, configuration: Configuration): Promise<void>;
  /** Tests whether a backend is up. Undefined if there is no way to tell. */
  backendTest?(server: Server, text: string): (() => Promise<boolean>) | undefined;
  /** Implements `ServerRunner.reload` for a server that was started directly. */
  reload(server: Server, text: string, previous: string): Promise<void>;
  /** Runs before each request to reload, for a server whose new worker does not prove that it has succeeded. */
  observeReload?(server: Server, main: ServerProcess): Promise<ReloadProgress>;
  /** Runs after each start and reload by the agent. */
  afterLoad?(server: Server, text: string): Promise<void>;
  /** Resolves with a problem if the server has reloaded `text`, but has not applied one of its changes to `previous`. */
  findIgnoredChange?(server: Server, text: string, previous: string): Promise<string | undefined>;
  /** Applies the parameters that need no reload. */
  applySettings?(server: Server, text: string): Promise<void>;

  /** Selects the workers that are draining. `workers` are sorted oldest first. */
  selectOldWorkers?(workers: readonly ServerProcess[]): readonly ServerProcess[];
  /** Returns the threads that serve new connections. The server works while one of the groups does. */
  listThreadGroups?(inspection: Inspection): ThreadGroup[];
  /** Returns the child that has taken over from `main` in an upgrade of the binary. `main` stays for its connections. */
  findSuccessor?(main: ServerProcess): ServerProcess | undefined;
  /** Returns the latest load, for a server whose workers come and go without one. */
  lastLoad?(server: Server, main: ServerProcess): Promise<Load | undefined>;
  check?(inspection: Inspection): Promise<ServerHealth>;
  /** Publishes node attributes after a change of parameters. */
  report?(inspection: Inspection): Promise<void>;
  /** Ends the work that continues between actions. */
  close?(): void;
}

const MAX_PROCESS_NAME = 15;

/** Throws an AgentFailure that names an invalid parameter. */
export async function describeServer(kind: ServerKind, call: AgentCall): Promise<Server> {
  const given = readParameters(call, kind.description) as Settings;
  const pidfile = call.parameter("pidfile") || (given.pidfile && call.stateFile("pid"));
  const settings = { ...given, pidfile, ...(await kind.defaults?.(call, { ...given, pidfile })) } as Settings;
  return { kind, call, settings, name: basename(settings.binary).slice(0, MAX_PROCESS_NAME), warnings: [] };
}

/** Returns the names that the server's program may have. `binary` may be a script that executes it under its usual one. */
export function programNames({ name, kind }: Server): string[] {
  return [name, ...kind.packages, kind.description.type];
}

/** Returns whether the action only tests if the server could start. */
export function isPrediction({ action }: AgentCall): boolean {
  return action === "ready" || action === "validate-all";
}

export function isRecurring({ call }: Server): boolean {
  return Number(call.parameter("CRM_meta_interval")) > 0;
}

/** Returns the unit's own command line with the option that only tests the configuration. */
export function unitTestCommand({ command: [program = "", ...args], directory }: ServerUnit, option: string): string[] {
  // `-q` would hide the error.
  return ["/usr/bin/env", `--chdir=${directory}`, program, option, ...args.filter((word) => word !== "-q")];
}

/** Resolves with the exit reason if the work throws an AgentFailure. */
export function problemOf(work: Promise<unknown>): Promise<string | undefined> {
  return work.then(
    () => undefined,
    (error) => (error instanceof AgentFailure ? error.message : Promise.reject(error)),
  );
}

/** Resolves with the result, or with undefined if the work throws an AgentFailure. */
export function unlessFailed<T>(work: Promise<T>): Promise<T | undefined> {
  return work.catch((error) => (error instanceof AgentFailure ? undefined : Promise.reject(error)));
}

export function isClone(call: AgentCall): boolean {
  return call.parameter("CRM_meta_clone_max") !== "";
}

/** Saves a value that the server can run without, and only logs a failure. */
export function trySaveState(call: AgentCall, key: string, value: string): void {
  call.tryTo(`remember the ${key}`, () => call.saveState(key, value));
}

/** Returns the error in a server's output, or else the last line. */
export function errorIn({ kind, name }: Server, output: string): string {
  const lines = output.split("\n").filter(Boolean);
  return kind.findError(lines) ?? lines.at(-1) ?? `${name} has failed without a message`;
}
