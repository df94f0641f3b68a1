/**
 * Runs a server in its systemd unit, which stays as the administrator has set it up: enabled or not, and with its own
 * `Restart=`. Others may reload and restart it at any time.
 */

import type { Millis } from "../../../../core/model/duration.js";
import { errorSummary } from "../../../../core/model/invariant.js";
import { OcfRc } from "../../../../core/model/ocf.js";
import { shellQuote } from "../../../../core/model/shell.js";
import { describeMissingOrder } from "../../../systemd/read-back.js";
import { ServiceStop, type StopResult } from "../../../systemd/service-stop.js";
import { BusFailure } from "../../../systemd/systemd-bus.js";
import { TimeLimit } from "../../../systemd/time-limit.js";
import { addDropIn, drainTimeout, hasDropIn, removeDropIns, SHUTDOWN_ORDER } from "../../../systemd/unit-drop-in.js";
import { whyUnstoppable } from "../../../systemd/unit-hazards.js";
import { startEnabledTriggers, UnitGraph } from "../../../systemd/unit-parts.js";
import type { SystemdUnits, UnitSummary } from "../../../systemd/units.js";
import { type AgentCall, AgentFailure, failure, waitUntil } from "../../agent.js";
import {
  handlesSignal,
  isOwnProcess,
  listChildren,
  readProcess,
  type ServerProcess,
  sendSignal,
} from "../../processes.js";
import { listDrainedAddresses } from "../../vip/handover/routes.js";
import { findInvalidity, readConfiguration, setActiveCopy } from "../configuration.js";
import {
  findSavedMain,
  hasName,
  isRecovery,
  killOrphans,
  listWorkers,
  observeReload,
  RELOAD_MS,
  Shutdown,
  saveMain,
  servingMain,
} from "../control.js";
import { statFile } from "../files.js";
import { hasLoadedAllFiles } from "../inputs/loaded-files.js";
import { findPortConflict, SHARED_SERVER_ADVICE } from "../ports.js";
import { isClone, isRecurring, type Server, type ServerRunner, type ServerUnit } from "../server.js";
import { isPackageRemoval, rememberUnit } from "./found-units.js";
import { askSystemd, findOtherOwner, readUnit, saveUnit } from "./unit-lookup.js";

/** A restart that takes longer moves the address. */
const RESTART_MS: Millis = 2000;
/** The time for systemd to notice an exit, and to find the new main process after nginx has replaced its binary. */
const EXIT_NOTICE_MS: Millis = 1000;
/** The time for a resource that this one replaces to stop the unit. */
const RELEASE_MS: Millis = 10_000;
/** The part of the timeout that a wait for a drain leaves, so that the stop cannot time out. */
const STOP_RESERVE_MS: Millis = 5000;
/** Most stops end within this time, and are spared a daemon-reload. */
const QUICK_STOP_MS: Millis = 1000;
const RUNNING = ["active", "reloading", "refreshing"];
const STOPPED = ["inactive", "failed"];
/** The substates of a unit whose server has exited, and that only runs ExecStopPost= (systemd.service(5)). */
const CLEANING_UP = /^(stop-post|final-)/;

export class UnitRunner implements ServerRunner {
  constructor(
    private readonly systemd: SystemdUnits,
    private readonly unit: ServerUnit,
  ) {}

  async findMain(server: Server): Promise<ServerProcess | undefined> {
    const { call } = server;
    // A readiness test may ask about another unit than the one that is running.
    let main = call.action === "ready" ? undefined : findSavedMain(server);
    if (main || findOtherOwner(call, this.unit.name)) return main;
    await waitUntil(call, EXIT_NOTICE_MS, async () => {
      const { active, path } = await this.summary(call);
      if (!RUNNING.includes(active)) return true;
      const mainPid = await askSystemd(call, (deadline) => this.systemd.mainPid(path, deadline));
      main = mainPid > 0 ? findServerProcess(server, mainPid) : await this.searchUnit(server);
      return main !== undefined;
    });
    return main;
  }

  async track(server: Server, main: ServerProcess): Promise<void> {
    const { call } = server;
    if (findSavedMain(server)?.pid !== main.pid) {
      // A restart from outside may have changed the command line.
      saveUnit(call, (await readUnit(server, this.systemd, this.unit.name)) ?? this.unit);
      saveMain(server, main);
      rememberUnit(call, this.unit.name, "running");
    }
    // This takes a daemon-reload, for which neither a start nor the detection of a crash may wait.
    if (call.action === "monitor" && call.isInCluster) void this.addShutdownOrder(call).catch(() => undefined);
  }

