/** Finds the sockets that listen on a local port. */
import { lookup } from "node:dns/promises";
import { isIPv4 } from "node:net";
import { networkInterfaces } from "node:os";
import type { CheckPort } from "../../../core/cib/health/check-settings.js";
import { unlessThrown } from "../../../core/model/invariant.js";
import { canonicalAddress } from "../../../core/model/ip-address.js";
import { addressBytes } from "../../../linux/inet.js";
import { LOOPBACK_INDEX } from "../../../linux/netlink/links.js";
import { routeTo } from "../../../linux/netlink/routes.js";
import { NETLINK_ROUTE, sharedSocket } from "../../../linux/netlink/socket.js";
import { listTcpSockets, type SocketQuery, type TcpSocket } from "../../../linux/netlink/tcp-sockets.js";

/** A proxy that root starts creates its listeners as root, and those are never left out. */
const MAX_LISTENERS_PER_USER = 256;
/** A connection to a wildcard address goes to the loopback address. */
const LOOPBACK_FOR_WILDCARD: Readonly<Record<string, string>> = { "0.0.0.0": "127.0.0.1", "::": "::1" };

/** A UDP socket that is not connected has the state `closed`. */
export const LISTENING_STATES = { tcp: "listening", udp: "closed" } as const;
export type Protocol = keyof typeof LISTENING_STATES;

export function listListeningSockets(
  protocol: Protocol,
  filter?: Pick<SocketQuery, "addresses" | "ports">,
): TcpSocket[] {
  const states = [LISTENING_STATES[protocol]];
  return listTcpSockets({ ...filter, states, isUdp: protocol === "udp", maxPerUser: MAX_LISTENERS_PER_USER });
}

/** Returns the listeners on any address of the host, or undefined if the host is another machine. */
export async function findLocalListeners({ host, port, protocol }: CheckPort): Promise<TcpSocket[] | undefined> {
  const addresses = await lookup(host, { all: true }).catch(() => []);
  const local = addresses
    .map(({ address }) => findListeners(address, port, protocol))
    .filter((each) => each !== undefined);
  return local.length > 0 ? local.flat() : undefined;
}

/** Returns the sockets that get the packets. One that is bound to the address takes them from those on a wildcard. */
export function receiversAmong(listeners: readonly TcpSocket[]): readonly TcpSocket[] {
  const bound = listeners.filter(({ local }) => !Object.hasOwn(LOOPBACK_FOR_WILDCARD, local.address));
  return bound.length > 0 ? bound : listeners;
}

/** Returns whether a program on this node has the server's end of a connection to the port. */
export function hasLocalPeer(destination: string, port: number): boolean {
  const addresses = [effectiveAddress(destination)];
  const states = ["syn-recv", "established", "fin-wait-1", "fin-wait-2"] as const;
  return listTcpSockets({ states, addresses, ports: [port], maxPerUser: 1 }).length > 0;
}

/** Returns the sockets that can receive packets for the destination, or undefined if it is not on this machine. */
export function findListeners(destination: string, port: number, protocol: Protocol): TcpSocket[] | undefined {
  const address = effectiveAddress(destination);
  if (!isLocal(address)) return undefined;
  const addresses = isIPv4(address) ? [address, "0.0.0.0", "::"] : [address, "::"];
  const sockets = listListeningSockets(protocol, { addresses, ports: [port] });
  return isIPv4(address) ? sockets.filter(({ isIpv6Only }) => !isIpv6Only) : sockets;
}

/** Returns the address that a connection reaches. An IPv4-mapped address (RFC 4291, section 2.5.5.2) leads to IPv4. */
function effectiveAddress(destination: string): string {
  const canonical = canonicalAddress(destination);
  const isMapped = /^::ffff:\w+:\w+$/.test(canonical);
  const address = isMapped ? addressBytes(canonical).subarray(-4).join(".") : canonical;
  return LOOPBACK_FOR_WILDCARD[address] ?? address;
}

function isLocal(address: string): boolean {
  if (address.startsWith("127.") || address === "::1") return true;
  if (Object.values(networkInterfaces()).some((entries) => entries?.some((each) => each.address === address)))
    return true;
  // networkInterfaces() omits interfaces without a carrier, and addresses that only a local route declares.
  const [route] = unlessThrown(() => sharedSocket(NETLINK_ROUTE).dump(routeTo(address))) ?? [];
  return route?.nextHops[0]?.index === LOOPBACK_INDEX;
}
