/** Routes and policy routing rules (rtnetlink(7), struct rtmsg and struct fib_rule_hdr). */
import { AF_INET, addressBytes, addressText, type Family, familyOf, hostPrefix } from "../inet.js";
import { LOOPBACK_INDEX } from "./links.js";
import {
  Attributes,
  attribute,
  cString,
  decodeString,
  type Message,
  message,
  NLM_F_ACK,
  NLM_F_CREATE,
  NLM_F_DUMP,
  NLM_F_EXCL,
  NLM_F_REPLACE,
  uint32,
} from "./message.js";
import type { Dump } from "./socket.js";

export const MAIN_TABLE = 254;
export const LOCAL_TABLE = 255;

export const RTM_NEWROUTE = 24;
export const RTM_DELROUTE = 25;
export const RTM_GETROUTE = 26;
const RTM_NEWRULE = 32;
const RTM_DELRULE = 33;
const RTM_GETRULE = 34;

const HEADER_BYTES = 12;
export const RTA = {
  destination: 1,
  interface: 4,
  gateway: 5,
  priority: 6,
  source: 7,
  multipath: 9,
  table: 15,
  via: 18,
} as const;
const ROUTE_TYPES = { unicast: 1, local: 2 } as const;
const RTM_F_FIB_MATCH = 0x2000;
const RTPROT_KERNEL = 2;
const RTPROT_BOOT = 3;
const RT_SCOPE_HOST = 254;
const RT_SCOPE_NOWHERE = 255;

const FRA_DST = 1;
const FRA_SRC = 2;
const FRA_IIFNAME = 3;
const FRA_PRIORITY = 6;
const FRA_TABLE = 15;
const FRA_PROTOCOL = 21;
const FRA_IP_PROTO = 22;
const FR_ACT_TO_TBL = 1;

export interface Route {
  readonly table: number;
  readonly destination: string;
  readonly prefix: number;
  readonly metric: number;
  readonly nextHops: readonly NextHop[];
  /** The route belongs to an address of its interface (`proto kernel`). */
  readonly isConnected: boolean;
  /** The source address that the route prefers (`src`). */
  readonly source?: string;
}

interface NextHop {
  readonly index: number;
  /** Absent if the destination is on the interface's own network. */
  readonly gateway?: string;
}

/** Returns a dump request for the routes of one type in all tables. `local` routes deliver to this host. */
export function routes(family: Family, type: keyof typeof ROUTE_TYPES): Dump<Route> {
  const header = Buffer.from([family, 0, 0, 0, 0, 0, 0, ROUTE_TYPES[type], 0, 0, 0, 0]);
  return {
    request: message(RTM_GETROUTE, NLM_F_DUMP, header),
    // Kernels before 4.20 ignore the filter, and one without IPv6 answers with all other families.
    decode: (payload) => (payload[0] === family && payload[7] === ROUTE_TYPES[type] ? decodeRoute(payload) : undefined),
  };
}

/** Returns a request for the route that a packet to the address would take. It fails if there is none. */
export function routeTo(address: string): Dump<Route> {
  const header = Buffer.from([familyOf(address), hostPrefix(address), 0, 0, 0, 0, 0, 0, 0, 0, 0, 0]);
  // The acknowledgement ends the reply, as NLMSG_DONE ends a dump.
  const request = message(RTM_GETROUTE, NLM_F_ACK, header, attribute(RTA.destination, addressBytes(address)));
  return { request, decode: decodeRoute };
}

/**
 * Returns a request for the entry of the routing table that a packet to the address would match, with all its next hops.
 * The reply is empty for one of this host's own addresses. It fails if there is no route.
 */
export function matchingRoute(address: string): Dump<Route> {
  const header = Buffer.from([familyOf(address), hostPrefix(address), 0, 0, 0, 0, 0, 0, ...uint32(RTM_F_FIB_MATCH)]);
  return {
    request: message(RTM_GETROUTE, NLM_F_ACK, header, attribute(RTA.destination, addressBytes(address))),
    decode: (payload) => (payload[7] === ROUTE_TYPES.unicast ? decodeRoute(payload) : undefined),
  };
}

export function decodeRoute(payload: Buffer): Route {
  const attributes = new Attributes(payload, HEADER_BYTES);
  const destination = attributes.get(RTA.destination);
  const multipath = attributes.get(RTA.multipath);
  const source = attributes.get(RTA.source);
  return {
    ...(source && { source: addressText(source) }),
    table: attributes.get(RTA.table)?.readUInt32LE() ?? payload.readUInt8(4),
    destination: destination ? addressText(destination) : payload[0] === AF_INET ? "0.0.0.0" : "::",
    prefix: payload.readUInt8(1),
    metric: attributes.get(RTA.priority)?.readUInt32LE() ?? 0,
    isConnected: payload.readUInt8(5) === RTPROT_KERNEL,
    nextHops: multipath
      ? decodeMultipath(multipath)
      : [decodeNextHop(attributes.get(RTA.interface)?.readUInt32LE() ?? 0, attributes)],
  };
}

