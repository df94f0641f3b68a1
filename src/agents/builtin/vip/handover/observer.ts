/** Observes the kernel for one poll of all drains on this node. */
import type { Observation } from "../../../../core/addresses/handover/drain.js";
import {
  type Address,
  addressOf,
  type Connection,
  clientOf,
  type Forward,
  type HandoverState,
  type Hold,
} from "../../../../core/addresses/handover/state.js";
import { LOOPBACK_INDEX } from "../../../../linux/netlink/links.js";
import { Network } from "../network.js";
import { findUnforwarded } from "./local-clients.js";
import { findMisrouted, probeNextHops, solicitPending } from "./routes.js";
import { readCounters } from "./rules.js";
import { listSockets, listTranslated } from "./sockets.js";

type KernelObservation = Omit<Observation, "reports" | "hasServiceFailed" | "drainTimeoutMs" | "standbyDrainMs">;

/** Reading the connection tracking table is expensive, and a held address gains no connections. */
const holdsWithoutNat = new WeakSet<Hold>();
const resetClients = new WeakMap<Forward, readonly Address[]>();

/** Lists each kind of object once, and returns a function that gives the observation for one of the states. */
export function observeKernel(states: readonly HandoverState[]): (state: HandoverState) => KernelObservation {
  const holds = states.flatMap((state) => state.holds);
  const forwards = states.flatMap((state) => state.forwards);
  const packets = holds.length + forwards.length > 0 ? readCounters() : {};
  const network = new Network();
  solicitPending(holds, network);
  const flushed = forwards.filter(({ id }) => packets[id] === undefined);
  const sockets = listSockets(addressesOf([...holds, ...flushed]));
  const connections = Map.groupBy([...sockets.connections, ...listThroughNat(holds, flushed)], addressOf);
  const shared = {
    packets,
    active: network.addresses.filter(({ index }) => index !== LOOPBACK_INDEX).map(({ address }) => address),
    connecting: sockets.connecting,
    misrouted: findMisrouted(holds).map(({ id }) => id),
    unresolved: probeNextHops(forwards, network).map(({ id }) => id),
  };
  return (state) => ({
    ...shared,
    connections: addressesOf([...state.holds, ...state.forwards]).flatMap((address) => connections.get(address) ?? []),
    resetClients: Object.fromEntries(state.forwards.map((each) => [each.id, findResetClients(each, network)])),
  });
}

function addressesOf(drains: readonly (Hold | Forward)[]): Address[] {
  return [...new Set(drains.map(({ address }) => address))];
}

function listThroughNat(holds: readonly Hold[], forwards: readonly Forward[]): readonly Connection[] {
  const candidates = holds.filter((hold) => !hold.isEmpty && !holdsWithoutNat.has(hold));
  const connections = listTranslated(addressesOf([...candidates, ...forwards]));
  const used = new Set(connections.map(addressOf));
  for (const hold of candidates) if (!used.has(hold.address)) holdsWithoutNat.add(hold);
  return connections;
}

function findResetClients(forward: Forward, network: Network): readonly Address[] {
  return resetClients.getOrInsertComputed(forward, () => [...new Set(findUnforwarded(forward, network).map(clientOf))]);
}
