/**
 * Decides who may answer on the local port of a check. Any user can bind the port of a stopped service, so each node
 * records who its service is. See docs/internals/service-health.md.
 *
 * Never: a listener replaces the recorded one merely because it has come later.
 */
import { deepEqual } from "../../model/deep-equal.js";
import type { Name } from "../../model/names.js";

/** The `origin` of every container that root has started. Their own names change whenever they are created again. */
export const CONTAINER: Name = "container";

/** The owner of a listening socket. */
export interface Listener {
  readonly port: number;
  readonly uid: number;
  /** The name of the account, if it has one. */
  readonly user?: Name | undefined;
  /** The system service that root has configured to run with this uid, or `CONTAINER`. */
  readonly origin?: Name | undefined;
}

/** A node's knowledge about one port. */
export interface ListenerRecord {
  /** Missing until the service has listened on this node. */
  readonly own?: Listener | undefined;
  /** The last known listeners of the other nodes. They are kept only while `own` is missing. */
  readonly peers: readonly Listener[];
}

/** The configuration's knowledge about the service behind a check. */
export interface ListenerHints {
  /** The listeners that other nodes have recorded for this check. */
  readonly peers?: readonly Listener[] | undefined;
  /** Set if the cluster itself has started the service, with the unit or the account that the resource names. */
  readonly resource?: { readonly unit?: string | undefined; readonly user?: string | undefined } | undefined;
}

/**
 * - `upgrade`: the check ran on this node before the node kept records.
 * - `set-up`: the check runs on this node for the first time.
 * - `later`: any other attempt.
 */
export type Occasion = "upgrade" | "set-up" | "later";

export interface Candidate extends Listener {
  readonly isSystemAccount: boolean;
}

/** Returns whether the uid is in the range of systemd's DynamicUser=. Such a uid can change at each start. */
export function isDynamicUid(uid: number): boolean {
  return uid >= 61184 && uid <= 65519;
}

/** Returns whether both are the same service. They may be on different nodes, where one name has different uids. */
function isSameService(a: Listener, b: Listener): boolean {
  if (a.origin !== undefined && a.origin === b.origin) return true;
  if (a.user !== undefined || b.user !== undefined) return a.user === b.user;
  // A daemon in a container sees neither the names nor the units of dynamic users.
  const areHidden = a.origin === undefined && b.origin === undefined;
  return a.uid === b.uid || (areHidden && isDynamicUid(a.uid) && isDynamicUid(b.uid));
}

export function isKnown(listener: Listener, { own, peers }: ListenerRecord): boolean {
  return own
    ? own.uid === listener.uid || isSameService(own, listener)
    : peers.some((peer) => isSameService(peer, listener));
}

/** Returns whether only root can have started the listener. */
export function isInstalledByRoot({ uid, origin }: Listener): boolean {
  return uid === 0 || origin !== undefined;
}

/** Returns whether the listener may answer. A password is never sent to an ordinary account on a mere guess. */
export function mayAnswer(
  listener: Candidate,
  record: ListenerRecord,
  { resource }: ListenerHints,
  { occasion, hasPassword }: { readonly occasion: Occasion; readonly hasPassword: boolean },
): boolean {
  const { uid, user, origin } = listener;
  if (uid === 0 || isKnown(listener, record)) return true;
  if (resource?.unit !== undefined && resource.unit === origin) return true;
  if (resource?.user !== undefined && [user, String(uid)].includes(resource.user)) return true;
  if (record.own) return false;
  const isPlausible = listener.isSystemAccount || isInstalledByRoot(listener);
  if (hasPassword && !isPlausible) return false;
  if (occasion === "upgrade" || (occasion === "set-up" && isInstalledByRoot(listener))) return true;
  if (record.peers.length > 0) return false;
  // A resource listens only some time after its start, so its first listener counts, unless it names who that is.
  const isFirst = resource ? resource.unit === undefined && resource.user === undefined : occasion === "set-up";
  return isPlausible || isFirst;
}

/** Returns the record with the peers' current listeners. It keeps the earlier ones while no peer reports any. */
export function withPeers(record: ListenerRecord, port: number, { peers = [] }: ListenerHints): ListenerRecord {
  const current = peers.filter((peer) => peer.port === port);
  return record.own || current.length === 0 || deepEqual(current, record.peers) ? record : { peers: current };
}
