/**
 * Creates the daemon's two Unix sockets. The administrators' socket is for root and the group haclient. The read-only
 * socket is restricted to the group haclient-ro if that exists, and is public otherwise.
 */
import { once } from "node:events";
import { chmod, chown, rm } from "node:fs/promises";
import { createServer, type Server, type Socket } from "node:net";
import { join } from "node:path";
import { ignoreCodes } from "../../linux/errors.js";
import { groupId } from "../system/accounts.js";

export const ADMINISTRATORS = "haclient";
export const READERS = "haclient-ro";
/** The size of sun_path in unix(7), minus the terminating zero. */
const MAX_PATH_BYTES = 107;

export const socketPath = (runDirectory: string): string => join(runDirectory, "quorated.sock");
export const readOnlySocketPath = (runDirectory: string): string => join(runDirectory, "quorated.ro.sock");

/** Replaces any existing file at `path`. The caller must hold the state lock, which proves that the file is stale. */
export async function listenAt(path: string, group: string, accept: (socket: Socket) => void): Promise<Server> {
  if (Buffer.byteLength(path) > MAX_PATH_BYTES) {
    throw new Error(
      `${path} exceeds the ${MAX_PATH_BYTES}-byte limit for socket paths: set a shorter "run" directory in quorate.yaml`,
    );
  }
  await rm(path, { force: true });
  const server = createServer(accept);
  // Connecting needs write permission, which the daemon's umask (program.ts) denies to others until the mode is set.
  await once(server.listen(path), "listening");
  // A failed accept, as when descriptors run out, affects only that client.
  server.on("error", () => undefined);
  await setGroup(path, group);
  const isPublic = group === READERS && (await groupId(READERS).catch(() => "unknown")) === undefined;
  await chmod(path, isPublic ? 0o666 : 0o660);
  return server;
}

/** Assigns the file to a group. Does nothing without root. If the group `name` does not exist, the file gets root's. */
async function setGroup(path: string, name: string): Promise<void> {
  // The cluster must keep working if the directory service (such as LDAP) is down.
  const group = await groupId(name).catch((error: Error) => {
    process.emitWarning(`${error.message}; only root can use ${path} until the daemon is restarted`);
  });
  if (process.getuid?.() !== 0) return;
  // EINVAL means that the group is not mapped in this user namespace. The file stays root's.
  await chown(path, 0, group ?? 0).catch(ignoreCodes("EINVAL"));
}
