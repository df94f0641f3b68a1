/**
 * A model of three nodes, their kernels and one client, which hosts core/addresses/handover as the vip agent does. It checks the
 * safety invariants after every effect and for every packet.
 */
import assert from "node:assert/strict";
import {
  NO_MEMORY,
  type Observation,
  POLL_INTERVAL_MS,
  poll,
} from "../../../../../src/core/addresses/handover/drain.js";
import { accept, handleFailure, type Move, offer, release } from "../../../../../src/core/addresses/handover/move.js";
import {
  type Connection,
  type Effect,
  type HandoverState,
  IDLE,
  isIdle,
  type Step,
} from "../../../../../src/core/addresses/handover/state.js";

const ADDRESS = "198.18.0.100";
export const DRAIN_TIMEOUT_MS = 300_000;

/** Interrupts a step at its effect number `at`: the process is killed, or the effect fails. */
export interface Interruption {
  readonly how: "crash" | "fail";
  readonly at: number;
}

const FALLIBLE = ["add-routes", "load-relay", "remove-addresses", "load-forwards", "write-offer"];

class Node {
  active = false;
  daemonRuns = true;
  /** Its firewall drops forwarded packets. */
  blocked = false;
  saved: HandoverState = IDLE;
  memory = NO_MEMORY;
  report: readonly string[] = [];
  readonly sockets = new Set<Connection>();
  readonly routes = new Set<string>();
  readonly tables = new Map<string, { packets: number; relays?: true; nextHop?: string; held?: Set<Connection> }>();

  constructor(readonly index: number) {}

  get ownAddress(): string {
    return `198.18.0.1${this.index}`;
  }
}

export class Network {
  readonly nodes = [0, 1, 2].map((index) => new Node(index));
  /** The client's open connections, and the node that accepted each. */
  readonly open = new Map<Connection, Node>();
  readonly journal: string[] = [];
  resets = 0;
  drainTimeoutMs = DRAIN_TIMEOUT_MS;
  /** Runs between any two effects of a move. */
  duringMove = (): void => undefined;
  private now = 0;
  private moves = 0;
  private offerText = "";
  /** The client's ARP cache. */
  private neighbour = this.node(0);

  constructor() {
    this.neighbour.active = true;
  }

  node(index: number): Node {
    return this.nodes[index] as Node;
  }

  get isClean(): boolean {
    return this.nodes.every(
      (node) => isIdle(node.saved) && node.tables.size + node.routes.size + node.report.length === 0,
    );
  }

  connect(port: number): void {
    const connection = connectionOf(port);
    if (this.nodes.some(({ sockets }) => sockets.has(connection)) || this.open.has(connection)) return;
    const node = this.neighbour;
    for (const { held } of node.tables.values()) held?.delete(connection);
    // A relayed SYN waits for the next holder, which is the same as connecting later.
    const relays = [...node.tables.values()].some((table) => table.relays);
    if (!node.active && (relays || node.routes.size === 0)) return;
    node.sockets.add(connection);
    this.open.set(connection, node);
  }

  /** Sends a packet on every connection. */
  send(): void {
    for (const [connection, owner] of this.open) {
      let node: Node | undefined = this.neighbour;
      const table = [...node.tables.values()].find(({ held }) => held?.has(connection));
      if (table) {
        table.packets++;
        assert.notEqual(table.nextHop, node.ownAddress, "a node forwards to itself");
        node = this.nodes.find(({ ownAddress }) => ownAddress === table.nextHop);
        assert.equal(node?.index, owner.index, `${connection} is forwarded to a node that never had it`);
        if (!node || node.blocked) continue;
      }
      if (!node.active && node.routes.size === 0) continue;
      if (table) for (const each of node.tables.values()) if (each.relays) each.packets++;
      if (!node.sockets.has(connection)) this.reset(connection);
    }
  }

  close(port: number): void {
    this.open.get(connectionOf(port))?.sockets.delete(connectionOf(port));
    this.open.delete(connectionOf(port));
  }

  move(to: number, onSource?: Interruption, onTarget?: Interruption): void {
    const source = this.nodes.find(({ active }) => active);
    const target = this.node(to);
    if (!source || source === target) return;
    source.memory = target.memory = NO_MEMORY;
    const leaving = this.describeMove(source);
    const released =
      this.execute(source, release(source.saved, leaving, this.now), onSource, this.duringMove) &&
      this.execute(source, offer(source.saved, leaving, [...source.sockets], this.now), undefined, this.duringMove);
    if (!released) {
      source.active = false;
      this.offerText = "";
      for (const connection of source.sockets) this.reset(connection);
    }
    this.execute(
      target,
      accept(target.saved, this.describeMove(target), this.offerText, this.now),
      onTarget,
      this.duringMove,
    );
    this.start(target);
  }

