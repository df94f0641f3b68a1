/** Lists the TCP connections and listeners of virtual addresses, and resets connections. */
import { isIP } from "node:net";
import type { Address, Connection, Listener } from "../../../../core/handover/state.js";
import { AF_INET, familyOf } from "../../../../linux/inet.js";
import { TRANSLATED_CONNECTIONS } from "../../../../linux/netlink/conntrack.js";
import { NETLINK_NETFILTER, NETLINK_SOCK_DIAG, sharedSocket } from "../../../../linux/netlink/socket.js";
import {
  type Endpoint,
  listTcpSockets,
  OPEN_STATES,
  type TcpSocket,
  type TcpState,
} from "../../../../linux/netlink/tcp-sockets.js";
import { readSetting } from "../../../../linux/sysctl.js";
import { tickle } from "../../../../linux/tickle.js";

export interface Sockets {
  /** Includes half-open and closing connections. */
  readonly connections: readonly Connection[];
  /** The local addresses of unanswered connection attempts to other hosts. */
  readonly connecting: readonly Address[];
}

export function listSockets(addresses: readonly Address[], states: readonly TcpState[] = OPEN_STATES): Sockets {
  const connections: Connection[] = [];
  const connecting: Address[] = [];
  for (const { state, local, peer } of socketsOn(addresses, states)) {
    if (state !== "syn-sent") connections.push(`${format(local)} ${format(peer)}`);
    else if (local.address !== peer.address) connecting.push(local.address);
  }
  return { connections, connecting };
}

/** Best effort: a kernel without CONFIG_INET_DIAG_DESTROY refuses. */
export function resetConnections(addresses: readonly Address[]): void {
  sharedSocket(NETLINK_SOCK_DIAG).request(socketsOn(addresses, OPEN_STATES).map(({ abort }) => abort));
}

export function listListeners(addresses: readonly Address[]): readonly Listener[] {
  const listeners = listTcpSockets(["listening"], () => true).flatMap(({ local, isIpv6Only }) => {
    const ipv4Wildcards = isIpv6Only ? ["0.0.0.0"] : ["0.0.0.0", "::"];
    return addresses
      .filter((address) =>
        [address, ...(familyOf(address) === AF_INET ? ipv4Wildcards : ["::"])].includes(local.address),
      )
      .map((address) => format({ address, port: local.port }));
  });
  return [...new Set(listeners)];
}

/** The ports that are bound to one of the addresses, or have open or recently closed connections on it. */
export function listBusyListeners(addresses: readonly Address[]): readonly Listener[] {
  const sockets = socketsOn(addresses, [...OPEN_STATES, "time-wait", "listening"]);
  return [...new Set(sockets.map(({ local }) => format(local)))];
}

/** Connections that destination NAT passes to a container or another port. No socket shows their original address. */
export function listTranslated(addresses: readonly Address[]): readonly Connection[] {
  if (addresses.length === 0 || !readSetting("net/netfilter/nf_conntrack_count")) return [];
  const wanted = new Set(addresses);
  return sharedSocket(NETLINK_NETFILTER)
    .dump(TRANSLATED_CONNECTIONS)
    .flatMap(({ client, server }) => (wanted.has(server.address) ? [`${format(server)} ${format(client)}`] : []));
}

const TICKLE_REPEAT_MS = 1000;
const TICKLES_PER_TURN = 200;

/**
 * Makes the clients reset their connections, in the background. Lines that are not connections are ignored. The tickles
 * are repeated after a second, when all neighbours have learnt the new location of the addresses.
 */
export function tickleClients(lines: readonly string[]): void {
  if (lines.length === 0) return;
  const send = (start: number) => {
    for (const line of lines.slice(start, start + TICKLES_PER_TURN)) tickleClient(line);
    if (start + TICKLES_PER_TURN < lines.length) setImmediate(send, start + TICKLES_PER_TURN);
  };
  setImmediate(send, 0);
  setTimeout(send, TICKLE_REPEAT_MS, 0);
}

function tickleClient(line: string): void {
  const [, address = "", port, client = "", clientPort] = /^(\S+) (\d+) (\S+) (\d+)$/.exec(line) ?? [];
  if (isIP(address) === 0 || isIP(address) !== isIP(client)) return;
  try {
    tickle({ address, port: Number(port) }, { address: client, port: Number(clientPort) });
  } catch {
    // Without a tickle, a client is reset when it next sends.
  }
}

function socketsOn(addresses: readonly Address[], states: readonly TcpState[]): TcpSocket[] {
  const wanted = new Set(addresses);
  return wanted.size > 0 ? listTcpSockets(states, (local) => wanted.has(local)) : [];
}

const format = ({ address, port }: Endpoint) => `${address} ${port}`;
