/**
 * The lease gate: nftables rules that silence a leased address at its deadline, without any action by the daemon.
 * docs/internals/lease-gate.md has the design.
 *
 * Never: an update opens the gate beyond its deadline, however late the kernel executes it; the main loop waits for
 * the kernel.
 */

import { randomInt } from "node:crypto";
import { releasesResource } from "../../core/cib/addresses/address-agents.js";
import { addsAddress, possibleAddresses } from "../../core/cib/addresses/address-operations.js";
import type { OperationSpec } from "../../core/cib/operations/operation-spec.js";
import { deepEqual } from "../../core/model/deep-equal.js";
import type { Millis } from "../../core/model/duration.js";
import type { ResourceId } from "../../core/model/names.js";
import { OcfRc } from "../../core/model/ocf.js";
import type { OperationResult } from "../../core/protocol/host-io.js";
import { NftablesSession } from "../system/nftables-session.js";
import { type GateContents, GatedAddresses, type Placement } from "./gated-addresses.js";
import { addNonceCommands, installCommands, uninstallCommands, updateCommands } from "./rules.js";

/** The lifetime of the nonce in successive attempts at one update. The gate closes early by up to this much. */
const NONCE_MS: readonly Millis[] = [14, 20, 40, 80, 160];
const RESPONSE_TIMEOUT_MS: Millis = 200;
/** The first transaction may have to load kernel modules. */
const SETUP_TIMEOUT_MS: Millis = 5000;
/** The delays before a new session is opened after successive failures. */
const BACKOFF_MS: readonly Millis[] = [0, 0, 100, 1000, 2000, 5000, 10_000];
/** The backoff is reset after this long without a failure. */
const STABLE_MS: Millis = 30_000;

const REQUIREMENTS = "the lease gate needs root, and Linux 5.13 or later with nftables";
const OVERLOAD = "check the load of the machine, and whether another program changes the tables";

export interface LeaseGateHost {
  /** Returns the time on the clock that the deadlines use. */
  readonly now: () => Millis;
  /** Called when the gate is confirmed (without a problem), and whenever the problem changes. */
  readonly report: (problem: string | undefined) => void;
  /** Called when the set of addresses changes that are silent because a renewal is late. */
  readonly reportLateRenewals: (closedSince: Readonly<Record<ResourceId, Millis>>) => void;
  readonly warn: (message: string) => void;
}

export class LeaseGate {
  private readonly gated = new GatedAddresses();
  private applied: GateContents = new Map();
  private closedSince: Readonly<Record<ResourceId, Millis>> = {};
  private isEnabled = false;
  /** The kernel has accepted the rules, so a later failure is not for want of a privilege or a feature. */
  private isSupported = false;
  private session: NftablesSession | undefined;
  /** Resolves when the previous session has ended. */
  private sessionClosed: Promise<unknown> = Promise.resolve();
  private status: "off" | "confirmed" | { readonly problem: string } = "off";
  /** All transactions are serialized on this promise. */
  private queue: Promise<void> = Promise.resolve();
  private isUpdateQueued = false;
  /** Operations that wait for an update. Later ones must not overtake them. */
  private heldOperations: Promise<void> | undefined;
  private timer: NodeJS.Timeout | undefined;
  private restartTimer: NodeJS.Timeout | undefined;
  private failures = 0;
  private failedAt: Millis = 0;
  private nonce = randomInt(2 ** 31);

  constructor(private readonly host: LeaseGateHost) {}

  setEnabled(enabled: boolean): void {
    if (enabled === this.isEnabled) return;
    this.isEnabled = enabled;
    this.enqueue(() => (enabled ? this.start() : this.stop(true)));
  }

  /** Applies a `lease` effect. */
  setLease(resource: ResourceId, seconds: number | undefined, gateUntil: Millis | undefined): void {
    this.gated.setLease(resource, seconds, gateUntil, this.host.now());
    // No update is under way that would notice a closure.
    if (this.status !== "confirmed") this.reportLateRenewals(this.host.now());
    this.schedule();
  }

  /** Records the addresses that an agent has reported. An empty list only means that an operation is running. */
  track(resource: ResourceId, watched: readonly Placement[]): void {
    if (watched.length > 0) this.setAddresses(resource, watched);
  }

  /** Calls `run` once the gate covers the addresses that the operation adds, and releases those that it removes. */
  async around(spec: OperationSpec, run: () => Promise<OperationResult>): Promise<OperationResult> {
    const { resource, params } = spec;
    if (addsAddress(spec) && params.CRM_meta_requires === "lease") {
      const placements = possibleAddresses(spec).map((address) => ({ address, nic: params.nic }));
      this.setAddresses(resource, placements);
      if (this.status === "confirmed") this.holdOperations();
    }
    if (this.heldOperations) await this.heldOperations;
    const result = await run();
    // After migrate_to, this node still serves its old connections from the address, but no longer answers ARP or NDP.
    if (releasesResource(spec) && result.kind === "exited" && result.rc === OcfRc.ok) this.setAddresses(resource, []);
    return result;
  }

  /** Stops maintaining the gate. Addresses that outlive the daemon stay gated until their latest deadline. */
  close(): Promise<void> {
    this.isEnabled = false;
    return this.enqueue(async () => {
      const isEmpty = this.gated.wanted(this.host.now()).size === 0;
      if (!isEmpty) await this.update();
      await this.stop(isEmpty);
    });
  }

  private setAddresses(resource: ResourceId, placements: readonly Placement[]): void {
    this.gated.setAddresses(resource, placements);
    this.schedule();
  }

