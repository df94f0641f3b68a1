/**
 * The main process's side of executor-worker.ts.
 *
 * If the worker dies, its launcher terminates the agents that were running, and the replacement waits for that.
 * Interrupted monitors and stops are repeated; other operations fail. The next monitors restore the watches.
 */

import { isRepeatable } from "../../agents/agent-process.js";
import { toLeaseDeadline } from "../../agents/lease-deadline.js";
import { findShortage } from "../../agents/shortage.js";
import { type CheckRun, differsOnlyInPeers } from "../../core/cib/health/check-settings.js";
import { errorSummary } from "../../core/model/invariant.js";
import type { ResourceId } from "../../core/model/names.js";
import { OcfRc } from "../../core/model/ocf.js";
import type { OperationResult, OperationRun, StartGuard } from "../../core/protocol/host-io.js";
import type { Logger } from "../log.js";
import { clock, type EffectHandlers } from "../loop.js";
import { RestartingWorker } from "../workers/restarting-worker.js";
import type { WorkerProcess } from "../workers/worker-process.js";
import { CheckSuspensions } from "./check-suspensions.js";
import type { ExecutorPaths } from "./executor.js";
import type { ExecutorEvents, ExecutorService } from "./executor-worker.js";

/** A failed stop gets the node fenced, and several checks can each bring down a worker before they are suspended. */
const MAX_REPETITIONS = 4;
/** Another node may have delivered a message about the verdict by then. If none has, the core tries again. */
const MAX_MESSAGE_WAIT_MS = 10_000;

export class ExecutorProxy {
  private readonly worker: RestartingWorker<ExecutorService>;
  /** The started fence devices. The worker holds this only in memory, so a replacement gets it from here. */
  private readonly activeDevices = new Set<ResourceId>();
  /** The health checks, which a replacement resumes. */
  private readonly checks = new Map<ResourceId, CheckRun>();
  /** The latest start guards, which a replacement maintains. */
  private startGuards: readonly StartGuard[] | undefined;
  /** The fence agents whose metadata a replacement reads again. */
  private fenceAgents: readonly string[] | undefined;
  private readonly runningStops = new Set<Promise<unknown>>();
  /** The correlation IDs of the operations that the core no longer wants. */
  private readonly withdrawn = new Set<number>();
  private readonly suspensions = new CheckSuspensions(
    () => Promise.allSettled(this.runningStops),
    (resource) =>
      void this.worker.use((worker) => worker.notify("setCheck", resource, this.checkToRun(resource), true)),
  );
  /** The leased addresses for which the worker has a deadline. */
  private readonly startingAddresses = new Set<ResourceId>();

  constructor(
    private readonly paths: Omit<ExecutorPaths, "tools">,
    events: ExecutorEvents,
    onSilence: (isSilent: boolean) => void,
    private readonly logger: Logger,
    onFatal: (error: unknown) => void,
  ) {
    this.worker = new RestartingWorker(
      { program: "executor-worker", served: events, reopen: this.prepare, onSilence, onFatal },
      logger,
    );
  }

  open(): Promise<void> {
    return this.prepare(this.worker.first, false);
  }

  /** Runs an operation in the worker, and returns its result. Never rejects. */
  async runOperation(correlationId: number, run: OperationRun): Promise<OperationResult> {
    const running = this.runWithRepetitions(correlationId, run);
    if (run.operation === "stop") this.runningStops.add(running);
    try {
      const result = await running;
      if (run.operation === "stop" && !result.shortage) this.activeDevices.delete(run.resource);
      if (run.operation === "start" && run.agent.class === "stonith" && result.rc === OcfRc.ok)
        this.activeDevices.add(run.resource);
      return result;
    } catch (error) {
      return { ...interrupted(error), queueMs: 0 };
    } finally {
      this.runningStops.delete(running);
      this.withdrawn.delete(correlationId);
    }
  }

