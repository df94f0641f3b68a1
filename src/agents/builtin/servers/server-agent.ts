/**
 * The actions of haproxy, nginx, httpd and lvs.
 *
 * A monitor fails only if a restart or a failover could help. Everything else is a warning, which degrades the resource.
 * It starts a process only to validate a configuration that has changed, and never loads one.
 */

import { constants } from "node:fs";
import { isDeletion, type LoadState } from "../../../core/cib/files/unloaded-files.js";
import { OcfRc } from "../../../core/model/ocf.js";
import type { ProxyInputs } from "../../../core/protocol/file-tasks.js";
import { SystemdUnits } from "../../systemd/units.js";
import {
  type AgentCall,
  AgentFailure,
  type BuiltInAgent,
  failure,
  notConfigured,
  notInstalled,
  waitUntil,
} from "../agent.js";
import { timeToMs } from "../parameters.js";
import { noteChildren } from "../process-group.js";
import { readProcess, type ServerProcess, sendSignal } from "../processes.js";
import { hasProgram } from "../programs.js";
import {
  ConfigurationWatch,
  findInvalidity,
  findRejection,
  forgetChanges,
  readConfiguration,
  readLastGood,
  reloadConfiguration,
  seesFiles,
} from "./configuration.js";
import { isRecovery, listWorkers, wasAskedToStop } from "./control.js";
import { DIRECT_RUNNER } from "./direct-runner.js";
import { advisory, canAccess } from "./files.js";
import { checkHealth, FULL_CHECK_LEVEL } from "./health.js";
import { EditValidation } from "./inputs/edit-validation.js";
import { reportInputs } from "./inputs/input-report.js";
import { type Comparison, LoadedFiles, readLoadState } from "./inputs/loaded-files.js";
import { PortWatch } from "./ports.js";
import { checkReadiness, checkStartAtBoot, isTestOfRunningServer } from "./readiness.js";
import { drainResumably, endResumableStop } from "./resumable-stop.js";
import {
  describeServer,
  type Inspection,
  isRecurring,
  problemOf,
  type Server,
  type ServerKind,
  type ServerRunner,
  type ServerUnit,
} from "./server.js";
import { isNewUnit, outlastsStop } from "./units/found-units.js";
import { findMaskProblem } from "./units/masks.js";
import { findUnit, parseSavedUnit, withUnit } from "./units/unit-lookup.js";
import { UnitRunner } from "./units/unit-runner.js";

export class ServerAgent implements BuiltInAgent {
  private readonly configuration = new ConfigurationWatch();
  private readonly loaded = new LoadedFiles();
  private readonly edits = new EditValidation();
  private readonly ports = new PortWatch();
  /** The unit of the watched process. */
  private watchedUnit: ServerUnit | undefined;

  constructor(
    private readonly kind: ServerKind,
    private readonly systemd = new SystemdUnits(),
  ) {}

  async run(call: AgentCall): Promise<void> {
    const server = await this.describe(call);
    if (needsValidation(call)) await validate(server);
    await this.dispatch(server);
    if (server.warnings.length > 0) throw new AgentFailure(OcfRc.degraded, server.warnings.join("; "));
  }

  async listInputs(call: AgentCall): Promise<ProxyInputs> {
    const server = await this.describeRunning(call);
    return reportInputs(server, await this.runnerOf(server).findMain(server));
  }

  async mayBeRestarting(): Promise<boolean> {
    return this.watchedUnit !== undefined && new UnitRunner(this.systemd, this.watchedUnit).mayBeRestarting();
  }

  close(): void {
    this.kind.close?.();
    this.systemd.close();
  }

  readTraffic(since: number) {
    return this.kind.traffic?.read(since);
  }

  async readLoadState(call: AgentCall): Promise<LoadState> {
    const server = await this.describeRunning(call);
    return readLoadState(server, await this.runnerOf(server).findMain(server));
  }

  /** A reload does not apply a command line that has changed since the start. */
  private describeRunning(call: AgentCall): Promise<Server> {
    return this.describe(call, parseSavedUnit(call.loadState("unit")));
  }

  private async describe(call: AgentCall, knownUnit?: ServerUnit): Promise<Server> {
    const described = await describeServer(this.kind, call);
    const unit = knownUnit ?? (await findUnit(described, this.systemd));
    return unit ? withUnit(described, unit) : described;
  }