/** Returns the next hops in a list of struct rtnexthop, each of which is followed by its attributes. */
function decodeMultipath(bytes: Buffer): NextHop[] {
  const nextHops: NextHop[] = [];
  for (let offset = 0; offset < bytes.length; offset += bytes.readUInt16LE(offset)) {
    const entry = bytes.subarray(offset, offset + bytes.readUInt16LE(offset));
    nextHops.push(decodeNextHop(entry.readUInt32LE(4), new Attributes(entry, 8)));
  }
  return nextHops;
}

function decodeNextHop(index: number, attributes: Attributes): NextHop {
  // RTA_VIA begins with an address family, because an IPv4 route may have an IPv6 gateway.
  const gateway = attributes.get(RTA.gateway) ?? attributes.get(RTA.via)?.subarray(2);
  return gateway ? { index, gateway: addressText(gateway) } : { index };
}

/**
 * Returns the message for `ip route replace local ADDRESS dev lo table TABLE metric METRIC`. A metric of 0 is the
 * default one.
 */
export function setLocalRoute(address: string, table: number, metric = 0): Message {
  return message(
    RTM_NEWROUTE,
    NLM_F_CREATE | NLM_F_REPLACE,
    localRoute(address, table, metric, RTPROT_BOOT, RT_SCOPE_HOST),
  );
}

/** Removes the route on `lo`, regardless of its protocol. A metric of 0 matches any. */
export function removeLocalRoute(address: string, table: number, metric = 0): Message {
  return message(RTM_DELROUTE, 0, localRoute(address, table, metric, 0, RT_SCOPE_NOWHERE));
}

function localRoute(address: string, table: number, metric: number, protocol: number, scope: number): Buffer {
  return Buffer.concat([
    Buffer.from([familyOf(address), hostPrefix(address), 0, 0, 0, protocol, scope, ROUTE_TYPES.local, 0, 0, 0, 0]),
    attribute(RTA.destination, addressBytes(address)),
    attribute(RTA.interface, uint32(LOOPBACK_INDEX)),
    attribute(RTA.priority, uint32(metric)),
    attribute(RTA.table, uint32(table)),
  ]);
}

/** Selects a routing table for packets that arrive on an interface for one address (ip-rule(8)). */
export interface Rule {
  readonly to: string;
  readonly arrivingOn: string;
  readonly table: number;
}

export interface RuleDefinition extends Rule {
  readonly priority: number;
  readonly from?: string;
  /** An IP protocol number. */
  readonly protocol: number;
}

export function addRule(rule: RuleDefinition): Message {
  return message(RTM_NEWRULE, NLM_F_CREATE | NLM_F_EXCL, encodeRule(rule));
}

export function removeRule(rule: RuleDefinition): Message {
  return message(RTM_DELRULE, 0, encodeRule(rule));
}

function encodeRule({ priority, from, to, arrivingOn, protocol, table }: RuleDefinition): Buffer {
  return Buffer.concat([
    Buffer.from([familyOf(to), hostPrefix(to), from ? hostPrefix(from) : 0, 0, 0, 0, 0, FR_ACT_TO_TBL, 0, 0, 0, 0]),
    attribute(FRA_PRIORITY, uint32(priority)),
    attribute(FRA_DST, addressBytes(to)),
    ...(from ? [attribute(FRA_SRC, addressBytes(from))] : []),
    attribute(FRA_IIFNAME, cString(arrivingOn)),
    attribute(FRA_IP_PROTO, Buffer.from([protocol])),
    attribute(FRA_TABLE, uint32(table)),
  ]);
}

/** The rules of all families that name a destination and an interface. */
export const RULES: Dump<Rule> = {
  request: message(RTM_GETRULE, NLM_F_DUMP, Buffer.alloc(HEADER_BYTES)),
  decode: (payload) => {
    const attributes = new Attributes(payload, HEADER_BYTES);
    const [to, nic, table] = [FRA_DST, FRA_IIFNAME, FRA_TABLE].map((type) => attributes.get(type));
    return to && nic && table && { to: addressText(to), arrivingOn: decodeString(nic), table: table.readUInt32LE() };
  },
};

/** A rule of any kind, with the number of the program that has added it. */
export interface ListedRule {
  readonly protocol: number;
  readonly priority: number;
  readonly table: number;
  /** Networks with their prefix lengths. */
  readonly from: string | undefined;
  readonly to: string | undefined;
}

export const ALL_RULES: Dump<ListedRule> = {
  request: RULES.request,
  decode: (payload) => {
    const attributes = new Attributes(payload, HEADER_BYTES);
    const network = (type: number, prefix: number) => {
      const address = attributes.get(type);
      return address && `${addressText(address)}/${prefix}`;
    };
    return {
      protocol: attributes.get(FRA_PROTOCOL)?.readUInt8() ?? 0,
      priority: attributes.get(FRA_PRIORITY)?.readUInt32LE() ?? 0,
      table: attributes.get(FRA_TABLE)?.readUInt32LE() ?? 0,
      from: network(FRA_SRC, payload.readUInt8(2)),
      to: network(FRA_DST, payload.readUInt8(1)),
    };
  },
};
