/**
 * Reliable messaging between daemons over TLS. Each pair has one connection over the best link (passive mode), or one
 * over every working link (active mode).
 *
 * The node whose name sorts first dials, so connections never race. The core chooses the link (`route`). After a failed
 * dial the next link is tried immediately. Once all have failed, dialling resumes after a random 50 to 500 ms, or as
 * soon as a heartbeat arrives (`onHeartbeat`). Messages stay in the session until they are acknowledged. When another
 * link takes over, unacknowledged messages are resent and the receiver discards duplicates.
 *
 * Nothing here blocks. `send` writes to bounded per-peer buffers, so a slow peer or a dead link does not affect others.
 */

import { connect, type TLSSocket } from "node:tls";
import { compareNames, type NodeName } from "../../core/model/names.js";
import { publicText } from "../../core/model/public-text.js";
import type { ConnectionSample } from "../../core/protocol/host-io.js";
import type { PeerMessage } from "../../core/protocol/peer-messages.js";
import { checkProtocolVersion, type PeerHello, PROTOCOL } from "../../wire/frames.js";
import { peerMessageCodec } from "../../wire/message-codecs.js";
import { JOINING_NODE_NAME, type PskIdentity } from "../../wire/psk.js";
import type { LinkKeys } from "../config/cluster-key.js";
import { type Logger, RateLimitedLog } from "../log.js";
import { Bindings } from "./binding.js";
import type { NodeAddresses } from "./node-addresses.js";
import { type ConnectionEvents, PeerConnection } from "./peer-connection.js";
import { PeerSession, RESUME_ERRORS, type ResumeError } from "./peer-session.js";
import { PROBE_ANSWER, PROBE_NAME } from "./probe.js";
import { type ListenerHost, PskListener } from "./psk-listener.js";
import { acceptedMessageKeys, clientKeyId, clientOptions, type PskSettings } from "./tls-psk.js";

const CONNECT_TIMEOUT_MS = 1000;
/** The TLS handshake timeout if there is only one link. Generous, because either side may be short of CPU. */
const HANDSHAKE_TIMEOUT_MS = 5000;
/** The shortest connect timeout, used when there is another link to try. */
const MIN_CONNECT_TIMEOUT_MS = 100;
const REDIAL_MIN_MS = 50;
const REDIAL_MAX_MS = 500;
/** How often the preferred link is retried while connected over another one. */
const FAILBACK_INTERVAL_MS = 5000;
/** A dial that has been pending this long when a heartbeat arrives was probably lost, and is restarted. */
const STALE_DIAL_MS = 200;

type LinkMode = "passive" | "active";

export interface PeerLinksSettings extends PskSettings {
  readonly incarnation: number;
  readonly tokenMs: number;
  readonly port: number;
  readonly mode: LinkMode;
  readonly nodes: NodeAddresses;
  /** Handles machines that connect with a join token. If absent, they are rejected. */
  readonly joinServer?: ListenerHost;
  /** The send buffer limit per peer. Overridden by tests. */
  readonly sessionBytes?: number;
}

export type DeliverMessage = (from: NodeName, incarnation: number, message: PeerMessage) => void;

/** The peer closed its last connection without a goodbye, which indicates that its daemon has died. */
export type OnPeerExit = (peer: NodeName, incarnation: number) => void;

interface Dial {
  readonly keyId: string;
  readonly link: number;
  readonly socket: TLSSocket;
  readonly startedAt: number;
  /** Set once the TLS handshake is complete. */
  connection?: PeerConnection;
}

interface Peer {
  readonly name: NodeName;
  readonly session: PeerSession;
  /** Best link first. */
  route: readonly number[];
  /** Connections that have completed the hello, by link, newest last. */
  readonly connections: Map<number, PeerConnection>;
  readonly dials: Map<number, Dial>;
  /** Dials that failed since the last connection or change of the route. */
  failures: number;
  redialTimer?: NodeJS.Timeout;
}

