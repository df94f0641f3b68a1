/** Sends each heartbeat over all links, and delivers received heartbeats with their link number. Announcements use the same sockets. */

import type { Socket } from "node:dgram";
import type { ClusterKey } from "../../core/cib/membership/credentials.js";
import type { Heartbeat } from "../../core/cluster/membership/heartbeat.js";
import type { NodeName } from "../../core/model/names.js";
import type { Endpoint, SealedAnnouncement } from "../../core/protocol/announcement.js";
import { heartbeatCodec } from "../../wire/message-codecs.js";
import type { LinkKeys } from "../config/cluster-key.js";
import type { Logger } from "../log.js";
import { AnnouncementSeal } from "./announcement-seal.js";
import { Bindings } from "./binding.js";
import { FailureBudget } from "./failure-budget.js";
import { type DeliverHint, HeartbeatHints } from "./heartbeat-hints.js";
import { HeartbeatLink, type LinkObserver } from "./heartbeat-link.js";
import { HeartbeatReader } from "./heartbeat-reader.js";
import { type NodeAddresses, nodeIdsByName } from "./node-addresses.js";
import { SourceThrottle } from "./source-throttle.js";

export interface HeartbeatLinksSettings extends LinkKeys {
  readonly cluster: string;
  readonly self: NodeName;
  readonly incarnation: number;
  readonly port: number;
  readonly nodes: NodeAddresses;
  readonly onHint?: DeliverHint;
  readonly announcements?: {
    readonly retiredKeys: () => readonly ClusterKey[];
    readonly deliver: (sealed: SealedAnnouncement, link: number, address: string) => void;
  };
}

/** Bounds the work that replayed announcements cause in the core. */
const MAX_ANNOUNCEMENTS_PER_SECOND = 500;
/** Under retired keys, this many addresses may send one announcement per interval. A daemon announces less often. */
const MAX_RETIRED_SOURCES = 8;
const RETIRED_INTERVAL_MS = 100;

export type DeliverHeartbeat = (from: NodeName, link: number, heartbeat: Heartbeat) => void;

export class HeartbeatLinks {
  /** Indexed by link number. Removed links are kept, so that their nonce counters continue if they return. */
  private readonly links: HeartbeatLink[] = [];
  private readonly reader = new HeartbeatReader();
  /** Called with each probe datagram (probe.ts). */
  readonly probeListeners = new Set<(datagram: Buffer) => void>();
  private readonly hints: HeartbeatHints;
  private readonly announcementSeal: AnnouncementSeal;
  private readonly announcementBudget = new FailureBudget(MAX_ANNOUNCEMENTS_PER_SECOND, 1000);
  private readonly retiredThrottle = new SourceThrottle(MAX_RETIRED_SOURCES, RETIRED_INTERVAL_MS);
  private nodes: NodeAddresses;
  private bindings: Bindings<Socket> | undefined;

  private constructor(
    private settings: HeartbeatLinksSettings,
    private readonly logger: Logger,
    private readonly deliver: DeliverHeartbeat,
  ) {
    this.nodes = settings.nodes;
    this.announcementSeal = new AnnouncementSeal(settings.cluster);
    this.hints = new HeartbeatHints(settings.nodes, (from, hint) => settings.onHint?.(from, hint));
  }

  /** Rejects if one of this node's addresses is in use, or if none of them is local. */
  static async open(
    settings: HeartbeatLinksSettings,
    logger: Logger,
    deliver: DeliverHeartbeat,
  ): Promise<HeartbeatLinks> {
    const heartbeatLinks = new HeartbeatLinks(settings, logger, deliver);
    const ownAddresses = settings.nodes[settings.self]?.addresses ?? [];
    heartbeatLinks.bindings = await Bindings.open(ownAddresses, "heartbeats", logger, (address, link) => {
      const isPeer = (source: string) =>
        Object.values(heartbeatLinks.nodes).some(({ addresses }) => addresses[link] === source);
      return heartbeatLinks.linkAt(link).bind(address, settings.port, isPeer);
    });
    return heartbeatLinks;
  }

  send(to: readonly NodeName[], heartbeat: Heartbeat): void {
    const payload = heartbeatCodec.encode(heartbeat);
    for (const { link } of this.links) {
      const socket = this.bindings?.at(link)?.listener;
      if (!socket) continue;
      const destinations = to.flatMap((peer) => {
        const address = this.nodes[peer]?.addresses[link];
        return address === undefined ? [] : [{ peer, address }];
      });
      this.linkAt(link).send(socket, this.settings.port, destinations, payload);
    }
  }

  announce(to: readonly Endpoint[], sealed: SealedAnnouncement): void {
    const datagram = this.announcementSeal.seal(sealed, this.settings);
    for (const { link, address } of to) this.sendProbe(link, address, datagram);
  }

  private receiveAnnouncement(datagram: Buffer, link: number, address: string): void {
    const { announcements } = this.settings;
    if (!announcements || this.announcementBudget.isExhausted) return;
    const retired = announcements.retiredKeys();
    if (this.announcementSeal.namesKey(datagram, retired) && !this.retiredThrottle.admit(address)) return;
    const sealed = this.announcementSeal.open(datagram, this.settings, retired);
    if (!sealed) return;
    this.announcementBudget.recordFailure();
    announcements.deliver(sealed, link, address);
  }

  /** Sends a probe datagram over a link. A failure to send counts as packet loss. */
  sendProbe(link: number, address: string, probe: Uint8Array): void {
    this.bindings?.at(link)?.listener?.send(probe, this.settings.port, address, () => undefined);
  }

  /**
   * Returns a socket that listens on an address before the link uses it (see `Bindings.prepare`), or undefined after
   * `close`.
   */
  async prepare(address: string, link: number): Promise<Socket | undefined> {
    return this.bindings?.prepare(address, link);
  }

  /** Applies a new list of nodes and addresses. */
  setNodes(nodes: NodeAddresses): void {
    this.nodes = nodes;
    this.hints.setNodes(nodes);
    for (const link of this.links) link.setNodeIds(nodeIdsByName(nodes));
    const ownAddresses = nodes[this.settings.self]?.addresses;
    if (ownAddresses) this.bindings?.setAddresses(ownAddresses);
  }

  setKeys({ clusterKey, alternateKey }: LinkKeys): void {
    this.settings = { ...this.settings, clusterKey, alternateKey };
    for (const link of this.links) link.setKeys(this.settings);
  }

  /** Returns the number of datagrams dropped on the link since the start, by reason. */
  dropped(link: number): ReadonlyMap<string, number> {
    return this.linkAt(link).dropped;
  }

  close(): void {
    this.bindings?.close();
    this.bindings = undefined;
  }

  private linkAt(number: number): HeartbeatLink {
    while (this.links.length <= number) {
      const link = this.links.length;
      const settings = { ...this.settings, nodeIds: nodeIdsByName(this.nodes) };
      const deliver = (from: NodeName, heartbeat: Heartbeat) => this.deliver(from, link, heartbeat);
      const observer: LinkObserver = {
        onProbe: (datagram) => {
          for (const listener of this.probeListeners) listener(datagram);
        },
        onAnnouncement: (datagram, { address }) => this.receiveAnnouncement(datagram, link, address),
        ownerOf: (address) => this.hints.ownerOf(address),
        onAccepted: (from, { address }) => this.hints.onAccepted(from, link, address),
        onRejected: (reason, { address }) => this.hints.onRejected(reason, address),
      };
      this.links.push(new HeartbeatLink(link, settings, this.reader, this.logger, deliver, observer));
    }
    return this.links[number] as HeartbeatLink;
  }
}
