/**
 * The true state of the resources on one machine, and the simulated agents that act on them.
 *
 * An instance counts as active from the beginning of its start until a stop succeeds or the power is cut, because an
 * agent may take its address at any point of the start. Likewise, it counts as promoted from the beginning of a
 * promotion until a demotion or stop succeeds. The operations of one resource run in sequence, and are killed with
 * their daemon.
 *
 * Quorate's proxies, and agents of type `Reloadable`, `vip` and `provider-vip`, reload. Agents of type `Stateful` and `drbd` set a promotion score through their daemon, and
 * exit when the daemon has answered. With `score=monitor`, a start sets none.
 * Agents of type `Recovering` report what a failed start has left running as stopped, like a database that cannot answer yet.
 * Units, and agents of type `vip` and `Checked`, have a `ready` action; the others only have `validate-all`.
 *
 * A migrating resource runs on the target from the end of `migrate_to`, like a virtual machine. A leased address
 * follows the `vip` agent instead: `migrate_to` releases it and `migrate_from` adds it on the target. A routed
 * address follows `routed-vip` and `provider-vip`: `migrate_from` adds it, and it stays on the source until the stop.
 */

import { MAY_RESUME, resumableStopAttribute } from "../../src/core/addresses/handover/resumable-stop.js";
import { changesAddresses } from "../../src/core/cib/addresses/address-operations.js";
import { isAddressAgent, isRoutedAddress, mayBeUnit, traitsOf } from "../../src/core/cib/agent-traits.js";
import type { DiskTest } from "../../src/core/cib/health/disk-tests.js";
import type { OperationSpec } from "../../src/core/cib/operations/operation-spec.js";
import { AGENT_WAIT_MS } from "../../src/core/cluster/lease/timing.js";
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName, ResourceId } from "../../src/core/model/names.js";
import { describeExitCode, type ExitCode, OcfRc } from "../../src/core/model/ocf.js";
import type { OperationResult, ReadinessResult } from "../../src/core/protocol/host-io.js";
import type { Clock } from "./clock.js";
import { Failures } from "./failures.js";
import { Files } from "./files.js";
import { HealthChecks, serversOf } from "./health-checks.js";
import { LeaseGate } from "./lease-gate.js";
import { StartGuards } from "./start-guards.js";
import { validationError } from "./strict-agents.js";

export type Activity = "starting" | "started" | "stopping";

/** An injected fault of a resource agent. */
export interface AgentFault {
  readonly resource: ResourceId;
  readonly operation: string;
  /** By default, all nodes. */
  readonly node?: NodeName;
  /** The number of operations that are still affected. */
  times: number;
  readonly failure:
    | {
        readonly kind: "fails";
        readonly rc: ExitCode;
        readonly leavesRunning: boolean;
        readonly isAddressConflict?: true;
      }
    | { readonly kind: "hangs"; readonly leavesRunning: boolean }
    /** Performs the operation, but returns `rc`. */
    | { readonly kind: "lies"; readonly rc: ExitCode }
    | { readonly kind: "slow"; readonly takesMs: Millis };
}

/** `missing`: checks, starts and monitors fail. `misjudged`: only checks fail. */
export const PRECONDITIONS = ["missing", "misjudged", "met"] as const;
export type Precondition = (typeof PRECONDITIONS)[number];

interface Job {
  readonly spec: OperationSpec;
  readonly queuedAt: Millis;
  readonly done: (result: OperationResult) => void;
  /** The job only waits for its turn, and then ends without an agent. */
  readonly refuse?: () => void;
  begunAt?: Millis;
  /** Set while the job is a stop that a start can end. */
  resume?: (() => void) | undefined;
}

/** The duration of each operation without faults. */
const DURATION_MS: Readonly<Record<string, Millis>> = { start: 100, stop: 50, monitor: 10 };
const DEFAULT_DURATION_MS = 30;
const LEASE_POLL_MS = 20;

/** The worst case: a change of another address has just postponed the kernel's next check by a second. */
const KERNEL_EXPIRY_DELAY_MS = 1050;

const READ_ONLY_OPERATIONS: readonly string[] = ["monitor", "notify"];

