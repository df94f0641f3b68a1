/**
 * The main loop: feeds the node one input at a time, with the current time, and executes its effects in order.
 *
 * Inputs that arrive before `run` or during a step are queued, so steps never overlap. A single timer tracks the node's
 * next deadline. I/O errors (a full disk, a dead link) come back as inputs or are logged where they occur. An exception
 * from the node stops the loop permanently, because its state can no longer be trusted.
 *
 * A backlog is processed in time slices (time-slice.ts). Heartbeats and the timer do not queue behind it.
 */

import { randomBytes } from "node:crypto";
import type { AlertRun } from "../core/alerts/alert-runs.js";
import type { Credentials, Keyring } from "../core/cib/credentials.js";
import type { EtcdOptions, MembershipConfig, WitnessOptions } from "../core/cib/membership-config.js";
import type { OperationSpec } from "../core/cib/operation-spec.js";
import { credentialsOf, type Revision, withoutCredentials } from "../core/cib/revision.js";
import type { EtcdRequest, EtcdResult } from "../core/etcd/messages.js";
import type { FenceAgentResult, FenceAgentSpec } from "../core/fencing/agent-call.js";
import type { ComparedCluster } from "../core/joining/file-drift.js";
import type { JournalEntry } from "../core/journal/entry.js";
import type { LeaseEffect } from "../core/lease/state.js";
import type { Heartbeat } from "../core/membership/heartbeat.js";
import { assertNever } from "../core/model/invariant.js";
import type { NodeName, ResourceId } from "../core/model/names.js";
import type { Now, Step } from "../core/model/step.js";
import { timerDelay } from "../core/model/timer-delay.js";
import type { TraceEvent } from "../core/model/trace.js";
import { clusterState, createNode, type NodeState, newestRevision, nextDeadline, stepNode } from "../core/node/node.js";
import type { SchedulerJob, SchedulerResult } from "../core/planner/scheduler-job.js";
import type { ClusterState, Response } from "../core/protocol/client-api.js";
import type { FileTask, FileTaskResult } from "../core/protocol/file-tasks.js";
import type {
  DiskRecord,
  DiskState,
  NetworkProbe,
  NetworkProbeResult,
  NodeEffect,
  NodeInput,
  NodeSettings,
  OperationResult,
  OperationRun,
  ReadinessResult,
  WatchdogAction,
  WitnessKeyUpdate,
  WitnessQueryOutcome,
} from "../core/protocol/host-io.js";
import type { HostTaskResult, HostTaskRun } from "../core/protocol/host-tasks.js";
import type { PeerMessage } from "../core/protocol/peer-messages.js";
import type { Preflight } from "../core/protocol/preflight.js";
import type { Traffic } from "../core/protocol/traffic.js";
import type { WitnessRequest } from "../core/witness/messages.js";
import { SteadyClock } from "./system/steady-clock.js";
import { isSliceUsedUp, startSlice } from "./time-slice.js";

/** The monotonic clock of the node, and so of the deadlines in its effects. */
export const clock = new SteadyClock();

/** Executes the node's effects. */
export interface EffectHost {
  readonly sendHeartbeat: (to: readonly NodeName[], heartbeat: Heartbeat) => void;
  readonly send: (to: readonly NodeName[], message: PeerMessage) => void;
  /** Resolves with an error message, or undefined on success. Never rejects. */
  readonly persist: (record: DiskRecord) => Promise<string | undefined>;
  readonly runOperation: (operation: OperationRun) => Promise<OperationResult>;
  readonly runHostTask: (task: HostTaskRun) => Promise<HostTaskResult>;
  readonly readTraffic: (resource: ResourceId, since: number) => Promise<Traffic | undefined>;
  readonly checkReadiness: (operation: OperationSpec | undefined) => Promise<ReadinessResult>;
  readonly runFileTask: (task: FileTask) => Promise<FileTaskResult>;
  readonly probeNetwork: (probe: NetworkProbe) => Promise<NetworkProbeResult>;
  readonly runFenceAgent: (run: FenceAgentSpec) => Promise<FenceAgentResult>;
  readonly runScheduler: (job: SchedulerJob) => Promise<SchedulerResult>;
  readonly reply: (id: number, response: Response) => void;
  readonly askWitness: (witness: WitnessOptions, query: WitnessRequest) => Promise<WitnessQueryOutcome>;
  /** Resolves with whether the witness has stored the update. */
  readonly updateWitnessKey: (update: WitnessKeyUpdate) => Promise<boolean>;
  readonly askEtcd: (etcd: EtcdOptions, request: EtcdRequest, timeoutMs: number) => Promise<EtcdResult>;
  readonly setKeyring: (keyring: Keyring) => void;
  readonly setKeepaliveInterval: (intervalMs: number) => void;
  readonly setMembership: (membership: MembershipConfig) => void;
  /** Resolves with the problem, or undefined if the test passed. */
  readonly runPreflight: (preflight: Preflight) => Promise<string | undefined>;
  readonly setRoute: (peer: NodeName, links: readonly number[]) => void;
  readonly announceAddresses: () => void;
  /** Calls `onResponse` if the machine responds at one of the addresses. */
  readonly probeMachine: (addresses: readonly string[], onResponse: () => void) => void;
  readonly setLease: (lease: LeaseEffect) => void;
  readonly useLeaseGate: (enabled: boolean) => void;
  readonly recordActive: (resource: ResourceId, spec: OperationSpec | undefined) => void;
  readonly storeHandoverData: (resource: ResourceId, text: string) => void;
  readonly setCheck: (effect: Extract<NodeEffect, { kind: "set-check" }>) => void;
  readonly runAlert: (run: AlertRun) => void;
  /** Returns an error message, or undefined on success. */
  readonly controlWatchdog: (action: WatchdogAction, noResourcesRunning: boolean) => string | undefined;
  readonly reboot: () => void;
  readonly notifyChanged: () => void;
  readonly trace: (event: TraceEvent) => void;
  /** `final` means that the daemon must not be restarted automatically. */
  readonly exit: (reason: string, final: boolean) => void;
  /** Reports an internal error. Called at most once, and no other call follows. */
  readonly fatal: (error: unknown) => void;
}

