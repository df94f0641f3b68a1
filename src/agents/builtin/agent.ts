/**
 * The interface of built-in agents. Such an agent gets the same environment and files as any OCF agent, and returns the same
 * exit codes, but it runs within the caller's process: the executor, or the launcher in main.ts.
 */

import {
  existsSync,
  fstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  readSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { Values } from "../../core/cib/configuration.js";
import type { LoadState, UnloadedReport } from "../../core/cib/files/unloaded-files.js";
import { type Proposal, readProposal } from "../../core/cib/operations/proposal.js";
import type { Millis } from "../../core/model/duration.js";
import { errorSummary } from "../../core/model/invariant.js";
import { type ExitCode, OcfRc } from "../../core/model/ocf.js";
import type { ProxyInputs } from "../../core/protocol/file-tasks.js";
import type { FailureDetails } from "../../core/protocol/host-io.js";
import type { Traffic } from "../../core/protocol/traffic.js";
import { owned } from "../../linux/descriptor.js";
import { unlessCode } from "../../linux/errors.js";
import { shortageOf } from "../shortage.js";

const MAX_POLL_MS: Millis = 20;
/** The part of an operation's timeout that is kept for the steps after a wait, such as SIGKILL. */
const RESERVE_MS: Millis = 3000;

export type Environment = Readonly<Record<string, string | undefined>>;

/** One resource's instance of an agent. It lives across actions, which the caller runs one at a time. */
export interface BuiltInAgent {
  /** Gets only the actions in its description. Rejects with an AgentFailure. Must end soon after `call.signal` aborts. */
  run(call: AgentCall): Promise<void>;
  /** Returns whether a restart from outside may explain the exit of the watched process. Runs beside any action. Never rejects. */
  mayBeRestarting?(): Promise<boolean>;
  /** Returns the files that the server reads. Runs beside any action. */
  listInputs?(call: AgentCall): Promise<ProxyInputs>;
  /** Returns which of its files the resource has loaded. Runs beside any action. */
  readLoadState?(call: AgentCall): Promise<LoadState>;
  /** Ends the work that continues in the background after an action. */
  close?(): void;
  /** Returns the figures that the monitors have collected, with the history after `since` (milliseconds since 1970). */
  readTraffic?(since: number): Traffic | undefined;
}

/** The services that the caller provides to an agent. */
export interface AgentHost {
  /** Replaces the resource's node attributes in the background. Absent outside quorated. */
  publishAttributes?(values: Values, isProbe: boolean): void;
  /** Sets or deletes one further node attribute in the background. Absent outside quorated. */
  publishAttribute?(name: string, value: string | undefined): void;
  /** Returns whether a start of the resource waits for the current action, and is certain to run. Absent outside quorated. */
  isStartQueued?(): boolean;
  /** Reports the files that a proxy has not loaded, or that there are none. Absent outside quorated. */
  publishUnloaded?(report: UnloadedReport | undefined): void;
  /** Replicates handover data that the agent has written between actions. Absent outside quorated. */
  publishHandoverData?(): void;
  /** Ends the watch on the resource and the renewal of its addresses. Absent outside quorated. */
  endWatch?(): Promise<void>;
  /** Waits a moment for the first result of the resource's health check, which the host runs. Absent outside quorated. */
  readonly awaitCheckResult?: () => Promise<void>;
}

/** Ends an action with an exit code other than success. The message, if any, is the exit reason. */
export class AgentFailure extends Error {
  constructor(
    readonly rc: ExitCode,
    reason = "",
    readonly details: FailureDetails = {},
  ) {
    super(reason);
  }
}

export function failure(reason: string): AgentFailure {
  return new AgentFailure(OcfRc.error, reason);
}

/** Returns the failure for parameters that are invalid on every node. */
export function notConfigured(reason: string): AgentFailure {
  return new AgentFailure(OcfRc.notConfigured, reason);
}

/** Returns the failure for a node that lacks something that the resource needs. */
export function notInstalled(reason: string): AgentFailure {
  return new AgentFailure(OcfRc.notInstalled, reason);
}

export class AgentCall {
  /** The action's messages, as a program would write them to standard error. */
  stderr = "";
  readonly instance: string;
  readonly stateDirectory: string;

  constructor(
    readonly type: string,
    readonly action: string,
    readonly environment: Environment,
    /** Aborts when the action has timed out. */
    readonly signal: AbortSignal,
    private readonly host?: AgentHost,
    /** When the action times out, on the clock `performance.now`. */
    private readonly deadline: Millis = Number.POSITIVE_INFINITY,
  ) {
    this.instance = environment.OCF_RESOURCE_INSTANCE || "default";
    this.stateDirectory = environment.HA_RSCTMP || "/run/quorate/agents";
  }

  /** Returns a parameter, or a meta-attribute such as `CRM_meta_interval`. The result is empty if it is not set. */
  parameter(name: string): string {
    return this.environment[`OCF_RESKEY_${name}`] ?? "";
  }

  get proposal(): Proposal {
    return readProposal((name) => this.parameter(name));
  }

  /** Returns whether a cluster runs the agent, as opposed to a user who runs it by hand. */
  get isInCluster(): boolean {
    return Boolean(this.environment.QUORATE_SOCKET || this.parameter("CRM_meta_timeout"));
  }

  /** Returns whether the action is a probe: a monitor with interval 0. A cluster may also omit the interval. */
  get isProbe(): boolean {
    const interval = this.parameter("CRM_meta_interval");
    return this.action === "monitor" && (interval === "0" || (interval === "" && this.isInCluster));
  }

  get awaitCheckResult(): AgentHost["awaitCheckResult"] {
    return this.host?.awaitCheckResult;
  }

  /** Returns whether the agent runs within quorated, and so lives on after the action. */
  get isInDaemon(): boolean {
    return this.host?.publishAttributes !== undefined;
  }

  get remainingMs(): Millis {
    return Math.max(0, this.deadline - performance.now());
  }

  get isStartQueued(): boolean {
    return this.host?.isStartQueued?.() ?? false;
  }

  /** Runs a step with a call that times out after `limitMs`, so that the action can go on without the step. */
  async withTimeLimit(limitMs: Millis, step: (call: AgentCall) => Promise<void>): Promise<void> {
    const timeout = new AbortController();
    const timer = setTimeout(() => timeout.abort(), limitMs);
    const signal = AbortSignal.any([this.signal, timeout.signal]);
    const deadline = Math.min(this.deadline, performance.now() + limitMs);
    const call = new AgentCall(this.type, this.action, this.environment, signal, this.host, deadline);
    try {
      await step(call);
    } finally {
      clearTimeout(timer);
      this.stderr += call.stderr;
    }
  }

  /** Caps a wait, so that the action can still finish within the operation's timeout. */
  limitToTimeout(waitMs: Millis): Millis {
    const timeout = this.parameter("CRM_meta_timeout");
    return /^\d+$/.test(timeout) ? Math.min(waitMs, Math.max(0, Number(timeout) - RESERVE_MS)) : waitMs;
  }

  makeStateDirectory(): void {
    try {
      mkdirSync(this.stateDirectory, { recursive: true, mode: 0o755 });
    } catch (error) {
      throw this.unwritable("create", error);
    }
  }

  /** Returns the path of a file that is kept between actions, until the next boot. */
  stateFile(key: string): string {
    return join(this.stateDirectory, `${this.type}-${this.instance}.${key}`);
  }

  /** Keeps one line for later actions. Only root can read it. Throws an AgentFailure if it cannot be written. */
  saveState(key: string, value: string): void {
    try {
      replaceRunFile(this.stateFile(key), `${value}\n`);
    } catch (error) {
      throw isShortage(error) ? error : this.unwritable("write to", error);
    }
  }

  clearState(key: string): void {
    if (existsSync(this.stateFile(key))) rmSync(this.stateFile(key));
  }

  /** Returns the value saved under `key`, or undefined if there is none. */
  loadState(key: string): string | undefined {
    const file = this.stateFile(key);
    return existsSync(file) ? readIfPresent(file).split("\n", 1)[0]?.trim() : undefined;
  }

  publishUnloaded(report: UnloadedReport | undefined): void {
    this.host?.publishUnloaded?.(report);
  }

  publishAttribute(name: string, value: string | undefined): void {
    this.host?.publishAttribute?.(name, value);
  }

  publishAttributes(values: Values): void {
    this.host?.publishAttributes?.(values, this.isProbe);
  }

  /**
   * Asks the daemon to publish the handover data, even after the action has ended. Data that an action itself writes
   * needs no call.
   */
  publishHandoverData(): void {
    this.host?.publishHandoverData?.();
  }

  /**
   * Ends the daemon's watch of the resource. `migrate_to` must wait for this before it removes an address. For all
   * other actions the caller has done it.
   */
  async endWatch(): Promise<void> {
    await this.host?.endWatch?.();
  }

  log(text: string): void {
    this.stderr += `${this.instance}: ${text}\n`;
  }

  /** Runs a step that the resource can do without, and logs its failure. */
  tryTo(description: string, step: () => void): void {
    try {
      step();
    } catch (error) {
      this.log(`cannot ${description}: ${errorSummary(error)}`);
    }
  }

  /** Logs a step, if the action is traced. */
  trace(text: string): void {
    if (this.environment.OCF_TRACE_RA === "1") this.log(text);
  }

  /** Sets the text that the cluster status shows for a failed action, and the journal for all actions. */
  setExitReason(text: string): void {
    this.stderr += `ocf_exit_reason:${text.replaceAll("\n", " ")}\n`;
  }

  /** Tells quorated what to watch between monitors. Each line is a pid or `address NIC ADDRESS PREFIX`. */
  writeWatchFile(lines: readonly string[]): void {
    const file = this.environment.QUORATE_WATCH;
    const text = lines.map((line) => `${line}\n`).join("");
    this.tryTo(`write the watch file ${file}`, () => {
      if (file && readIfPresent(file) !== text) replaceRunFile(file, text);
    });
  }

  private unwritable(verb: string, error: unknown): AgentFailure {
    const advice = "run as root, or set HA_RSCTMP to a writable directory";
    const reason = `cannot ${verb} ${this.stateDirectory} (HA_RSCTMP): ${errorSummary(error)}: ${advice}`;
    return new AgentFailure(OcfRc.insufficientPrivileges, reason);
  }
}

/** Resolves with false on timeout. The condition is tested at once, and then at growing intervals. */
export async function waitUntil(
  { signal }: AgentCall,
  timeoutMs: Millis,
  condition: () => boolean | Promise<boolean>,
): Promise<boolean> {
  const deadline = performance.now() + timeoutMs;
  for (let pollMs = 2; !(await condition()); pollMs = Math.min(2 * pollMs, MAX_POLL_MS)) {
    if (performance.now() >= deadline) return false;
    await delay(pollMs, undefined, { signal });
  }
  return true;
}

/** Returns whether the error is a shortage in this process or the kernel, which says nothing about the resource. */
export function isShortage(error: unknown): boolean {
  return shortageOf(error) !== undefined;
}

/** Returns the first `maxBytes` of a file that another program has written, or "" if it does not exist. */
export function readFileStart(file: string, maxBytes: number): string {
  using opened = unlessCode(["ENOENT"], () => owned(openSync(file, "r")));
  if (!opened) return "";
  const buffer = Buffer.alloc(Math.min(fstatSync(opened.fd).size, maxBytes));
  return buffer.toString("utf8", 0, readSync(opened.fd, buffer));
}

/** Returns the content of a file, or "" if it does not exist. */
export function readIfPresent(file: string): string {
  return unlessCode(["ENOENT"], () => readFileSync(file, "utf8")) ?? "";
}

/** Replaces a file in one of the agents' own directories atomically. They are in memory, so nothing is synced. */
export function replaceRunFile(file: string, text: string | Buffer): void {
  writeFileSync(`${file}.new`, text, { mode: 0o600 });
  renameSync(`${file}.new`, file);
}
