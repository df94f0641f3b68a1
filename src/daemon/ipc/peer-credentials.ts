/** Identifies local clients. The kernel reports the user who has connected (SO_PEERCRED), and NSS has the name. */
import type { Socket } from "node:net";
import { descriptorOf, peerCredentials } from "../../linux/socket.js";
import { userName } from "../system/accounts.js";

export interface Caller {
  readonly name: string;
  /** The user has no account, or the lookup has failed. The name is `uid N`. */
  readonly isUnnamed?: true;
  /** When the user connected, a Pacemaker on this machine had ACLs (pacemaker-acls.ts). */
  readonly isUnderPacemakerAcls?: boolean;
}

export function isRoot({ name }: Caller): boolean {
  return name === "root";
}

/**
 * Returns the name under which a caller's quotas are counted. Unnamed users share theirs, because one person can have
 * thousands of uids (subuid(5)).
 */
export function quotaOwner({ name, isUnnamed }: Caller): string {
  return isUnnamed ? "" : name;
}

/** Identifies the clients of one socket. A lookup can start a process, so only one runs at a time. Root does not wait. */
export class ClientAuthenticator {
  private queue: Promise<unknown> = Promise.resolve();

  /** Returns the user at the other end of the socket. Never rejects. */
  authenticate(socket: Socket): Caller | Promise<Caller> {
    const descriptor = descriptorOf(socket);
    if (descriptor === undefined) return { name: "", isUnnamed: true };
    const { uid } = peerCredentials(descriptor);
    if (uid === 0) return { name: "root" };
    const caller = this.queue.then(async (): Promise<Caller> => {
      const name = socket.destroyed ? undefined : await userName(uid);
      return name === undefined ? { name: `uid ${uid}`, isUnnamed: true } : { name };
    });
    this.queue = caller;
    return caller;
  }
}
