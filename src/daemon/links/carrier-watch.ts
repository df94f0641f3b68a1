/**
 * Detects links whose local interface is down or has no carrier. Node.js omits the addresses of such interfaces from
 * `networkInterfaces()`, which is checked on every kernel network event and periodically as a fallback.
 */
import { networkInterfaces } from "node:os";
import type { NodeName } from "../../core/model/names.js";
import { NetworkMonitor } from "../system/network-monitor.js";
import type { NodeAddresses } from "./node-addresses.js";

const INTERVAL_MS = 2000;

export class CarrierWatch {
  private readonly timer: NodeJS.Timeout;
  private readonly monitor = new NetworkMonitor(() => this.check());
  private downLinks: readonly number[] = [];

  /** `onChange` receives the links without carrier whenever that set changes. */
  constructor(
    private readonly self: NodeName,
    private nodes: NodeAddresses,
    private readonly onChange: (downLinks: readonly number[]) => void,
  ) {
    this.timer = setInterval(() => this.check(), INTERVAL_MS).unref();
    this.monitor.open();
  }

  setNodes(nodes: NodeAddresses): void {
    this.nodes = nodes;
  }

  close(): void {
    clearInterval(this.timer);
    this.monitor.close();
  }

  private check(): void {
    const local = localAddresses();
    if (!local) return;
    const ownAddresses = this.nodes[this.self]?.addresses ?? [];
    const downLinks = ownAddresses.flatMap((address, link) => (local.has(address) ? [] : [link]));
    if (downLinks.join() === this.downLinks.join()) return;
    this.downLinks = downLinks;
    this.onChange(downLinks);
  }
}

/** Returns undefined if the query fails, for example with EMFILE. The links then keep their last state. */
function localAddresses(): ReadonlySet<string> | undefined {
  try {
    return new Set(Object.values(networkInterfaces()).flatMap((all) => all?.map(({ address }) => address) ?? []));
  } catch {
    return undefined;
  }
}
