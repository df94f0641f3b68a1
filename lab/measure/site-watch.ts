/**
 * Samples which sites are active, from their machines' kernels and without asking Quorate or etcd. A site is active
 * while one of its machines has the site's address, whether or not a client can reach it.
 *
 * A sample is not atomic, so a second site counts only if the first is still active afterwards.
 */
import type { Millis } from "../../src/core/model/duration.js";
import { monotonicMs } from "../common/monotonic.js";
import { recordViolation } from "../common/safety.js";
import type { Machine } from "../namespaces/machine.js";
import { holdsAddress } from "./address-watch.js";

const PERIOD_MS: Millis = 20;

export interface WatchedSite {
  readonly name: string;
  readonly address: string;
  readonly machines: readonly Machine[];
}

/** From `atMs` until the next change, exactly these sites were active. */
export interface SiteChange {
  readonly atMs: Millis;
  readonly active: readonly string[];
}

export class SiteWatch {
  /** Oldest first. */
  readonly changes: SiteChange[] = [];
  private readonly timer: NodeJS.Timeout;

  constructor(private readonly sites: readonly WatchedSite[]) {
    this.timer = setInterval(() => this.sample(), PERIOD_MS).unref();
  }

  /** Returns the sites that were active in the last sample. */
  get active(): readonly string[] {
    return this.changes.at(-1)?.active ?? [];
  }

  /** Returns the changes after which several sites were active. */
  get conflicts(): readonly SiteChange[] {
    return this.changes.filter(({ active }) => active.length > 1);
  }

  stop(): void {
    clearInterval(this.timer);
  }

  private sample(): void {
    const candidates = this.sites.filter(isActive);
    const active = (candidates.length < 2 ? candidates : candidates.filter(isActive)).map(({ name }) => name);
    if (active.join() !== this.active.join()) this.changes.push({ atMs: monotonicMs(), active });
    if (active.length > 1) recordViolation(`the sites ${active.join(" and ")} were active at once`);
  }
}

function isActive({ address, machines }: WatchedSite): boolean {
  return machines.some((machine) => holdsAddress(machine, address));
}
