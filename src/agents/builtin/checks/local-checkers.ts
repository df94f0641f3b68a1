/** The checks that look at this machine. Those of a unit, a process and an interface also report the kernel's events. */

import { readdir, realpath } from "node:fs/promises";
import { basename } from "node:path";
import { setImmediate as yieldToEvents } from "node:timers/promises";
import type { CheckAttempt } from "../../../core/cib/health/check-results.js";
import type { Millis } from "../../../core/model/duration.js";
import type { Name } from "../../../core/model/names.js";
import { publicText } from "../../../core/model/public-text.js";
import { shellQuote } from "../../../core/model/shell.js";
import { programsOf } from "../../../core/model/shell-programs.js";
import { NetworkMonitor } from "../../../linux/netlink/network-monitor.js";
import { watchExit } from "../../../linux/process.js";
import { processStartTime } from "../../../linux/process-start-time.js";
import { executableOf, isSystemUser, runsProgram } from "../../../linux/programs.js";
import { ownAccountVariables, type User } from "../../as-user.js";
import { findExposure } from "../../path-audit.js";
import { BusFailure, SystemdBus } from "../../systemd/systemd-bus.js";
import { unitName } from "../../systemd/unit-name.js";
import type { AttemptLimit } from "../attempt-limit.js";
import { readProcessFile } from "../processes.js";
import { type Caller, findUser, runProgram, safeFile } from "../programs.js";
import {
  type Checker,
  type CheckerContext,
  failed,
  misconfigured,
  passed,
  refreshed,
  type Target,
  timedOut,
} from "./checker.js";
import { commandUserLookup } from "./command-user.js";

const USER_AGE_MS: Millis = 10_000;
/** The time that a command has to exit after its timeout, so that the result can include its output. */
const EXIT_MS: Millis = 100;
/** How long the main process stands in for an answer of systemd, which is silent while it reloads or restarts. */
const SYSTEMD_SILENCE_MS: Millis = 10_000;
/** How long the reason for an unloaded unit is reused. It only says whether the unit exists. */
const UNLOADED_REASON_MS: Millis = 60_000;
const SCAN_SLICE = 100;
/** A search that has found no process is repeated only after this multiple of its duration. */
const SCAN_PAUSE_FACTOR = 20;

export const NO_SUCH_USER = publicText`not run: the user does not exist`;
const UNPROTECTED = publicText`not run as root: the program is missing, or another user can replace it`;

export function interfaceChecker({ name }: Target<"interface">, { changed }: CheckerContext): Checker {
  let monitor: NetworkMonitor;
  const listed = new Promise<void>((resolve) => {
    const onChange = () => {
      resolve();
      changed();
    };
    // The monitor keeps trying after a failure. Attempts time out until its first listing.
    monitor = new NetworkMonitor({ changed: onChange, failed: () => undefined });
  });
  return {
    async attempt() {
      await listed;
      const state = [...monitor.links.values()].find((link) => link.name === name)?.state;
      if (state === "up") return passed(publicText`the interface is up`);
      if (state === undefined) return failed(publicText`the interface does not exist`);
      return failed(state === "down" ? publicText`the interface is down` : publicText`the interface has no carrier`);
    },
    close: () => monitor.close(),
  };
}

export class UnitChecker implements Checker {
  readonly limitMs: Millis;
  private readonly bus: SystemdBus;
  /** The unit's object, once this connection receives its signals. */
  private path: string | undefined;
  private mainProcess: { readonly pid: number; readonly startTime: string } | undefined;
  private silentSince: Millis | undefined;
  /** The last reading, if the unit was inactive. */
  private inactive: { readonly attempt: CheckAttempt; readonly at: Millis } | undefined;

  constructor(
    private readonly target: Target<"systemd">,
    private readonly context: CheckerContext,
  ) {
    this.limitMs = context.timeoutMs + EXIT_MS;
    const lost = () => {
      this.path = undefined;
    };
    this.bus = new SystemdBus({ jobRemoved: () => undefined, unitChanged: context.changed, lost });
  }

