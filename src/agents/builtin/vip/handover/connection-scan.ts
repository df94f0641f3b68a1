/**
 * Visits the open connections of virtual addresses, including those that destination NAT passes on. Unlike the listings
 * in sockets.ts, a scan keeps no object for a socket, so it suits tens of thousands.
 */
import type { Address, Connection } from "../../../../core/addresses/handover/state.js";
import { unlessThrown } from "../../../../core/model/invariant.js";
import { AF_INET, AF_INET6 } from "../../../../linux/inet.js";
import { TRANSLATED_CONNECTIONS } from "../../../../linux/netlink/conntrack.js";
import {
  type Dump,
  dumpInBackground,
  NETLINK_NETFILTER,
  NETLINK_SOCK_DIAG,
  sharedSocket,
} from "../../../../linux/netlink/socket.js";
import { decodeEndpoints, type Endpoint, OPEN_STATES, tcpSockets } from "../../../../linux/netlink/tcp-sockets.js";
import { readSetting } from "../../../../linux/sysctl.js";
import { formatConnection, remoteSocketQuery, translatedFilter } from "./sockets.js";

/** Clients decide how many connections there are. A scan skips those beyond this number. */
const MAX_SCANNED = 250_000;
const STATES = OPEN_STATES.filter((state) => state !== "syn-sent");

type Visitor = (address: Address, connection: Connection) => void;

interface ScanPlan {
  readonly sockets: readonly Dump<void>[];
  /** This fails without the module nf_conntrack_netlink. The other connections are still worth having. */
  readonly translated: Dump<void> | undefined;
}

/** Passes the connections to the addresses to `visit`. Blocks until the scan is complete, which is the fastest way. */
export function scanConnections(addresses: readonly Address[], visit: Visitor): void {
  const { sockets, translated } = planScan(addresses, visit);
  for (const dump of sockets) sharedSocket(NETLINK_SOCK_DIAG).dump(dump);
  if (translated) unlessThrown(() => sharedSocket(NETLINK_NETFILTER).dump(translated));
}

/** Visits a few hundred connections in each turn of the event loop. */
export async function scanConnectionsInThread(addresses: readonly Address[], visit: Visitor): Promise<void> {
  const { sockets, translated } = planScan(addresses, visit);
  for (const dump of sockets) await dumpInBackground(NETLINK_SOCK_DIAG, dump);
  if (translated) await dumpInBackground(NETLINK_NETFILTER, translated).catch(() => undefined);
}

function planScan(addresses: readonly Address[], visit: Visitor): ScanPlan {
  if (addresses.length === 0) return { sockets: [], translated: undefined };
  const wanted = new Set(addresses);
  let room = MAX_SCANNED;
  const add = (server: Endpoint, client: Endpoint) => {
    room--;
    visit(server.address, formatConnection(server, client));
  };

  const query = remoteSocketQuery(addresses, STATES);
  const sockets = ([AF_INET, AF_INET6] as const).map((family) => ({
    request: tcpSockets(family, query).request,
    decode: (payload: Buffer) => {
      const socket = room > 0 && decodeEndpoints(family, payload);
      if (socket && wanted.has(socket.local.address)) add(socket.local, socket.peer);
    },
  }));
  if (!readSetting("net/netfilter/nf_conntrack_count")) return { sockets, translated: undefined };

  const isWanted = translatedFilter(addresses);
  const decode = (payload: Buffer) => {
    const entry = room > 0 && TRANSLATED_CONNECTIONS.decode(payload);
    if (entry && isWanted(entry)) add(entry.server, entry.client);
  };
  return { sockets, translated: { request: TRANSLATED_CONNECTIONS.request, decode } };
}