  private holdOperations(): void {
    const held = this.queue.then(() => {
      if (this.heldOperations === held) this.heldOperations = undefined;
    });
    this.heldOperations = held;
  }

  private enqueue(task: () => Promise<void>): Promise<void> {
    this.queue = this.queue.then(task);
    return this.queue;
  }

  private schedule(): void {
    clearTimeout(this.timer);
    if (!this.isEnabled || this.status !== "confirmed" || this.isUpdateQueued) return;
    const delayMs = this.msUntilUpdate();
    if (delayMs > 0) {
      if (Number.isFinite(delayMs)) this.timer = setTimeout(() => this.schedule(), Math.ceil(delayMs));
      return;
    }
    this.isUpdateQueued = true;
    this.enqueue(async () => {
      this.isUpdateQueued = false;
      if (this.msUntilUpdate() <= 0) await this.update();
      this.schedule();
    });
  }

  private msUntilUpdate(): Millis {
    const now = this.host.now();
    return this.gated.nextUpdateAt(this.applied, now) - now;
  }

  private async start(): Promise<void> {
    if (!this.isEnabled || this.session) return;
    const session = new NftablesSession(this.sessionClosed, (reason) => this.fail(session, reason));
    this.session = session;
    const error = await session.run(installCommands(session.id), SETUP_TIMEOUT_MS);
    if (error !== undefined) return this.fail(session, `the kernel refused the rules: ${error}`);
    this.isSupported = true;
    // An address may be added during an update, and must be covered before the gate is confirmed.
    do await this.update();
    while (
      this.session === session &&
      [...this.gated.wanted(this.host.now()).keys()].some((each) => !this.applied.has(each))
    );
    if (this.session !== session) return;
    this.status = "confirmed";
    this.host.report(undefined);
    this.schedule();
  }

  private async stop(uninstall: boolean): Promise<void> {
    clearTimeout(this.timer);
    clearTimeout(this.restartTimer);
    const { session } = this;
    this.session = undefined;
    this.status = "off";
    if (uninstall) await session?.run(uninstallCommands(session.id), RESPONSE_TIMEOUT_MS);
    if (session) this.sessionClosed = session.close();
  }

  private async update(): Promise<void> {
    const { session } = this;
    if (!session) return;
    let error: string | undefined;
    for (const [attempt, nonceMs] of NONCE_MS.entries()) {
      // One failure is usually a late update. More may mean that somebody has changed the tables.
      if (attempt > 1) await session.run(installCommands(session.id), RESPONSE_TIMEOUT_MS);
      error = await this.tryUpdate(session, nonceMs);
      if (error === undefined) return;
    }
    this.fail(session, `the kernel refused ${NONCE_MS.length} renewals in a row: ${error}`);
  }

  /**
   * Updates the gate in one transaction, and returns the error, if any. Timeouts count from the moment when the kernel
   * executes the transaction. That is before the nonce expires, and the nonce expires at most `nonceMs` after the
   * kernel has confirmed it. So timeouts that count from then end by the deadline.
   */
  private async tryUpdate(session: NftablesSession, nonceMs: Millis): Promise<string | undefined> {
    const error = await this.addNonce(session, nonceMs);
    if (error !== undefined) return error;
    const now = this.host.now();
    const wanted = this.gated.wanted(now);
    const timeouts = [...wanted].map(([address, { openUntil, guardedUntil }]) => {
      return { address, openMs: openUntil - (now + nonceMs), guardedMs: guardedUntil - now };
    });
    const released = [...this.applied.keys()].filter((address) => !wanted.has(address));
    const refusal = await session.run(updateCommands(session.id, timeouts, released, this.nonce), RESPONSE_TIMEOUT_MS);
    // The report runs a step of the core, so it must not use up the nonce.
    this.reportLateRenewals(now);
    if (refusal === undefined) this.applied = wanted;
    this.reportLateRenewals(this.host.now());
    return refusal;
  }

  private reportLateRenewals(time: Millis): void {
    const closedSince = this.gated.lateRenewals(this.applied, time);
    if (deepEqual(closedSince, this.closedSince)) return;
    this.closedSince = closedSince;
    this.host.reportLateRenewals(closedSince);
  }

  private async addNonce(session: NftablesSession, nonceMs: Millis): Promise<string | undefined> {
    this.nonce = (this.nonce + 1) % 2 ** 31;
    const commands = addNonceCommands(this.nonce, nonceMs);
    if ((await session.run(commands, RESPONSE_TIMEOUT_MS)) === undefined) return undefined;
    const error = await session.run([...installCommands(session.id), ...commands], RESPONSE_TIMEOUT_MS);
    if (error === undefined)
      this.host.warn("restored the tables of the lease gate, which were removed, probably by a firewall reload");
    return error;
  }

  private fail(session: NftablesSession, reason: string): void {
    if (this.session !== session) return;
    this.session = undefined;
    this.sessionClosed = session.close();
    const problem = `${reason} (${this.isSupported ? OVERLOAD : REQUIREMENTS})`;
    const isNew = typeof this.status === "string" || this.status.problem !== problem;
    this.status = { problem };
    const now = this.host.now();
    if (now - this.failedAt > STABLE_MS) this.failures = 0;
    this.failedAt = now;
    const delayMs = BACKOFF_MS[Math.min(this.failures++, BACKOFF_MS.length - 1)];
    if (this.isEnabled) this.restartTimer = setTimeout(() => this.enqueue(() => this.start()), delayMs);
    if (isNew) this.host.report(problem);
  }
}
