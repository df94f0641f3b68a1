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
import type { Message } from "../../linux/netlink/message.js";
import { NftablesSession } from "../system/nftables-session.js";
import { type Closures, type GateContents, GatedAddresses, type Placement } from "./gated-addresses.js";
import { ATTEMPTS, NonceLifetimes } from "./nonce-lifetimes.js";
import { addNonceCommands, installCommands, uninstallCommands, updateCommands } from "./rules.js";

const RESPONSE_TIMEOUT_MS: Millis = 200;
/**
 * No call times out this soon after an update has become due. A new session would keep the gate closed for longer than
 * a slow call does. The core allows at least 2.4 s for an update (`settledAt` in core/lease/holder.ts).
 */
const UPDATE_TIMEOUT_MS: Millis = 1500;
/** The first transaction may have to load kernel modules. */
const SETUP_TIMEOUT_MS: Millis = 5000;
/** The delays before a new session is opened after successive failures. */
const BACKOFF_MS: readonly Millis[] = [0, 0, 100, 1000, 2000, 5000, 10_000];
/** The backoff is reset after this long without a failure. */
const STABLE_MS: Millis = 30_000;

const REQUIREMENTS = "the lease gate needs root, and Linux 5.13 or later with nftables";
const OVERLOAD = "check the load of the machine, and whether another program changes the tables";

/** Executes the commands in one transaction, and resolves with the error, if any. */
type Transaction = (commands: readonly Message[]) => Promise<string | undefined>;

export interface LeaseGateHost {
  /** Returns the time on the clock that the deadlines use. */
  readonly now: () => Millis;
  readonly tokenMs: () => Millis;
  /** Called when the gate is confirmed (without a problem), and whenever the problem changes. */
  readonly report: (problem: string | undefined) => void;
  /** Called when the set of addresses changes that are silent because a renewal is late. */
  readonly reportLateRenewals: (closedSince: Closures) => void;
  readonly warn: (message: string) => void;
}

export class LeaseGate {
  private readonly gated = new GatedAddresses();
  private readonly nonceLifetimes = new NonceLifetimes();
  private applied: GateContents = new Map();
  /** The gate closes at least this long before the deadlines in `applied`. */
  private earlyMs: Millis = 0;
  private closedSince: Closures = {};
  private isEnabled = false;
  /** The kernel has accepted the rules, so a missing privilege or feature cannot explain a later failure. */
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
    // An unconfirmed gate runs no update that would notice a closure.
    if (!this.isConfirmed) this.reportLateRenewals(this.host.now());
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
      if (this.isConfirmed) this.holdOperations();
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
      if (!isEmpty) await this.update(this.host.now());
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
    if (!this.isEnabled || !this.isConfirmed || this.isUpdateQueued) return;
    const delayMs = this.msUntilUpdate();
    if (delayMs > 0) {
      if (Number.isFinite(delayMs)) this.timer = setTimeout(() => this.schedule(), Math.ceil(delayMs));
      return;
    }
    this.isUpdateQueued = true;
    const dueAt = this.host.now();
    this.enqueue(async () => {
      this.isUpdateQueued = false;
      if (this.msUntilUpdate() <= 0) await this.update(dueAt);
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
    do await this.update(this.host.now());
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

  private async update(dueAt: Millis): Promise<void> {
    const { session } = this;
    if (!session) return;
    const run: Transaction = (commands) => {
      const timeoutMs = Math.max(RESPONSE_TIMEOUT_MS, Math.ceil(dueAt + UPDATE_TIMEOUT_MS - this.host.now()));
      return session.run(commands, timeoutMs);
    };
    let error: string | undefined;
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const startedAt = this.host.now();
      const nonceMs = this.nonceLifetimes.choose(attempt, this.host.tokenMs());
      error = (await this.addNonce(run, session.id, nonceMs)) ?? (await this.applyLeases(run, session.id, nonceMs));
      const elapsedMs = this.host.now() - startedAt;
      this.nonceLifetimes.record(elapsedMs);
      if (error === undefined) return;
      // The nonce has not expired, so somebody may have changed the tables.
      if (elapsedMs < nonceMs) await run(installCommands(session.id));
    }
    this.fail(session, `the kernel refused ${ATTEMPTS} renewals in a row: ${error}`);
  }

  private async addNonce(run: Transaction, owner: string, nonceMs: Millis): Promise<string | undefined> {
    this.nonce = (this.nonce + 1) % 2 ** 31;
    const commands = addNonceCommands(this.nonce, nonceMs);
    if ((await run(commands)) === undefined) return undefined;
    const error = await run([...installCommands(owner), ...commands]);
    if (error === undefined)
      this.host.warn("restored the tables of the lease gate, which were removed, probably by a firewall reload");
    return error;
  }

  /**
   * Updates the gate in one transaction, and returns the error, if any. The kernel has just confirmed the nonce, which
   * therefore expires within `nonceMs`. It executes the transaction before then or not at all. The timeouts count from
   * that execution, so they are shortened by `nonceMs`.
   */
  private async applyLeases(run: Transaction, owner: string, nonceMs: Millis): Promise<string | undefined> {
    const now = this.host.now();
    const wanted = this.gated.wanted(now);
    const timeouts = [...wanted].map(([address, { openUntil, guardedUntil }]) => {
      return { address, openMs: openUntil - (now + nonceMs), guardedMs: guardedUntil - now };
    });
    const released = [...this.applied.keys()].filter((address) => !wanted.has(address));
    const refusal = await run(updateCommands(owner, timeouts, released, this.nonce));
    // A report runs a step of the core. Before the transaction, that step would use up the nonce.
    this.reportLateRenewals(now);
    if (refusal === undefined) {
      this.applied = wanted;
      this.earlyMs = Math.max(0, now + nonceMs - this.host.now());
    }
    this.reportLateRenewals(this.host.now());
    return refusal;
  }

  private reportLateRenewals(time: Millis): void {
    const closedSince = this.gated.lateRenewals(this.applied, this.earlyMs, this.closedSince, time);
    if (deepEqual(closedSince, this.closedSince)) return;
    this.closedSince = closedSince;
    this.host.reportLateRenewals(closedSince);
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
