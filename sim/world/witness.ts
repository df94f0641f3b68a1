/**
 * The simulated witness: a separate machine with a link to each node, which runs the production arbiter.
 *
 * Requests travel over a TCP-like connection and wait while the link is cut. After a third of the requested lease, the
 * node times out and drops the connection. Requests in flight on a dropped connection still reach the witness, unless a
 * newer connection has replaced it, but their answers are lost. A stopped process refuses connections; a machine
 * without power does not respond. A restarted process keeps only its disk state.
 */

import type { WitnessOptions } from "../../src/core/cib/membership/membership-config.js";
import { memberNames } from "../../src/core/cluster/membership/view.js";
import { type ArbiterState, createArbiter, leaseHolder, stepArbiter } from "../../src/core/cluster/witness/arbiter.js";
import type { WitnessRequest, WitnessResponse } from "../../src/core/cluster/witness/messages.js";
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import type { TraceEvent } from "../../src/core/model/trace.js";
import { formatViewId } from "../../src/core/model/view-id.js";
import type { WitnessQueryOutcome } from "../../src/core/protocol/host-io.js";
import type { EventQueue } from "../event-queue.js";
import type { Endpoint } from "./network.js";
import { transmitWitnessRequest, transmitWitnessResponse } from "./wire.js";

/** The production default. */
const LONGEST_LEASE_MS: Millis = 10_000;
const DELAY_MS: Millis = 0.5;
const CLUSTER = "sim";

/** Applies to both directions. */
export interface WitnessLink {
  cut: boolean;
  delayMs: Millis;
}

interface Connection {
  readonly node: NodeName;
  /** The number of the witness process that the connection was opened to. */
  readonly process: number;
  readonly pendingQueries: Map<number, (outcome: WitnessQueryOutcome) => void>;
  ended: boolean;
}

export class Witness {
  state: "running" | "stopped" | "powered-off" = "running";
  /** The speed of the witness's clock; 1 is exact. */
  #clockRate = 1;
  #clockSince: Millis = 0;
  #clockBase: Millis = 0;
  /** Incremented on every start. */
  #process = 1;
  /** The first process started long before the simulation. */
  #startedAt: Millis = Number.NEGATIVE_INFINITY;
  /** One independent arbiter per address and port. */
  readonly #arbiters = new Map<string, ArbiterState>();
  readonly #disk = new Map<string, Pick<ArbiterState, "oldest" | "holders">>();
  readonly #links = new Map<NodeName, WitnessLink>();
  /** Each daemon's current connection; `#accepted` has the newest one per node that the witness has seen. */
  readonly #connections = new Map<Endpoint, Connection>();
  readonly #accepted = new Map<NodeName, Connection>();
  /** The deliveries that wait at a cut link, in order. */
  readonly #waiting = new Map<NodeName, (() => void)[]>();

  constructor(
    private readonly queue: EventQueue,
    nodes: readonly NodeName[],
    private readonly trace: (event: TraceEvent) => void,
  ) {
    for (const node of nodes) this.#links.set(node, { cut: false, delayMs: DELAY_MS });
  }

  link(node: NodeName): WitnessLink {
    const link = this.#links.get(node);
    if (!link) throw new RangeError(`no node ${node}; the nodes are ${[...this.#links.keys()].join(", ")}`);
    return link;
  }

  /** Repairs the link to a node, and resumes the waiting deliveries. */
  repairLink(node: NodeName): void {
    this.link(node).cut = false;
    const waiting = this.#waiting.get(node) ?? [];
    this.#waiting.delete(node);
    for (const deliver of waiting) this.#transmit(node, deliver);
  }

  /** Stops the witness. With `silently`, the machine loses power and closes no connections. */
  stop(silently: boolean): void {
    if (this.state === "powered-off") return;
    this.state = silently ? "powered-off" : "stopped";
    this.#arbiters.clear();
    this.#accepted.clear();
    if (silently) return;
    for (const connection of this.#connections.values()) {
      this.#transmit(connection.node, () => this.#end(connection, "the other side closed the connection"));
    }
  }

  start(): void {
    if (this.state === "running") return;
    this.state = "running";
    this.#process++;
    this.#startedAt = this.#clock();
  }

  set clockRate(rate: number) {
    this.#clockBase = this.#clock();
    this.#clockSince = this.queue.now;
    this.#clockRate = rate;
  }

  /** Ends all faults of the witness. */
  heal(): void {
    this.start();
    this.clockRate = 1;
    this.repairLinks();
  }

  repairLinks(): void {
    for (const [node, link] of this.#links) {
      link.delayMs = DELAY_MS;
      if (link.cut) this.repairLink(node);
    }
  }

