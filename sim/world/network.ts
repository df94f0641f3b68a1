/**
 * The simulated network: datagrams that can be lost, duplicated and reordered, and ordered sessions (TCP connections).
 *
 * Two nodes are joined by one or more links, numbered from 0. Each direction of each link has its own faults. A session
 * uses the link that the dialing node prefers, and needs both directions. While that link is cut, the session waits
 * until the link is repaired or the core changes the route. A lost segment stalls its direction of the session until a
 * retransmission arrives, with the exponential backoff of RFC 6298.
 *
 * A session ends with either of its daemons. After a kill, a random prefix of the messages in flight still arrives.
 * After a clean exit, all of them arrive, as with a closed socket.
 */
import { deepEqual } from "../../src/core/model/deep-equal.js";
import type { Millis } from "../../src/core/model/duration.js";
import { compareNames, type NodeName } from "../../src/core/model/names.js";
import type { EventQueue } from "../event-queue.js";
import type { Random } from "../random.js";

export const TCP_CONDITIONS = ["open", "drop", "reset", "mtu"] as const;
export type TcpCondition = (typeof TCP_CONDITIONS)[number];
export const LOSS_SCOPES = ["all", "udp", "tcp"] as const;

/** One direction of one link between two nodes. */
export interface Link {
  cut: boolean;
  /** Faults that spare heartbeats. `mtu` drops large packets, which include every hello and keepalive. */
  tcp: TcpCondition;
  /** An MTU black hole that spares hellos and keepalives: a session stalls at its first large message. */
  dropsLargeMessages: boolean;
  /** Added to `delayMs` for messages, as behind a queue that heartbeats bypass. */
  messageDelayMs: Millis;
  /** 0 to 1. */
  loss: number;
  /** The packets that `loss` applies to. */
  lossAffects: (typeof LOSS_SCOPES)[number];
  /** 0 to 1. */
  duplication: number;
  delayMs: Millis;
  /** Each datagram is delayed by a further random time up to this, which reorders datagrams. */
  jitterMs: Millis;
}

/** A daemon, as the network sees it. */
export interface Endpoint {
  readonly node: NodeName;
  readonly lifecycle: "running" | "exited" | "killed";
  /** Returns the links that the session with a peer may use, best first. */
  route(peer: NodeName): readonly number[];
}

interface InFlightMessage {
  readonly readyAt: Millis;
  readonly deliver: () => void;
  readonly isLarge: boolean;
}

/** The messages in flight from one daemon to another. */
interface Session {
  readonly from: Endpoint;
  readonly to: Endpoint;
  readonly inFlight: InFlightMessage[];
  /** Delivers the close of the connection after the last message, if the sender was killed. */
  hangUp?: () => void;
  scheduled: boolean;
  delivered: number;
}

/** One direction of the connection between two daemons. */
interface Stream {
  keepalives: number;
  /** When the last keepalive arrived. */
  keepaliveAt: Millis;
  /** Since when TCP has not worked on the preferred link. */
  brokenSince?: Millis;
  /** A segment was lost, and everything behind it waits for its retransmission. */
  isStalled: boolean;
}

/** The daemon replaces a silent connection after this many token timeouts. */
const RECONNECT_TOKENS = 3;

/** The length of a message as JSON from which it counts as large. */
const LARGE_MESSAGE = 1000;

/** Linux's minimum retransmission timeout. */
const RETRANSMISSION_MS = 200;
/** The retransmission timeout of a connection that is being opened. */
const HANDSHAKE_RETRANSMISSION_MS = 1000;
const HEALTHY: Link = {
  cut: false,
  tcp: "open",
  dropsLargeMessages: false,
  messageDelayMs: 0,
  loss: 0,
  lossAffects: "all",
  duplication: 0,
  delayMs: 0.25,
  jitterMs: 0.25,
};

export class Network {
  /** Indexed by sender, receiver and link number. */
  readonly #links: ReadonlyMap<NodeName, ReadonlyMap<NodeName, readonly Link[]>>;
  readonly #sessions = new Map<Endpoint, Map<Endpoint, Session>>();
  readonly #streams = new WeakMap<Endpoint, WeakMap<Endpoint, Stream>>();

