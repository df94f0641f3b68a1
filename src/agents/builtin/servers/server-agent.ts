/**
 * The monitor of haproxy, nginx, httpd and lvs. Their scripts do everything else.
 *
 * A monitor fails only if a restart or a failover could help. Everything else is a warning, which degrades the resource.
 * It starts a process only to have the script deal with a change, or with a problem that it has yet to solve.
 */
import { basename } from "node:path";
import type { Millis } from "../../../core/model/duration.js";
import { OcfRc } from "../../../core/model/ocf.js";
import { type AgentCall, AgentFailure, type BuiltInAgent, failure, notConfigured, waitUntil } from "../agent.js";
import { timeToMs } from "../parameters.js";
import { ProcessGroup } from "../process-group.js";
import { listChildren, readPidFile, readProcess, type ServerProcess, sendSignal } from "../processes.js";
import { checkUnit, PortWatch } from "./competitors.js";
import { ServerConfiguration } from "./configuration.js";
import { type NoReply, requestUrl } from "./requests.js";
import { readSettings, type Settings } from "./settings.js";
import type { TrafficLog } from "./traffic-log.js";

/** Some workers exit by themselves shortly after their main process. */
const WORKER_EXIT_MS: Millis = 100;
const MAX_PROCESS_NAME = 15;
const FULL_CHECK_LEVEL = 20;

const URL_PROBLEMS: Readonly<Record<NoReply, string>> = {
  refused: "does not accept connections",
  timeout: "did not respond within 1 s",
  invalid: "gave no valid response",
};

const UNTRUSTED =
  "has a certificate that is untrusted, expired or for another name: replace it, add its authority to the system's, or use an http URL";

/** One action's view of a running server. */
export interface Inspection {
  readonly call: AgentCall;
  readonly settings: Settings;
  readonly main: ServerProcess;
  /** OCF_CHECK_LEVEL. */
  readonly level: number;
  /** The text of the configuration that the server has loaded. Empty if it is unknown. */
  readonly configuration: string;
  /** The workers that are still draining after a reload, oldest first. */
  readonly oldWorkers: readonly number[];
  readonly warnings: string[];
}

/** The health that a server reports. */
export interface ServerHealth {
  /** It has answered a request that involves no backend. */
  readonly isResponsive: boolean;
  /** An additional condition for the active configuration to become the last good one. */
  hasServed(): Promise<boolean>;
}

/** The checks that are specific to one kind of server. An instance belongs to one resource. */
export interface ServerKind {
  locate(call: AgentCall, settings: Settings): Promise<{ readonly program: string; readonly pidFile: string }>;
  /** Whether the configuration passes requests to other servers. */
  hasBackends(configuration: string): boolean;
  /** Selects the workers that are draining. `workers` are sorted oldest first. */
  selectOldWorkers?(workers: readonly ServerProcess[], main: ServerProcess): readonly ServerProcess[];
  /** Throws an AgentFailure if the server does not work. */
  check?(inspection: Inspection): Promise<ServerHealth>;
  /** Publishes node attributes after a change of parameters. */
  report?(inspection: Inspection): Promise<void>;
  /** Ends a start or reload. Throws an AgentFailure if the configuration does not take effect. */
  waitUntilServing?(inspection: Inspection): Promise<void>;
  readonly traffic?: TrafficLog;
}

export class ServerAgent implements BuiltInAgent {
  private readonly configuration = new ServerConfiguration();
  private readonly ports = new PortWatch();

  constructor(private readonly kind: ServerKind) {}

  async run(call: AgentCall): Promise<void> {
    switch (call.action) {
      case "monitor":
        return this.monitor(await this.inspect(call, readCheckLevel(call)));
      // These follow the script's action of the same name.
      case "stop":
        return call.publishAttributes({});
      case "reload":
      case "reload-agent": {
        const inspection = await this.inspect(call, FULL_CHECK_LEVEL);
        limitOldWorkers(inspection);
        return call.action === "reload-agent" ? this.kind.report?.(inspection) : undefined;
      }
      // The script calls these.
      case "save-if-served":
        return this.checkAndSave(await this.inspect(call, FULL_CHECK_LEVEL));
      case "wait-until-serving":
        return this.kind.waitUntilServing?.(await this.inspect(call, FULL_CHECK_LEVEL));
      case "wait-for-url":
        return waitForUrl(call, readSettings(call));
      default:
        throw new AgentFailure(OcfRc.unimplemented, `the action ${call.action} is not built in`);
    }
  }

  readTraffic(since: number) {
    return this.kind.traffic?.read(since);
  }

  close(): void {}

  private async monitor(inspection: Inspection): Promise<void> {
    const { call, settings, main, warnings } = inspection;
    call.writeWatchFile([String(main.pid)]);
    // No later result would replace a probe's warning.
    if (call.isProbe) return void (await this.checkHealth(inspection));
    await this.checkAndSave(inspection);
    const problems = [
      ...warnings,
      await this.configuration.watch(call, settings),
      await this.ports.check(call),
      checkUnit(settings.unit || main.name),
    ].filter(Boolean);
    limitOldWorkers(inspection);
    if (problems.length > 0) throw new AgentFailure(OcfRc.degraded, problems.join("; "));
  }

