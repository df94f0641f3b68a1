/** Lists the TCP connections and listeners of virtual addresses, and resets connections. */
import { isIP } from "node:net";
import type { Address, Connection, Listener } from "../../../../core/handover/state.js";
import { unlessThrown } from "../../../../core/model/invariant.js";
import { AF_INET, familyOf, hostPrefix } from "../../../../linux/inet.js";
import { TRANSLATED_CONNECTIONS } from "../../../../linux/netlink/conntrack.js";
import { NETLINK_NETFILTER, NETLINK_SOCK_DIAG, sharedSocket } from "../../../../linux/netlink/socket.js";
import type { Endpoint, TcpSocket, TcpState } from "../../../../linux/netlink/tcp-sockets.js";
import { listTcpSockets, OPEN_STATES } from "../../../../linux/netlink/tcp-sockets.js";
import { isSystemUser } from "../../../../linux/programs.js";
import { readSetting } from "../../../../linux/sysctl.js";
import { tickle } from "../../../../linux/tickle.js";
import { Network } from "../network.js";

/** Any user can listen on thousands of ports, and each listener becomes part of an offer and of a rule. */
const MAX_LISTENERS_PER_USER = 32;
const MAX_LOCAL_RESETS_PER_USER = 1000;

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
    else connecting.push(local.address);
  }
  return { connections, connecting };
}

/** Best effort: a kernel without CONFIG_INET_DIAG_DESTROY refuses. */
export function resetConnections(addresses: readonly Address[]): void {
  const reset = (sockets: TcpSocket[]) => sharedSocket(NETLINK_SOCK_DIAG).request(sockets.map(({ abort }) => abort));
  reset(socketsOn(addresses, OPEN_STATES));
  reset(listTcpSockets({ states: OPEN_STATES, addresses, maxPerUser: MAX_LOCAL_RESETS_PER_USER }));
}

export function listListeners(addresses: readonly Address[]): readonly Listener[] {
  const listeners = listenersOn([...addresses, "0.0.0.0", "::"]).flatMap(({ local, isIpv6Only }) => {
    const ipv4Wildcards = isIpv6Only ? ["0.0.0.0"] : ["0.0.0.0", "::"];
    return addresses
      .filter((address) =>
        [address, ...(familyOf(address) === AF_INET ? ipv4Wildcards : ["::"])].includes(local.address),
      )
      .map((address) => format({ address, port: local.port }));
  });
  return [...new Set(listeners)];
}

/**
 * The ports that a system account has bound to one of the addresses, or that have open or recently closed connections
 * from other hosts. The next holder waits for them, so nothing counts that a local user can do alone.
 */
export function listBusyListeners(addresses: readonly Address[]): readonly Listener[] {
  const bound = listenersOn(addresses).filter(({ uid }) => isSystemUser(uid));
  const used = socketsOn(addresses, [...OPEN_STATES, "time-wait"]);
  return [...new Set([...bound, ...used].map(({ local }) => format(local)))];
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
  // Without a tickle, a client is reset when it next sends.
  unlessThrown(() => tickle({ address, port: Number(port) }, { address: client, port: Number(clientPort) }));
}

/** Leaves out connections within this host. They need no forwarding, and any user can open them by the thousand. */
function socketsOn(addresses: readonly Address[], states: readonly TcpState[]): TcpSocket[] {
  if (addresses.length === 0) return [];
  const own = new Set([...addresses, ...new Network().addresses.map(({ address }) => address)]);
  const exceptPeers = [...own].map((address) => ({ address, prefix: hostPrefix(address) }));
  return listTcpSockets({ states, addresses, exceptPeers: [{ address: "127.0.0.0", prefix: 8 }, ...exceptPeers] });
}

function listenersOn(addresses: readonly Address[]): TcpSocket[] {
  return listTcpSockets({ states: ["listening"], addresses, maxPerUser: MAX_LISTENERS_PER_USER });
}

const format = ({ address, port }: Endpoint) => `${address} ${port}`;