/** Metadata of a connection. `peer` and `incarnation` are set by the hello. */
interface ConnectionInfo {
  /** The id of the key that was used in the TLS handshake. */
  readonly keyId: string;
  readonly link: number;
  /** For a dialled connection: the stream number in our hello, sent before the peer's incarnation was known. */
  readonly announcedStream?: number;
  peer?: Peer;
  incarnation?: number;
  resumeError?: ResumeError;
}

export class PeerLinks {
  private readonly peers = new Map<NodeName, Peer>();
  /** Kept for removed nodes too: if one is added back without restarting its daemon, its numbering continues. */
  private readonly sessions = new Map<NodeName, PeerSession>();
  private nodes: NodeAddresses;
  private listeners: Bindings<PskListener> | undefined;
  private acceptedKeys: ReadonlyMap<string, Buffer>;
  private readonly limitedLog: RateLimitedLog;
  private readonly connectionInfo = new Map<PeerConnection, ConnectionInfo>();
  private ticker: NodeJS.Timeout;
  private keepaliveMs: number;
  private closed = false;

  private constructor(
    private settings: PeerLinksSettings,
    private readonly logger: Logger,
    private readonly deliver: DeliverMessage,
    private readonly onPeerExit: OnPeerExit,
  ) {
    this.limitedLog = new RateLimitedLog(logger);
    this.nodes = settings.nodes;
    this.acceptedKeys = acceptedMessageKeys(settings);
    this.keepaliveMs = settings.tokenMs;
    this.ticker = setInterval(() => this.tick(), settings.tokenMs);
  }

  /** Rejects if one of this node's addresses is in use, or if none of them is local. */
  static async open(
    settings: PeerLinksSettings,
    logger: Logger,
    deliver: DeliverMessage,
    onPeerExit: OnPeerExit,
  ): Promise<PeerLinks> {
    const links = new PeerLinks(settings, logger, deliver, onPeerExit);
    try {
      await links.listen();
    } catch (error) {
      await links.close();
      throw error;
    }
    links.addNewPeers();
    return links;
  }

  send(to: readonly NodeName[], message: PeerMessage): void {
    if (this.closed) return;
    const bytes = peerMessageCodec.encode(message);
    for (const name of to) {
      const peer = this.peers.get(name);
      if (peer) this.enqueue(peer, bytes);
    }
  }

  /** Sets the links to a peer, best first. Passive mode uses the first, active mode all of them. */
  route(name: NodeName, links: readonly number[]): void {
    const peer = this.peers.get(name);
    if (!peer || this.closed) return;
    peer.route = links;
    peer.failures = 0;
    this.updateDials(peer);
  }

  /** Detects a restarted peer, and dials if there is no connection. Call it for each authenticated heartbeat. */
  onHeartbeat(name: NodeName, incarnation: number): void {
    const peer = this.peers.get(name);
    if (!peer || this.closed) return;
    if (peer.session.observeIncarnation(incarnation)) this.disconnect(peer, "the peer has restarted");
    if (peer.connections.size > 0) return;
    const dials = [...peer.dials.values()];
    if (dials.some((dial) => !isStale(dial))) return;
    if (dials.length > 0) peer.failures += 1;
    this.abortDials(peer, dials);
    this.updateDials(peer);
  }

  /**
   * Returns the statistics from which the core determines whether the peer's messages arrive, or undefined for an
   * unknown peer.
   */
  sample(name: NodeName): ConnectionSample | undefined {
    const peer = this.peers.get(name);
    if (!peer) return undefined;
    const isTcpConnected =
      peer.connections.size === 0 && [...peer.dials.values()].some(({ socket }) => !socket.connecting);
    const symptom = isTcpConnected
      ? "connects and then stalls; check the MTU"
      : "does not answer; check the firewall, the MTU and packet loss";
    return {
      receivedBytes: peer.session.receivedBytes + peer.session.partialBytes,
      undelivered: peer.session.outgoing.after(0)?.number,
      diagnosis: publicText`TCP port ${this.settings.port} ${symptom}`,
    };
  }

  /** Listens on an address before the link uses it. See `Bindings.prepare`. */
  async prepare(address: string, link: number): Promise<void> {
    await this.listeners?.prepare(address, link);
  }

