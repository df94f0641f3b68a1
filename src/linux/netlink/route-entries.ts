/** Single entries of the routing tables, as `ip route` adds and deletes them (rtnetlink(7), struct rtmsg). */
import { AF_INET6, addressBytes, type Family, familyOf } from "../inet.js";
import { attribute, type Message, message, NLM_F_APPEND, NLM_F_CREATE, NLM_F_DUMP, uint32 } from "./message.js";
import { decodeRoute, RTA, RTM_DELROUTE, RTM_GETROUTE, RTM_NEWROUTE } from "./routes.js";
import type { Dump } from "./socket.js";

export const ENTRY_TYPES = { unicast: 1, blackhole: 6, unreachable: 7, prohibit: 8 } as const;

const RT_SCOPE_LINK = 253;
const RTNH_F_ONLINK = 4;

export interface RouteEntry {
  /** A value of `ENTRY_TYPES`, or another RTN_ number. */
  readonly type: number;
  readonly table: number;
  readonly destination: string;
  readonly prefix: number;
  readonly metric: number;
  readonly gateway?: string | undefined;
  /** The interface. The kernel chooses one if it is absent. */
  readonly index?: number | undefined;
  readonly source?: string | undefined;
  /** The gateway counts as a neighbour, although it is outside the interface's networks. */
  readonly isOnLink?: boolean | undefined;
}

export interface ListedEntry extends RouteEntry {
  /** For a part of a multipath route, the kernel reports the protocol of the first part. */
  readonly protocol: number;
  readonly scope: number;
  /** One of several next hops. In IPv6, each is a route of its own, which the kernel has merged with the others. */
  readonly isPart: boolean;
}

/**
 * Returns a dump request with one entry for each next hop, in all tables. A router may have a million routes, so
 * `isWanted` drops the others early. With `protocol`, Linux 4.20 and later do that.
 */
export function routeEntries(
  family: Family,
  isWanted: (header: Pick<ListedEntry, "prefix" | "protocol">) => boolean,
  protocol = 0,
): Dump<ListedEntry[]> {
  return {
    request: message(RTM_GETROUTE, NLM_F_DUMP, Buffer.from([family, 0, 0, 0, 0, protocol, 0, 0, 0, 0, 0, 0])),
    decode: (payload) => {
      const header = { prefix: payload.readUInt8(1), protocol: payload.readUInt8(5) };
      if (payload[0] !== family || !isWanted(header)) return undefined;
      const { table, destination, metric, source, nextHops } = decodeRoute(payload);
      const scope = payload.readUInt8(6);
      const type = payload.readUInt8(7);
      const common = { ...header, scope, type, table, destination, metric, source, isPart: nextHops.length > 1 };
      return nextHops.map(({ index, gateway }) => ({ ...common, gateway, index: index || undefined }));
    },
  };
}

/**
 * Adds the entry behind those with the same destination and metric, or in front of them. It replaces nothing, and fails
 * with EEXIST if the kernel has the same entry. In IPv6, an entry with another protocol is the same.
 */
export function addRoute(entry: RouteEntry, protocol: number, position: "first" | "last"): Message {
  const scope = entry.type === ENTRY_TYPES.unicast && !entry.gateway ? RT_SCOPE_LINK : 0;
  const flags = NLM_F_CREATE | (position === "last" ? NLM_F_APPEND : 0);
  return message(RTM_NEWROUTE, flags, encode(entry, protocol, scope));
}

/** Deletes the entry only if it has this protocol, and fails with ESRCH otherwise. */
export function removeRoute(entry: ListedEntry, protocol: number): Message {
  return message(RTM_DELROUTE, 0, encode(entry, protocol, entry.scope));
}

function encode(entry: RouteEntry, protocol: number, scope: number): Buffer {
  const { type, table, destination, prefix, metric, gateway, index, source, isOnLink } = entry;
  const family = familyOf(destination);
  // IPv6 lists a rejecting route on `lo`, which a request need not name.
  const device = family === AF_INET6 && type !== ENTRY_TYPES.unicast ? undefined : index;
  return Buffer.concat([
    Buffer.from([family, prefix, 0, 0, 0, protocol, scope, type]),
    uint32(isOnLink ? RTNH_F_ONLINK : 0),
    attribute(RTA.destination, addressBytes(destination)),
    attribute(RTA.table, uint32(table)),
    attribute(RTA.priority, uint32(metric)),
    ...(gateway ? [attribute(RTA.gateway, addressBytes(gateway))] : []),
    ...(device ? [attribute(RTA.interface, uint32(device))] : []),
    ...(source ? [attribute(RTA.source, addressBytes(source))] : []),
  ]);
}