  async attempt(): Promise<CheckAttempt> {
    try {
      const attempt = await this.query(performance.now() + this.context.timeoutMs);
      this.silentSince = undefined;
      return attempt;
    } catch (error) {
      if (!(error instanceof BusFailure)) throw error;
      this.silentSince ??= performance.now();
      const isAlive = this.mainProcess && processStartTime(this.mainProcess.pid) === this.mainProcess.startTime;
      return isAlive && performance.now() - this.silentSince < SYSTEMD_SILENCE_MS
        ? passed(publicText`systemd does not answer, but the unit's main process is running`)
        : failed(publicText`systemd does not answer`, error.message);
    }
  }

  close(): void {
    this.bus.close();
  }

  private async query(deadline: number): Promise<CheckAttempt> {
    const unit = unitName(this.target.unit) ?? "";
    const path = this.path ?? (await this.bus.watchUnit(unit, deadline));
    this.path = path;
    const { inactive } = this;
    const isRecent = inactive && performance.now() - inactive.at < UNLOADED_REASON_MS;
    if (isRecent && (await this.isUnloaded(unit, deadline))) return inactive.attempt;
    this.inactive = undefined;
    const get = async (kind: string, name: string): Promise<Name> =>
      String(await this.bus.property(path, kind, name, deadline));
    const state = await get("Unit", "ActiveState");
    if (!["active", "reloading", "refreshing"].includes(state)) {
      this.mainProcess = undefined;
      const isMissing = (await get("Unit", "LoadState")) === "not-found";
      const attempt = failed(isMissing ? publicText`the unit does not exist` : publicText`the unit is ${state}`);
      if (state === "inactive") this.inactive = { attempt, at: performance.now() };
      return attempt;
    }
    const pid = unit.endsWith(".service") ? Number(await get("Service", "MainPID")) : 0;
    const startTime = pid > 0 ? processStartTime(pid) : undefined;
    this.mainProcess = startTime === undefined ? undefined : { pid, startTime };
    return passed(publicText`the unit is active`);
  }

  /**
   * Returns whether systemd has unloaded the unit, which is then certainly inactive. Reading a property would make systemd
   * load the unit's files again, and announce that on the system bus.
   */
  private async isUnloaded(unit: string, deadline: number): Promise<boolean> {
    try {
      await this.bus.call({ member: "GetUnit", signature: "s", body: [unit] }, deadline);
      return false;
    } catch (error) {
      if (error instanceof BusFailure && error.kind === "refused") return error.errorName.endsWith(".NoSuchUnit");
      throw error;
    }
  }
}

/** Any user can give a process any name, so only the processes of trusted users count (linux/programs.ts). */
export class ProcessChecker implements Checker {
  private readonly users: () => Promise<readonly User[]>;
  private watched: { readonly pid: number; readonly cancel: () => void } | undefined;
  private nextScanAt = 0;

  constructor(
    private readonly target: Target<"process">,
    private readonly context: CheckerContext,
  ) {
    this.users = userLookup(target.user, context);
  }

  async attempt(limit: AttemptLimit): Promise<CheckAttempt> {
    const { program: configured, user } = this.target;
    const users = await this.users();
    const isUser = user ? (uid: number) => users.some((each) => each.uid === uid) : isSystemUser;
    const program = configured.includes("/") ? await realpath(configured).catch(() => configured) : configured;
    const matches = (pid: number) => isProgram(pid, program, isUser);
    if ((this.watched && matches(this.watched.pid)) || (await this.search(matches, limit)))
      return passed(publicText`the process is running`);
    return failed(
      user ? publicText`the user runs no such process` : publicText`no such process of root or a system user`,
    );
  }

  close(): void {
    this.watched?.cancel();
    this.watched = undefined;
  }

