/**
 * The lease gate: nftables rules that silence a leased address at its deadline, without any action by the daemon.
 * docs/internals/lease-gate.md has the design.
 *
 * Never: an update opens the gate beyond its deadline, however late the kernel executes it; an update waits for a
 * transaction; the main loop waits for a lock of the kernel.
 */

import { releasesResource } from "../../core/cib/addresses/address-agents.js";
import { addsAddress, possibleAddresses } from "../../core/cib/addresses/address-operations.js";
import type { OperationSpec } from "../../core/cib/operations/operation-spec.js";
import type { Millis } from "../../core/model/duration.js";
import { errorSummary } from "../../core/model/invariant.js";
import type { ResourceId } from "../../core/model/names.js";
import { OcfRc } from "../../core/model/ocf.js";
import type { OperationResult } from "../../core/protocol/host-io.js";
import { isOverdue } from "../system/nftables-session.js";
import { covers, type GateElement, parseElement } from "./coverage.js";
import { GateSession, type RenewalResult } from "./gate-session.js";
import { GateUpdater, type UpdaterHost } from "./gate-updater.js";
import { type GateChanges, GatedAddresses, gateKeys, type Placement } from "./gated-addresses.js";

/** The core allows at least 2.4 s for an update, or for the report that it is overdue (`settledAt` in core/cluster/lease/holder.ts). */
const UPDATE_TIMEOUT_MS: Millis = 1500;
/** The first transaction may have to load kernel modules. */
const SETUP_TIMEOUT_MS: Millis = 5000;
const RESPONSE_TIMEOUT_MS: Millis = 200;
const MAX_REPAIRS = 5;
/** The delays before a new session is opened after successive failures. */
const BACKOFF_MS: readonly Millis[] = [0, 0, 100, 1000, 2000, 5000, 10_000];
/** The backoff is reset after this long without a failure. */
const STABLE_MS: Millis = 30_000;

const REQUIREMENTS = "the lease gate needs root, and Linux 5.13 or later with nftables";
const OVERLOAD = "check the load of the machine, and whether another program changes the tables";
const LOOPBACK = "check the load of the machine, and that the interface lo is up and does not filter the frames";

export interface LeaseGateHost extends UpdaterHost {
  /** Called when the gate is confirmed (without a problem), and whenever the problem changes. */
  readonly report: (problem: string | undefined) => void;
  readonly warn: (message: string) => void;
}

export class LeaseGate {
  private readonly gated = new GatedAddresses();
  private readonly updater: GateUpdater;
  /** All keys that this node has had or may get. The rules must cover them. */
  private readonly elements = new Map<string, GateElement>();
  private readonly lastAdditions = new Map<ResourceId, OperationSpec>();
  private isEnabled = false;
  /** The kernel has accepted the rules, so a missing privilege or feature cannot explain a later failure. */
  private isSupported = false;
  private session: GateSession | undefined;
  /** Resolves when the previous session has ended. */
  private sessionClosed: Promise<unknown> = Promise.resolve();
  /** The session that is loading its rules. */
  private installing: GateSession | undefined;
  private status: "off" | "confirmed" | { readonly problem: string } = "off";
  /** Updates, and the beginning and end of a session, are serialized on this promise. */
  private queue: Promise<void> = Promise.resolve();
  private isUpdateQueued = false;
  /** Called when an update that began later has left nothing out, or when the gate has a problem. */
  private readonly waiting: (() => void)[] = [];
  /** Operations that wait for an update. Later ones must not overtake them. */
  private heldOperations: Promise<unknown> | undefined;
  private timer: NodeJS.Timeout | undefined;
  private restartTimer: NodeJS.Timeout | undefined;
  /** Repairs of the ordinary tables since they last worked. */
  private repairs = 0;
  private failures = 0;
  private failedAt: Millis = 0;

  constructor(private readonly host: LeaseGateHost) {
    this.updater = new GateUpdater(host, this.gated, (key) => this.elementOf(key));
  }

  get isConfirmed(): boolean {
    return this.status === "confirmed";
  }

  setEnabled(enabled: boolean): void {
    if (enabled === this.isEnabled) return;
    this.isEnabled = enabled;
    this.enqueue(() => (enabled ? this.start() : this.stop(true)));
  }

