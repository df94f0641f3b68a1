/**
 * The lease gate of one machine: kernel rules that silence a leased address at a deadline. They outlive the daemon.
 *
 * - `works`: a renewal is applied after `delayMs`, with the deadline that it asked for.
 * - `broken`: renewals fail. An address keeps its last deadline until the daemon next renews it, and is then not gated.
 * - `flushed`: the rules have been removed, so every address answers.
 */

import { GATE_MARGIN_MS } from "../../src/core/cluster/lease/timing.js";
import { deepEqual } from "../../src/core/model/deep-equal.js";
import type { Millis } from "../../src/core/model/duration.js";
import type { ResourceId } from "../../src/core/model/names.js";
import type { Clock } from "./clock.js";

export const GATE_CONDITIONS = ["works", "broken", "flushed"] as const;
export type GateCondition = (typeof GATE_CONDITIONS)[number];

export class LeaseGate {
  delayMs: Millis = 0;
  #condition: GateCondition = "works";
  #appliedAt: Millis = 0;
  /** The deadlines that the daemon has asked for, and those that are in the kernel. Both on the machine's clock. */
  readonly #requested = new Map<ResourceId, Millis>();
  readonly #closesAt = new Map<ResourceId, Millis>();
  /** The addresses whose current deadline was asked for while the gate did not work, or is that of a first lease. */
  readonly #ungated = new Set<ResourceId>();
  #inherited = new Set<ResourceId>();
  #closedSince: Readonly<Record<ResourceId, Millis>> = {};

  constructor(
    private readonly clock: Clock,
    private readonly onOpened: (resource: ResourceId) => void,
    private readonly onClosed: (resource: ResourceId) => void,
    private readonly onLateRenewals: (closedSince: Readonly<Record<ResourceId, Millis>>) => void,
  ) {}

  /** Returns the problem that the host reports to the core, or undefined if the gate works. */
  get problem(): string | undefined {
    return this.#condition === "works" ? undefined : `simulated: ${this.#condition}`;
  }

  passes(resource: ResourceId): boolean {
    return this.closesAt(resource) > this.clock.now;
  }

  /** Returns the time on the machine's clock at which the gate closes, or Infinity if the address is not gated. */
  closesAt(resource: ResourceId): Millis {
    return this.#closesAt.get(resource) ?? Number.POSITIVE_INFINITY;
  }

  /** Returns whether the address has a deadline from a working gate. A lease from before a repair keeps its length. */
  limits(resource: ResourceId): boolean {
    return this.#closesAt.has(resource) && !this.#ungated.has(resource);
  }

  setCondition(condition: GateCondition): void {
    this.#condition = condition;
    if (condition === "flushed") for (const resource of [...this.#closesAt.keys()]) this.#apply(resource, undefined);
    if (condition === "works") for (const [resource, until] of this.#requested) this.#apply(resource, until);
  }

  /**
   * Sets the time at which the address's gate closes. Without `until`, the address is no longer gated. Only an
   * extension is delayed: a start waits for its gate.
   */
  set(resource: ResourceId, until: Millis | undefined): void {
    const isExtension = until !== undefined && until > (this.#requested.get(resource) ?? Number.POSITIVE_INFINITY);
    this.#inherited.delete(resource);
    if (this.#condition === "works") this.#ungated.delete(resource);
    else this.#ungated.add(resource);
    if (until === undefined) this.#requested.delete(resource);
    else this.#requested.set(resource, until);
    // A failed attempt to close the gate does not open it.
    if (this.#condition === "broken" && until !== undefined && until <= this.clock.now) return;
    if (this.#condition !== "works") this.#apply(resource, undefined);
    else if (!isExtension || this.delayMs === 0) this.#apply(resource, until);
    else this.#applyLate(resource, until);
    this.#reportLateRenewals();
  }

  /**
   * Calls `set` for an address that is on its interface. If it has had no lease, its first one is as long as a lease
   * without a gate, and the other nodes assume that (docs/internals/safety.md).
   */
  setForActive(resource: ResourceId, until: Millis | undefined): void {
    const isFirstLease = !this.#requested.has(resource);
    this.set(resource, until);
    if (isFirstLease) this.#ungated.add(resource);
  }

  /** Marks all gates as inherited. A new daemon does not know the gates of its predecessor. */
  forgetRequests(): void {
    this.#inherited = new Set(this.#requested.keys());
  }

  /**
   * Removes the address's gate if an earlier daemon set it. The kernel releases an address soon after its lifetime has
   * ended, unless a running daemon guards it.
   */
  releaseInherited(resource: ResourceId): void {
    if (this.#inherited.has(resource)) this.set(resource, undefined);
  }

  boot(): void {
    this.#requested.clear();
    this.#closesAt.clear();
  }

  #applyLate(resource: ResourceId, until: Millis): void {
    this.#appliedAt = Math.max(this.#appliedAt, this.clock.now + this.delayMs);
    this.clock.at(this.#appliedAt, () => {
      const isCurrent = until <= (this.#requested.get(resource) ?? Number.NEGATIVE_INFINITY);
      const isLater = until + GATE_MARGIN_MS > (this.#closesAt.get(resource) ?? Number.POSITIVE_INFINITY);
      if (isCurrent && isLater && this.#condition === "works") this.#apply(resource, until);
    });
  }

  #apply(resource: ResourceId, until: Millis | undefined): void {
    const passed = this.passes(resource);
    if (until === undefined) this.#closesAt.delete(resource);
    else this.#closeAt(resource, until > this.clock.now ? until + GATE_MARGIN_MS : this.clock.now);
    if (!passed && this.passes(resource)) this.onOpened(resource);
    this.#reportLateRenewals();
  }

  #reportLateRenewals(): void {
    const late = [...this.#closesAt].filter(
      ([resource, closesAt]) => closesAt <= this.clock.now && closesAt < (this.#requested.get(resource) ?? closesAt),
    );
    const closedSince = Object.fromEntries(late);
    if (deepEqual(closedSince, this.#closedSince)) return;
    this.#closedSince = closedSince;
    this.onLateRenewals(closedSince);
  }

  #closeAt(resource: ResourceId, closesAt: Millis): void {
    this.#closesAt.set(resource, closesAt);
    this.clock.at(closesAt, () => {
      if (this.#closesAt.get(resource) !== closesAt) return;
      this.onClosed(resource);
      this.#reportLateRenewals();
    });
  }
}