  async monitor(server: Server, check: (main: ServerProcess | undefined) => Promise<void>): Promise<void> {
    const { call } = server;
    // After a crash, clients wait for this result, so it takes only one request.
    const summary = findSavedMain(server) ? undefined : await this.summary(call);
    if (summary && isDown(summary)) {
      if (call.isProbe) rememberUnit(call, this.unit.name, "stopped");
      if (call.isProbe && !STOPPED.includes(summary.active)) this.requireClone(call, `is ${summary.active}`);
      return check(undefined);
    }
    const main = await this.findMain(server);
    try {
      return await check(main);
    } catch (error) {
      if (!(error instanceof AgentFailure)) throw error;
      await this.requireEndOfRestart(server);
      if ((await this.findMain(server))?.pid === main?.pid) throw error;
    }
    await this.monitor(server, check);
  }

  /** Returns false if systemd confirms that the unit is down, and that nobody has asked for its restart. */
  async mayBeRestarting(): Promise<boolean> {
    const summary = await this.systemd
      .summary(this.unit.name, performance.now() + EXIT_NOTICE_MS)
      .catch(() => undefined);
    return !summary || !isDown(summary);
  }

  async start(server: Server): Promise<string> {
    const { call } = server;
    const { name } = this.unit;
    await waitUntil(call, call.limitToTimeout(RELEASE_MS), () => !findOtherOwner(call, name));
    refuseSharedUnit(call, name);
    saveUnit(call, this.unit);
    rememberUnit(call, name, "stopped");
    const { finished } = await this.runJob(call, async (limit) => {
      const graph = new UnitGraph(this.systemd, [], limit.deadline);
      const service = await graph.findParts(name);
      const refusal = await whyUnstoppable(graph, service);
      if (refusal) throw failure(refusal);
      await startEnabledTriggers(this.systemd, service, limit);
      return this.systemd.startOnce(name, limit);
    });
    if (!finished)
      throw failure(`${name} is still starting: see 'journalctl -u ${shellQuote(name)}', or raise the start timeout`);
    // The unit may generate its configuration.
    const current = await readConfiguration(server);
    if (!(await this.findMain(server))) {
      const cause =
        (await findInvalidity(server, current, false)) ?? (await findPortConflict(server, current.text ?? ""));
      throw failure(`${name} failed to start: ${cause ?? `see 'journalctl -u ${shellQuote(name)}'`}`);
    }
    setActiveCopy(call, current.text);
    return current.text ?? "";
  }

  async reload(server: Server): Promise<void> {
    const { call } = server;
    const { name } = this.unit;
    const main = await this.findMain(server);
    if (!main) throw failure(`${name} is not running: start the resource instead`);
    const parent = servingMain(server, main);
    const hasWorkers = listChildren(parent.pid).length > 0;
    const progress = await observeReload(server, parent);
    const isRequested = await this.requestReload(server, parent);
    // ExecReload= usually only sends a signal, so its success does not show that the server has loaded anything.
    const hasReloaded = async () => !hasWorkers || (await progress()) === "done";
    const limitMs = Math.min(RELOAD_MS, call.remainingMs / 2);
    if (!isRequested || !(await waitUntil(call, limitMs, hasReloaded)))
      throw failure(`${name} failed to reload: see 'journalctl -u ${shellQuote(name)}'`);
  }

  /**
   * Stops the server and its unit, unless another resource owns the unit. The unit's own stop would close the
   * connections of a drain, so it comes after the server has finished them.
   */
  async stop(server: Server, configuration: string): Promise<void> {
    const { call } = server;
    const { name } = this.unit;
    if (findOtherOwner(call, name)) return;
    const report = (error: unknown) => void call.log(`while stopping ${name}: ${errorSummary(error)}`);
    // A stop job would cancel a restart, and so fail the package upgrade or the playbook that waits for it.
    if (!findSavedMain(server)) await this.awaitRestart(call, call.remainingMs / 2);
    const main = await this.findMain(server);
    const shutdown = main && new Shutdown(server, main, configuration);
    const timer = setTimeout(() => this.extendStopTimeout(call).catch(report), QUICK_STOP_MS);
    await shutdown?.finishRequests();
    clearTimeout(timer);
    const job = this.runJob(call, (limit) => new ServiceStop(this.systemd, [], limit).run(name)).catch(report);
    await (shutdown ? shutdown.terminate() : killOrphans(server));
    const result = await job;
    if (result?.kind !== "stopped") call.log(`${name} has not finished stopping`);
    if (!hasEndedServer(name, result)) this.requireClone(call, "has not stopped");
    if (!isRecovery(call)) await this.removeShutdownOrder(call).catch(report);
    await shutdown?.flushSockets();
    forgetServer(call);
  }