  /** Throws an AgentFailure unless the main process is running. */
  private async inspect(call: AgentCall, level: number): Promise<Inspection> {
    const settings = readSettings(call);
    const { program, pidFile } = await this.kind.locate(call, settings);
    const name = basename(program).slice(0, MAX_PROCESS_NAME);
    const pid = readPidFile(pidFile);
    if (pid === undefined) throw new AgentFailure(OcfRc.notRunning);
    const main = readProcess(pid);
    if (main?.name !== name) throw await this.describeExit(call, pid, name);
    if (main.isSuspended)
      throw failure(`${name} (pid ${pid}) is suspended by a signal: resume it with 'kill -CONT ${pid}'`);
    const workers = listChildren(pid);
    const oldWorkers = this.kind.selectOldWorkers?.(oldestFirst(workers), main).map((worker) => worker.pid) ?? [];
    const configuration = await this.configuration.activeText(call);
    return { call, settings, main, level, configuration, oldWorkers, warnings: [] };
  }

  /**
   * Either result of a recurring monitor leads to a recovery, which must not wait. So it gives the workers no time to
   * exit.
   */
  private async describeExit(call: AgentCall, pid: number, name: string): Promise<AgentFailure> {
    const group = new ProcessGroup(pid, (member) => member.name === name);
    if (await group.waitUntilGone(call, call.isProbe ? WORKER_EXIT_MS : 0)) return new AgentFailure(OcfRc.notRunning);
    return failure(
      `the main process ${pid} of ${name} has exited, but its workers are still running: stop the resource to kill them`,
    );
  }

  private async checkAndSave(inspection: Inspection): Promise<void> {
    const { call, warnings } = inspection;
    const health = await this.checkHealth(inspection);
    if (warnings.length > 0 || !(await this.configuration.isUnsaved(call))) return;
    if (!health || (await health.hasServed())) await this.configuration.saveLastGood(call);
  }

  private async checkHealth(inspection: Inspection): Promise<ServerHealth | undefined> {
    const health = await this.kind.check?.(inspection);
    if (inspection.settings.url && inspection.level >= 10) await this.checkUrl(inspection, health);
    return health;
  }

  /**
   * Level 10 accepts any response; level 20 needs a status below 400. A proxy is not to blame for its backends:
   * restarting it would ban it from one node after another, and no proxy would be running when the backends return.
   */
  private async checkUrl(inspection: Inspection, health: ServerHealth | undefined): Promise<void> {
    const { call, settings, main, level, warnings } = inspection;
    const { url = "" } = settings;
    const response = await requestUrl(url, call.signal);
    if (typeof response === "number" && (response < 400 || level < FULL_CHECK_LEVEL)) return;
    if (response === "untrusted") return void warnings.push(`${main.name} is working, but ${url} ${UNTRUSTED}`);
    const problem = typeof response === "number" ? `returned status ${response}` : URL_PROBLEMS[response];
    if (!(await this.areBackendsAtFault(inspection, response, health)))
      throw failure(`${main.name} (pid ${main.pid}) is running, but ${url} ${problem}`);
    warnings.push(`${main.name} is working, but ${url} ${problem}: check the backends`);
  }

  private async areBackendsAtFault(
    { call, settings, configuration }: Inspection,
    response: number | NoReply,
    health: ServerHealth | undefined,
  ): Promise<boolean> {
    if (response === 502 || response === 503 || response === 504) return true;
    if (response === "refused" || (configuration && !this.kind.hasBackends(configuration))) return false;
    if (response !== "timeout" || health?.isResponsive) return true;
    // A proxy rejects this request by itself (RFC 9112, section 6.3), unless it hangs.
    const rejection = await requestUrl(settings.url ?? "", call.signal, { "Content-Length": "invalid" });
    return rejection !== "timeout" && rejection !== "refused";
  }
}

function readCheckLevel({ environment }: AgentCall): number {
  const level = environment.OCF_CHECK_LEVEL || String(FULL_CHECK_LEVEL);
  if (!/^(0|[1-9]\d{0,8})$/.test(level)) throw notConfigured(`OCF_CHECK_LEVEL: '${level}' is not 0, 10 or 20`);
  return Number(level);
}

async function waitForUrl(call: AgentCall, { url = "", backend_wait: wait = "0" }: Settings): Promise<void> {
  const isServed = async () => {
    const response = await requestUrl(url, call.signal);
    return typeof response === "number" && response < 400;
  };
  if (!(await waitUntil(call, timeToMs(wait), isServed))) throw failure("");
}

/** A single worker is never an old one, so it is not read. */
function oldestFirst(pids: readonly number[]): ServerProcess[] {
  if (pids.length < 2) return [];
  return pids.flatMap((pid) => readProcess(pid) ?? []).sort((a, b) => a.startTicks - b.startTicks || a.pid - b.pid);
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