  /** Applies a `lease` effect. */
  setLease(resource: ResourceId, seconds: number | undefined, gateUntil: Millis | undefined): void {
    this.gated.setLease(resource, seconds, gateUntil, this.host.now());
    // An unconfirmed gate may run no update that would notice a closure.
    if (!this.isConfirmed) this.updater.reportLateRenewals(this.host.now());
    this.schedule();
  }

  /** Records the addresses that an agent has reported. An empty list only means that an operation is running. */
  track(resource: ResourceId, watched: readonly Placement[]): void {
    if (watched.length > 0) this.setAddresses(resource, watched);
  }

  /** Calls `run` once the gate covers the addresses that the operation adds, and releases those that it removes. */
  async around(spec: OperationSpec, run: () => Promise<OperationResult>): Promise<OperationResult> {
    const { resource, params } = spec;
    if (params.CRM_meta_requires === "lease" && spec.interval === 0) {
      const placements = possibleAddresses(spec).map((address) => ({ address, nic: params.nic }));
      // A probe thus loads the rules for the address, so that a takeover needs no transaction.
      for (const key of gateKeys(placements)) this.cover(key);
      if (addsAddress(spec)) this.setAddresses(resource, placements);
      if (addsAddress(spec) && this.isConfirmed) this.holdOperations();
    }
    if (addsAddress(spec)) this.lastAdditions.set(resource, spec);
    const addition = this.lastAdditions.get(resource);
    if (this.heldOperations) await this.heldOperations;
    const result = await run();
    // A stop that has waited for a hung executor must not take a later start out of the gate.
    if (this.lastAdditions.get(resource) !== addition) return result;
    // After migrate_to, this node still serves its old connections from the address, but no longer answers ARP or NDP.
    if (releasesResource(spec) && result.kind === "exited" && result.rc === OcfRc.ok) this.setAddresses(resource, []);
    return result;
  }

  /** Stops maintaining the gate. Addresses that outlive the daemon stay gated until their latest deadline. */
  async close(): Promise<void> {
    this.isEnabled = false;
    const isEmpty = this.gated.wanted(this.host.now()).size === 0;
    if (!isEmpty && this.session) await this.requestUpdate();
    await this.enqueue(() => this.stop(isEmpty));
  }

  private setAddresses(resource: ResourceId, placements: readonly Placement[]): void {
    this.gated.setAddresses(resource, placements);
    this.schedule();
  }

  private holdOperations(): void {
    const held: Promise<unknown> = Promise.all([this.heldOperations, this.requestUpdate()]).then(() => {
      if (this.heldOperations === held) this.heldOperations = undefined;
    });
    this.heldOperations = held;
  }

  private enqueue(task: () => void | Promise<void>): Promise<void> {
    this.queue = this.queue.then(task);
    return this.queue;
  }

  // --- The session and its rules ---

  private start(): void {
    if (!this.isEnabled || this.session) return;
    this.session = new GateSession(this.host.now, this.sessionClosed);
    this.repairs = 0;
    void this.expectUpdate(SETUP_TIMEOUT_MS);
    void this.install(this.session);
  }

  private async stop(uninstall: boolean): Promise<void> {
    clearTimeout(this.timer);
    clearTimeout(this.restartTimer);
    const { session } = this;
    this.session = undefined;
    this.status = "off";
    for (const resume of this.waiting.splice(0)) resume();
    if (!session) return;
    const uninstalled = uninstall ? session.uninstall() : Promise.resolve();
    this.sessionClosed = session.close();
    await isOverdue(uninstalled, RESPONSE_TIMEOUT_MS);
  }

  /** Returns whether the rules cover the key. Otherwise begins to load rules that do. */
  private cover(key: string): boolean {
    const element = this.elementOf(key);
    const { session } = this;
    if (session?.coverage && covers(session.coverage, element)) return true;
    if (session) void this.install(session);
    return false;
  }

  private elementOf(key: string): GateElement {
    return this.elements.getOrInsertComputed(key, parseElement);
  }

  /** Loads the rules, unless that is in progress, and then renews all keys. Updates continue meanwhile. */
  private async install(session: GateSession): Promise<void> {
    if (this.installing === session) return;
    this.installing = session;
    try {
      do await session.install([...this.elements.values()]);
      while (!this.elements.values().every((each) => covers(session.coverage ?? [], each)));
    } catch (error) {
      return this.fail(session, `the kernel refused the rules: ${errorSummary(error)}`);
    } finally {
      if (this.installing === session) this.installing = undefined;
    }
    this.isSupported = true;
    await this.enqueue(() => this.updater.distrustAll());
    if (this.session === session) void this.requestUpdate();
  }