export class Loop {
  private readonly normalInputs: NodeInput[] = [];
  private readonly urgentInputs: NodeInput[] = [];
  private continuation: NodeJS.Immediate | undefined;
  private node: NodeState;
  private host: EffectHost | undefined;
  private stepping = false;
  private stopped = false;
  private timer: NodeJS.Timeout | undefined;
  private timerDeadline = Number.POSITIVE_INFINITY;

  /** The node can be queried at once, but no effect is executed before `run`. */
  constructor(
    private readonly settings: NodeSettings,
    private readonly disk: DiskState,
  ) {
    this.node = createNode(settings, disk, now()).state;
  }

  /** Recreates the node, so that the daemon's startup time counts neither as a stall nor as missed heartbeats. */
  run(host: EffectHost): void {
    this.host = host;
    this.step(host, () => createNode(this.settings, this.disk, now()));
    this.drain();
  }

  /** Inputs are handled in order, except that heartbeats and the timer overtake the others. */
  input(input: NodeInput): void {
    (input.kind === "heartbeat" || input.kind === "time" ? this.urgentInputs : this.normalInputs).push(input);
    this.drain();
  }

  state(): ClusterState {
    return clusterState(this.node);
  }

  /** Much cheaper than `state`. */
  cluster(): ComparedCluster {
    const { settings, membershipConfig, revisions } = this.node;
    return { name: settings.cluster, membership: membershipConfig, revisions };
  }

  history(): readonly Revision[] {
    return this.node.revisions.map(withoutCredentials);
  }

  journal(): readonly JournalEntry[] {
    return this.node.journal.entries;
  }

  keyring(): Keyring {
    return this.node.config.keys.ring;
  }

  credentials(): Credentials {
    return credentialsOf(newestRevision(this.node));
  }

  stop(): void {
    this.stopped = true;
    clearTimeout(this.timer);
  }

  private drain(): void {
    while (this.host && !this.stepping && !this.stopped) {
      const input = this.urgentInputs.shift() ?? this.nextWithinSlice();
      if (!input) return;
      this.step(this.host, () => stepNode(this.node, input, now()));
    }
  }

  private nextWithinSlice(): NodeInput | undefined {
    if (this.normalInputs.length === 0) return undefined;
    if (!isSliceUsedUp()) {
      startSlice();
      return this.normalInputs.shift();
    }
    this.continuation ??= setImmediate(() => {
      this.continuation = undefined;
      this.drain();
    });
    return undefined;
  }

  private step(host: EffectHost, compute: () => Step<NodeState, NodeEffect>): void {
    this.stepping = true;
    try {
      const { state, effects } = compute();
      this.node = state;
      for (const effect of effects) if (!this.stopped) this.execute(effect, host);
      this.armTimer(nextDeadline(state));
    } catch (error) {
      this.stop();
      host.fatal(error);
    } finally {
      this.stepping = false;
    }
  }

  private armTimer(deadline: number): void {
    if (this.stopped || (deadline === this.timerDeadline && this.timer)) return;
    clearTimeout(this.timer);
    this.timer = undefined;
    this.timerDeadline = deadline;
    if (deadline === Number.POSITIVE_INFINITY) return;
    const delay = timerDelay(Math.ceil(deadline - clock.now()));
    this.timer = setTimeout(() => {
      this.timer = undefined;
      this.input({ kind: "time" });
    }, delay);
  }