  /**
   * Returns whether a matching process was found, and watches it. Other users decide how many processes there are, so
   * the search lets other work run, and limits its share of time.
   */
  private async search(matches: (pid: number) => boolean, limit: AttemptLimit): Promise<boolean> {
    this.close();
    if (performance.now() < this.nextScanAt) return false;
    const startedAt = performance.now();
    const pids = (await readdir("/proc")).map(Number).filter(Number.isInteger);
    for (const [index, pid] of pids.sort((a, b) => a - b).entries()) {
      if (index % SCAN_SLICE === 0) await yieldToEvents();
      if (limit.hasEnded) return false;
      if (matches(pid) && this.watch(pid)) return true;
    }
    const pauseMs = SCAN_PAUSE_FACTOR * (performance.now() - startedAt);
    if (pids.length > 10 * SCAN_SLICE) this.nextScanAt = performance.now() + pauseMs;
    return false;
  }

  /** Watches for the exit of a process. Returns false if it has already exited. */
  private watch(pid: number): boolean {
    try {
      this.watched = { pid, cancel: watchExit(pid, this.context.changed) };
    } catch (error) {
      return (error as NodeJS.ErrnoException).code !== "ESRCH";
    }
    return true;
  }
}

/**
 * Returns whether the process runs `program` as an accepted user. A path must be the executable. A name may also be
 * that of the process, as with a script or a link to the program.
 */
function isProgram(pid: number, program: string, isUser: (uid: number) => boolean): boolean {
  const executable = executableOf(pid);
  if (executable === undefined) return false;
  const isNamed = program.includes("/")
    ? executable === program
    : basename(executable) === program || readProcessFile(pid, "comm") === `${program}\n`;
  return isNamed && runsProgram(pid, executable, isUser);
}

export function commandChecker({ command, user, isSecure }: Target<"command">, context: CheckerContext): Checker {
  const { timeoutMs } = context;
  const caller = callerOf(context);
  const findCommandUser = commandUserLookup(user, (names) => userLookup(names, context));
  return {
    limitMs: timeoutMs + EXIT_MS,
    async attempt() {
      const found = await findCommandUser();
      if (found.kind === "missing") return misconfigured(NO_SUCH_USER, `user ${found.name} does not exist`);
      const otherUser = found.kind === "other" ? found.user : undefined;
      const unsafe = isSecure && !otherUser?.uid ? await findUnprotected(caller, command) : undefined;
      if (unsafe) return misconfigured(UNPROTECTED, `check 'namei -l ${shellQuote(unsafe)}'`);
      // The command is not an argument, because a `pgrep -f` or `ps | grep` in it would find it there.
      const shell = ["sh", "-c", 'exec 2>&1; eval "$QUORATE_COMMAND"'];
      const environment = {
        ...(otherUser ? {} : ownAccountVariables()),
        QUORATE_COMMAND: command,
        LC_ALL: context.environment.LC_ALL,
      };
      const options = { timeoutMs, environment, user: otherUser, limitsLeftovers: true, scope: "monitor" as const };
      const { rc, stdout, stderr, timedOut: isLate } = await runProgram(caller, shell, options);
      if (isLate) return timedOut(timeoutMs, stdout);
      return rc === 0 ? passed(publicText`exit code 0`) : failed(publicText`exit code ${rc}`, stdout + stderr);
    },
  };
}

/**
 * Returns a program or script of the command that another user can replace, or its first program if that is missing.
 * Returns undefined if all are protected.
 */
export async function findUnprotected(caller: Caller, command: string): Promise<string | undefined> {
  for (const [index, path] of programsOf(command).entries()) {
    if ((await safeFile(caller, "trusted", path)).rc === 0) continue;
    // A later program may be an alternative that this node does not have.
    if (index === 0 || (await findExposure(path))) return path;
  }
  return undefined;
}

/** Looks up those of the space-separated users that exist. */
export function userLookup(names: string | undefined, context: CheckerContext): () => Promise<readonly User[]> {
  if (!names) return async () => [];
  return refreshed(USER_AGE_MS, async () => {
    const found = await Promise.all((names.match(/\S+/g) ?? []).map((name) => findUser(callerOf(context), name)));
    return found.filter((user) => user !== undefined);
  });
}

function callerOf({ environment, timeoutMs }: CheckerContext): Caller {
  return { environment, remainingMs: Math.max(timeoutMs, 2000) };
}