  /** Applies a new list of nodes and addresses. */
  setNodes(nodes: NodeAddresses): void {
    const oldNodes = this.nodes;
    this.nodes = nodes;
    const ownAddresses = nodes[this.settings.self]?.addresses;
    if (ownAddresses) this.listeners?.setAddresses(ownAddresses);
    for (const peer of this.peers.values()) {
      if (!Object.hasOwn(nodes, peer.name)) this.removePeer(peer);
      else this.updateAddresses(peer, oldNodes);
    }
    this.addNewPeers();
  }

  /** Closes the connections whose key is no longer accepted. Their sessions continue on new connections. */
  setKeys({ clusterKey, alternateKey }: LinkKeys): void {
    this.settings = { ...this.settings, clusterKey, alternateKey };
    this.acceptedKeys = acceptedMessageKeys(this.settings);
    for (const [connection, { keyId }] of this.connectionInfo)
      if (!this.acceptedKeys.has(keyId)) connection.refuse("the cluster key was rotated");
    for (const peer of this.peers.values()) {
      for (const dial of peer.dials.values()) {
        if (this.acceptedKeys.has(dial.keyId)) continue;
        if (dial.connection) peer.dials.delete(dial.link);
        else this.abortDials(peer, [dial]);
      }
      this.updateDials(peer);
    }
  }

  /** Waits briefly for pending messages to be sent. */
  async close(): Promise<void> {
    if (this.closed) return;
    this.closed = true;
    clearInterval(this.ticker);
    this.listeners?.close();
    for (const peer of this.peers.values()) {
      clearTimeout(peer.redialTimer);
      for (const dial of peer.dials.values()) if (!dial.connection) dial.socket.destroy();
    }
    await Promise.all([...this.connectionInfo.keys()].map((connection) => connection.finish()));
  }

  private enqueue(peer: Peer, bytes: Uint8Array): void {
    if (peer.session.outgoing.push(bytes)) {
      for (const connection of this.sendingConnections(peer)) connection.sendPending();
      return;
    }
    this.limitedLog.warn(
      `overflow ${peer.name}`,
      { peer: peer.name },
      `${peer.name} is not acknowledging messages: dropped its full send buffer`,
    );
    this.disconnect(peer, "send buffer full");
  }

  /**
   * Returns the connections to send on. In passive mode this is the newest confirmed one, which is the dialer's choice.
   */
  private sendingConnections(peer: Peer): readonly PeerConnection[] {
    const connections = [...peer.connections.values()];
    if (this.settings.mode === "active") return connections;
    const confirmed = connections.filter((connection) => connection.isConfirmed);
    return (confirmed.length > 0 ? confirmed : connections).slice(-1);
  }

  /** Follows a change of the token. Sends a keepalive at once, because the peers may have changed it already. */
  setKeepaliveInterval(intervalMs: number): void {
    if (this.closed || intervalMs === this.keepaliveMs) return;
    this.keepaliveMs = intervalMs;
    clearInterval(this.ticker);
    this.ticker = setInterval(() => this.tick(), intervalMs);
    this.tick();
  }

  private tick(): void {
    for (const connection of this.connectionInfo.keys()) connection.tick();
  }

  // Nodes and addresses

  private addNewPeers(): void {
    const { self, incarnation, sessionBytes } = this.settings;
    for (const [name, { addresses }] of Object.entries(this.nodes)) {
      if (name === self || this.peers.has(name)) continue;
      const peer: Peer = {
        name,
        session: this.sessions.get(name) ?? new PeerSession(incarnation, sessionBytes),
        route: addresses.map((_, link) => link),
        connections: new Map(),
        dials: new Map(),
        failures: 0,
      };
      this.peers.set(name, peer);
      this.sessions.set(name, peer.session);
      this.updateDials(peer);
    }
  }

  private removePeer(peer: Peer): void {
    this.peers.delete(peer.name);
    peer.session.outgoing.restart();
    clearTimeout(peer.redialTimer);
    this.abortDials(
      peer,
      [...peer.dials.values()].filter((dial) => !dial.connection),
    );
    for (const connection of peer.connections.values()) connection.refuse(`${peer.name} is no longer in the node list`);
  }

