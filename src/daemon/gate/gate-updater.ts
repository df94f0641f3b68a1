/** Applies changes to the lease gate, repeats refused renewals, and remembers what the kernel has confirmed. */
import { deepEqual } from "../../core/model/deep-equal.js";
import type { Millis } from "../../core/model/duration.js";
import type { GateElement } from "./coverage.js";
import type { GateSession, RenewalResult } from "./gate-session.js";
import type { Closures, GateChanges, GatedAddresses, GateLease } from "./gated-addresses.js";
import { ATTEMPTS, NonceLifetimes } from "./nonce-lifetimes.js";
import { planRenewal, RELEASE, type Renewal, unconfirmed } from "./timeouts.js";

/** The frames of this many addresses take a small part of the shortest nonce. */
const KEYS_PER_NONCE = 64;

/** The lease of a key, or none to release it. */
type Change = readonly [key: string, lease?: GateLease];

export interface UpdaterHost {
  /** Returns the time on the clock that the deadlines use. */
  readonly now: () => Millis;
  readonly tokenMs: () => Millis;
  /** Called when the set of addresses changes that are silent because a renewal is late. */
  readonly reportLateRenewals: (closedSince: Closures) => void;
}

export class GateUpdater {
  readonly applied = new Map<string, Renewal>();
  private readonly nonceLifetimes = new NonceLifetimes();
  private closedSince: Closures = {};

  constructor(
    private readonly host: UpdaterHost,
    private readonly gated: GatedAddresses,
    private readonly elementOf: (key: string) => GateElement,
  ) {}

  /** Rejects if the kernel keeps refusing. Without a change, one renewal still tests the tables. */
  async apply(session: GateSession, { renewed, released }: GateChanges): Promise<Exclude<RenewalResult, "refused">> {
    const changes: readonly Change[] = [...renewed, ...released.map((key) => [key] as const)];
    let isDamaged = false;
    let refusals = 0;
    for (let done = 0; done === 0 || done < changes.length;) {
      const result = await this.attempt(session, changes.slice(done, done + KEYS_PER_NONCE), refusals);
      isDamaged ||= result === "owned-only";
      if (result !== "refused") done += KEYS_PER_NONCE;
      else if (++refusals === ATTEMPTS) throw new Error(session.sendError ?? "its frames did not arrive in time");
    }
    return isDamaged ? "owned-only" : "applied";
  }

  /** Makes all keys due for a renewal, because their tables have been loaded again. */
  distrustAll(): void {
    for (const [key, renewal] of this.applied) this.applied.set(key, unconfirmed(renewal));
  }

  reportLateRenewals(time: Millis): void {
    const closedSince = this.gated.lateRenewals(this.applied, this.closedSince, time);
    if (deepEqual(closedSince, this.closedSince)) return;
    this.closedSince = closedSince;
    this.host.reportLateRenewals(closedSince);
  }

  private async attempt(session: GateSession, changes: readonly Change[], refusals: number): Promise<RenewalResult> {
    const startedAt = this.host.now();
    const nonceMs = this.nonceLifetimes.choose(refusals, this.host.tokenMs());
    let renewals: readonly (readonly [string, Renewal | undefined])[] = [];
    let sentAt = startedAt;
    const result = await session.renew(nonceMs, (now) => {
      sentAt = now;
      // A refused attempt may have changed the elements.
      const previous = (key: string) => (refusals === 0 ? this.applied.get(key) : undefined);
      renewals = changes.map(([key, lease]) => [key, lease && planRenewal(lease, previous(key), now, nonceMs)]);
      return renewals.map(([key, renewal]) => ({ ...(renewal ?? RELEASE), element: this.elementOf(key) }));
    });
    const now = this.host.now();
    this.nonceLifetimes.record(now - startedAt);
    // A report runs a step of the core. Before the frames are sent, that step would use up the nonce.
    this.reportLateRenewals(result === "refused" ? now : sentAt);
    if (result === "refused") return result;
    for (const [key, renewal] of renewals) {
      if (renewal) this.applied.set(key, renewal);
      else this.applied.delete(key);
    }
    this.reportLateRenewals(now);
    return result;
  }
}
