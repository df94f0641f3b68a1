/** Tells who listens on a local port. Any user can bind the port of a dead service, and then answer its check. */
import { lookup } from "node:dns/promises";
import { isIPv4 } from "node:net";
import { networkInterfaces } from "node:os";
import { canonicalAddress } from "../../../core/model/ip-address.js";
import { type PublicText, publicText } from "../../../core/model/public-text.js";
import { listTcpSockets, type TcpSocket } from "../../../linux/netlink/tcp-sockets.js";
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

/**
 * Requires that the listener belongs to one of `users`: names or uids, separated by spaces or commas. Without them, any
 * server may answer.
 *
 * A connection has no reliable owner until it is accepted, which a server may defer until it has the request. But a socket
 * that listens both before and after the connection is made has kept all other users off the port in between.
 */
export function listenerGuard(users: string | undefined, protocol: Protocol, context: CheckerContext): ListenerGuard {
  if (users === undefined) return async () => () => undefined;
  const lookUp = uidLookup(users, context);
  return async (address, port) => {
    const uids = await lookUp();
    if (uids.length === 0) throw new MisconfiguredAttempt(NO_SUCH_USER);
    const before = requireOwner(findListeners(address, port, protocol), uids);
    return () => {
      const after = requireOwner(findListeners(address, port, protocol), uids);
      if (![...after].some((inode) => before.has(inode)))
        throw new WrongListener("unknown", publicText`the listener was replaced during the attempt`);
    };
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
function requireOwner(listeners: readonly TcpSocket[] | undefined, uids: readonly number[]): Set<number> {
  if (!listeners) throw new WrongListener("unknown", publicText`user is set, but the address is not on this node`);
  if (listeners.length === 0) throw new WrongListener("none", publicText`nothing listens on the port`);
  const foreign = listeners.find(({ uid }) => !uids.includes(uid));
  if (foreign) throw new WrongListener("other-user", publicText`another user (uid ${foreign.uid}) listens on the port`);
  return new Set(listeners.map(({ inode }) => inode));
}

/** Returns the sockets that can receive packets for the destination, or undefined if it is not on this machine. */
export function findListeners(destination: string, port: number, protocol: Protocol): TcpSocket[] | undefined {
  const address = LOOPBACK_FOR_WILDCARD[destination] ?? canonicalAddress(destination);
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

function isLocal(address: string): boolean {
  if (address.startsWith("127.") || address === "::1") return true;
  return Object.values(networkInterfaces()).some((entries) => entries?.some((each) => each.address === address));
}