const STATEFUL: readonly string[] = ["Stateful", "StrictStateful", "drbd"];
const HAS_READY_ACTION: readonly string[] = ["vip", "routed-vip", "provider-vip", "Checked"];
const CHECK_DURATION_MS = 20;
/** For the agents that support a reload: the parameters that their metadata does not call reloadable. */
const RESTART_NAMES = new Map([
  ["Reloadable", ["file"]],
  ["Strict", ["file"]],
  ["vip", ["ip", "cidr_netmask", "nic", "label"]],
  ["provider-vip", ["ip"]],
]);

/** The callbacks through which agents affect the rest of the world. */
export interface AgentHooks {
  /** An instance has just become active. */
  readonly becameActive: (resource: ResourceId, how: "started" | "resumed") => void;
  /** A promotion has just begun. */
  readonly becamePromoted: (resource: ResourceId) => void;
  /**
   * The lease of an address has expired. `wasActive` is false if the address was already gone, as after a power cut.
   */
  readonly leaseExpired: (resource: ResourceId, wasActive: boolean) => void;
  /** The lease gate has closed, possibly after a power cut. */
  readonly gateClosed: (resource: ResourceId) => void;
  /** Reports all addresses whose gate is closed despite a renewal. The times are on the machine's clock. */
  readonly lateRenewals: (closedSince: Readonly<Record<ResourceId, Millis>>) => void;
  /**
   * Moves a running instance to `target`. Returns false if the target has been without power in the last `tookMs`.
   */
  readonly migrate: (resource: ResourceId, target: NodeName, tookMs: Millis) => boolean;
  /** Sets or deletes a node attribute. `onAnswered` is called when the daemon has answered or exited. */
  readonly setAttribute: (name: string, value: string | undefined, onAnswered: () => void) => void;
}

export class Resources {
  readonly gate: LeaseGate;
  readonly files: Files;
  readonly checks: HealthChecks;
  readonly startGuards = new StartGuards();
  readonly failures = new Failures();
  /** The daemon's record of the active resources, which lasts until the power is cut. */
  readonly recorded = new Map<ResourceId, OperationSpec>();
  readonly #active = new Map<ResourceId, Activity>();
  readonly #promoted = new Set<ResourceId>();
  /** The active instances that their agent reports as stopped. */
  readonly #recovering = new Set<ResourceId>();
  /** The missing instances that the node takes for active, and whose stop has not begun. */
  readonly #presumed = new Set<ResourceId>();
  readonly #jobs = new Map<ResourceId, Job[]>();
  readonly #preconditions = new Map<ResourceId, Precondition>();
  readonly #notifications: string[] = [];
  /** When the kernel removes each leased address. */
  readonly #leases = new Map<ResourceId, Millis>();
  /** Until when an agent may add each leased address. */
  readonly #addDeadlines = new Map<ResourceId, Millis>();
  /** The routed addresses that are migrating away, each with its target. */
  readonly #migrationTargets = new Map<ResourceId, NodeName>();