  /** Runs the requested action. Warnings degrade only the actions that get `server` itself. */
  private async dispatch(server: Server): Promise<void> {
    const withoutWarnings = { ...server, warnings: [] };
    switch (server.call.action) {
      // A migration starts the server on the target before it is stopped on the source, so that connections survive the
      // move of its address (docs/internals/handover.md).
      case "migrate_to":
        return;
      case "migrate_from":
      case "start":
        return this.start(withoutWarnings);
      case "stop":
        return this.stop(withoutWarnings);
      case "monitor":
        // No later result would replace a probe's warning.
        return this.monitor(server.call.isProbe ? withoutWarnings : server);
      case "reload":
        return this.reload(withoutWarnings);
      case "reload-agent":
        return this.applySettings(withoutWarnings);
      case "ready":
        return checkReadiness(server, this.runnerOf(server), await findMaskProblem(server, this.systemd));
      case "validate-all": {
        const configuration = await readConfiguration(server);
        const invalidity = await findInvalidity(server, configuration, false);
        if (invalidity) throw failure(invalidity);
        if (configuration.exposedPath)
          throw failure(`not validated, because another user can change ${configuration.exposedPath}`);
      }
    }
  }

  private async start(server: Server): Promise<void> {
    const { call, kind } = server;
    call.makeStateDirectory();
    // The files may have changed during a stop that this start has ended.
    const isAdopting = endResumableStop(call) || mayAdopt(server);
    const main = await this.watchMain(server);
    if (main) {
      refuseSuspended(main);
      if (isAdopting) await this.adopt(server, main);
      await this.compare(server, main);
      await kind.applySettings?.(server, await this.configuration.activeText(server));
      return;
    }
    const maskProblem = await findMaskProblem(server, this.systemd);
    if (maskProblem) throw notInstalled(maskProblem);
    this.loaded.forget(call);
    const startedAt = Date.now();
    const text = await this.runnerOf(server).start(server);
    await kind.afterLoad?.(server, text);
    await this.noteLoad(server, startedAt);
    await waitForBackend(server, text);
    await this.watchMain(server);
  }

  /**
   * Takes over a unit that somebody else has started. Debian starts it at installation, before the administrator has
   * written the configuration, so one that is newer than the server is loaded now.
   */
  private async adopt(server: Server, main: ServerProcess): Promise<void> {
    const load = async () => {
      if ((await this.loaded.compare(server, main))?.changes.length !== 0) await this.loadFiles(server);
    };
    await advisory(server.call, `load ${server.settings.conf}`, load());
  }

  /** Validates and loads the files. Throws an AgentFailure if the previous ones remain in force. */
  private async loadFiles(server: Server): Promise<void> {
    const startedAt = Date.now();
    const active = await this.configuration.activeText(server);
    await reloadConfiguration(server, this.runnerOf(server), await readConfiguration(server), active);
    await this.noteLoad(server, startedAt);
  }

  private async noteLoad(server: Server, startedAt: number): Promise<void> {
    const main = await this.runnerOf(server).findMain(server);
    if (main) await advisory(server.call, "record the loaded files", this.loaded.noteLoad(server, main, startedAt));
    server.call.publishUnloaded(undefined);
  }

  private compare(server: Server, main: ServerProcess): Promise<Comparison | undefined> {
    return advisory(server.call, "look for changed files", this.loaded.compare(server, main));
  }

  private async stop(server: Server): Promise<void> {
    const { call, kind } = server;
    const runner = this.runnerOf(server);
    endResumableStop(call);
    const main = await runner.findMain(server);
    let configuration = main ? await this.configuration.activeText(server) : "";
    const isWorking = main && !main.isSuspended && !isRecovery(call);
    if (isWorking && server.unit && outlastsStop(call, server.unit.name))
      return this.leaveRunning(server, server.unit, configuration);
    // The resource may have no monitor, or be stopped before its next one.
    if (isWorking)
      await this.configuration.saveIfServed(server, async () => {
        const inspection = inspect(server, main, configuration, FULL_CHECK_LEVEL);
        const health = await checkHealth(inspection).catch(() => undefined);
        return server.warnings.length === 0 && (await health?.hasServed()) === true;
      });
    if (isWorking && !wasAskedToStop(server, main)) {
      if (await drainResumably(server, main, configuration, (limited) => this.loadFiles(limited)))
        return call.setExitReason(`${server.name} keeps running, because it is to start again`);
      configuration = await this.configuration.activeText(server);
    }
    kind.close?.();
    await runner.stop(server, configuration);
    call.tryTo("forget the stop", () => call.clearState("stopping"));
    this.loaded.forget(call);
    call.publishUnloaded(undefined);
    call.publishAttributes({});
  }