  /** The keepalive interval of the nodes whose token has changed. */
  readonly keepaliveMs = new Map<NodeName, Millis>();

  constructor(
    private readonly queue: EventQueue,
    private readonly random: Random,
    nodes: readonly NodeName[],
    readonly linkCount = 1,
    private readonly tokenMs: Millis = 1000,
  ) {
    const links = () => Array.from({ length: linkCount }, () => ({ ...HEALTHY }));
    const others = (from: NodeName) => nodes.filter((to) => to !== from);
    this.#links = new Map(nodes.map((from) => [from, new Map(others(from).map((to) => [to, links()]))]));
  }

  /** Returns all links in one direction between two nodes. */
  links(from: NodeName, to: NodeName): readonly Link[] {
    const links = this.#links.get(from)?.get(to);
    if (!links) throw new RangeError(`no link from ${from} to ${to}`);
    return links;
  }

  /** Returns whether no link between the two nodes has a fault, in either direction. */
  isSound(a: NodeName, b: NodeName): boolean {
    return [...this.links(a, b), ...this.links(b, a)].every((link) => deepEqual(link, HEALTHY));
  }

  link(from: NodeName, to: NodeName, number = 0): Link {
    const link = this.links(from, to)[number];
    if (!link) throw new RangeError(`no link ${number} from ${from} to ${to}: there are 0 to ${this.linkCount - 1}`);
    return link;
  }