  /** Takes the place of `stop` for a unit that outlasts its resource. Never rejects. */
  async leaveRunning(server: Server, configuration: string): Promise<void> {
    const { call } = server;
    const report = (error: unknown) => void call.log(`while releasing ${this.unit.name}: ${errorSummary(error)}`);
    await this.removeShutdownOrder(call).catch(report);
    if (isPackageRemoval(call)) await this.finishDrain(server, configuration).catch(report);
    forgetServer(call);
    call.setExitReason(`${this.unit.name} keeps running, as it did before the cluster adopted it`);
  }

  /**
   * Extends the unit's stop timeout for a drain. HAProxy tells systemd that it is stopping, and would be killed after
   * the unit's TimeoutStopSec (sd_notify(3)).
   */
  private async extendStopTimeout(call: AgentCall): Promise<void> {
    const { name } = this.unit;
    if (listDrainedAddresses().length === 0 || (await this.summary(call)).active !== "deactivating") return;
    const { remainingMs } = call;
    addDropIn(name, drainTimeout(remainingMs));
    const { timeouts } = await askSystemd(call, async (deadline) => {
      await this.systemd.reloadIfNeeded(name, deadline);
      return (await this.systemd.stateAndService(name, deadline)).service;
    });
    if (timeouts && timeouts.stopMs < remainingMs)
      call.log(`${name} keeps its TimeoutStopSec, which may cut the drain: see 'systemctl cat ${shellQuote(name)}'`);
  }

  /**
   * Waits until the drain has ended or the current workers have exited. A purge would cut the connections of a drain. A
   * reload makes the server close each one after its current request.
   */
  private async finishDrain(server: Server, configuration: string): Promise<void> {
    const { call } = server;
    const isDraining = () => listDrainedAddresses().length > 0;
    const main = await this.findMain(server);
    if (!main || !isDraining()) return;
    const workers = listWorkers(main);
    const { text, exposedPath } = await readConfiguration(server);
    if (text === configuration && !exposedPath && (await hasLoadedAllFiles(server, main))) await this.reload(server);
    const isFinished = () => !isDraining() || !workers.some(({ pid }) => readProcess(pid));
    await waitUntil(call, call.remainingMs - STOP_RESERVE_MS, isFinished);
  }

  /**
   * Throws an AgentFailure unless the server may run on several nodes. Otherwise the cluster would start it elsewhere while
   * the unit may still start it here. A clone is spared, because a failed stop gets the node fenced.
   */
  private requireClone(call: AgentCall, problem: string): void {
    const { name } = this.unit;
    if (!isClone(call) && !findOtherOwner(call, name))
      throw failure(`${name} ${problem}: see 'systemctl status ${shellQuote(name)}'`);
  }

  /** Returns whether the request has succeeded. The server gets the signal from the agent if its unit cannot send it. */
  private async requestReload({ call, kind }: Server, main: ServerProcess): Promise<boolean> {
    const signal = kind.units?.reloadSignal;
    if (signal && !(await this.canReload(call)))
      return listChildren(main.pid).length > 0 && handlesSignal(main.pid, signal) && sendSignal(main.pid, signal);
    const { finished, result = "done" } = await this.runJob(call, (limit) =>
      this.systemd.reload(this.unit.name, limit),
    );
    return finished && result === "done";
  }

  /**
   * Returns whether the unit has a usable way to reload. Debian's haproxy.service reloads with /bin/kill, which a
   * minimal installation lacks.
   */
  private async canReload(call: AgentCall): Promise<boolean> {
    const { path } = await this.summary(call);
    const { ExecReload = [], Type } = await askSystemd(call, (deadline) =>
      this.systemd.serviceProperties(path, deadline),
    );
    const [kill] = ExecReload.find(([program]) => program.endsWith("/kill")) ?? [];
    if (kill) return (await statFile(call, kill)) !== undefined;
    return ExecReload.length > 0 || Type === "notify-reload";
  }

