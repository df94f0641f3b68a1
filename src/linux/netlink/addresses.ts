/** The IP addresses of interfaces (rtnetlink(7), struct ifaddrmsg). */
import { AF_INET6, addressBytes, addressText, familyOf, isFamily, isInNetwork } from "../inet.js";
import { LOOPBACK_INDEX } from "./links.js";
import {
  Attributes,
  attribute,
  cString,
  type Message,
  message,
  NLM_F_CREATE,
  NLM_F_DUMP,
  NLM_F_REPLACE,
  uint32,
} from "./message.js";
import type { Dump } from "./socket.js";

export const RTM_NEWADDR = 20;
export const RTM_DELADDR = 21;
const RTM_GETADDR = 22;

const HEADER_BYTES = 8;
const IFA_ADDRESS = 1;
const IFA_LOCAL = 2;
const IFA_LABEL = 3;
const IFA_CACHEINFO = 6;
const IFA_FLAGS = 8;

const IFA_F_SECONDARY = 0x01;
const IFA_F_NODAD = 0x02;
const IFA_F_DEPRECATED = 0x20;
const IFA_F_PERMANENT = 0x80;
const IFA_F_NOPREFIXROUTE = 0x200;
const RT_SCOPE_LINK = 253;
const RT_SCOPE_HOST = 254;
const FOREVER = 0xffffffff;

/** An address on the interface with the given index. */
export interface InterfaceAddress {
  readonly index: number;
  readonly address: string;
  readonly prefix: number;
  /**
   * IPv6 only: the route to the network belongs to another address. The kernel has one such route for all of them. It
   * would get the lifetime of this address, and the host would lose its network when that ends.
   */
  readonly isRouteShared?: boolean;
}

export interface ListedAddress extends InterfaceAddress {
  /** IPv4 only: the interface already had an address in the same network. */
  readonly isSecondary: boolean;
  /** The rest of its lifetime, rounded up to whole seconds. Infinity if it is permanent. */
  readonly lifetimeSeconds: number;
  readonly isLinkLocal: boolean;
  /** IPv6 only: the kernel maintains a route for it, and `setAddress` has not added it. */
  readonly needsRoute: boolean;
}

export const ADDRESSES: Dump<ListedAddress> = {
  request: message(RTM_GETADDR, NLM_F_DUMP, Buffer.alloc(HEADER_BYTES)),
  decode: decodeAddress,
};

function decodeAddress(payload: Buffer): ListedAddress | undefined {
  const attributes = new Attributes(payload, HEADER_BYTES);
  const family = payload.readUInt8(0);
  const flags = attributes.get(IFA_FLAGS)?.readUInt32LE() ?? payload.readUInt8(2);
  const validSeconds = attributes.get(IFA_CACHEINFO)?.readUInt32LE(4) ?? FOREVER;
  if (!isFamily(family)) return undefined;
  return {
    index: payload.readUInt32LE(4),
    // On a point-to-point link, IFA_ADDRESS is the peer.
    address: addressText(attributes.get(IFA_LOCAL) ?? attributes.require(IFA_ADDRESS)),
    prefix: payload.readUInt8(1),
    isSecondary: family !== AF_INET6 && (flags & IFA_F_SECONDARY) !== 0,
    lifetimeSeconds: flags & IFA_F_PERMANENT ? Infinity : validSeconds,
    isLinkLocal: payload.readUInt8(3) === RT_SCOPE_LINK,
    needsRoute: family === AF_INET6 && (flags & (IFA_F_DEPRECATED | IFA_F_NOPREFIXROUTE)) === 0,
  };
}

/** Sets `isRouteShared` if it applies. `listed` are all addresses of the host. */
export function withSharedRoute<T extends InterfaceAddress>(target: T, listed: readonly ListedAddress[]): T {
  const isInSameNetwork = ({ index, address, prefix }: ListedAddress) =>
    index === target.index && prefix === target.prefix && isInNetwork(target.address, address, prefix);
  const isShared = listed.some((each) => each.needsRoute && each.address !== target.address && isInSameNetwork(each));
  return isShared ? { ...target, isRouteShared: true } : target;
}

export interface AddressOptions {
  /** Whole seconds until the kernel removes the address. The default is Infinity. */
  readonly lifetimeSeconds?: number;
  /** IPv4 only. */
  readonly label?: string;
  /** IPv4 only: the address is valid only within this host. */
  readonly hasHostScope?: boolean;
}

/**
 * Adds the address, or changes the lifetime of an existing one. The kernel has no request that only changes it.
 *
 * An IPv6 address skips duplicate address detection, which would delay it by a second. It is also deprecated, so that it
 * is never chosen as the source of an outgoing connection (RFC 6724, section 5, rule 3).
 */
export function setAddress(target: InterfaceAddress, options: AddressOptions = {}): Message {
  const { lifetimeSeconds = FOREVER, label, hasHostScope } = options;
  const isIpv6 = familyOf(target.address) === AF_INET6;
  const valid = Math.min(lifetimeSeconds, FOREVER);
  const scope = hasHostScope || target.address.startsWith("127.") ? RT_SCOPE_HOST : 0;
  // The route of an IPv6 address with a lifetime outlives the address. On `lo`, it would hide the next holder.
  const omitsRoute = target.isRouteShared || (isIpv6 && target.index === LOOPBACK_INDEX && target.prefix === 128);
  return message(
    RTM_NEWADDR,
    NLM_F_CREATE | NLM_F_REPLACE,
    identify(target, isIpv6 ? IFA_F_NODAD : 0, scope),
    attribute(IFA_CACHEINFO, Buffer.concat([uint32(isIpv6 ? 0 : valid), uint32(valid), Buffer.alloc(8)])),
    ...(omitsRoute ? [attribute(IFA_FLAGS, uint32(IFA_F_NODAD | IFA_F_NOPREFIXROUTE))] : []),
    ...(label && !isIpv6 ? [attribute(IFA_LABEL, cString(label))] : []),
  );
}

/** Fails with EADDRNOTAVAIL if the interface does not have the address, and with ENODEV if it no longer exists. */
export function removeAddress(target: InterfaceAddress): Message {
  return message(RTM_DELADDR, 0, identify(target, 0, 0));
}

function identify({ index, address, prefix }: InterfaceAddress, flags: number, scope: number): Buffer {
  const header = Buffer.from([familyOf(address), prefix, flags, scope]);
  return Buffer.concat([header, uint32(index), attribute(IFA_LOCAL, addressBytes(address))]);
}