  private execute(effect: NodeEffect, host: EffectHost): void {
    switch (effect.kind) {
      case "heartbeat":
        host.sendHeartbeat(effect.to, effect.heartbeat);
        break;
      case "send":
        host.send(effect.to, effect.message);
        break;
      case "persist":
        this.inputWhenDone(host.persist(effect.record), (error) => {
          return { kind: "persisted", correlationId: effect.correlationId, ...(error === undefined ? {} : { error }) };
        });
        break;
      case "run-operation":
        this.inputWhenDone(host.runOperation(effect.operation), (result) => {
          return { kind: "operation-finished", correlationId: effect.correlationId, result };
        });
        break;
      case "check-readiness":
        this.inputWhenDone(host.checkReadiness(effect.operation), (result) => {
          return { kind: "readiness-checked", correlationId: effect.correlationId, result };
        });
        break;
      case "read-traffic":
        this.inputWhenDone(host.readTraffic(effect.query.resource, effect.query.since), (traffic) => {
          return { kind: "traffic-read", query: effect.query, traffic };
        });
        break;
      case "run-host-task":
        this.inputWhenDone(host.runHostTask(effect.task), (result) => {
          return { kind: "host-task-finished", task: effect.task, result };
        });
        break;
      case "probe-network":
        this.inputWhenDone(host.probeNetwork(effect.probe), (result) => {
          return { kind: "network-probed", correlationId: effect.correlationId, result };
        });
        break;
      case "run-fence-agent":
        this.inputWhenDone(host.runFenceAgent(effect.run), (result) => {
          return { kind: "fence-agent-finished", correlationId: effect.correlationId, result };
        });
        break;
      case "run-scheduler":
        this.inputWhenDone(host.runScheduler(effect.job), (result) => {
          return { kind: "scheduler-finished", correlationId: effect.correlationId, result: result };
        });
        break;
      case "query-witness":
        this.inputWhenDone(host.askWitness(effect.witness, effect.request), (outcome) => {
          return { kind: "witness-query-finished", number: effect.request.number, outcome };
        });
        break;
      case "etcd-request":
        this.inputWhenDone(host.askEtcd(effect.etcd, effect.request, effect.timeoutMs), (result) => {
          return { kind: "etcd-finished", correlationId: effect.correlationId, result };
        });
        break;
      case "update-witness-key":
        this.inputWhenDone(host.updateWitnessKey(effect.update), (stored) => {
          return { kind: "witness-key-updated", correlationId: effect.correlationId, stored };
        });
        break;
      case "run-preflight":
        this.inputWhenDone(host.runPreflight(effect.preflight), (problem) => {
          return { kind: "preflight-finished", correlationId: effect.correlationId, ...(problem ? { problem } : {}) };
        });
        break;
      case "run-file-task":
        this.inputWhenDone(host.runFileTask(effect.task), (result) => {
          return { kind: "file-task-finished", correlationId: effect.correlationId, result };
        });
        break;
      case "generate-key":
        this.input({ kind: "key-generated", key: randomBytes(32).toString("hex") });
        break;
      case "keyring":
        host.setKeyring(effect.keyring);
        break;
      case "reply":
        host.reply(effect.id, effect.response);
        break;
      case "membership-config":
        host.setMembership(effect.membership);
        break;
      case "keepalive-interval":
        host.setKeepaliveInterval(effect.intervalMs);
        break;
      case "route":
        host.setRoute(effect.peer, effect.links);
        break;
      case "probe-machine":
        host.probeMachine(effect.addresses, () => this.input({ kind: "machine-responded", peer: effect.peer }));
        break;
      case "network-healed":
        host.announceAddresses();
        break;
      case "lease":
        host.setLease(effect);
        break;
      case "use-lease-gate":
        host.useLeaseGate(effect.enabled);
        break;
      case "set-check":
        host.setCheck(effect);
        break;
      case "record-active":
        host.recordActive(effect.resource, effect.spec);
        break;
      case "handover-data":
        host.storeHandoverData(effect.resource, effect.text);
        break;
      case "alert":
        host.runAlert(effect.run);
        break;
      case "watchdog":
        this.controlWatchdog(effect.action, effect.empty ?? false, host);
        break;
      case "reboot":
        host.reboot();
        break;
      case "changed":
        host.notifyChanged();
        break;
      case "trace":
        host.trace(effect.event);
        break;
      case "exit":
        this.stop();
        host.exit(effect.reason, effect.final ?? false);
        break;
      default:
        assertNever(effect);
    }
  }

  private controlWatchdog(action: WatchdogAction, noResourcesRunning: boolean, host: EffectHost): void {
    const error = host.controlWatchdog(action, noResourcesRunning);
    if (action === "open")
      this.normalInputs.push({ kind: "watchdog-opened", ...(error === undefined ? {} : { error }) });
  }

  private inputWhenDone<T>(result: Promise<T>, toInput: (value: T) => NodeInput): void {
    // The host's promises never reject, so a rejection is a bug and fatal.
    result.then(
      (value) => this.input(toInput(value)),
      (error) => {
        this.stop();
        this.host?.fatal(error);
      },
    );
  }
}

function now(): Now {
  return { mono: clock.now(), wall: Date.now() };
}
