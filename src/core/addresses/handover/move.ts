/** The steps of a move: `release` and then `offer` on the old holder, and `accept` on the new one. */
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import { formatOffer, MAX_OFFERED_CONNECTIONS, type OfferedDrain, parseOffer } from "./offer.js";
import {
  type Address,
  addressOf,
  type Connection,
  type Effect,
  type Forward,
  type HandoverState,
  type Hold,
  isRemote,
  type Listener,
  type Placement,
  SETTLE_MS,
  type Step,
  without,
} from "./state.js";

export interface Move {
  /** Unique, and made of letters and digits. */
  readonly id: string;
  readonly self: NodeName;
  /** `nextHop` is this node's own address on the interface, if it keeps its routes without the virtual address. */
  readonly placements: readonly (Placement & { readonly nextHop?: Address | undefined })[];
  readonly drainTimeoutMs: Millis;
  /** The sockets on which this node's servers listen. */
  readonly listeners: readonly Listener[];
  /** The listeners that clients are using, as opposed to unrelated servers on the wildcard address. */
  readonly busyListeners?: readonly Listener[];
}

const DISABLED = "drain_timeout is 0";

/**
 * Removes the addresses but keeps their connections. The relay takes effect at the instant of the removal, so this node
 * accepts no connection afterwards and a listing taken then is complete. If no hold results, the move is a plain one.
 */
export function release(previous: HandoverState, move: Move, now: Millis): Step {
  if (move.drainTimeoutMs <= 0) return refuse(previous, DISABLED);
  if (move.placements.length === 0) return refuse(previous, "the address is not on any interface");
  const isolated = move.placements.find(({ nextHop }) => nextHop === undefined);
  if (isolated)
    return refuse(
      previous,
      `this node has no address of its own on ${isolated.nic} in the network of ${isolated.address}`,
    );

  const holds = move.placements.map(({ address, nic }, index): Hold => {
    return {
      id: `${move.id}_${index}`,
      address,
      nic,
      since: now,
      deadline: now + move.drainTimeoutMs,
      round: 0,
      baseline: 0,
    };
  });
  const superseded = previous.holds.filter((old) => holds.some(({ address }) => address === old.address));
  const state = {
    ...previous,
    holds: [...without(previous.holds, superseded), ...holds],
    forwards: previous.forwards.map((forward) => ({ ...forward, keepUntil: now + SETTLE_MS })),
  };
  const effects: Effect[] = [
    ...superseded.map((hold): Effect => ({ kind: "remove-hold", hold })),
    { kind: "save", state },
    { kind: "load-relay", holds },
    { kind: "add-routes", holds },
    { kind: "remove-addresses", holds },
  ];
  return { state, effects };
}

/**
 * Offers this node's connections, listed after `release`, and those that it forwards to earlier holders. The next
 * holder forwards to each of them directly.
 */
export function offer(state: HandoverState, move: Move, connections: readonly Connection[], now: Millis): Step {
  const remote = [...new Set(connections.filter(isRemote))];
  const own = state.holds.flatMap(({ id, address, deadline }): OfferedDrain[] => {
    const nextHop = move.placements.find((placement) => placement.address === address)?.nextHop;
    const held = remote.filter((connection) => addressOf(connection) === address);
    return nextHop ? [{ id, node: move.self, address, nextHop, remainingMs: deadline - now, connections: held }] : [];
  });
  const inherited = state.forwards.map(({ id, node, address, nextHop, deadline, connections: forwarded }) => {
    // A client may have reused the port of a closed connection for a new one to this node.
    return { id, node, address, nextHop, remainingMs: deadline - now, connections: without(forwarded, remote) };
  });

  let room = MAX_OFFERED_CONNECTIONS;
  const drains: OfferedDrain[] = [];
  for (const drain of [...own, ...inherited].filter(({ remainingMs }) => remainingMs > 0)) {
    if (room > 0 && drain.connections.length > 0)
      drains.push({ ...drain, connections: drain.connections.slice(0, room) });
    room -= drain.connections.length;
  }
  const text = formatOffer({ listeners: move.listeners, drains }, move.busyListeners);
  const effects: Effect[] = [{ kind: "write-offer", text }];
  if (room < 0)
    effects.push({ kind: "fall-back", reason: `${-room} connections exceed the limit of ${MAX_OFFERED_CONNECTIONS}` });
  const empty = new Set(own.filter((drain) => drain.connections.length === 0).map(({ id }) => id));
  if (empty.size === 0) return { state, effects };
  const next = { ...state, holds: state.holds.map((hold) => (empty.has(hold.id) ? { ...hold, isEmpty: true } : hold)) };
  return { state: next, effects: [...effects, { kind: "save", state: next }] };
}

/** Forwards exactly the offered connections. Must complete before the addresses are added. */
export function accept(previous: HandoverState, move: Move, offerText: string, now: Millis): Step {
  const cleared = endForwarding(previous);
  const offered = parseOffer(offerText);
  if (move.drainTimeoutMs <= 0 || !offered) {
    const reason = move.drainTimeoutMs <= 0 ? DISABLED : "the previous holder did not offer its connections";
    return { ...cleared, effects: [...cleared.effects, { kind: "fall-back", reason }] };
  }

  const nicOf = (address: Address) => move.placements.find((placement) => placement.address === address)?.nic;
  const forwards = offered.drains.flatMap(({ remainingMs, ...drain }): Forward[] => {
    const nic = nicOf(drain.address);
    // When an address moves back, the connections that stayed here are local again.
    if (nic === undefined || drain.node === move.self) return [];
    return [{ ...drain, nic, deadline: now + remainingMs, keepUntil: now + SETTLE_MS }];
  });
  const listeners = without(offered.listeners, move.listeners).filter((listener) => nicOf(addressOf(listener)));
  const waits = listeners.length > 0 ? [{ id: move.id, listeners, deadline: now + SETTLE_MS }] : [];
  const state = { ...previous, forwards, waits };
  return { state, effects: [...cleared.effects, { kind: "save", state }, { kind: "load-forwards", forwards, waits }] };
}

/** Falls back to a plain move for everything that the failed effect concerned. `state` is the last saved state. */
export function handleFailure(state: HandoverState, effect: Effect, reason: string): Step {
  const fallBack: Effect = { kind: "fall-back", reason };
  if (effect.kind === "load-forwards") {
    const ended = endForwarding(state);
    const connections = state.forwards.flatMap((forward) => forward.connections);
    return { ...ended, effects: [...ended.effects, { kind: "tickle", connections }, fallBack] };
  }
  const holds = "holds" in effect ? effect.holds : effect.kind === "write-offer" ? state.holds : [];
  const next = { ...state, holds: state.holds.filter(({ id }) => !holds.some((hold) => hold.id === id)) };
  return { state: next, effects: [...holds.flatMap(abortHold), fallBack, { kind: "save", state: next }] };
}

/**
 * Returns the effects that reset the held connections and remove the hold. The resets are sent first, while the node
 * can still send from the address.
 */
export function abortHold(hold: Hold): readonly Effect[] {
  return [
    { kind: "reset-connections", address: hold.address },
    { kind: "remove-hold", hold },
  ];
}

function endForwarding(previous: HandoverState): Step {
  const state = { ...previous, forwards: [], waits: [] };
  const removals = [...previous.forwards, ...previous.waits].map(({ id }): Effect => ({ kind: "remove-rules", id }));
  return { state, effects: removals.length > 0 ? [...removals, { kind: "save", state }] : [] };
}

function refuse(state: HandoverState, reason: string): Step {
  return { state, effects: [{ kind: "fall-back", reason }] };
}