  /** Undoes `crm backend` first, because nothing would show or end its overrides afterwards. */
  private async leaveRunning(server: Server, unit: ServerUnit, configuration: string): Promise<void> {
    const { call, kind, settings } = server;
    const reset = kind.applySettings?.({ ...server, settings: { ...settings, server_states: "" } }, configuration);
    if (reset) await advisory(call, "reset the states of the servers", reset);
    kind.close?.();
    await new UnitRunner(this.systemd, unit).leaveRunning(server, configuration);
    this.loaded.forget(call);
    call.publishUnloaded(undefined);
    call.publishAttributes({});
  }

  /**
   * Reloads even an unchanged file, because certificates may have changed. An error only degrades the resource: the
   * cluster would recover from a failed reload with a restart, which closes connections.
   */
  private async reload(server: Server): Promise<void> {
    server.call.makeStateDirectory();
    const previous = await this.configuration.activeText(server);
    const problem = await problemOf(this.loadFiles(server));
    const main = await this.watchMain(server);
    if (problem && !main) throw new AgentFailure(OcfRc.notRunning, problem);
    if (problem) throw new AgentFailure(OcfRc.degraded, `${problem}; the previous configuration is still active`);
    if (!main) return;
    const active = await this.configuration.activeText(server);
    limitOldWorkers(inspect(server, main, active, FULL_CHECK_LEVEL));
    const ignored = await server.kind.findIgnoredChange?.(server, active, previous);
    if (ignored) throw new AgentFailure(OcfRc.degraded, ignored);
  }

  /** Applies changed parameters. None of them needs a reload, which would load files that nobody has asked for. */
  private async applySettings(server: Server): Promise<void> {
    const { call, kind, name } = server;
    call.makeStateDirectory();
    const main = await this.watchMain(server);
    if (!main) throw new AgentFailure(OcfRc.notRunning, `${name} is not running: start the resource instead`);
    const active = await this.configuration.activeText(server);
    await kind.applySettings?.(server, active);
    const inspection = inspect(server, main, active, FULL_CHECK_LEVEL);
    limitOldWorkers(inspection);
    if (kind.report) await advisory(call, "report the servers", kind.report(inspection));
  }

  private async monitor(server: Server): Promise<void> {
    const { call, warnings } = server;
    const level = readCheckLevel(call);
    if (call.isProbe) endResumableStop(call);
    const isAdopting = call.isProbe && mayAdopt(server);
    await this.runnerOf(server).monitor(server, async (main) => {
      warnings.splice(0);
      if (!main) throw new AgentFailure(OcfRc.notRunning, isRecurring(server) ? "the main process has exited" : "");
      await this.watch(server, main);
      refuseSuspended(main);
      if (wasAskedToStop(server, main)) {
        // After a probe, the cluster repeats a stop that it still wants, and the drain continues.
        if (call.isProbe) return;
        throw failure(`${main.name} accepts no connections, because a stop was interrupted`);
      }
      if (isAdopting) await this.adopt(server, main);
      const comparison = await this.compare(server, main);
      await this.check(inspect(server, main, await this.configuration.activeText(server), level), comparison);
    });
  }

  private async check(server: Inspection, comparison: Comparison | undefined): Promise<void> {
    const { call, warnings } = server;
    const health = await checkHealth(server);
    if (call.isProbe) return;
    if (warnings.length === 0) await this.configuration.saveIfServed(server, health.hasServed);
    const checkHost = async () => [this.ports.check(server), checkStartAtBoot(server)];
    const competitors = (await advisory(call, "look for competing services", checkHost())) ?? [];
    const configurationProblem = comparison ? await this.reportChanges(server, comparison) : call.loadState("fallback");
    warnings.push(...[configurationProblem, ...competitors].filter((problem) => problem !== undefined));
    if (isManaged(call)) limitOldWorkers(server);
  }

  /** Publishes the files that the server has not loaded. Resolves with a warning if it could not load them. */
  private async reportChanges(server: Inspection, { scan, changes }: Comparison): Promise<string | undefined> {
    const { call } = server;
    if (scan.text === server.configuration && call.loadState("fallback") !== undefined) {
      forgetChanges(call);
      await this.noteLoad(server, Date.now());
      return undefined;
    }
    if (changes.length === 0) {
      call.publishUnloaded(undefined);
      return call.loadState("fallback");
    }
    const rejection = scan.text === server.configuration ? undefined : findRejection(call, scan.text);
    const verdict = rejection
      ? ({ validity: "invalid", problem: rejection } as const)
      : await this.edits.judge(server, scan);
    const deleted = changes.filter(isDeletion).map(({ path }) => path);
    call.publishUnloaded({ validity: verdict.validity, paths: changes.map(({ path }) => path), deleted });
    return verdict.problem && `${verdict.problem}; still using the last good configuration`;
  }

