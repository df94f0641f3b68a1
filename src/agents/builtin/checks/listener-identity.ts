/** Finds out whose socket listens on a port: the account, and the unit or container that root has started for it. */
import { type Candidate, CONTAINER } from "../../../core/cib/health/check-listeners.js";
import type { Millis } from "../../../core/model/duration.js";
import type { TcpSocket } from "../../../linux/netlink/tcp-sockets.js";
import { isInRootsContainer, isRoot, isSystemUser, unitOf, userOf } from "../../../linux/programs.js";
import { findSocketHolders } from "../../../linux/socket-holders.js";
import { SystemdBus } from "../../systemd/systemd-bus.js";
import type { Environment } from "../agent.js";
import { findUser } from "../programs.js";

const LOOKUP_MS: Millis = 2000;

/**
 * Resolves with the owner of the socket. `ownUnit` is the unit that the cluster has started as the service, in which any
 * account counts. Rejects if the name service or systemd does not answer, because a guess could ban the real service.
 */
export async function identifyListener(
  socket: TcpSocket,
  environment: Environment,
  ownUnit?: string,
): Promise<Candidate> {
  const { uid, local } = socket;
  const [user, origin] = await Promise.all([findName(uid, environment), findOrigin(socket, ownUnit)]);
  return {
    port: local.port,
    uid,
    ...(user && { user }),
    ...(origin && { origin }),
    isSystemAccount: isSystemUser(uid),
  };
}

async function findName(uid: number, environment: Environment): Promise<string | undefined> {
  return uid === 0 ? "root" : (await findUser({ environment, remainingMs: LOOKUP_MS }, String(uid)))?.name;
}

async function findOrigin(socket: TcpSocket, ownUnit: string | undefined): Promise<string | undefined> {
  const holders = await findSocketHolders([socket], AbortSignal.timeout(LOOKUP_MS));
  // A user can pass a socket to any process that accepts descriptors.
  const pids = holders.map(({ pid }) => pid).filter((pid) => isRoot(socket.uid) || userOf(pid) === socket.uid);
  // Users also have processes in the units of root, such as cron.service.
  for (const unit of new Set(pids.flatMap((pid) => unitOf(pid) ?? [])))
    if (socket.uid === 0 || unit === ownUnit || (await uidOfUnit(unit)) === socket.uid) return unit;
  return pids.some(isInRootsContainer) ? CONTAINER : undefined;
}

/** Resolves with the uid that systemd has given the unit for User= or DynamicUser=. */
async function uidOfUnit(unit: string): Promise<number> {
  const bus = new SystemdBus({ jobRemoved: () => undefined, lost: () => undefined });
  const deadline = performance.now() + LOOKUP_MS;
  try {
    const path = String(await bus.call({ member: "LoadUnit", signature: "s", body: [unit] }, deadline));
    return Number(await bus.property(path, "Service", "UID", deadline));
  } finally {
    bus.close();
  }
}
