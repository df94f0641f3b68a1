/**
 * Detects links whose local interface is down or has no carrier. Node.js omits the addresses of such interfaces from
 * `networkInterfaces()`, which is checked on every kernel network event and periodically as a fallback.
 */
import { networkInterfaces } from "node:os";
import type { NodeName } from "../../core/model/names.js";
import { NetworkMonitor } from "../system/network-monitor.js";
import type { NodeAddresses } from "./node-addresses.js";

const INTERVAL_MS = 2000;
/** `[ADDR]2: eth0    inet 198.18.0.100/24 scope ...`, but not `[ADDR]Deleted 2: ...` */
const CHANGED_ADDRESS = /^\[ADDR\]\d+: \S+ +inet6? ([0-9a-f.:]+)/;

export class CarrierWatch {
  private readonly timer: NodeJS.Timeout;
  private readonly monitor = new NetworkMonitor((line) => this.handleEvent(line));
  private addresses = [...(localAddresses() ?? [])].join();
  private downLinks: readonly number[] = [];

  /**
   * `onChange` receives the links without carrier whenever that set changes. `onNetworkChange` is called for a change
   * of any interface or address, but not for the renewal of an address's lifetime.
   */
  constructor(
    private readonly self: NodeName,
    private nodes: NodeAddresses,
    private readonly onChange: (downLinks: readonly number[]) => void,
    private readonly onNetworkChange: () => void,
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

  /** A leased address is renewed several times per second, and listing the interfaces each time is expensive. */
  private handleEvent(line: string): void {
    const address = CHANGED_ADDRESS.exec(line)?.[1];
    if (address !== undefined && this.addresses.split(",").includes(address)) return;
    this.check(line.startsWith("[LINK]"));
  }

  private check(isLinkEvent = false): void {
    const local = localAddresses();
    if (!local) return;
    const addresses = [...local].join();
    if (isLinkEvent || addresses !== this.addresses) this.onNetworkChange();
    this.addresses = addresses;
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