  private updateAddresses(peer: Peer, oldNodes: NodeAddresses): void {
    const { self } = this.settings;
    const ownAddresses = this.nodes[self]?.addresses;
    const peerAddresses = this.nodes[peer.name]?.addresses ?? [];
    const oldOwnAddresses = oldNodes[self]?.addresses;
    const oldPeerAddresses = oldNodes[peer.name]?.addresses ?? [];
    const linkCount = Math.max(peerAddresses.length, oldPeerAddresses.length);
    for (let link = 0; link < linkCount; link++) {
      if (peerAddresses[link] === oldPeerAddresses[link] && ownAddresses?.[link] === oldOwnAddresses?.[link]) continue;
      peer.connections.get(link)?.close("the link's address has changed");
      const dial = peer.dials.get(link);
      if (dial) this.abortDials(peer, [dial]);
    }
    if (peerAddresses.length !== oldPeerAddresses.length) peer.route = peerAddresses.map((_, link) => link);
    this.updateDials(peer);
  }

  // Incoming connections

  private async listen(): Promise<void> {
    const { nodes, port, self } = this.settings;
    const ownAddresses = nodes[self]?.addresses ?? [];
    this.listeners = await Bindings.open(ownAddresses, "messages", this.logger, (address, link) => {
      const host: ListenerHost = {
        keyFor: (identity) => this.keyFor(identity),
        accept: (socket, identity) => {
          if (identity.name === JOINING_NODE_NAME) this.settings.joinServer?.accept(socket, identity);
          else if (identity.name === PROBE_NAME)
            socket.on("error", () => socket.destroy()).end(PROBE_ANSWER, () => socket.destroy());
          else this.accept(socket, link, identity.keyId);
        },
      };
      return PskListener.open(address, port, host, this.logger);
    });
  }

  private keyFor(identity: PskIdentity): Buffer | undefined {
    if (identity.cluster !== this.settings.cluster) return undefined;
    if (identity.name === JOINING_NODE_NAME) return this.settings.joinServer?.keyFor(identity);
    const isKnown = identity.name === PROBE_NAME || Object.hasOwn(this.nodes, identity.name);
    return isKnown ? this.acceptedKeys.get(identity.keyId) : undefined;
  }

  private accept(socket: TLSSocket, link: number, keyId: string): void {
    const connection = new PeerConnection(socket, {
      ...this.events(),
      onHello: (self, hello) => this.answerHello(self, hello),
    });
    this.connectionInfo.set(connection, { link, keyId });
  }

  private answerHello(connection: PeerConnection, hello: PeerHello): PeerSession | { readonly refused: string } {
    const peer = this.peers.get(hello.node);
    const refused = this.attachConnection(peer, connection, hello);
    if (refused !== undefined || !peer) return { refused: refused ?? "unknown" };
    connection.sendHello(this.hello(peer));
    return peer.session;
  }

  // Outgoing connections

  private isDialer(peer: Peer): boolean {
    return compareNames(this.settings.self, peer.name) < 0;
  }

  /** Dials the links that should be connected, and aborts dials on other links. */
  private updateDials(peer: Peer): void {
    if (!this.isDialer(peer) || this.closed || this.peers.get(peer.name) !== peer) return;
    clearTimeout(peer.redialTimer);
    const links = this.settings.mode === "active" ? peer.route : this.bestLink(peer);
    const dials = [...peer.dials.values()];
    const obsolete = dials.filter((dial) => !dial.connection && !links.includes(dial.link));
    this.abortDials(peer, obsolete);
    for (const link of links) if (!peer.connections.has(link) && !peer.dials.has(link)) this.dial(peer, link);
  }

  /** Returns the preferred link. While there is no connection, each failure moves on to the next link. */
  private bestLink(peer: Peer): readonly number[] {
    const link = peer.connections.size > 0 ? peer.route[0] : peer.route[peer.failures % peer.route.length];
    return link === undefined ? [] : [link];
  }

  private abortDials(peer: Peer, dials: readonly Dial[]): void {
    for (const dial of dials) {
      peer.dials.delete(dial.link);
      dial.socket.destroy();
    }
  }