  /** Returns both directions of one link between the node and every peer. */
  interfaceLinks(node: NodeName, number: number): readonly Link[] {
    const others = [...(this.#links.get(node)?.keys() ?? [])];
    return others.flatMap((other) => [this.link(node, other, number), this.link(other, node, number)]);
  }

  /** Cuts every link between two nodes of different groups, both ways, and no other. */
  partition(groups: readonly (readonly NodeName[])[]): void {
    const groupByNode = new Map(groups.flatMap((group, index) => group.map((node) => [node, index] as const)));
    for (const [from, peers] of this.#links) {
      for (const [to, links] of peers) {
        for (const link of links) link.cut = groupByNode.get(from) !== groupByNode.get(to);
      }
    }
    this.resume();
  }

  /** Repairs all links. */
  heal(): void {
    this.reset();
    this.resume();
  }

  /**
   * Repairs all links like `heal`, but leaves the sessions waiting. The caller applies new faults and then calls
   * `resume`.
   */
  reset(): void {
    for (const peers of this.#links.values()) {
      for (const links of peers.values()) for (const link of links) Object.assign(link, HEALTHY);
    }
  }

  /** Resumes the waiting sessions. Must be called after a link is repaired or a route changes. */
  resume(): void {
    for (const sessions of this.#sessions.values()) {
      for (const session of sessions.values()) this.#scheduleNext(session);
    }
  }

  datagram(from: NodeName, to: NodeName, number: number, deliver: () => void, random = this.random): void {
    const link = this.link(from, to, number);
    if (link.cut || (random.chance(link.loss) && link.lossAffects !== "tcp")) return;
    this.queue.after(this.#transitTime(link, random), deliver);
    if (random.chance(link.duplication)) this.queue.after(this.#transitTime(link, random), deliver);
  }

  /**
   * Returns the number of keepalives received: one per token timeout while the connection works. Computed on demand.
   */
  keepalives(from: Endpoint, to: Endpoint): number {
    const stream = this.#stream(from, to);
    const isDue = this.queue.now >= stream.keepaliveAt + this.#keepaliveInterval(from);
    const number = this.#sessionLink(from, to);
    if (number === undefined || !isDue || this.#isInBlackHole(from, to, Infinity)) return stream.keepalives;
    stream.keepaliveAt = this.queue.now;
    this.#sendSegment(from, to, this.link(from.node, to.node, number));
    return stream.isStalled ? stream.keepalives : ++stream.keepalives;
  }

  /** Returns the number of the oldest message that is in flight, if there is one. */
  undelivered(from: Endpoint, to: Endpoint): number | undefined {
    const session = this.#sessions.get(from)?.get(to);
    return session?.inFlight.length ? session.delivered + 1 : undefined;
  }

  /** Stalls the stream if the link loses the segment. */
  #sendSegment(from: Endpoint, to: Endpoint, link: Link, random = this.random): void {
    if (!random.chance(link.loss) || link.lossAffects === "udp") return;
    const stream = this.#stream(from, to);
    if (stream.isStalled) return;
    stream.isStalled = true;
    this.#retransmit(from, to, RETRANSMISSION_MS, this.queue.now + RECONNECT_TOKENS * this.#keepaliveInterval(to));
  }

  /**
   * Retransmits a lost segment with exponential backoff, until the stream can resume. From `reconnectAt` on, the
   * daemons open a new connection, which needs a packet in each direction.
   */
  #retransmit(from: Endpoint, to: Endpoint, timeoutMs: Millis, reconnectAt: Millis): void {
    const untilReconnectMs = reconnectAt - this.queue.now;
    this.queue.after(untilReconnectMs > 0 ? Math.min(timeoutMs, untilReconnectMs) : HANDSHAKE_RETRANSMISSION_MS, () => {
      if (from.lifecycle !== "running" || to.lifecycle !== "running") return;
      const number = this.#sessionLink(from, to) ?? 0;
      const isLost = (sender: Endpoint, receiver: Endpoint) =>
        this.random.chance(this.link(sender.node, receiver.node, number).loss);
      if (isLost(from, to) || (this.queue.now >= reconnectAt && isLost(to, from))) {
        this.#retransmit(from, to, 2 * timeoutMs, reconnectAt);
        return;
      }
      const stream = this.#stream(from, to);
      stream.isStalled = false;
      if (this.#sessionLink(from, to) !== undefined) stream.keepalives++;
      this.resume();
    });
  }

  #keepaliveInterval({ node }: Endpoint): Millis {
    return this.keepaliveMs.get(node) ?? this.tokenMs;
  }

  #stream(from: Endpoint, to: Endpoint): Stream {
    const existing = this.#streams.get(from)?.get(to);
    if (existing) return existing;
    const stream: Stream = { keepalives: 0, keepaliveAt: Number.NEGATIVE_INFINITY, isStalled: false };
    this.#streams.set(from, (this.#streams.get(from) ?? new WeakMap()).set(to, stream));
    return stream;
  }

  /**
   * Sends a message, which arrives in order and at most once. `deliver` is called only while the receiver still runs.
   */
  message(from: Endpoint, to: Endpoint, deliver: () => void, content?: unknown, random = this.random): void {
    if (to.lifecycle !== "running") return;
    const isLarge = this.link(from.node, to.node).dropsLargeMessages && JSON.stringify(content).length > LARGE_MESSAGE;
    this.#enqueue(this.#session(from, to), deliver, isLarge, random);
  }

  /**
   * Closes the connections of a killed daemon, as the kernel does. Each reachable peer is notified after the messages
   * already in flight. Must be called before `end`.
   */
  hangUp<Peer extends Endpoint>(endpoint: Endpoint, peers: readonly Peer[], notify: (peer: Peer) => void): void {
    for (const peer of peers) this.#session(endpoint, peer).hangUp = () => notify(peer);
  }

  /** Ends the sessions of a daemon that has just exited or was killed. */
  end(endpoint: Endpoint): void {
    for (const [from, sessions] of this.#sessions) {
      for (const [to, session] of sessions) {
        if (from === endpoint) this.#flushAfterExit(session);
        if (to === endpoint) session.inFlight.length = 0;
      }
      sessions.delete(endpoint);
    }
    this.#sessions.delete(endpoint);
  }

  /** Delivers a dead daemon's messages: all of them after a clean exit, a random prefix after a kill. */
  #flushAfterExit(session: Session): void {
    if (this.#isBlocked(session)) {
      session.inFlight.length = 0;
      return;
    }
    if (session.from.lifecycle === "killed") session.inFlight.length = this.random.integer(session.inFlight.length + 1);
    if (session.hangUp) this.#enqueue(session, session.hangUp);
  }

  #enqueue(session: Session, deliver: () => void, isLarge = false, random = this.random): void {
    const { from, to } = session;
    const link = this.link(from.node, to.node, this.#sessionLink(from, to) ?? 0);
    this.#sendSegment(from, to, link, random);
    session.inFlight.push({
      readyAt: this.queue.now + this.#transitTime(link, random) + link.messageDelayMs,
      deliver,
      isLarge,
    });
    this.#scheduleNext(session);
  }

  #session(from: Endpoint, to: Endpoint): Session {
    const existing = this.#sessions.get(from)?.get(to);
    if (existing) return existing;
    const session: Session = { from, to, inFlight: [], scheduled: false, delivered: 0 };
    const sessions = this.#sessions.get(from) ?? new Map<Endpoint, Session>();
    this.#sessions.set(from, sessions.set(to, session));
    return session;
  }