  private repair(session: GateSession): void {
    if (this.installing === session) return;
    if (++this.repairs > MAX_REPAIRS) {
      this.fail(session, `its tables did not work after ${MAX_REPAIRS} repairs`);
      return;
    }
    this.host.warn("restoring the tables of the lease gate, which were changed, probably by a firewall reload");
    void this.install(session);
  }

  private fail(session: GateSession, reason: string, advice = this.isSupported ? OVERLOAD : REQUIREMENTS): void {
    if (this.session !== session) return;
    this.session = undefined;
    this.sessionClosed = session.close();
    const now = this.host.now();
    if (now - this.failedAt > STABLE_MS) this.failures = 0;
    this.failedAt = now;
    const delayMs = BACKOFF_MS[Math.min(this.failures++, BACKOFF_MS.length - 1)];
    if (this.isEnabled) this.restartTimer = setTimeout(() => this.enqueue(() => this.start()), delayMs);
    this.reportProblem(`${reason} (${advice})`);
  }

  private reportProblem(problem: string): void {
    const isNew = typeof this.status === "string" || this.status.problem !== problem;
    this.status = { problem };
    if (isNew) this.host.report(problem);
    for (const resume of this.waiting.splice(0)) resume();
  }

  // --- Updates ---

  private changes(): GateChanges {
    return this.gated.changes(this.updater.applied, (key) => this.cover(key), this.host.now());
  }

  private schedule(): void {
    clearTimeout(this.timer);
    if (!this.session?.coverage || this.isUpdateQueued) return;
    const { renewed, released, isComplete, nextAt } = this.changes();
    if (renewed.length + released.length > 0) return void this.requestUpdate();
    if (!isComplete) void this.expectUpdate(UPDATE_TIMEOUT_MS);
    if (Number.isFinite(nextAt)) this.timer = setTimeout(() => this.schedule(), Math.ceil(nextAt - this.host.now()));
  }

  /** Queues an update, even without a change, and resolves like `expectUpdate`. */
  private requestUpdate(): Promise<void> {
    if (!this.isUpdateQueued)
      this.enqueue(async () => {
        this.isUpdateQueued = false;
        await this.update();
        this.schedule();
      });
    this.isUpdateQueued = true;
    return this.expectUpdate(UPDATE_TIMEOUT_MS);
  }

  /** Resolves when an update that begins later has left nothing out, or when the gate has a problem. */
  private expectUpdate(timeoutMs: Millis): Promise<void> {
    const updated = new Promise<void>((resolve) => this.waiting.push(resolve));
    void this.watch(updated, timeoutMs);
    return updated;
  }

  /**
   * Reports an update that is overdue because it waits for a transaction. The session continues, because its owned
   * tables may still let the addresses answer. Renewals need no such watch, because their attempts are limited.
   */
  private async watch(updated: Promise<void>, timeoutMs: Millis): Promise<void> {
    for (let waitMs = timeoutMs; await isOverdue(updated, waitMs); waitMs = RESPONSE_TIMEOUT_MS)
      if (this.installing) return this.reportProblem(`the kernel did not answer within ${timeoutMs} ms (${OVERLOAD})`);
  }

  private async update(): Promise<void> {
    const { session } = this;
    if (!session?.coverage) return;
    const served = this.waiting.slice();
    const changes = this.changes();
    let result: RenewalResult;
    try {
      result = await this.updater.apply(session, changes);
    } catch (error) {
      return this.fail(session, `a renewal failed: ${errorSummary(error)}`, LOOPBACK);
    }
    if (this.session !== session) return;
    if (result === "owned-only") return this.repair(session);
    this.repairs = 0;
    if (changes.isComplete) this.confirm(served);
  }

  private confirm(served: readonly (() => void)[]): void {
    if (!this.isConfirmed) {
      // An address may have been added during the update, and must be covered first.
      const wanted = [...this.gated.wanted(this.host.now()).keys()];
      if (wanted.some((key) => !this.updater.applied.has(key))) return;
      this.status = "confirmed";
      this.host.report(undefined);
    }
    const later = this.waiting.splice(0).filter((each) => !served.includes(each));
    this.waiting.push(...later);
    for (const resume of served) resume();
  }
}