  constructor(
    private readonly clock: Clock,
    private readonly node: NodeName,
    private readonly faults: AgentFault[],
    private readonly hooks: AgentHooks,
  ) {
    const onOpened = (resource: ResourceId) => {
      if (this.#active.has(resource)) hooks.becameActive(resource, "resumed");
    };
    this.gate = new LeaseGate(clock, onOpened, hooks.gateClosed, hooks.lateRenewals);
    this.files = new Files(clock);
    this.checks = new HealthChecks(clock);
  }

  /** Returns whether a client can count on an answer: the instance has finished starting, and the gate is open. */
  serves(resource: ResourceId): boolean {
    return this.answers(resource) && this.#active.get(resource) !== "starting";
  }

  /** Returns whether the instance is exposed, and its machine is not paused. */
  answers(resource: ResourceId): boolean {
    return !this.clock.isPaused && this.isExposed(resource);
  }

  /** Returns whether the instance is active and not silenced by the lease gate. */
  isExposed(resource: ResourceId): boolean {
    return this.#active.has(resource) && this.gate.passes(resource);
  }

  /**
   * Returns whether the node may count on an address: its gate is open, and no stop has begun. An address that has
   * vanished, or that a monitor has made up, counts until its stop (providers/lying-monitor.scn). So does one with a
   * new lease that no agent restores (providers/lease-without-repair.scn).
   */
  isHeld(resource: ResourceId): boolean {
    const activity = this.#active.get(resource);
    return this.gate.passes(resource) && (activity ? activity !== "stopping" : this.#presumed.has(resource));
  }

  /** Ends an instance by a fault. Returns false if it was not active. */
  vanish(resource: ResourceId): boolean {
    if (!this.kill(resource)) return false;
    this.#presumed.add(resource);
    this.failures.add(resource);
    return true;
  }

  migrationTarget(resource: ResourceId): NodeName | undefined {
    return this.#migrationTargets.get(resource);
  }

  get active(): ReadonlyMap<ResourceId, Activity> {
    return this.#active;
  }

  /** Returns and clears the clone notifications received, each as `RESOURCE TYPE-OPERATION NAME=VALUE...`. */
  takeNotifications(): readonly string[] {
    return this.#notifications.splice(0);
  }

  get promoted(): ReadonlySet<ResourceId> {
    return this.#promoted;
  }

  /** Returns whether a non-recurring operation is running or queued. */
  get busy(): boolean {
    for (const jobs of this.#jobs.values()) if (jobs.some((job) => job.spec.interval === 0)) return true;
    return this.checks.busy;
  }

  run(spec: OperationSpec, done: (result: OperationResult) => void): void {
    const jobs = this.#jobs.get(spec.resource) ?? [];
    this.#jobs.set(spec.resource, jobs);
    jobs.push({ spec, queuedAt: this.clock.now, done });
    if (jobs.length === 1) this.#begin(jobs);
    else if (spec.operation === "start") jobs[0]?.resume?.();
  }

  /** Calls `refuse` when the operation would begin, so that the results of a resource stay in order. */
  refuse(spec: OperationSpec, refuse: () => void): void {
    const jobs = this.#jobs.getOrInsert(spec.resource, []);
    jobs.push({ spec, queuedAt: this.clock.now, done: refuse, refuse });
    if (jobs.length === 1) this.#begin(jobs);
  }

  /** Returns the longest timeout of the operations that are running or queued; 0 without any. */
  get longestTimeoutMs(): Millis {
    return Math.max(0, ...[...this.#jobs.values()].flat().map(({ spec }) => spec.timeoutMs));
  }

  get unmetPreconditions(): readonly ResourceId[] {
    return [...this.#preconditions].flatMap(([resource, precondition]) => (precondition === "met" ? [] : resource));
  }

  setPrecondition(resource: ResourceId, precondition: Precondition): void {
    this.#preconditions.set(resource, precondition);
  }

  /** Runs a readiness test, and passes the result to `done`. Like a real test, it reports what it saw when it began. */
  checkReadiness(
    spec: OperationSpec | undefined,
    disk: DiskTest | undefined,
    done: (result: ReadinessResult) => void,
  ): void {
    const hasReadyAction = !spec || disk || mayBeUnit(spec.agent) || HAS_READY_ACTION.includes(spec.agent.type);
    const method = hasReadyAction ? "ready" : "validate-all";
    const isMet = (this.#preconditions.get(spec?.resource ?? "") ?? "met") === "met";
    const lacksInterface = spec !== undefined && isAddressAgent(spec.agent);
    const passed = { ...exited(OcfRc.ok), ...(disk?.kind === "mount" && { filesystem: "simulated" }) };
    const result = isMet ? passed : { ...exited(OcfRc.notInstalled), lacksInterface };
    this.clock.after(CHECK_DURATION_MS, () => done({ method, ...result }));
  }

  /** Sets the kernel's lifetime of a leased address: 0 removes it, and Infinity makes it permanent. */
  lease(resource: ResourceId, seconds: number): void {
    if (!this.#active.has(resource)) return;
    this.#expireAt(resource, this.clock.now + seconds * 1000 + (seconds > 0 ? KERNEL_EXPIRY_DELAY_MS : 0));
  }

  /** Sets or removes the time at which the gate silences a leased address. */
  setGate(resource: ResourceId, until: Millis | undefined): void {
    if (this.#active.has(resource)) this.gate.setForActive(resource, until);
    else this.gate.set(resource, until);
  }

  /** Returns, for each leased address, the time until the kernel has silenced it if nothing renews it. */
  get remainingLeases(): readonly { readonly resource: ResourceId; readonly ms: Millis; readonly isGated: boolean }[] {
    return [...this.#leases].flatMap(([resource, expiresAt]) => {
      const closesAt = this.gate.closesAt(resource);
      const ms = Math.min(expiresAt, closesAt) - this.clock.now;
      return Number.isFinite(ms) ? { resource, ms, isGated: this.gate.limits(resource) } : [];
    });
  }

  /** Sets or removes the time until which an agent may add a leased address. */
  allowAdding(resource: ResourceId, until: Millis | undefined): void {
    if (until === undefined) this.#addDeadlines.delete(resource);
    else this.#addDeadlines.set(resource, until);
    if (until !== undefined && !this.#active.has(resource)) this.#presumed.add(resource);
    if (this.#mayAdd(resource)) this.#limitStartingAddress(resource);
  }

  #mayAdd(resource: ResourceId): boolean {
    return this.clock.now < (this.#addDeadlines.get(resource) ?? Number.POSITIVE_INFINITY);
  }

  /**
   * Sets the latest possible expiry for an address that is still starting. A slow agent may add the address at the last
   * moment.
   */
  #limitStartingAddress(resource: ResourceId): void {
    const until = this.#addDeadlines.get(resource);
    if (until !== undefined && this.#active.get(resource) === "starting")
      this.#expireAt(resource, until + 1000 + KERNEL_EXPIRY_DELAY_MS);
  }

  #expireAt(resource: ResourceId, expiresAt: Millis): void {
    this.#leases.set(resource, expiresAt);
    if (Number.isFinite(expiresAt)) this.clock.at(expiresAt, () => this.#endLease(resource, expiresAt));
  }

  #endLease(resource: ResourceId, expiresAt: Millis): void {
    if (this.#leases.get(resource) !== expiresAt) return;
    this.#leases.delete(resource);
    const wasActive = this.kill(resource);
    if (wasActive) this.failures.add(resource);
    this.hooks.leaseExpired(resource, wasActive);
  }

  /** Ends an instance without an operation. Returns false if it was not active. */
  kill(resource: ResourceId): boolean {
    this.#migrationTargets.delete(resource);
    this.#promoted.delete(resource);
    return this.#active.delete(resource);
  }

  /** Kills the running agents, as when the daemon dies. `hadFinished` decides whether an agent's work took effect. */
  killAgents(hadFinished: () => boolean): void {
    for (const [job] of [...this.#jobs.values()]) {
      if (job?.begunAt === undefined || READ_ONLY_OPERATIONS.includes(job.spec.operation)) continue;
      this.failures.add(job.spec.resource, job.spec.operation);
      if (hadFinished()) this.#applySuccess(job);
      else this.#applyFailure(job.spec, false);
    }
    this.#jobs.clear();
    this.checks.daemonExited();
  }

  powerCut(): void {
    this.recorded.clear();
    this.startGuards.powerCut();
    this.failures.powerCut();
    this.checks.daemonExited();
    this.#addDeadlines.clear();
    this.#jobs.clear();
    this.#active.clear();
    this.#presumed.clear();
    this.#promoted.clear();
  }

  #begin(jobs: Job[]): void {
    const job = jobs[0];
    if (!job) return;
    if (job.refuse) {
      this.clock.after(1, () => {
        if (this.#jobs.get(job.spec.resource)?.[0] !== job) return;
        jobs.shift();
        this.#begin(jobs);
        job.refuse?.();
      });
      return;
    }
    job.begunAt = this.clock.now;
    const { spec } = job;
    this.failures.began(spec);
    const fault = this.#missingPrecondition(spec) ?? this.#takeFault(spec);
    const failure = rejectParameters(spec) ?? fault;
    if (activatesResource(spec)) this.#migrationTargets.delete(spec.resource);
    if (activatesResource(spec) && !this.#active.has(spec.resource) && this.#mayAdd(spec.resource)) {
      this.#setActivity(spec.resource, "starting");
      this.#limitStartingAddress(spec.resource);
    }
    if (spec.operation === "stop") this.#presumed.delete(spec.resource);
    if (spec.operation === "stop" && this.#active.has(spec.resource)) this.#setActivity(spec.resource, "stopping");
    if (spec.operation === "promote" && this.#active.has(spec.resource)) this.#beginPromotion(spec.resource);
    const usualMs = (DURATION_MS[spec.operation] ?? DEFAULT_DURATION_MS) + Number(spec.params.CRM_meta_stop_delay ?? 0);
    const workMs = fault?.kind === "slow" ? fault.takesMs : usualMs;
    const killed = failure?.kind === "hangs" || workMs > spec.timeoutMs;
    const beganAt = this.clock.now;
    const end = () => {
      if (this.#jobs.get(spec.resource)?.[0] !== job) return;
      const awaitsLease = activatesResource(spec) && !this.#active.has(spec.resource) && !this.#mayAdd(spec.resource);
      if (awaitsLease && !killed && this.clock.now < beganAt + workMs + AGENT_WAIT_MS) {
        this.clock.after(LEASE_POLL_MS, end);
        return;
      }
      const outcome = killed ? this.#timeOut(spec, failure) : this.#finish(job, failure);
      if (outcome.rc === this.#expectedCode(spec)) this.failures.succeeded(spec);
      else this.failures.add(spec.resource, spec.operation);
      const complete = () => {
        const queued = this.#jobs.get(spec.resource);
        if (queued?.[0] !== job) return;
        queued.shift();
        this.#begin(queued);
        const times = { execMs: this.clock.now - beganAt, queueMs: beganAt - job.queuedAt };
        const restartNames = RESTART_NAMES.get(spec.agent.type) ?? traitsOf(spec.agent).startParameters;
        job.done({ ...outcome, ...times, ...(restartNames && { restartNames }) });
      };
      this.#reportServers(spec.resource);
      const promotion = STATEFUL.includes(spec.agent.type) && !killed ? this.#promotionScore(spec) : undefined;
      if (promotion) this.hooks.setAttribute(`master-${spec.resource}`, promotion.score, complete);
      else complete();
    };
    const drainMs = Math.min(Number(spec.params.CRM_meta_drain_time ?? 0), spec.timeoutMs - workMs);
    if (spec.params[MAY_RESUME] && drainMs > 0 && !failure && this.#active.has(spec.resource))
      this.#drainResumably(job, drainMs, () => this.clock.after(workMs, end));
    else this.clock.after(killed ? spec.timeoutMs : workMs, end);
  }

  /**
   * Models the first phase of a proxy's stop in standby, if the operation has the option `drain_time`. A start
   * ends the stop, and leaves the proxy running. Otherwise `stop` follows.
   */
  #drainResumably(job: Job, drainMs: Millis, stop: () => void): void {
    const { resource } = job.spec;
    const offer = (value: string | undefined) =>
      this.hooks.setAttribute(resumableStopAttribute(resource), value, () => undefined);
    const endPhase = (next: (jobs: Job[]) => void) => {
      const jobs = this.#jobs.get(resource);
      if (jobs?.[0] !== job || !job.resume) return;
      job.resume = undefined;
      offer(undefined);
      next(jobs);
    };
    const keepRunning = (jobs: Job[]) => {
      if (this.#active.has(resource)) this.#setActivity(resource, "started");
      jobs.shift();
      this.#begin(jobs);
      job.done({ ...exited(OcfRc.ok), execMs: this.clock.now - (job.begunAt ?? 0), queueMs: 0 });
    };
    job.resume = () => this.clock.after(DEFAULT_DURATION_MS, () => endPhase(keepRunning));
    offer("1");
    this.clock.after(drainMs, () => endPhase(stop));
  }

  /**
   * Sets the node attributes that count the proxy's servers. One server is always down, so that a single attribute
   * decides whether the backend is empty.
   */
  #reportServers(proxy: ResourceId): void {
    const up = this.checks.serversUp(proxy);
    if (up === undefined) return;
    for (const [state, count] of Object.entries({ up, down: 1 })) {
      const value = this.#active.has(proxy) ? String(count) : undefined;
      this.hooks.setAttribute(`servers-${state}.${serversOf(proxy)}`, value, () => undefined);
    }
  }

  /**
   * Returns the promotion score that the agent sets after an operation, or undefined if it leaves the score alone, as
   * in a probe of a stopped instance. After a stop, `score` is undefined, which deletes it.
   */
  #promotionScore({ resource, operation, params }: OperationSpec): { readonly score: string | undefined } | undefined {
    if (operation === "stop") return { score: undefined };
    if (!this.#active.has(resource) || (operation === "start" && params.score === "monitor")) return undefined;
    return { score: this.#promoted.has(resource) ? "10" : "5" };
  }

  #timeOut(spec: OperationSpec, failure: AgentFault["failure"] | undefined): AgentOutcome {
    this.#applyFailure(spec, failure?.kind === "hangs" && failure.leavesRunning);
    return { kind: "timed-out", rc: OcfRc.error, exitReason: `killed after ${spec.timeoutMs} ms` };
  }

  #finish(job: Job, failure: AgentFault["failure"] | undefined): AgentOutcome {
    if (failure?.kind === "fails") {
      this.#applyFailure(job.spec, failure.leavesRunning);
      return { ...exited(failure.rc), ...(failure.isAddressConflict && ADDRESS_CONFLICT) };
    }
    const rc = this.#applySuccess(job);
    if (failure?.kind === "lies" && failure.rc === OcfRc.ok && rc === OcfRc.notRunning)
      this.#presumed.add(job.spec.resource);
    return exited(failure?.kind === "lies" ? failure.rc : rc);
  }

  #applyFailure(spec: OperationSpec, leavesRunning: boolean): void {
    if (activatesResource(spec)) this.#failStart(spec, leavesRunning);
    if (spec.operation === "promote") this.#failPromotion(spec, leavesRunning);
    if (spec.operation === "stop") this.#failStop(spec.resource);
  }

  #applySuccess({ spec, begunAt = this.clock.now }: Job): ExitCode {
    const { operation, resource } = spec;
    if (activatesResource(spec)) return this.#completeStart(spec);
    switch (operation) {
      case "stop":
        this.checks.stopped(resource);
        this.kill(resource);
        return OcfRc.ok;
      case "monitor":
        return this.#active.has(resource) && !this.files.isHealthy(resource) ? OcfRc.error : this.#monitor(resource);
      case "promote":
        return this.#active.has(resource) ? OcfRc.ok : OcfRc.notRunning;
      case "demote":
        this.#promoted.delete(resource);
        return this.#active.has(resource) ? OcfRc.ok : OcfRc.notRunning;
      case "notify":
        this.#notifications.push(notificationText(spec));
        return OcfRc.ok;
      case "migrate_to":
        return this.#migrate(spec, begunAt);
      case "migrate_from":
        return this.#monitor(resource);
      case "reload":
        if (!this.#active.has(resource)) return OcfRc.notRunning;
        return this.files.reload(resource) ? OcfRc.ok : OcfRc.error;
      case "reload-agent":
        return OcfRc.ok;
      default:
        return OcfRc.unimplemented;
    }
  }

  #completeStart(spec: OperationSpec): ExitCode {
    if (!this.#mayAdd(spec.resource)) {
      // An address that was added before the deadline keeps its short lifetime, and serves if a renewal follows.
      if (this.#active.get(spec.resource) === "starting") this.receive(spec.resource);
      return OcfRc.ok;
    }
    if (this.#active.get(spec.resource) !== "started" && !this.files.load(spec.resource)) {
      this.#failStart(spec, false);
      return OcfRc.error;
    }
    this.#setActivity(spec.resource, "started");
    this.#recovering.delete(spec.resource);
    this.lease(spec.resource, isLeased(spec) ? 1 : Number.POSITIVE_INFINITY);
    if (!isLeased(spec)) this.gate.releaseInherited(spec.resource);
    return OcfRc.ok;
  }

  /** Returns the exit code of an operation that has just succeeded. Only a probe may find the resource stopped. */
  #expectedCode({ resource, operation, interval }: OperationSpec): ExitCode {
    if (operation !== "monitor") return OcfRc.ok;
    if (interval === 0 && !this.#active.has(resource)) return OcfRc.notRunning;
    return this.#promoted.has(resource) ? OcfRc.promoted : OcfRc.ok;
  }

  #monitor(resource: ResourceId): ExitCode {
    if (!this.#active.has(resource) || this.#recovering.has(resource)) return OcfRc.notRunning;
    return this.#promoted.has(resource) ? OcfRc.promoted : OcfRc.ok;
  }

  #migrate(spec: OperationSpec, begunAt: Millis): ExitCode {
    const { resource, params } = spec;
    if (isLeased(spec) && !isRoutedAddress(spec.agent)) {
      // The `vip` agent makes a plain move if the address is gone already.
      this.kill(resource);
      return OcfRc.ok;
    }
    if (!this.#active.has(resource)) return OcfRc.notRunning;
    const target = params.CRM_meta_migrate_target ?? "";
    if (isRoutedAddress(spec.agent)) this.#migrationTargets.set(resource, target);
    else if (!this.hooks.migrate(resource, target, this.clock.now - begunAt)) return OcfRc.error;
    return OcfRc.ok;
  }

  /** Makes the instance run here, as at the end of a live migration. */
  receive(resource: ResourceId): void {
    this.files.load(resource);
    this.#setActivity(resource, "started");
  }

  #beginPromotion(resource: ResourceId): void {
    if (this.#promoted.has(resource)) return;
    this.#promoted.add(resource);
    this.hooks.becamePromoted(resource);
  }

  /** Leaves the instance unpromoted after a failed promotion, unless `leavesRunning` is set. */
  #failPromotion({ resource }: OperationSpec, leavesRunning: boolean): void {
    if (!leavesRunning) this.#promoted.delete(resource);
  }

  #failStart(spec: OperationSpec, leavesRunning: boolean): void {
    const { resource } = spec;
    if (this.#active.get(resource) !== "starting") return;
    if (leavesRunning && !isLeased(spec)) this.gate.releaseInherited(resource);
    if (leavesRunning) this.receive(resource);
    else this.#active.delete(resource);
    if (leavesRunning && spec.agent.type === "Recovering") this.#recovering.add(resource);
  }

  #failStop(resource: ResourceId): void {
    if (this.#active.has(resource)) this.#setActivity(resource, "started");
  }

  #setActivity(resource: ResourceId, activity: Activity): void {
    const wasInactive = !this.#active.has(resource);
    this.#active.set(resource, activity);
    if (wasInactive) this.hooks.becameActive(resource, "started");
  }

  #missingPrecondition({ resource, operation, interval }: OperationSpec): AgentFault["failure"] | undefined {
    const needsIt = operation === "start" || (interval > 0 && this.#active.has(resource));
    if (!needsIt || this.#preconditions.get(resource) !== "missing") return undefined;
    return { kind: "fails", rc: OcfRc.notInstalled, leavesRunning: false };
  }

  #takeFault(spec: OperationSpec): AgentFault["failure"] | undefined {
    const fault = this.faults.find(
      ({ resource, operation, node, times }) =>
        times > 0 &&
        resource === spec.resource &&
        operation === spec.operation &&
        (node === undefined || node === this.node),
    );
    if (!fault) return undefined;
    fault.times--;
    return fault.failure;
  }
}

function rejectParameters(spec: OperationSpec): AgentFault["failure"] | undefined {
  const rc = validationError(spec);
  return rc === undefined ? undefined : { kind: "fails", rc, leavesRunning: false };
}

const NOTIFY = "CRM_meta_notify_";

/** Returns a description of a notification, without its empty variables. */
function notificationText({ resource, params }: OperationSpec): string {
  const variables = Object.entries(params)
    .filter(([name, value]) => name.startsWith(NOTIFY) && value.trim() !== "")
    .map(([name, value]) => [name.slice(NOTIFY.length), value.trim().replace(/\s+/g, "+")] as const)
    .sort(([one], [other]) => (one < other ? -1 : 1));
  const byName = Object.fromEntries(variables);
  const rest = variables.filter(([name]) => name !== "type" && name !== "operation");
  return `${resource} ${byName.type}-${byName.operation} ${rest.map(([name, value]) => `${name}=${value}`).join(" ")}`;
}

type AgentOutcome = Pick<OperationResult, "kind" | "rc" | "exitReason" | "isAddressConflict">;

const ADDRESS_CONFLICT = { exitReason: "it is in use by another host", isAddressConflict: true };

function exited(rc: ExitCode): AgentOutcome {
  const isNormal = rc === OcfRc.ok || rc === OcfRc.notRunning || rc === OcfRc.promoted;
  return { kind: "exited", rc, exitReason: isNormal ? "" : `simulated: ${describeExitCode(rc)}` };
}

function isLeased({ params }: OperationSpec): boolean {
  return params.CRM_meta_requires === "lease";
}

/** Returns whether the operation makes the resource active on this machine. */
function activatesResource(spec: OperationSpec): boolean {
  return (
    spec.operation === "start" ||
    changesAddresses(spec) ||
    (spec.operation === "migrate_from" && (isLeased(spec) || isRoutedAddress(spec.agent)))
  );
}
