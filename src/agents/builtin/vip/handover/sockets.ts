/** Lists the TCP connections of virtual addresses, and resets connections. */
import type { Address, Connection } from "../../../../core/addresses/handover/state.js";
import { hostPrefix } from "../../../../linux/inet.js";
import { TRANSLATED_CONNECTIONS, type TranslatedConnection } from "../../../../linux/netlink/conntrack.js";
import { NETLINK_NETFILTER, NETLINK_SOCK_DIAG, sharedSocket } from "../../../../linux/netlink/socket.js";
import {
  type Endpoint,
  listTcpSockets,
  OPEN_STATES,
  type SocketQuery,
  type TcpSocket,
  type TcpState,
} from "../../../../linux/netlink/tcp-sockets.js";
import { readSetting } from "../../../../linux/sysctl.js";
import { batched } from "../../batch.js";
import { Network } from "../network.js";

const MAX_LOCAL_RESETS_PER_USER = 1000;

export interface Sockets {
  /** Includes half-open and closing connections. */
  readonly connections: readonly Connection[];
  /** The local addresses of unanswered connection attempts to other hosts. */
  readonly connecting: readonly Address[];
}

export function listSockets(addresses: readonly Address[]): Sockets {
  const connections: Connection[] = [];
  const connecting: Address[] = [];
  for (const { state, local, peer } of socketsOn(addresses, OPEN_STATES)) {
    if (state !== "syn-sent") connections.push(formatConnection(local, peer));
    else connecting.push(local.address);
  }
  return { connections, connecting };
}

/**
 * Aborts the connections to the addresses, and removes the conntrack entries of translated ones. A translated
 * connection has no socket to abort, so the next holder resets its client. Its entry would stay for days, and every
 * later drain would wait for it.
 */
export function resetConnections(addresses: readonly Address[]): void {
  abortSockets(socketsOn(addresses, OPEN_STATES));
  abortSockets(listTcpSockets({ states: OPEN_STATES, addresses, maxPerUser: MAX_LOCAL_RESETS_PER_USER }));
  const removals = translatedOn(addresses).map(({ remove }) => remove);
  if (removals.length > 0) sharedSocket(NETLINK_NETFILTER).request(removals);
}

/**
 * Aborts this host's own connections to addresses that it has just removed. They are not recorded for the next holder, and
 * a client that only listens would never notice. A copy of the address on another interface keeps them working.
 */
export const abortLocalClients = batched((removed: readonly (readonly Address[])[]) => {
  const remaining = ownAddresses([]);
  const peers = removed.flat().filter((address) => !remaining.has(address));
  abortSockets(listTcpSockets({ states: ["established"], peers, maxPerUser: MAX_LOCAL_RESETS_PER_USER }));
});

/** Aborts the sockets if possible. A kernel without CONFIG_INET_DIAG_DESTROY refuses. */
function abortSockets(sockets: readonly TcpSocket[]): void {
  sharedSocket(NETLINK_SOCK_DIAG).request(sockets.map(({ abort }) => abort));
}

/**
 * Returns the connections that destination NAT passes to a container or another port. No socket shows their original
 * address.
 */
export function listTranslated(addresses: readonly Address[]): readonly Connection[] {
  return translatedOn(addresses).map(({ client, server }) => formatConnection(server, client));
}

/**
 * Returns the connections to the addresses that NAT translates. Like `socketsOn`, it leaves out connections within this
 * host.
 */
function translatedOn(addresses: readonly Address[]): TranslatedConnection[] {
  if (addresses.length === 0 || !readSetting("net/netfilter/nf_conntrack_count")) return [];
  return sharedSocket(NETLINK_NETFILTER).dump(TRANSLATED_CONNECTIONS).filter(translatedFilter(addresses));
}

/** Returns a test for the connections from other hosts to the addresses. */
export function translatedFilter(addresses: readonly Address[]): (connection: TranslatedConnection) => boolean {
  const wanted = new Set(addresses);
  const own = ownAddresses(addresses);
  return ({ client, server }) =>
    wanted.has(server.address) && !own.has(client.address) && !client.address.startsWith("127.");
}

/** Leaves out connections within this host. They need no forwarding, and any user can open them by the thousand. */
function socketsOn(addresses: readonly Address[], states: readonly TcpState[]): TcpSocket[] {
  return addresses.length > 0 ? listTcpSockets(remoteSocketQuery(addresses, states)) : [];
}

/** Returns the query for the connections between the addresses and other hosts. */
export function remoteSocketQuery(addresses: readonly Address[], states: readonly TcpState[]): SocketQuery {
  const exceptPeers = [...ownAddresses(addresses)].map((address) => ({ address, prefix: hostPrefix(address) }));
  return { states, addresses, exceptPeers: [{ address: "127.0.0.0", prefix: 8 }, ...exceptPeers] };
}

function ownAddresses(virtual: readonly Address[]): Set<Address> {
  return new Set([...virtual, ...new Network().addresses.map(({ address }) => address)]);
}

export function formatConnection(server: Endpoint, client: Endpoint): Connection {
  // Unlike a template, a join gives a flat string, which does not keep its parts in memory.
  return [server.address, server.port, client.address, client.port].join(" ");
}
