/** The worker that runs agents. Looking them up, parsing their meta-data and starting processes can all block. */
import { join } from "node:path";
import type { AlertRun } from "../../core/alerts/alert-runs.js";
import type { ResourceId } from "../../core/model/names.js";
import { connectToMain } from "../workers/worker-process.js";
import { AlertRunner } from "./alert-runner.js";
import { Executor, type ExecutorNews, type ExecutorPlaces } from "./executor.js";
import { ToolProcess } from "./tool-process.js";

export interface ExecutorService
  extends Pick<Executor, "runOperation" | "runFenceAgent" | "announceAddresses" | "keepBequest" | "close"> {
  open(places: Omit<ExecutorPlaces, "tools">, activeDevices: Set<ResourceId>): void;
  alert(run: AlertRun): void;
}

/** Callbacks that the main process provides. */
export type ExecutorEvents = Required<Omit<ExecutorNews, "untraced">>;

export function runExecutorWorker(): void {
  let executor: Executor | undefined;
  let tools: ToolProcess | undefined;
  const opened = () => executor as Executor;
  const service: ExecutorService = {
    open: (places, activeDevices) => {
      tools = new ToolProcess(join(places.runDirectory, "tools"), places.socket, logger);
      executor = new Executor({ ...places, tools }, news, activeDevices);
    },
    runOperation: (operation) => opened().runOperation(operation),
    runFenceAgent: (run) => opened().runFenceAgent(run),
    announceAddresses: () => opened().announceAddresses(),
    keepBequest: (resource, text) => opened().keepBequest(resource, text),
    alert: (run) => alerts.run(run),
    close: () => {
      executor?.close();
      tools?.close();
    },
  };
  const { main, logger } = connectToMain<ExecutorEvents>(service);
  const alerts = new AlertRunner(logger);
  const news: ExecutorNews = {
    processGone: (...args) => main.notify("processGone", ...args),
    addressGone: (...args) => main.notify("addressGone", ...args),
    bequest: (...args) => main.notify("bequest", ...args),
    addressesChanged: (...args) => main.call("addressesChanged", ...args),
    untraced: (why) => logger.warn(why),
  };
}