  private async watchMain(server: Server): Promise<ServerProcess | undefined> {
    const main = await this.runnerOf(server).findMain(server);
    if (main) await this.watch(server, main);
    return main;
  }

  private watch(server: Server, main: ServerProcess): Promise<void> {
    this.watchedUnit = server.unit;
    server.call.writeWatchFile([String(main.pid)]);
    return this.runnerOf(server).track(server, main);
  }

  private runnerOf({ unit }: Server): ServerRunner {
    return unit ? new UnitRunner(this.systemd, unit) : DIRECT_RUNNER;
  }
}

/** Returns whether a running unit would be new to the cluster. A later probe, as after a cleanup, must load nothing. */
function mayAdopt({ call, unit }: Server): boolean {
  return unit !== undefined && call.isInCluster && isManaged(call) && isNewUnit(call, unit.name);
}

function isManaged(call: AgentCall): boolean {
  return call.parameter("CRM_meta_is_managed") !== "false";
}

/**
 * Returns whether the action begins with `validate`. That runs a program, so a recurring action of a running server
 * would keep the launcher alive on an idle node. The cluster discards the errors of such a readiness test anyway.
 */
function needsValidation(call: AgentCall): boolean {
  return call.action !== "monitor" && call.action !== "stop" && !isTestOfRunningServer(call);
}

async function validate(server: Server): Promise<void> {
  const { call, kind, settings } = server;
  if (!seesFiles(server, false)) return;
  if (!(await hasProgram(call, settings.binary)))
    throw notInstalled(
      `${settings.binary} was not found on this node: install the package ${kind.packages.join(" or ")}, or set the parameter binary to its path`,
    );
  if (!(await canAccess(call, settings.conf, constants.R_OK)) && !(await readLastGood(server)).text)
    throw notInstalled(`parameter conf: cannot read ${settings.conf} on this node`);
  await kind.validateSettings?.(server);
}

function inspect(server: Server, main: ServerProcess, configuration: string, level: number): Inspection {
  const workers = listWorkers(main);
  noteChildren(
    main.pid,
    workers.map(({ pid }) => pid),
  );
  const oldWorkers = server.kind.selectOldWorkers?.(workers).map(({ pid }) => pid) ?? [];
  return { ...server, main, level, configuration, oldWorkers };
}

function refuseSuspended({ name, pid, isSuspended }: ServerProcess): void {
  // The reason gives no advice, because it is still shown after the recovery has replaced the process.
  if (isSuspended) throw failure(`${name} (pid ${pid}) was suspended by a signal`);
}

/**
 * Waits up to `backend_wait` for a backend to be up. A timeout does not fail the start: that would ban the server from
 * one node after another, and no proxy would be running when the backends return.
 */
async function waitForBackend(server: Server, configuration: string): Promise<void> {
  const { call, kind, settings } = server;
  const isUp = kind.backendTest?.(server, configuration);
  const waitMs = call.limitToTimeout(timeToMs(settings.backend_wait ?? "0"));
  if (isUp && waitMs > 0 && !(await waitUntil(call, waitMs, isUp)))
    call.log(`no backend is up after ${waitMs / 1000} s: starting anyway`);
}

function readCheckLevel({ environment }: AgentCall): number {
  const level = environment.OCF_CHECK_LEVEL || String(FULL_CHECK_LEVEL);
  if (!/^(0|[1-9]\d{0,8})$/.test(level)) throw notConfigured(`OCF_CHECK_LEVEL: '${level}' is not 0, 10 or 20`);
  return Number(level);
}

function limitOldWorkers({ call, settings, main, oldWorkers }: Inspection): void {
  const limit = Number(settings.max_old_workers);
  for (const pid of oldWorkers.filter((_, index) => oldWorkers.length - index > limit)) {
    // The checks may have taken seconds since the workers were listed.
    if (readProcess(pid)?.parent !== main.pid) continue;
    call.log(`terminating old ${main.name} worker ${pid}: max_old_workers=${limit} is exceeded`);
    sendSignal(pid, "SIGTERM");
  }
}
