/** The worker that runs agents. Looking them up, parsing their meta-data and starting processes can all block. */

import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { settleWrites } from "../../agents/kept-files.js";
import { DAEMON_UNIT } from "../../agents/systemd/job-order.js";
import { SystemdScopes, setScopeMover } from "../../agents/systemd/scopes.js";
import type { AlertRun } from "../../core/alerts/alert-runs.js";
import type { AlertResult } from "../../core/alerts/failures.js";
import type { FenceAgentReport } from "../../core/cib/health/fence-agents.js";
import { unlessThrown } from "../../core/model/invariant.js";
import type { ResourceId } from "../../core/model/names.js";
import type { NetworkProbe, NetworkProbeResult } from "../../core/protocol/host-io.js";
import type { HostTaskResult, HostTaskRun } from "../../core/protocol/host-tasks.js";
import { closeDescriptorsOnExec } from "../../linux/process.js";
import { unitOf } from "../../linux/programs.js";
import { raiseThreadPriority } from "../../linux/scheduling.js";
import { tryPorts } from "../address-probe/attempts.js";
import { testFirewalls } from "../survey/firewalls.js";
import { connectToMain } from "../workers/worker-process.js";
import { AlertRunner } from "./alert-runner.js";
import { Executor, type ExecutorCallbacks, type ExecutorPaths } from "./executor.js";
import { runFenceAgent } from "./fence-agent.js";
import { watchFenceAgents } from "./fence-agent-profiles.js";
import { NetworkProber } from "./network-probe.js";
import { observeUnlessShort, testShortage } from "./shortage.js";
import { ToolProcess } from "./tool-process.js";

export interface ExecutorService
  extends Omit<Executor, "checks" | "carrierProber" | "checkedPrograms" | "runHostTask"> {
  open(paths: Omit<ExecutorPaths, "tools">, activeDevices: Set<ResourceId>): void;
  setCheck: Executor["checks"]["set"];
  recoverCheck: Executor["checks"]["recover"];
  runHostTask(task: HostTaskRun): Promise<HostTaskResult>;
  runFenceAgent: typeof runFenceAgent;
  watchFenceAgents(agents: readonly string[]): void;
  alert(run: AlertRun): void;
  testShortage: typeof testShortage;
  tryPorts: typeof tryPorts;
  testFirewalls: typeof testFirewalls;
  probeNetwork(probe: NetworkProbe): Promise<NetworkProbeResult>;
}

/** Callbacks that the main process provides. */
export type ExecutorEvents = Required<Omit<ExecutorCallbacks, "warn">> & {
  readonly alertFinished: (result: AlertResult) => void;
  readonly fenceAgentsDescribed: (agents: readonly string[], reports: readonly FenceAgentReport[]) => void;
};

/** Clients wait for this thread during a move, so it goes before the other workers and the compiler's threads. */
const NICE = -10;
/** A frozen disk must not hold up the exit. */
const LAST_WRITES_MS = 2000;

export function runExecutorWorker(): void {
  // A file that was open in the shell that started the daemon must not reach other users' programs.
  closeDescriptorsOnExec();
  // The main process warns if the capability is missing.
  unlessThrown(() => raiseThreadPriority(NICE));
  let executor: Executor;
  let tools: ToolProcess | undefined;
  let scopes: SystemdScopes | undefined;
  let agentWatch: AbortController | undefined;
  const prober = new NetworkProber();
  const service: ExecutorService = {
    open: (paths, activeDevices) => {
      if (unitOf(process.pid) === DAEMON_UNIT) scopes = new SystemdScopes(events.warn);
      setScopeMover(scopes);
      tools = new ToolProcess(join(paths.runDirectory, "tools"), paths.socket, logger);
      executor = new Executor({ ...paths, tools }, events, activeDevices);
    },
    runOperation: (operation) => executor.runOperation(operation),
    checkReadiness: (operation, paths, disk) => executor.checkReadiness(operation, paths, disk),
    readTraffic: (resource, since) => executor.readTraffic(resource, since),
    runHostTask: (task) => executor.runHostTask(task, alerts),
    runFileTask: (task) => executor.runFileTask(task),
    runDriver: (call) => executor.runDriver(call),
    runFenceAgent,
    watchFenceAgents: (agents) => {
      agentWatch?.abort();
      agentWatch = new AbortController();
      void watchFenceAgents(
        agents,
        (reports) => main.notify("fenceAgentsDescribed", agents, reports),
        agentWatch.signal,
      );
    },
    announceAddresses: () => executor.announceAddresses(),
    storeHandoverData: (resource, text) => executor.storeHandoverData(resource, text),
    setLeaseDeadline: (resource, deadline) => executor.setLeaseDeadline(resource, deadline),
    recordActive: (resource, spec) => executor.recordActive(resource, spec),
    releaseProxy: (resource, release) => executor.releaseProxy(resource, release),
    setStartGuards: (guards) => executor.setStartGuards(guards),
    setCheck: (resource, run, resumes, isDeleted) => {
      executor.checkedPrograms.setTarget(resource, run?.settings.target);
      executor.checks.set(resource, run, resumes, isDeleted);
    },
    recoverCheck: (...args) => executor.checks.recover(...args),
    inspectServices: (requests) => executor.inspectServices(requests),
    surveyServers: (request) => executor.surveyServers(request),
    surveyNode: (request) => executor.surveyNode(request),
    testShortage,
    tryPorts: (...args) => observeUnlessShort(() => tryPorts(...args)),
    testFirewalls: (...args) => observeUnlessShort(() => testFirewalls(...args)),
    probeNetwork: (probe) => (probe.kind === "carrier" ? executor.carrierProber.probe(probe) : prober.probe(probe)),
    alert: (run) => alerts.run(run),
    close: async () => {
      agentWatch?.abort();
      executor?.close();
      tools?.close();
      scopes?.close();
      await Promise.race([settleWrites(), delay(LAST_WRITES_MS)]);
    },
  };
  const { main, logger } = connectToMain<ExecutorEvents>(service);
  const alerts = new AlertRunner(logger, (result) => main.notify("alertFinished", result));
  const events: ExecutorCallbacks = {
    carrierLost: (...args) => main.notify("carrierLost", ...args),
    checkChanged: (resource, result) => {
      main.notify("checkChanged", resource, result);
      executor.checkedPrograms.handleResult(resource, result);
    },
    checkRestarted: (...args) => main.notify("checkRestarted", ...args),
    operationExtended: (...args) => main.notify("operationExtended", ...args),
    shortageSeen: (...args) => main.notify("shortageSeen", ...args),
    processGone: (...args) => main.notify("processGone", ...args),
    addressGone: (...args) => main.notify("addressGone", ...args),
    handoverData: (...args) => main.notify("handoverData", ...args),
    addressesChanged: (...args) => main.call("addressesChanged", ...args),
    writeAttributes: (...args) => main.call("writeAttributes", ...args),
    warn: (message) => logger.warn(message),
  };
}
