/** Network interfaces (rtnetlink(7), struct ifinfomsg). */
import { systemCall } from "../libc.js";
import { Attributes, attribute, decodeString, type Message, message, NLM_F_DUMP, uint32 } from "./message.js";
import type { Dump } from "./socket.js";

export const RTM_NEWLINK = 16;
export const RTM_DELLINK = 17;
const RTM_GETLINK = 18;

const HEADER_BYTES = 16;
const IFLA_ADDRESS = 1;
const IFLA_BROADCAST = 2;
const IFLA_IFNAME = 3;
const IFLA_LINK = 5;
const IFLA_EXT_MASK = 29;
const IFLA_CARRIER_CHANGES = 35;
const RTEXT_FILTER_SKIP_STATS = 8;

const IFF_UP = 0x1;
const IFF_LOOPBACK = 0x8;
const IFF_RUNNING = 0x40;
const IFF_NOARP = 0x80;
const IFF_LOWER_UP = 0x10000;

/** The index of `lo` in every network namespace. */
export const LOOPBACK_INDEX = 1;

export interface Link {
  readonly index: number;
  readonly name: string;
  readonly state: "down" | "no-carrier" | "up";
  /** The index of the interface that this one is stacked on, such as the parent of a macvlan. */
  readonly parent?: number | undefined;
  /** How often the interface has lost or gained its carrier. */
  readonly carrierChanges?: number | undefined;
  /** Absent if the interface does not resolve addresses, as with the loopback interface and most tunnels. */
  readonly hardware?: LinkHardware;
}

export interface LinkHardware {
  /** An ARPHRD_ value, such as 1 for Ethernet. */
  readonly type: number;
  readonly address: Buffer;
  readonly broadcast: Buffer;
}

export const LINKS: Dump<Link> = {
  request: message(
    RTM_GETLINK,
    NLM_F_DUMP,
    Buffer.alloc(HEADER_BYTES),
    attribute(IFLA_EXT_MASK, uint32(RTEXT_FILTER_SKIP_STATS)),
  ),
  decode: decodeLink,
};

/**
 * Returns the interface in a link message, or undefined for a message about a bridge port, which has an address family.
 */
function decodeLink(payload: Buffer): Link | undefined {
  if (payload.readUInt8(0) !== 0) return undefined;
  const flags = payload.readUInt32LE(8);
  const attributes = new Attributes(payload, HEADER_BYTES);
  const address = attributes.get(IFLA_ADDRESS);
  const broadcast = attributes.get(IFLA_BROADCAST);
  const hasCarrier = (flags & IFF_RUNNING) !== 0 && (flags & IFF_LOWER_UP) !== 0;
  const link: Link = {
    index: payload.readUInt32LE(4),
    name: decodeString(attributes.require(IFLA_IFNAME)),
    state: (flags & IFF_UP) === 0 ? "down" : hasCarrier ? "up" : "no-carrier",
    parent: attributes.get(IFLA_LINK)?.readUInt32LE(),
    carrierChanges: attributes.get(IFLA_CARRIER_CHANGES)?.readUInt32LE(),
  };
  if (!address || !broadcast || (flags & (IFF_LOOPBACK | IFF_NOARP)) !== 0) return link;
  const type = payload.readUInt16LE(2);
  return { ...link, hardware: { type, address: Buffer.from(address), broadcast: Buffer.from(broadcast) } };
}

/** Deletes a virtual interface, with its addresses and routes. Fails with ENODEV if it no longer exists. */
export function removeLink(index: number): Message {
  return message(RTM_DELLINK, 0, Buffer.concat([uint32(0), uint32(index), Buffer.alloc(8)]));
}

const nameToIndex = systemCall<[name: string]>("uint if_nametoindex(const char *)");

/** Returns the index of an interface, or undefined if it does not exist. */
export function linkIndex(name: string): number | undefined {
  return nameToIndex(name) || undefined;
}
