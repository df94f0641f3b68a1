/** The worker that runs agents. Looking them up, parsing their meta-data and starting processes can all block. */

import { join } from "node:path";
import type { AlertRun } from "../../core/alerts/alert-runs.js";
import type { ResourceId } from "../../core/model/names.js";
import { connectToMain } from "../workers/worker-process.js";
import { AlertRunner } from "./alert-runner.js";
import { Executor, type ExecutorCallbacks, type ExecutorPaths } from "./executor.js";
import { NetworkProber } from "./network-probe.js";
import { ToolProcess } from "./tool-process.js";

export interface ExecutorService
  extends Pick<
    Executor,
    | "runOperation"
    | "checkReadiness"
    | "readTraffic"
    | "runHostTask"
    | "runFileTask"
    | "runFenceAgent"
    | "announceAddresses"
    | "storeHandoverData"
    | "setLeaseDeadline"
    | "recordActive"
    | "close"
  > {
  open(paths: Omit<ExecutorPaths, "tools">, activeDevices: Set<ResourceId>): void;
  setCheck: Executor["checks"]["set"];
  alert(run: AlertRun): void;
  probeNetwork: NetworkProber["probe"];
}

/** Callbacks that the main process provides. */
export type ExecutorEvents = Required<Omit<ExecutorCallbacks, "warn">>;

export function runExecutorWorker(): void {
  let executor: Executor | undefined;
  let tools: ToolProcess | undefined;
  const requireExecutor = () => executor as Executor;
  const prober = new NetworkProber();
  const service: ExecutorService = {
    open: (paths, activeDevices) => {
      tools = new ToolProcess(join(paths.runDirectory, "tools"), paths.socket, logger);
      executor = new Executor({ ...paths, tools }, events, activeDevices);
    },
    runOperation: (operation) => requireExecutor().runOperation(operation),
    checkReadiness: (operation) => requireExecutor().checkReadiness(operation),
    readTraffic: (resource, since) => requireExecutor().readTraffic(resource, since),
    runHostTask: (task) => requireExecutor().runHostTask(task),
    runFileTask: (task) => requireExecutor().runFileTask(task),
    runFenceAgent: (run) => requireExecutor().runFenceAgent(run),
    announceAddresses: () => requireExecutor().announceAddresses(),
    storeHandoverData: (resource, text) => requireExecutor().storeHandoverData(resource, text),
    setLeaseDeadline: (resource, deadline) => requireExecutor().setLeaseDeadline(resource, deadline),
    recordActive: (resource, spec) => requireExecutor().recordActive(resource, spec),
    setCheck: (...args) => requireExecutor().checks.set(...args),
    probeNetwork: (probe) => prober.probe(probe),
    alert: (run) => alerts.run(run),
    close: () => {
      executor?.close();
      tools?.close();
    },
  };
  const { main, logger } = connectToMain<ExecutorEvents>(service);
  const alerts = new AlertRunner(logger);
  const events: ExecutorCallbacks = {
    carrierLost: (...args) => main.notify("carrierLost", ...args),
    checkChanged: (...args) => main.notify("checkChanged", ...args),
    processGone: (...args) => main.notify("processGone", ...args),
    addressGone: (...args) => main.notify("addressGone", ...args),
    handoverData: (...args) => main.notify("handoverData", ...args),
    addressesChanged: (...args) => main.call("addressesChanged", ...args),
    writeAttributes: (...args) => main.call("writeAttributes", ...args),
    warn: (message) => logger.warn(message),
  };
}
