/** Keeps a request from reaching anyone but the service. Any user can bind the port of a dead service. */
import { type PublicText, publicText } from "../../../core/model/public-text.js";
import type { TcpSocket } from "../../../linux/netlink/tcp-sockets.js";
import { type CheckerContext, FailedAttempt } from "./checker.js";
import type { ListenerTrust } from "./listener-trust.js";
import { findListeners, hasLocalPeer, type Protocol, receiversAmong } from "./listeners.js";
import { NO_SUCH_USER, userLookup } from "./local-checkers.js";

/** Nothing was sent to an address, because the service does not listen there. */
export class WrongListener extends FailedAttempt {
  constructor(
    readonly listener: "none" | "unknown" | "replaced" | "other-user",
    reason: PublicText,
    /** The socket of a user who is not the recorded service. */
    readonly stranger?: TcpSocket,
  ) {
    super(reason, { isRefused: listener === "none", hasStranger: stranger !== undefined });
  }
}

/** Call it before connecting, and the function that it returns after connecting. Both throw FailedAttempt. */
export type ListenerGuard = (address: string, port: number) => Promise<() => void>;

const UNGUARDED = (): void => undefined;
const noListener = () => new WrongListener("none", publicText`nothing listens on the port`);
const replaced = () => new WrongListener("replaced", publicText`the listener was replaced during the attempt`);

/** Returns the guard of a check. `users` are names or uids, separated by spaces or commas, and overrule the record. */
export function listenerGuard(
  users: string | undefined,
  protocol: Protocol,
  context: CheckerContext,
  hasPassword = false,
): ListenerGuard {
  if (users !== undefined) return userGuard(users, protocol, context);
  return context.trust ? recordGuard(context.trust, protocol, hasPassword) : async () => UNGUARDED;
}

function userGuard(users: string, protocol: Protocol, context: CheckerContext): ListenerGuard {
  const { trust } = context;
  const lookUp = uidLookup(users, context);
  return async (address, port) => {
    const uids = await lookUp();
    if (uids.length === 0) throw new FailedAttempt(NO_SUCH_USER, { isMisconfigured: true });
    const find = () => findListeners(address, port, protocol);
    const listeners = find();
    if (!listeners) throw new WrongListener("unknown", publicText`user is set, but the address is not on this node`);
    if (!listeners[0]) throw noListener();
    const other = listeners.find(({ uid }) => !uids.includes(uid));
    if (other) {
      // A mistyped `user` is no reason to take the address from the service.
      const stranger = (await trust?.contradicts(other)) ? other : undefined;
      throw new WrongListener("other-user", publicText`another user (uid ${other.uid}) listens on the port`, stranger);
    }
    // The parameter has decided, so a failed lookup must not fail the check.
    void trust?.accept(listeners[0]).catch(() => undefined);
    return () => requireSameListener(listeners, find());
  };
}

/** Returns the guard that admits only the recorded service, if the address is on this node. */
export function recordGuard(trust: ListenerTrust, protocol: Protocol, hasPassword: boolean): ListenerGuard {
  return async (address, port) => {
    if (!trust.isNeeded) return UNGUARDED;
    const find = () => {
      const all = findListeners(address, port, protocol);
      return all && receiversAmong(all);
    };
    const listeners = find();
    if (!listeners)
      return () => {
        if (find()) throw replaced();
      };
    await trust.begin();
    if (listeners.length === 0) {
      if (hasPassword) throw noListener();
      // The connection is refused, unless a NAT rule forwards it or a listener has come in between.
      return () => {
        if (find()?.length || (protocol === "tcp" && hasLocalPeer(address, port))) throw replaced();
        trust.acceptForwarding();
      };
    }
    for (const socket of new Map(listeners.map((each) => [each.uid, each])).values()) {
      const objection = await trust.judge(socket);
      if (objection) throw new WrongListener("other-user", objection, socket);
    }
    return () => requireSameListener(listeners, find());
  };
}

/**
 * A connection has no reliable owner until it is accepted, which a server may defer until it has the request. But a socket
 * that listens both before and after the connection is made has kept all other users off the port in between.
 */
function requireSameListener(before: readonly TcpSocket[], after: readonly TcpSocket[] = []): void {
  const hasStayed = after.some(({ inode }) => before.some((each) => each.inode === inode));
  if (!hasStayed || !after.every(({ uid }) => before.some((each) => each.uid === uid))) throw replaced();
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
