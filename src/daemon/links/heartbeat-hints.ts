/** Turns unusable heartbeats into hints for the status display, at most one per second for each peer. */
import { canonicalAddress } from "../../core/model/ip-address.js";
import type { NodeName } from "../../core/model/names.js";
import type { HeartbeatHint } from "../../core/protocol/host-io.js";
import type { DropReason } from "./heartbeat-seal.js";
import type { NodeAddresses } from "./node-addresses.js";

const INTERVAL_MS = 1000;

const SETTINGS: Partial<Record<DropReason, "key" | "cluster" | "protocol">> = {
  "wrong key": "key",
  "wrong cluster name": "cluster",
  "incompatible protocol version": "protocol",
};

export type DeliverHint = (from: NodeName, hint: HeartbeatHint) => void;

export class HeartbeatHints {
  /** By address, both as configured and in the form that sockets report. */
  private owners = new Map<string, NodeName>();
  private readonly deliveredAt = new Map<NodeName, number>();

  constructor(
    nodes: NodeAddresses,
    private readonly deliver: DeliverHint,
  ) {
    this.setNodes(nodes);
  }

  setNodes(nodes: NodeAddresses): void {
    this.owners = new Map(
      Object.entries(nodes).flatMap(([node, { addresses }]) =>
        addresses.flatMap((address) => [[address, node] as const, [canonicalAddress(address), node] as const]),
      ),
    );
  }

  onAccepted(from: NodeName, link: number, address: string): void {
    if (this.ownerOf(address) !== from) this.report(from, { setting: "address", link, address });
  }

  /**
   * Reports the mismatched setting that a dropped heartbeat suggests. Datagrams from addresses outside the cluster are
   * ignored.
   */
  onRejected(reason: DropReason, address: string): void {
    const setting = SETTINGS[reason];
    const from = setting && this.ownerOf(address);
    if (setting && from) this.report(from, { setting });
  }

  ownerOf(address: string): NodeName | undefined {
    return this.owners.get(address) ?? this.owners.get(canonicalAddress(address));
  }

  private report(from: NodeName, hint: HeartbeatHint): void {
    const now = performance.now();
    if (now - (this.deliveredAt.get(from) ?? -INTERVAL_MS) < INTERVAL_MS) return;
    this.deliveredAt.set(from, now);
    this.deliver(from, hint);
  }
}
