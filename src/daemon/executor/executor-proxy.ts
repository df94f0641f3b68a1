/**
 * The main process's side of executor-worker.ts.
 *
 * If the worker dies, its launcher terminates the agents that were running, and the replacement waits for that.
 * Interrupted monitors and stops are repeated once; other operations fail. The next monitors restore the watches.
 */

import { isRepeatable } from "../../agents/agent-process.js";
import type { CheckRun } from "../../core/cib/check-settings.js";
import type { OperationSpec } from "../../core/cib/operation-spec.js";
import type { FenceAgentResult, FenceAgentSpec } from "../../core/fencing/agent-call.js";
import { errorSummary } from "../../core/model/invariant.js";
import type { ResourceId } from "../../core/model/names.js";
import { OcfRc } from "../../core/model/ocf.js";
import type { FileTask, FileTaskResult } from "../../core/protocol/file-tasks.js";
import type {
  NetworkProbe,
  NetworkProbeResult,
  OperationResult,
  OperationRun,
  ReadinessResult,
} from "../../core/protocol/host-io.js";
import type { HostTaskResult, HostTaskRun } from "../../core/protocol/host-tasks.js";
import type { Traffic } from "../../core/protocol/traffic.js";
import type { Logger } from "../log.js";
import { RestartingWorker } from "../workers/restarting-worker.js";
import type { WorkerProcess } from "../workers/worker-process.js";
import type { ExecutorPaths } from "./executor.js";
import type { ExecutorEvents, ExecutorService } from "./executor-worker.js";

type Worker = WorkerProcess<ExecutorService>;

export class ExecutorProxy {
  private readonly worker: RestartingWorker<ExecutorService>;
  /** The started fence devices. The worker holds this only in memory, so a replacement gets it from here. */
  private readonly activeDevices = new Set<ResourceId>();
  /** The health checks, which a replacement resumes. */
  private readonly checks = new Map<ResourceId, CheckRun>();

  constructor(
    private readonly paths: Omit<ExecutorPaths, "tools">,
    events: ExecutorEvents,
    logger: Logger,
    onFatal: (error: unknown) => void,
  ) {
    this.worker = new RestartingWorker(
      { program: "executor-worker", served: events, reopen: this.prepare, onFatal },
      logger,
    );
  }

  open(): Promise<void> {
    return this.worker.use(this.prepare);
  }

  /** Never rejects. */
  async runOperation(run: OperationRun): Promise<OperationResult> {
    const attempt = () => this.worker.use((worker) => worker.call("runOperation", run));
    try {
      const result = await (isRepeatable(run.operation) ? attempt().catch(attempt) : attempt());
      if (run.operation === "stop") this.activeDevices.delete(run.resource);
      if (run.operation === "start" && run.agent.class === "stonith" && result.rc === OcfRc.ok)
        this.activeDevices.add(run.resource);
      return result;
    } catch (error) {
      return { ...interrupted(error), queueMs: 0 };
    }
  }

  /** Never rejects. */
  checkReadiness(spec: OperationSpec | undefined): Promise<ReadinessResult> {
    return this.worker
      .use((worker) => worker.call("checkReadiness", spec))
      .catch((error) => ({ ...interrupted(error), method: "none", kind: "not-run" }));
  }

  /** Never rejects. */
  runHostTask(task: HostTaskRun): Promise<HostTaskResult> {
    return this.worker
      .use((worker) => worker.call("runHostTask", task))
      .catch((error: unknown) => ({ kind: "failed", message: errorSummary(error) }));
  }

  /** Never rejects. */
  readTraffic(resource: ResourceId, since: number): Promise<Traffic | undefined> {
    return this.worker.use((worker) => worker.call("readTraffic", resource, since)).catch(() => undefined);
  }

  /** Never rejects. */
  runFileTask(task: FileTask): Promise<FileTaskResult> {
    return this.worker
      .use((worker) => worker.call("runFileTask", task))
      .catch((error) => ({ error: errorSummary(error) }));
  }

  /** Never rejects. */
  probeNetwork(probe: NetworkProbe): Promise<NetworkProbeResult> {
    return this.worker.use((worker) => worker.call("probeNetwork", probe)).catch(() => ({}));
  }

  /** Never rejects. */
  runFenceAgent(run: FenceAgentSpec): Promise<FenceAgentResult> {
    return this.worker
      .use((worker) => worker.call("runFenceAgent", run))
      .catch((error) => ({ ...interrupted(error), output: "" }));
  }

  setCheck(resource: ResourceId, run: CheckRun | undefined, resumes: boolean): void {
    void this.worker.use((worker) => {
      if (run) this.checks.set(resource, run);
      else this.checks.delete(resource);
      worker.notify("setCheck", resource, run, resumes);
    });
  }

  readonly notify: Worker["notify"] = (method, ...args) =>
    void this.worker.use((worker) => worker.notify(method, ...args));

  async close(): Promise<void> {
    await this.worker.use((worker) => worker.call("close"));
    await this.worker.terminate();
  }

  private readonly prepare = async (worker: Worker) => {
    await worker.call("open", this.paths, this.activeDevices);
    for (const [resource, run] of this.checks) worker.notify("setCheck", resource, run, true);
  };
}

/** The result of an operation whose worker died: a generic error, because the agent may have done part of its work. */
function interrupted(error: unknown) {
  return { kind: "exited", rc: OcfRc.error, exitReason: errorSummary(error), execMs: 0 } as const;
}
