/**
 * Sends and receives encrypted heartbeats on one link.
 *
 * Invalid datagrams are dropped, counted by reason, and logged at most once per second and source address. A failed
 * send (no route, firewall) is treated as packet loss and logged at the same rate.
 *
 * The object outlives its socket, because the nonce counter must never restart while the daemon runs.
 */

import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { isIPv6 } from "node:net";
import type { Heartbeat } from "../../core/cluster/membership/heartbeat.js";
import type { NodeName } from "../../core/model/names.js";
import { isProbe } from "../../wire/probe-datagram.js";
import type { LinkKeys } from "../config/cluster-key.js";
import { type Logger, RateLimitedLog } from "../log.js";
import { isAnnouncement } from "./announcement-seal.js";
import { FailureBudget } from "./failure-budget.js";
import type { HeartbeatReader } from "./heartbeat-reader.js";
import { type DropReason, HeartbeatOpener, HeartbeatSealer, type SealSettings } from "./heartbeat-seal.js";
import { takePort } from "./take-port.js";

/** After this many bad datagrams, only those from a peer's address and port are examined for the rest of the second. */
const MAX_DROPS_PER_SECOND = 500;

export interface Destination {
  readonly peer: NodeName;
  readonly address: string;
}

export interface Source {
  readonly address: string;
  readonly port: number;
}

/** Sees the traffic of a link that is of interest besides the heartbeats themselves. */
export interface LinkObserver {
  readonly onProbe: (datagram: Buffer) => void;
  readonly onAnnouncement: (datagram: Buffer, source: Source) => void;
  /** Returns the node that is configured with this address. */
  readonly ownerOf: (address: string) => NodeName | undefined;
  readonly onAccepted: (from: NodeName, source: Source) => void;
  readonly onRejected: (reason: DropReason, source: Source) => void;
}

export class HeartbeatLink {
  /** Dropped datagrams since the start, by reason. */
  readonly dropped = new Map<string, number>();
  /** The last source address of each peer. With NAT it can differ from the configured address. */
  private readonly sources = new Map<NodeName, Source>();
  private readonly sealer: HeartbeatSealer;
  private readonly opener: HeartbeatOpener;
  private readonly limitedLog: RateLimitedLog;
  private readonly budget = new FailureBudget(MAX_DROPS_PER_SECOND, 1000);

  constructor(
    readonly link: number,
    settings: SealSettings,
    private readonly reader: HeartbeatReader,
    private readonly logger: Logger,
    private readonly deliver: (from: NodeName, heartbeat: Heartbeat) => void,
    private readonly observer?: LinkObserver,
  ) {
    this.sealer = new HeartbeatSealer(settings, link);
    this.opener = new HeartbeatOpener(settings, link);
    this.limitedLog = new RateLimitedLog(logger);
  }

  /** Rejects if the address is in use or is not local. */
  async bind(address: string, port: number, isPeerAddress: (address: string) => boolean): Promise<Socket> {
    const socket = await takePort({ protocol: "udp", address, port }, this.logger, (each) => bindSocket(each, address));
    socket.on("message", (datagram, source) => {
      if (
        !this.budget.isExhausted ||
        this.isKnownSource(source) ||
        (source.port === port && isPeerAddress(source.address))
      )
        this.receive(datagram, source);
    });
    socket.on("error", (error) =>
      this.limitedLog.warn(
        "socket",
        { error: error.message },
        `link ${this.link}: heartbeat socket error: ${error.message}`,
      ),
    );
    return socket;
  }

  setKeys(keys: LinkKeys): void {
    this.sealer.setKeys(keys);
    this.opener.setKeys(keys);
  }

  setNodeIds(nodeIds: SealSettings["nodeIds"]): void {
    this.sealer.setNodeIds(nodeIds);
    this.opener.setNodeIds(nodeIds);
  }

  /** Seals an encoded heartbeat, and sends it to each destination. */
  send(socket: Socket, port: number, to: readonly Destination[], payload: Uint8Array): void {
    const datagram = this.sealer.seal(payload);
    for (const { peer, address } of to) {
      socket.send(datagram, port, address, (error) => {
        if (!error) return;
        const fields = { peer, link: this.link, address, error: error.message };
        const text = `cannot send a heartbeat to ${peer} over link ${this.link}: ${error.message}`;
        this.limitedLog.warn(`send ${peer}`, fields, text);
      });
    }
  }

  receive(datagram: Buffer, source: Source): void {
    if (isProbe(datagram)) {
      this.observer?.onProbe(datagram);
      return;
    }
    if (isAnnouncement(datagram)) {
      // Anyone can replay an announcement, so even a valid one counts against the budget.
      this.budget.recordFailure();
      this.observer?.onAnnouncement(datagram, source);
      return;
    }
    const opened = this.opener.open(datagram, this.observer?.ownerOf(source.address));
    if (!opened.ok) {
      this.observer?.onRejected(opened.reason, source);
      this.drop(source, opened.reason);
      return;
    }
    const { from, incarnation, payload } = opened;
    this.sources.set(from, source);
    this.observer?.onAccepted(from, source);
    const heartbeat = this.reader.read(from, payload);
    if (!heartbeat.ok) this.drop(source, `undecodable heartbeat from ${from}`, heartbeat.reason);
    else if (heartbeat.value.incarnation !== incarnation)
      this.drop(source, `inconsistent incarnation in a heartbeat from ${from}`);
    else this.deliver(from, heartbeat.value);
  }

  private isKnownSource({ address, port }: Source): boolean {
    for (const peerSource of this.sources.values())
      if (peerSource.port === port && peerSource.address === address) return true;
    return false;
  }

  private drop(source: Source, reason: string, detail?: string): void {
    this.budget.recordFailure();
    const dropped = (this.dropped.get(reason) ?? 0) + 1;
    this.dropped.set(reason, dropped);
    const fields = { link: this.link, address: source.address, port: source.port, dropped, detail };
    this.limitedLog.warn(`${reason} ${source.address}`, fields, `dropped a datagram from ${source.address}: ${reason}`);
  }
}

async function bindSocket(port: number, address: string): Promise<Socket> {
  const family = isIPv6(address) ? 6 : 4;
  // Peers are configured by IP address, so bypass the resolver.
  const socket = createSocket({ type: `udp${family}`, lookup: (ip, _, callback) => callback(null, ip, family) });
  const listening = once(socket, "listening");
  socket.bind({ port, address, exclusive: true });
  await listening.catch((error) => {
    socket.close();
    throw error;
  });
  return socket;
}
