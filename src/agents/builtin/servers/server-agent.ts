/**
 * The actions of haproxy, nginx, httpd and lvs.
 *
 * A monitor fails only if a restart or a failover could help. Everything else is a warning, which degrades the resource.
 * It starts a process only to validate a configuration that has changed.
 */
import { constants } from "node:fs";
import type { Millis } from "../../../core/model/duration.js";
import { OcfRc } from "../../../core/model/ocf.js";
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
import { checkUnit } from "./competitors.js";
import {
  ConfigurationWatch,
  findInvalidity,
  launchWithFallback,
  readConfiguration,
  readLastGood,
  reloadConfiguration,
} from "./configuration.js";
import { findMain, findOrphans, killOrphans, listWorkers, pidFileOf, saveMain, stopServer } from "./control.js";
import { advisory, canAccess } from "./files.js";
import { checkHealth, FULL_CHECK_LEVEL } from "./health.js";
import { PortWatch } from "./ports.js";
import { checkReadiness } from "./readiness.js";
import { describeServer, type Inspection, problemOf, type Server, type ServerKind, trySaveState } from "./server.js";

/** Some workers exit by themselves shortly after their main process. */
const WORKER_EXIT_MS: Millis = 100;

export class ServerAgent implements BuiltInAgent {
  private readonly configuration = new ConfigurationWatch();
  private readonly ports = new PortWatch();

  constructor(private readonly kind: ServerKind) {}

  async run(call: AgentCall): Promise<void> {
    const server = await describeServer(this.kind, call);
    if (call.action !== "monitor" && call.action !== "stop") await validate(server);
    await this.dispatch(server);
    if (server.warnings.length > 0) throw new AgentFailure(OcfRc.degraded, server.warnings.join("; "));
  }

  readTraffic(since: number) {
    return this.kind.traffic?.read(since);
  }

  /** Warnings degrade only the actions that get `server` itself. */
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
      case "reload-agent":
        return this.reload(withoutWarnings);
      case "ready":
        return checkReadiness(server);
      case "validate-all": {
        const invalidity = await findInvalidity(server, await readConfiguration(server), false);
        if (invalidity) throw failure(invalidity);
      }
    }
  }

  private async start(server: Server): Promise<void> {
    const { call, kind } = server;
    call.makeStateDirectory();
    const isRunning = async () => {
      const main = findMain(server);
      if (main) refuseSuspended(main);
      else await killOrphans(server);
      return main !== undefined;
    };
    if (await isRunning()) await kind.applySettings?.(server, await this.configuration.activeText(call));
    else await waitForBackend(server, await launchWithFallback(server, isRunning));
    watchMain(server);
  }

  private async stop(server: Server): Promise<void> {
    const { call } = server;
    const main = findMain(server);
    const configuration = main ? await this.configuration.activeText(call) : "";
    // The resource may have no monitor, or be stopped before its next one.
    if (main && !main.isSuspended && call.parameter("CRM_meta_recovery") !== "true")
      await this.configuration.saveIfServed(call, async () => {
        const inspection = inspect(server, main, configuration, FULL_CHECK_LEVEL);
        const health = await checkHealth(inspection).catch(() => undefined);
        return server.warnings.length === 0 && (await health?.hasServed()) === true;
      });
    await stopServer(server, configuration);
    call.publishAttributes({});
  }

  /**
   * Reloads even an unchanged file, because certificates may have changed. An error only degrades the resource: the
   * cluster would recover from a failed reload with a restart, which closes connections.
   */
  private async reload(server: Server): Promise<void> {
    const { call, kind } = server;
    const isAgentReload = call.action === "reload-agent";
    call.makeStateDirectory();
    const active = await this.configuration.activeText(call);
    const isApplied = isAgentReload && findMain(server) && (await kind.applySettings?.(server, active));
    const problem =
      !isApplied && (await problemOf(reloadConfiguration(server, await readConfiguration(server), active)));
    const main = watchMain(server);
    if (problem && !main) throw new AgentFailure(OcfRc.notRunning, problem);
    if (problem) throw new AgentFailure(OcfRc.degraded, `${problem}; the previous configuration is still active`);
    if (!main) return;
    const inspection = inspect(server, main, await this.configuration.activeText(call), FULL_CHECK_LEVEL);
    limitOldWorkers(inspection);
    if (isAgentReload && kind.report) await advisory(call, "report the servers", kind.report(inspection));
  }

  private async monitor(server: Server): Promise<void> {
    const { call, settings, name, warnings } = server;
    const level = readCheckLevel(call);
    const main = watchMain(server);
    if (!main) throw await describeExit(server);
    refuseSuspended(main);
    // Something else may have started the server.
    if (call.isProbe) trySaveState(call, "pidfile", pidFileOf(server));
    const inspection = inspect(server, main, await this.configuration.activeText(call), level);
    const health = await checkHealth(inspection);
    if (call.isProbe) return;
    if (warnings.length === 0) await this.configuration.saveIfServed(call, health.hasServed);
    const checkHost = async () => [this.ports.check(inspection), checkUnit(settings.unit || name)];
    const competitors = (await advisory(call, "look for competing services", checkHost())) ?? [];
    const isManaged = call.parameter("CRM_meta_is_managed") !== "false";
    const configurationProblem = isManaged
      ? await this.configuration.reloadIfChanged(server, inspection.configuration)
      : call.loadState("fallback");
    warnings.push(...[configurationProblem, ...competitors].filter((problem) => problem !== undefined));
    if (isManaged) limitOldWorkers(inspection);
  }
}

async function validate(server: Server): Promise<void> {
  const { call, kind, settings } = server;
  if (!(await hasProgram(call, settings.binary)))
    throw notInstalled(
      `${settings.binary} was not found on this node: install the package ${kind.debianPackage} or set the parameter binary to its path`,
    );
  if (!(await canAccess(call, settings.conf, constants.R_OK)) && !(await readLastGood(call)).text)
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

function watchMain(server: Server): ServerProcess | undefined {
  const main = findMain(server);
  if (!main) return undefined;
  server.call.writeWatchFile([String(main.pid)]);
  saveMain(server, main);
  return main;
}

function refuseSuspended({ name, pid, isSuspended }: ServerProcess): void {
  if (isSuspended) throw failure(`${name} (pid ${pid}) is suspended by a signal: resume it with 'kill -CONT ${pid}'`);
}

/** Either result of a recurring monitor leads to a recovery, which must not wait for the workers to exit. */
async function describeExit(server: Server): Promise<AgentFailure> {
  const { call, name } = server;
  const orphans = findOrphans(server);
  if (!orphans || (await orphans.waitUntilGone(call, call.isProbe ? WORKER_EXIT_MS : 0)))
    return new AgentFailure(OcfRc.notRunning);
  return failure(
    `the main process ${orphans.id} of ${name} has exited, but its workers are still running: stop the resource to kill them`,
  );
}

/**
 * A timeout does not fail the start: that would ban the server from one node after another, and no proxy would be running
 * when the backends return.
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