  /** The effects that only the worker executes. If it dies meanwhile, they complete with a failure. */
  readonly effects = {
    "withdraw-operation": ({ correlationId }) => void this.withdrawn.add(correlationId),
    "check-readiness": async ({ correlationId, operation, paths, disk }) => {
      const failed = (error: unknown) => ({ ...interrupted(error), method: "none", kind: "not-run" }) as const;
      const result = await this.worker.call("checkReadiness", operation, paths, disk).catch(failed);
      return { kind: "readiness-checked", correlationId, result };
    },
    "test-shortage": async () => {
      const inWorker = await this.worker.call("testShortage").catch(() => undefined);
      return { kind: "shortage-tested", shortage: inWorker ?? findShortage() };
    },
    "run-host-task": async ({ task }) => {
      const failed = (error: unknown) => ({ kind: "failed", message: errorSummary(error) }) as const;
      return { kind: "host-task-finished", task, result: await this.worker.call("runHostTask", task).catch(failed) };
    },
    "read-traffic": async ({ query }) => {
      const traffic = await this.worker.call("readTraffic", query.resource, query.since).catch(() => undefined);
      return { kind: "traffic-read", query, traffic };
    },
    "run-file-task": async ({ correlationId, task }) => {
      const result = await this.worker.call("runFileTask", task).catch((error) => ({ error: errorSummary(error) }));
      return { kind: "file-task-finished", correlationId, result };
    },
    "inspect-services": async ({ round, requests }) => {
      const inspections = await this.worker.call("inspectServices", requests).catch(() => []);
      return { kind: "services-inspected", round, inspections };
    },
    "survey-servers": async ({ correlationId, request }) => {
      const survey = await this.worker.call("surveyServers", request).catch(() => undefined);
      return { kind: "servers-surveyed", correlationId, survey };
    },
    "survey-node": async ({ origin, request }) => {
      const survey = await this.worker.call("surveyNode", request).catch(() => undefined);
      return { kind: "node-surveyed", origin, survey };
    },
    "test-firewalls": async ({ origin, tests }) => {
      const results = await this.worker.call("testFirewalls", tests).catch(() => []);
      return { kind: "firewalls-tested", origin, results };
    },
    "try-ports": async ({ origin, requests }) => {
      return { kind: "ports-tried", origin, attempts: await this.worker.call("tryPorts", requests).catch(() => []) };
    },
    "probe-network": async ({ correlationId, probe }) => {
      const result = await this.worker.call("probeNetwork", probe).catch(() => ({}));
      return { kind: "network-probed", correlationId, result };
    },
    "run-driver": async ({ correlationId, call }) => {
      const failed = (error: unknown) => ({ kind: "unknown", reason: errorSummary(error) }) as const;
      return {
        kind: "driver-finished",
        correlationId,
        result: await this.worker.call("runDriver", call).catch(failed),
      };
    },
    "run-fence-agent": async ({ correlationId, run }) => {
      const result = await this.worker
        .call("runFenceAgent", run)
        .catch((error) => ({ ...interrupted(error), output: "" }));
      return { kind: "fence-agent-finished", correlationId, result };
    },
    "watch-fence-agents": ({ agents }) =>
      void this.worker.use((worker) => {
        this.fenceAgents = agents;
        worker.notify("watchFenceAgents", agents);
      }),
    "set-check": ({ resource, run, resumes, isDeleted }) =>
      void this.worker.use((worker) => {
        if (!differsOnlyInPeers(this.checks.get(resource), run)) this.suspensions.cancel(resource);
        if (run) this.checks.set(resource, run);
        else this.checks.delete(resource);
        worker.notify("setCheck", resource, this.checkToRun(resource), resumes, isDeleted);
      }),
    "set-start-guards": ({ guards }) =>
      void this.worker.use((worker) => {
        this.startGuards = guards;
        worker.notify("setStartGuards", guards);
      }),
    "network-healed": () => this.worker.notify("announceAddresses"),
    "handover-data": ({ resource, text }) => this.worker.notify("storeHandoverData", resource, text),
    "record-active": ({ resource, spec }) => this.worker.notify("recordActive", resource, spec),
    "release-proxy": ({ resource, release }) => this.worker.notify("releaseProxy", resource, release),
    alert: ({ run }) => {
      const staleAt = performance.now() + MAX_MESSAGE_WAIT_MS;
      void this.worker.use((worker) => {
        if (!run.receipt || performance.now() < staleAt) worker.notify("alert", run);
      });
    },
  } satisfies Partial<EffectHandlers>;

  /** Sets or removes the time on the node's clock after which an agent must not add the resource's addresses. */
  setLeaseDeadline(resource: ResourceId, addUntil: number | undefined): void {
    const deadline = addUntil === undefined ? undefined : toLeaseDeadline(addUntil, () => clock.now());
    if (deadline !== undefined) this.startingAddresses.add(resource);
    else if (!this.startingAddresses.delete(resource)) return;
    this.worker.notify("setLeaseDeadline", resource, deadline);
  }

  async close(): Promise<void> {
    await this.worker.call("close");
    await this.worker.terminate();
  }

  private async runWithRepetitions(correlationId: number, run: OperationRun): Promise<OperationResult> {
    const send = (worker: WorkerProcess<ExecutorService>) =>
      this.withdrawn.has(correlationId) && run.operation !== "stop"
        ? { ...interrupted("the executor does not respond"), queueMs: 0, notReady: true }
        : worker.call("runOperation", run);
    for (let repetitions = 0; ; repetitions++) {
      try {
        // A stop waits for the ping, or its repetition would come after the calls that follow it.
        return await this.worker.use<OperationResult>(send, run.operation !== "monitor");
      } catch (error) {
        if (!isRepeatable(run.operation) || repetitions === MAX_REPETITIONS) throw error;
        // A monitor that was interrupted twice may be the cause, and would use up the repetitions of a stop.
        if (run.operation === "monitor" && repetitions > 0) await Promise.allSettled(this.runningStops);
      }
    }
  }

  private checkToRun(resource: ResourceId): CheckRun | undefined {
    const run = this.checks.get(resource);
    return run && this.suspensions.has(resource) ? { ...run, isPaused: true } : run;
  }

  private readonly prepare = async (worker: WorkerProcess<ExecutorService>, hasHung: boolean) => {
    await worker.call("open", this.paths, this.activeDevices);
    if (this.startGuards) await worker.call("setStartGuards", this.startGuards);
    if (this.fenceAgents) worker.notify("watchFenceAgents", this.fenceAgents);
    for (const resource of this.checks.keys()) {
      const run = this.checkToRun(resource);
      const isSuspected = run && (await worker.call("recoverCheck", run, hasHung));
      if (!isSuspected) continue;
      const seconds = this.suspensions.begin(resource) / 1000;
      this.logger.warn(
        `the check ${resource} was running when the executor failed; it counts as failing for ${seconds} s`,
      );
    }
  };
}

/**
 * Returns the result of an operation whose worker died: a generic error, because the agent may have done part of its
 * work.
 */
function interrupted(error: unknown) {
  return { kind: "exited", rc: OcfRc.error, exitReason: errorSummary(error), execMs: 0 } as const;
}