  private dial(peer: Peer, link: number): void {
    const { port, self } = this.settings;
    const address = (name: NodeName) => this.nodes[name]?.addresses[link];
    const host = address(peer.name);
    const localAddress = this.listeners?.at(link)?.address ?? address(self);
    if (host === undefined || localAddress === undefined) return;
    const route = { host, port, localAddress };
    const socket = connect({ ...clientOptions(this.settings), ...route });
    socket.setNoDelay(true);
    const dial: Dial = { link, socket, keyId: clientKeyId(this.settings), startedAt: performance.now() };
    peer.dials.set(link, dial);
    let timeout = setTimeout(() => socket.destroy(new Error("connect timeout")), this.connectTimeout(peer));
    socket.once("connect", () => {
      if (peer.route.length > 1) return;
      clearTimeout(timeout);
      timeout = setTimeout(() => socket.destroy(new Error("TLS handshake timeout")), HANDSHAKE_TIMEOUT_MS);
    });
    socket.once("secureConnect", () => {
      clearTimeout(timeout);
      dial.connection = this.startDialledConnection(peer, dial);
      if (peer.route.length < 2) return;
      // A link that drops large packets completes the handshake but loses the hello.
      timeout = setTimeout(() => {
        if (peer.connections.get(link) !== dial.connection) socket.destroy(new Error("no reply to the hello"));
      }, this.connectTimeout(peer));
    });
    let reason = "closed";
    socket.on("error", (error) => {
      reason = error.message;
    });
    socket.once("close", () => {
      clearTimeout(timeout);
      if (peer.dials.get(link) === dial) this.handleDialClosed(peer, dial, reason);
    });
  }

  /**
   * Returns the timeout of a dial in milliseconds. With several links, the timeout starts at a quarter of the token
   * timeout. It doubles after each round of failed dials, in case all links are slow.
   */
  private connectTimeout(peer: Peer): number {
    const { length } = peer.route;
    if (length < 2) return CONNECT_TIMEOUT_MS;
    const initialTimeoutMs = Math.max(MIN_CONNECT_TIMEOUT_MS, this.keepaliveMs / 4);
    return Math.min(CONNECT_TIMEOUT_MS, initialTimeoutMs * 2 ** Math.floor(peer.failures / length));
  }

  private startDialledConnection(peer: Peer, { link, socket, keyId }: Dial): PeerConnection {
    const connection = new PeerConnection(socket, {
      ...this.events(),
      onHello: (self, hello) => {
        const mismatch = hello.node === peer.name ? undefined : `${peer.name} was dialled, ${hello.node} answered`;
        const refused = mismatch ?? this.attachConnection(peer, self, hello);
        return refused === undefined ? peer.session : { refused };
      },
    });
    this.connectionInfo.set(connection, { link, keyId, announcedStream: peer.session.outgoing.stream });
    connection.sendHello(this.hello(peer));
    return connection;
  }

  private handleDialClosed(peer: Peer, { link }: Dial, reason: string): void {
    peer.dials.delete(link);
    peer.failures += 1;
    this.logger.debug({ peer: peer.name, link, reason }, `no connection to ${peer.name} over link ${link}: ${reason}`);
    if (this.closed) return;
    clearTimeout(peer.redialTimer);
    peer.redialTimer = setTimeout(() => this.updateDials(peer), redialDelay(peer));
  }

  // Both directions

  private hello(peer: Peer): PeerHello {
    const { cluster, self } = this.settings;
    return { ...PROTOCOL, cluster, node: self, ...peer.session.position() };
  }

  private checkHello(hello: PeerHello, peer: Peer | undefined): string | undefined {
    if (hello.cluster !== this.settings.cluster) return `cluster name mismatch: expected ${this.settings.cluster}`;
    if (!peer) return `${hello.node} is not in the node list of ${this.settings.self}`;
    return checkProtocolVersion(hello);
  }

