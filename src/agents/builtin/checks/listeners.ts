/** Tells who listens on a local port. Any user can bind the port of a dead service, and then answer its check. */
import { lookup } from "node:dns/promises";
import { isIPv4 } from "node:net";
import { networkInterfaces } from "node:os";
import { unlessThrown } from "../../../core/model/invariant.js";
import { canonicalAddress } from "../../../core/model/ip-address.js";
import { type PublicText, publicText } from "../../../core/model/public-text.js";
import { addressBytes } from "../../../linux/inet.js";
import { LOOPBACK_INDEX } from "../../../linux/netlink/links.js";
import { routeTo } from "../../../linux/netlink/routes.js";
import { NETLINK_ROUTE, sharedSocket } from "../../../linux/netlink/socket.js";
import { listTcpSockets, type TcpSocket } from "../../../linux/netlink/tcp-sockets.js";
import { isSystemUser } from "../../../linux/programs.js";
import { type CheckerContext, FailedAttempt, MisconfiguredAttempt } from "./checker.js";
import { NO_SUCH_USER, userLookup } from "./local-checkers.js";

const MAX_LISTENERS_PER_USER = 256;
/** A connection to a wildcard address goes to the loopback address. */
const LOOPBACK_FOR_WILDCARD: Readonly<Record<string, string>> = { "0.0.0.0": "127.0.0.1", "::": "::1" };

type Protocol = "tcp" | "udp";

/** Nothing was sent to an address, because the required user does not listen there. */
export class WrongListener extends FailedAttempt {
  constructor(
    readonly listener: "none" | "unknown" | "other-user",
    reason: PublicText,
  ) {
    super(reason, listener === "none");
  }
}

/** Call it before connecting, and the function that it returns after connecting. Both throw FailedAttempt. */
export type ListenerGuard = (address: string, port: number) => Promise<() => void>;

/** Returns why a user may not answer, or undefined if the user may. */
type OwnerRule = (uid: number) => PublicText | undefined;

/**
 * Requires that the listener belongs to one of `users`: names or uids, separated by spaces or commas. Without them, any
 * server may answer.
 */
export function listenerGuard(users: string | undefined, protocol: Protocol, context: CheckerContext): ListenerGuard {
  if (users === undefined) return async () => () => undefined;
  const lookUp = uidLookup(users, context);
  return async (address, port) => {
    const uids = await lookUp();
    if (uids.length === 0) throw new MisconfiguredAttempt(NO_SUCH_USER);
    const rule: OwnerRule = (uid) =>
      uids.includes(uid) ? undefined : publicText`another user (uid ${uid}) listens on the port`;
    return requireSameListener(() => findListeners(address, port, protocol), rule);
  };
}

/**
 * The guard of a check that sends a password and names no user. On this node, the listener must belong to root or a system
 * account. Only an attempt can decide that, because the target may be a secret or a host name.
 */
export const passwordGuard: ListenerGuard = async (address, port) => {
  const find = () => findListeners(address, port, "tcp");
  const rule: OwnerRule = (uid) =>
    isSystemUser(uid)
      ? undefined
      : publicText`password not sent: an ordinary user (uid ${uid}) listens on the port; if that is the service, add user=${uid} to the check`;
  if (find()) return requireSameListener(find, rule);
  return () => {
    if (find()) throw new WrongListener("unknown", publicText`the address moved to this node during the attempt`);
  };
};

/**
 * Applies `rule` to the listeners now, and returns the function that does so again after connecting.
 *
 * A connection has no reliable owner until it is accepted, which a server may defer until it has the request. But a socket
 * that listens both before and after the connection is made has kept all other users off the port in between.
 */
function requireSameListener(find: () => TcpSocket[] | undefined, rule: OwnerRule): () => void {
  const before = requireOwner(find(), rule);
  return () => {
    const after = requireOwner(find(), rule);
    if (![...after].some((inode) => before.has(inode)))
      throw new WrongListener("unknown", publicText`the listener was replaced during the attempt`);
  };
}

/**
 * Returns the users who would answer a TCP connection to any address of the host, or none if the host is another
 * machine.
 */
export async function findListenerUids(host: string, port: number): Promise<number[]> {
  const listeners = (await findLocalListeners(host, port, "tcp")) ?? [];
  return [...new Set(listeners.map(({ uid }) => uid))];
}

/** Returns the listeners on any address of the host, or undefined if the host is another machine. */
export async function findLocalListeners(
  host: string,
  port: number,
  protocol: Protocol,
): Promise<TcpSocket[] | undefined> {
  const addresses = await lookup(host, { all: true }).catch(() => []);
  const local = addresses
    .map(({ address }) => findListeners(address, port, protocol))
    .filter((each) => each !== undefined);
  return local.length > 0 ? local.flat() : undefined;
}

/**
 * Returns a function that resolves a list of user names and uids to uids. A uid needs no account, because the users of
 * containers have none.
 */
function uidLookup(users: string, context: CheckerContext): () => Promise<number[]> {
  const words = users.split(/[\s,]+/).map((word) => (word === "root" ? "0" : word));
  const isUid = (word: string) => /^\d+$/.test(word);
  const uids = words.filter(isUid).map(Number);
  const lookUpNames = userLookup(words.filter((word) => !isUid(word)).join(" "), context);
  return async () => [...uids, ...(await lookUpNames()).map(({ uid }) => uid)];
}

/** Returns the inodes of the listeners. */
function requireOwner(listeners: readonly TcpSocket[] | undefined, rule: OwnerRule): Set<number> {
  if (!listeners) throw new WrongListener("unknown", publicText`user is set, but the address is not on this node`);
  if (listeners.length === 0) throw new WrongListener("none", publicText`nothing listens on the port`);
  const [objection] = listeners.flatMap(({ uid }) => rule(uid) ?? []);
  if (objection) throw new WrongListener("other-user", objection);
  return new Set(listeners.map(({ inode }) => inode));
}

/** Returns the sockets that can receive packets for the destination, or undefined if it is not on this machine. */
export function findListeners(destination: string, port: number, protocol: Protocol): TcpSocket[] | undefined {
  const address = effectiveAddress(destination);
  if (!isLocal(address)) return undefined;
  const sockets = listTcpSockets({
    states: [protocol === "udp" ? "closed" : "listening"],
    isUdp: protocol === "udp",
    addresses: isIPv4(address) ? [address, "0.0.0.0", "::"] : [address, "::"],
    ports: [port],
    maxPerUser: MAX_LISTENERS_PER_USER,
  });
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