  /** Returns the main process if systemd could not guess it: Debian's apache2.service names no pid file. */
  private async searchUnit(server: Server): Promise<ServerProcess | undefined> {
    const pids = await askSystemd(server.call, (deadline) => this.systemd.processes(this.unit.name, deadline));
    return pids
      .flatMap((pid) => readProcess(pid) ?? [])
      .find((each) => hasName(server, each) && each.group === each.pid && isOwnProcess(each.pid));
  }

  /** Waits for a start or restart that somebody else has requested. One that is slow is reported, but not counted. */
  private async requireEndOfRestart(server: Server): Promise<void> {
    const { call } = server;
    // Another `on-fail` could fence the node for planned work.
    const mayMove = isRecurring(server) && ["", "restart"].includes(call.parameter("CRM_meta_on_fail"));
    if (await this.awaitRestart(call, Math.min(mayMove ? RESTART_MS : Infinity, call.remainingMs / 2))) return;
    const reason = `${this.unit.name} is being restarted`;
    if (mayMove) throw new AgentFailure(OcfRc.notRunning, reason, { notReady: true });
    if (call.isProbe) this.requireClone(call, "is being restarted");
    throw new AgentFailure(call.isProbe ? OcfRc.notRunning : OcfRc.degraded, reason);
  }

  /** Resolves with false on timeout. */
  private awaitRestart(call: AgentCall, limitMs: Millis): Promise<boolean> {
    return waitUntil(call, limitMs, async () => !isRestarting(await this.summary(call)));
  }

  private summary(call: AgentCall) {
    return askSystemd(call, (deadline) => this.systemd.summary(this.unit.name, deadline));
  }

  private runJob<T>(call: AgentCall, job: (limit: TimeLimit) => Promise<T>): Promise<T> {
    return askSystemd(call, (deadline) => job(TimeLimit.until(deadline))).catch((error) => {
      throw error instanceof BusFailure ? failure(`${this.unit.name}: ${error.message}`) : error;
    });
  }

  private addShutdownOrder(call: AgentCall): Promise<void> {
    const { systemd, unit } = this;
    return askSystemd(call, async (deadline) => {
      // After a restart of the daemon, the probe opens the connection that the report of a crash needs.
      if (call.isProbe) await systemd.summary(unit.name, deadline);
      if (hasDropIn(unit.name, SHUTDOWN_ORDER)) return;
      if (await systemd.isAfterDaemon(await systemd.state(unit.name, deadline), deadline)) return;
      if (call.loadState("unit") === undefined) return;
      addDropIn(unit.name, SHUTDOWN_ORDER);
      await systemd.reloadIfNeeded(unit.name, deadline);
      const problem = describeMissingOrder(unit.name, await systemd.state(unit.name, deadline));
      if (problem) call.log(problem);
    });
  }

  private async removeShutdownOrder(call: AgentCall): Promise<void> {
    const { name } = this.unit;
    if (removeDropIns(name)) await askSystemd(call, (deadline) => this.systemd.reloadIfNeeded(name, deadline));
  }
}

/** Throws an AgentFailure if another resource runs in the unit. A stop of either would end both. */
export function refuseSharedUnit(call: AgentCall, unit: string): void {
  const owner = findOtherOwner(call, unit);
  if (owner) throw failure(`${owner} already runs ${unit}: ${SHARED_SERVER_ADVICE}`);
}

/** Returns whether systemd has confirmed that the server has exited, and will not start it again. */
function hasEndedServer(unit: string, result: StopResult | undefined): boolean {
  if (result?.kind === "pending") return result.unit === unit && CLEANING_UP.test(result.state.sub);
  return result?.kind === "stopped";
}

function forgetServer(call: AgentCall): void {
  for (const key of ["process", "unit", "active"]) call.tryTo(`forget the ${key}`, () => call.clearState(key));
}

/**
 * Returns whether the unit has a start or restart job. An automatic restart does not count, because it follows a crash.
 */
function isRestarting({ jobType, sub }: UnitSummary): boolean {
  return ["start", "restart"].includes(jobType) && !sub.includes("auto-restart");
}

function isDown(summary: UnitSummary): boolean {
  return !RUNNING.includes(summary.active) && !isRestarting(summary);
}

/**
 * Returns the server's main process within a unit, or undefined if `mainPid` has exited. The unit's main process may be
 * a script that has started the server.
 */
function findServerProcess(server: Server, mainPid: number): ServerProcess | undefined {
  const main = readProcess(mainPid);
  if (!main || hasName(server, main)) return main;
  const children = listChildren(mainPid).flatMap((pid) => readProcess(pid) ?? []);
  return children.find((child) => hasName(server, child)) ?? main;
}