  /** Attaches a connection to its peer's session. Returns the reason if the hello is refused. */
  private attachConnection(peer: Peer | undefined, connection: PeerConnection, hello: PeerHello): string | undefined {
    const info = this.connectionInfo.get(connection);
    const refused = this.checkHello(hello, peer);
    if (refused !== undefined || !peer || !info) return refused ?? "unknown";
    const { streamKey } = peer.session;
    const resumeError = peer.session.resume(hello, info.announcedStream);
    // Frames of the previous streams may still be in flight and must not be mistaken for new ones.
    if (peer.session.streamKey !== streamKey) this.disconnect(peer, "the peer has restarted");
    if (resumeError !== undefined) {
      info.resumeError = resumeError;
      return RESUME_ERRORS[resumeError];
    }
    peer.connections.get(info.link)?.close("replaced by a newer connection");
    info.peer = peer;
    info.incarnation = hello.incarnation;
    peer.failures = 0;
    peer.connections.set(info.link, connection);
    const fields = { peer: peer.name, link: info.link, address: connection.remoteAddress };
    this.logger.info(fields, `connected to ${peer.name} over link ${info.link}`);
    if (this.isDialer(peer) && this.settings.mode === "passive") this.closeOthers(peer, info.link);
    return undefined;
  }

  private closeOthers(peer: Peer, link: number): void {
    for (const [other, connection] of peer.connections)
      if (other !== link) connection.close(`switched to link ${link}`);
    this.abortDials(
      peer,
      [...peer.dials.values()].filter((dial) => dial.link !== link && !dial.connection && link === peer.route[0]),
    );
    if (link === peer.route[0]) return;
    clearTimeout(peer.redialTimer);
    peer.redialTimer = setTimeout(() => this.updateDials(peer), FAILBACK_INTERVAL_MS);
  }

  private disconnect(peer: Peer, reason: string): void {
    for (const connection of peer.connections.values()) connection.close(reason);
  }

  private events(): Pick<ConnectionEvents, "onMessage" | "onClosed"> {
    return {
      onMessage: (connection, message) => this.receive(connection, message),
      onClosed: (connection, reason) => this.handleClosed(connection, reason),
    };
  }

  private receive(connection: PeerConnection, bytes: Uint8Array): void {
    const peer = this.connectionInfo.get(connection)?.peer;
    if (!peer) return;
    const message = peerMessageCodec.decode(bytes);
    if (message.ok) this.deliver(peer.name, peer.session.peerIncarnation, message.value);
    else
      this.limitedLog.warn(
        `unreadable ${peer.name}`,
        { peer: peer.name },
        `dropped an invalid message: ${message.reason}`,
      );
  }

  private handleClosed(connection: PeerConnection, reason: string): void {
    const info = this.connectionInfo.get(connection);
    this.connectionInfo.delete(connection);
    const peer = info?.peer;
    if (!info || !peer) {
      const text = `connection closed during setup: ${reason}`;
      // handleDialClosed logs the routine case.
      if (info?.resumeError !== "stream-restarted")
        this.limitedLog.warn(`lost ${connection.remoteAddress}`, { reason }, text);
      return;
    }
    if (peer.connections.get(info.link) === connection) peer.connections.delete(info.link);
    this.logger.info({ peer: peer.name, link: info.link, reason }, `connection to ${peer.name} lost: ${reason}`);
    const wasLastConnection = peer.connections.size === 0;
    if (connection.closedByPeer && wasLastConnection && !this.closed) this.onPeerExit(peer.name, info.incarnation ?? 0);
    // Continue sending on the remaining connections.
    for (const remaining of this.sendingConnections(peer)) remaining.sendPending();
  }
}

/**
 * Returns whether a dial's TCP connect has been unanswered for too long. A handshake does not count, because on a busy
 * machine it can outlast the heartbeat interval.
 */
function isStale({ socket, startedAt }: Dial): boolean {
  return socket.connecting && performance.now() - startedAt >= STALE_DIAL_MS;
}

function redialDelay({ connections, failures, route }: Peer): number {
  if (connections.size > 0) return FAILBACK_INTERVAL_MS;
  if (failures < route.length) return 0;
  return REDIAL_MIN_MS + Math.random() * (REDIAL_MAX_MS - REDIAL_MIN_MS);
}
