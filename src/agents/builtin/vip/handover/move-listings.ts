/** The listings of sockets that a move needs. Resources that move together share them. */
import type { Address, Connection, Listener } from "../../../../core/addresses/handover/state.js";
import { append, sum } from "../../../../core/model/collections.js";
import { AF_INET, AF_INET6, familyOf } from "../../../../linux/inet.js";
import { TRANSLATED_CONNECTIONS } from "../../../../linux/netlink/conntrack.js";
import { dumpInBackground, NETLINK_NETFILTER, NETLINK_SOCK_DIAG } from "../../../../linux/netlink/socket.js";
import {
  decodeEndpoints,
  decodeState,
  type Endpoint,
  listTcpSockets,
  OPEN_STATES,
  type TcpSocket,
  tcpSockets,
  UserQuota,
} from "../../../../linux/netlink/tcp-sockets.js";
import { isSystemUser } from "../../../../linux/programs.js";
import { readSetting } from "../../../../linux/sysctl.js";
import { batched } from "../../batch.js";
import { scanConnections, scanConnectionsInThread } from "./connection-scan.js";
import { remoteSocketQuery, translatedFilter } from "./sockets.js";

/** Any user can listen on thousands of ports, and each listener becomes part of an offer and of a rule. */
const MAX_LISTENERS_PER_USER = 32;
/** A resource with more connections is listed by itself, in the background, so that it delays no other. */
const MAX_SHARED_CONNECTIONS = 1000;

type Requests = readonly (readonly Address[])[];

/** Returns the ports on which each address accepts connections. */
export async function listListeners(addresses: readonly Address[]): Promise<Listener[]> {
  const byAddress = await listListeningSockets(addresses);
  const listeners = addresses.flatMap((address) => {
    const isIpv4 = familyOf(address) === AF_INET;
    return (isIpv4 ? [address, "0.0.0.0", "::"] : [address, "::"])
      .flatMap((bound) => byAddress.get(bound) ?? [])
      .filter(({ isIpv6Only }) => !(isIpv4 && isIpv6Only))
      .map(({ local }) => `${address} ${local.port}`);
  });
  return [...new Set(listeners)];
}

const listListeningSockets = batched((requests: Requests) => {
  const addresses = [...requests.flat(), "0.0.0.0", "::"];
  const maxPerUser = MAX_LISTENERS_PER_USER * requests.length;
  const sockets = listTcpSockets({ states: ["listening"], addresses, maxPerUser });
  const byAddress = Map.groupBy(sockets, ({ local }) => local.address);
  return new Map([...byAddress].map(([address, bound]) => [address, limitPerUser(bound)]));
});

function limitPerUser(sockets: readonly TcpSocket[]): TcpSocket[] {
  const quota = new UserQuota(MAX_LISTENERS_PER_USER);
  return sockets.filter(({ uid }) => {
    if (quota.isSpent(uid)) return false;
    quota.spend(uid);
    return true;
  });
}

interface Usage {
  /**
   * The ports that a system account has bound to one of the addresses, or that have open or recently closed connections
   * from other hosts. The next holder waits for them, so nothing counts that a local user can do alone.
   */
  readonly busyListeners: readonly Listener[];
  readonly openConnections: number;
}

/** Returns how clients use the addresses. They are still being served, so the listing runs in the background. */
export async function measureUsage(addresses: readonly Address[]): Promise<Usage> {
  const [listening, used] = await Promise.all([listListeningSockets(addresses), listUsedPorts(addresses)]);
  const busyListeners = addresses.flatMap((address) => {
    const bound = (listening.get(address) ?? []).filter(({ uid }) => isSystemUser(uid));
    const ports = new Set([...bound.map(({ local }) => local.port), ...(used.get(address)?.ports ?? [])]);
    return [...ports].map((port) => `${address} ${port}`);
  });
  return { busyListeners, openConnections: sum(addresses.map((address) => used.get(address)?.open ?? 0)) };
}

const listUsedPorts = batched(async (requests: Requests) => {
  const addresses = requests.flat();
  const used = new Map(addresses.map((address) => [address, { ports: new Set<number>(), open: 0 }]));
  const count = ({ address, port }: Endpoint, isOpen: boolean) => {
    const entry = used.get(address);
    entry?.ports.add(port);
    if (entry && isOpen) entry.open++;
  };
  const query = remoteSocketQuery(addresses, [...OPEN_STATES, "time-wait"]);
  const socketDumps = ([AF_INET, AF_INET6] as const).map((family) =>
    dumpInBackground(NETLINK_SOCK_DIAG, {
      request: tcpSockets(family, query).request,
      decode: (payload) => count(decodeEndpoints(family, payload).local, decodeState(payload) !== "time-wait"),
    }),
  );
  await Promise.all(socketDumps);
  if (!readSetting("net/netfilter/nf_conntrack_count")) return used;
  const translated = await dumpInBackground(NETLINK_NETFILTER, TRANSLATED_CONNECTIONS);
  for (const { server } of translated.filter(translatedFilter(addresses))) count(server, true);
  return used;
});

/**
 * Returns the open connections of the addresses. Call it after they have been removed: the listing begins later.
 * `expectedCount` only decides whether the listing is shared.
 */
export async function listConnections(addresses: readonly Address[], expectedCount: number): Promise<Connection[]> {
  if (expectedCount <= MAX_SHARED_CONNECTIONS) {
    const byAddress = await listSharedConnections(addresses);
    return addresses.flatMap((address) => byAddress.get(address) ?? []);
  }
  const connections: Connection[] = [];
  await scanConnectionsInThread(addresses, (_address, connection) => connections.push(connection));
  return connections;
}

const listSharedConnections = batched((requests: Requests) => {
  const byAddress = new Map<Address, Connection[]>();
  scanConnections(requests.flat(), (address, connection) => append(byAddress, address, connection));
  return byAddress;
});
