/**
 * Detects links whose local interface is down or has no carrier. Node.js omits the addresses of such interfaces from
 * `networkInterfaces()`, which is checked on every kernel network event and periodically as a fallback.
 */
import { networkInterfaces } from "node:os";
import type { NodeName } from "../../core/model/names.js";
import { NetworkMonitor } from "../network-monitor.js";
import type { Places } from "./places.js";

const INTERVAL_MS = 2000;

export class CarrierWatch {
  private readonly timer: NodeJS.Timeout;
  private readonly monitor = new NetworkMonitor(() => this.look());
  private lostOn: readonly number[] = [];

  /** `onChange` receives the links without carrier whenever that set changes. */
  constructor(
    private readonly self: NodeName,
    private places: Places,
    private readonly tell: (lostOn: readonly number[]) => void,
  ) {
    this.timer = setInterval(() => this.look(), INTERVAL_MS).unref();
    this.monitor.open();
  }

  follow(places: Places): void {
    this.places = places;
  }

  close(): void {
    clearInterval(this.timer);
    this.monitor.close();
  }

  private look(): void {
    const there = localAddresses();
    if (!there) return;
    const own = this.places[this.self]?.addresses ?? [];
    const lostOn = own.flatMap((address, link) => (there.has(address) ? [] : [link]));
    if (lostOn.join() === this.lostOn.join()) return;
    this.lostOn = lostOn;
    this.tell(lostOn);
  }
}

/** Undefined if the kernel cannot be asked, which takes a file descriptor. The links then keep their last state. */
function localAddresses(): ReadonlySet<string> | undefined {
  try {
    return new Set(Object.values(networkInterfaces()).flatMap((all) => all?.map(({ address }) => address) ?? []));
  } catch {
    return undefined;
  }
}