  /** If the node was the holder, the next node takes over with a plain start. */
  reboot(index: number): void {
    const { active } = this.node(index);
    this.nodes[index] = new Node(index);
    if (active) this.start(this.node((index + 1) % this.nodes.length));
  }

  tick(interruption?: Interruption): void {
    this.now += POLL_INTERVAL_MS;
    for (const node of this.nodes) {
      const result = poll(node.saved, node.memory, this.observe(node), this.now);
      const crashed = interruption?.how === "crash" && interruption.at < result.effects.length;
      this.execute(node, result, interruption);
      node.memory = crashed ? NO_MEMORY : result.memory;
      if (!crashed) node.report = node.daemonRuns ? result.report : [];
    }
  }

  private start(node: Node): void {
    node.active = true;
    this.neighbour = node;
    this.assertOneResponder();
  }

  private describeMove(node: Node): Move {
    const placements = [{ address: ADDRESS, nic: "eth0", nextHop: node.ownAddress }];
    const listeners = node.index === 0 ? [`${ADDRESS} 80`] : [];
    return {
      id: `m${this.moves++}`,
      self: `n${node.index}`,
      placements,
      drainTimeoutMs: this.drainTimeoutMs,
      listeners,
    };
  }

  private observe(node: Node): Observation {
    return {
      reports: node.daemonRuns ? this.nodes.flatMap((other) => (other === node ? [] : other.report)) : undefined,
      packets: Object.fromEntries([...node.tables].map(([id, { packets }]) => [id, packets])),
      active: node.active ? [ADDRESS] : [],
      connections: [...node.sockets],
      connecting: [],
      misrouted: node.saved.holds.map(({ id }) => id).filter((id) => !node.routes.has(id)),
      unresolved: [],
      drainTimeoutMs: this.drainTimeoutMs,
    };
  }

  /** Returns false after a crash or a fallback. */
  private execute(node: Node, { effects }: Step, interruption?: Interruption, between?: () => void): boolean {
    for (const [index, effect] of effects.entries()) {
      between?.();
      if (index === interruption?.at && interruption.how === "crash") return false;
      if (index === interruption?.at && FALLIBLE.includes(effect.kind)) {
        this.execute(node, handleFailure(node.saved, effect, "injected failure"));
        return false;
      }
      this.apply(node, effect);
      this.assertOneResponder();
    }
    return !effects.some(({ kind }) => kind === "fall-back");
  }

  private apply(node: Node, effect: Effect): void {
    switch (effect.kind) {
      case "save":
        node.saved = effect.state;
        break;
      case "add-routes":
        for (const { id } of effect.holds) node.routes.add(id);
        break;
      case "load-relay":
        for (const { id } of effect.holds) node.tables.set(id, { packets: 0, relays: true });
        break;
      case "remove-addresses":
        node.active = false;
        break;
      case "load-forwards":
        for (const { id, nextHop, connections } of effect.forwards)
          node.tables.set(id, { packets: 0, nextHop, held: new Set(connections) });
        for (const { id } of effect.waits) node.tables.set(id, { packets: 0 });
        break;
      case "write-offer":
        this.offerText = effect.text;
        break;
      case "reset-connections":
        for (const connection of node.sockets) this.reset(connection);
        break;
      case "remove-hold":
        node.routes.delete(effect.hold.id);
        node.tables.delete(effect.hold.id);
        break;
      case "remove-rules":
        node.tables.delete(effect.id);
        break;
      case "tickle":
        for (const connection of effect.connections) if (!node.sockets.has(connection)) this.reset(connection);
        break;
      case "fall-back":
        this.journal.push(effect.reason);
    }
  }

  private reset(connection: Connection): void {
    this.open.get(connection)?.sockets.delete(connection);
    if (this.open.delete(connection)) this.resets++;
  }

  private assertOneResponder(): void {
    assert.ok(this.nodes.filter(({ active }) => active).length <= 1, "two nodes answer ARP");
  }
}

function connectionOf(port: number): Connection {
  return `${ADDRESS} 80 198.18.0.51 ${port}`;
}
