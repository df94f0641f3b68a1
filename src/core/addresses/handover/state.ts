/**
 * The state, inputs and effects of the connection handover of one vip resource on one node. The protocol is described
 * in docs/internals/handover.md. Times are milliseconds since this node booted.
 */
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";

/** An IP address in canonical form, without a prefix length. */
export type Address = string;
/** A TCP connection to a virtual address: `ADDRESS PORT CLIENT PORT`. */
export type Connection = string;
/** `ADDRESS PORT`. */
export type Listener = string;
/** Names one address in one move. It consists of letters, digits and underscores, and is never reused. */
export type DrainId = string;

export interface Placement {
  readonly address: Address;
  readonly nic: string;
}

/** On the old holder: an address that has moved away, but still receives the packets of its connections. */
export interface Hold extends Placement {
  readonly id: DrainId;
  readonly since: Millis;
  readonly deadline: Millis;
  /** The current verification of the path, and the number of forwarded packets that had arrived before it. */
  readonly round: number;
  readonly baseline: number;
  /** The offer had no connection to the address, so the hold only relays new ones. No other node knows of it. */
  readonly isEmpty?: boolean;
}

/** On the new holder: the connections that are forwarded to one old holder. */
export interface Forward extends Placement {
  readonly id: DrainId;
  readonly node: NodeName;
  readonly nextHop: Address;
  readonly connections: readonly Connection[];
  readonly deadline: Millis;
  /** Until then, forwarding continues even if the address is not active here. */
  readonly keepUntil: Millis;
}

/** On the new holder: ports whose server has not started yet. Their SYNs are dropped, so that clients retry. */
export interface ListenerWait {
  readonly id: DrainId;
  readonly listeners: readonly Listener[];
  readonly deadline: Millis;
}

/** Saved before the kernel is changed, so it always covers everything that must be cleaned up. */
export interface HandoverState {
  readonly holds: readonly Hold[];
  readonly forwards: readonly Forward[];
  readonly waits: readonly ListenerWait[];
}

export const IDLE: HandoverState = { holds: [], forwards: [], waits: [] };

export function isIdle({ holds, forwards, waits }: HandoverState): boolean {
  return holds.length + forwards.length + waits.length === 0;
}

/** Returns whether connections may be draining. Otherwise the state only has rules that are removed after `SETTLE_MS`. */
export function isDraining({ holds, forwards }: HandoverState): boolean {
  return forwards.length > 0 || holds.some(({ isEmpty }) => !isEmpty);
}

/** How long neighbours may take to learn the new location of an address, and a server to start there. */
export const SETTLE_MS: Millis = 10_000;

/** Executed in order. If one fails, the rest is skipped and the host calls `handleFailure`. */
export type Effect =
  | { readonly kind: "save"; readonly state: HandoverState }
  /** Routes the addresses' TCP packets to local sockets. This does not make the node answer ARP or NDP. */
  | { readonly kind: "add-routes"; readonly holds: readonly Hold[] }
  /** Relays new connections to the next holder whenever the address is not active here, and resets the counter. */
  | { readonly kind: "load-relay"; readonly holds: readonly Hold[] }
  | { readonly kind: "remove-addresses"; readonly holds: readonly Hold[] }
  | { readonly kind: "load-forwards"; readonly forwards: readonly Forward[]; readonly waits: readonly ListenerWait[] }
  | { readonly kind: "write-offer"; readonly text: string }
  // The remaining effects are best effort, and never fail.
  | { readonly kind: "reset-connections"; readonly address: Address }
  | { readonly kind: "remove-hold"; readonly hold: Hold }
  | { readonly kind: "remove-rules"; readonly id: DrainId }
  | { readonly kind: "tickle"; readonly connections: readonly Connection[] }
  /** Records in the journal why connections were not preserved. */
  | { readonly kind: "fall-back"; readonly reason: string };

export interface Step {
  readonly state: HandoverState;
  readonly effects: readonly Effect[];
}

export function addressOf(connectionOrListener: Connection | Listener): Address {
  return connectionOrListener.slice(0, connectionOrListener.indexOf(" "));
}

export function clientOf(connection: Connection): Address {
  return connection.split(" ")[2] ?? "";
}

/**
 * Returns whether the client's address differs from the service's. Connections from an address to itself never leave
 * the node, so they need no forwarding.
 */
export function isRemote(connection: Connection): boolean {
  return addressOf(connection) !== clientOf(connection);
}

export function without<T>(items: readonly T[], excluded: readonly T[]): readonly T[] {
  const set = new Set(excluded);
  return items.filter((item) => !set.has(item));
}