  #scheduleNext(session: Session): void {
    const head = session.inFlight[0];
    if (!head || session.scheduled || this.#isBlocked(session)) return;
    session.scheduled = true;
    this.queue.at(head.readyAt, () => this.#arrive(session));
  }

  #arrive(session: Session): void {
    session.scheduled = false;
    if (session.to.lifecycle !== "running" || this.#isBlocked(session)) return;
    session.delivered++;
    session.inFlight.shift()?.deliver();
    this.#scheduleNext(session);
  }

  #isBlocked({ from, to }: Session): boolean {
    return (
      this.#sessionLink(from, to) === undefined || this.#stream(from, to).isStalled || this.#isInBlackHole(from, to, 1)
    );
  }

  /** Returns whether one of the first `count` messages in flight cannot pass. */
  #isInBlackHole(from: Endpoint, to: Endpoint, count: number): boolean {
    if (!this.link(from.node, to.node).dropsLargeMessages) return false;
    return this.#session(from, to)
      .inFlight.slice(0, count)
      .some(({ isLarge }) => isLarge);
  }

  /**
   * Returns the link that a session uses: the preferred link of the dialer (the node whose name sorts first), or none
   * while that link is cut. If only TCP fails on it, the dialer tries the other links.
   */
  #sessionLink(from: Endpoint, to: Endpoint): number | undefined {
    const route = compareNames(from.node, to.node) < 0 ? from.route(to.node) : to.route(from.node);
    const best = route[0] ?? 0;
    const outbound = this.link(from.node, to.node, best);
    const inbound = this.link(to.node, from.node, best);
    if (outbound.cut || inbound.cut) return undefined;
    const stream = this.#stream(from, to);
    if (outbound.tcp === "open" && inbound.tcp === "open") {
      stream.brokenSince = undefined;
      return best;
    }
    const works = (number: number) =>
      [this.link(from.node, to.node, number), this.link(to.node, from.node, number)].every(
        ({ cut, tcp }) => !cut && tcp === "open",
      );
    if (outbound.tcp === "reset" || inbound.tcp === "reset" || this.#hasTimedOut(stream, to)) return route.find(works);
    // An established connection still works if only the return path drops large packets: TCP's ACKs are small.
    return outbound.tcp === "open" && inbound.tcp === "mtu" && stream.keepalives > 0 ? best : undefined;
  }

  #hasTimedOut(stream: Stream, receiver: Endpoint): boolean {
    const timeoutMs = RECONNECT_TOKENS * this.#keepaliveInterval(receiver);
    if (stream.brokenSince === undefined) {
      stream.brokenSince = this.queue.now;
      this.queue.after(timeoutMs, () => this.resume());
    }
    return this.queue.now >= stream.brokenSince + timeoutMs;
  }

  #transitTime(link: Link, random = this.random): Millis {
    return link.delayMs + random.between(0, link.jitterMs);
  }
}