  /** Returns one line per arbiter that has received a request: the view that holds its votes. */
  describe(): readonly string[] {
    if (this.state !== "running") return [this.state === "stopped" ? "not running" : "powered off"];
    return [...this.#arbiters].map(([address, arbiter]) => {
      const view = leaseHolder(arbiter, CLUSTER, this.#clock());
      return `${address} granted=${view ? `${formatViewId(view.id)} members=${memberNames(view)}` : "none"}`;
    });
  }

  query(
    daemon: Endpoint,
    { address, port }: WitnessOptions,
    query: WitnessRequest,
    onOutcome: (outcome: WitnessQueryOutcome) => void,
  ): void {
    const connection = this.#connectionOf(daemon);
    connection.pendingQueries.set(query.number, onOutcome);
    this.queue.after(query.leaseMs / 3, () => {
      if (connection.pendingQueries.has(query.number)) this.#timeOut(connection, query);
    });
    this.#transmit(connection.node, () =>
      this.#arrive(connection, `${address}:${port}`, transmitWitnessRequest(query)),
    );
  }

  /** Drops the connection of a daemon that has exited. The witness notices only if the machine still has power. */
  hangUp(daemon: Endpoint, withPower: boolean): void {
    const connection = this.#connections.get(daemon);
    if (!connection) return;
    this.#connections.delete(daemon);
    connection.ended = true;
    if (withPower) this.#transmit(connection.node, () => this.#closed(connection));
  }

  #clock(): Millis {
    return this.#clockBase + (this.queue.now - this.#clockSince) * this.#clockRate;
  }

  #connectionOf(daemon: Endpoint): Connection {
    const existing = this.#connections.get(daemon);
    if (existing && !existing.ended) return existing;
    const connection = { node: daemon.node, process: this.#process, pendingQueries: new Map(), ended: false };
    this.#connections.set(daemon, connection);
    return connection;
  }

  #transmit(node: NodeName, deliver: () => void): void {
    this.queue.after(this.link(node).delayMs, () => {
      if (!this.link(node).cut) deliver();
      else this.#waiting.set(node, [...(this.#waiting.get(node) ?? []), deliver]);
    });
  }

  #arrive(connection: Connection, address: string, query: WitnessRequest): void {
    if (this.state === "powered-off") return;
    if (this.state === "stopped" || connection.process !== this.#process) {
      this.#transmit(connection.node, () => this.#end(connection, "connection refused"));
      return;
    }
    const accepted = this.#accepted.get(connection.node);
    if (accepted !== connection && connection.ended) return;
    this.#accepted.set(connection.node, connection);
    const input = { kind: "request", cluster: CLUSTER, node: connection.node, request: query } as const;
    const stored = this.#disk.get(address);
    const arbiter =
      this.#arbiters.get(address) ??
      createArbiter(LONGEST_LEASE_MS, stored?.oldest ?? {}, this.#startedAt, stored?.holders);
    const { state, effects } = stepArbiter(arbiter, input, this.#clock());
    this.#arbiters.set(address, state);
    for (const effect of effects) {
      if (effect.kind === "trace") this.trace(effect.event);
      else if (effect.kind === "persist") this.#disk.set(address, effect);
      else this.#transmit(connection.node, () => this.#answer(connection, effect.response));
    }
  }

  #answer(connection: Connection, answer: WitnessResponse): void {
    const onOutcome = connection.pendingQueries.get(answer.number);
    if (connection.ended || !onOutcome) return;
    connection.pendingQueries.delete(answer.number);
    onOutcome({ kind: "answered", response: transmitWitnessResponse(answer) });
  }

  #timeOut(connection: Connection, query: WitnessRequest): void {
    this.#end(connection, `no answer within ${Math.round(query.leaseMs / 3)} ms`);
    this.#transmit(connection.node, () => this.#closed(connection));
  }

  #end(connection: Connection, reason: string): void {
    if (connection.ended) return;
    connection.ended = true;
    const open = [...connection.pendingQueries.values()];
    connection.pendingQueries.clear();
    for (const onOutcome of open) onOutcome({ kind: "failed", reason });
  }

  /** Tells the arbiters that the connection was closed, unless a newer one has replaced it. */
  #closed(connection: Connection): void {
    if (this.#accepted.get(connection.node) !== connection) return;
    this.#accepted.delete(connection.node);
    const input = { kind: "disconnected", cluster: CLUSTER, node: connection.node } as const;
    for (const [address, arbiter] of this.#arbiters) {
      this.#arbiters.set(address, stepArbiter(arbiter, input, this.#clock()).state);
    }
  }
}
