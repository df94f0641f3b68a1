/**
 * Authenticates local clients. Node.js cannot read SO_PEERCRED, so the client creates a randomly named subdirectory in
 * one of the daemon's proof directories and sends its name. The owner of that subdirectory is the client's user.
 *
 * Never: a client is authenticated as another user. Clients cannot list the proof directories, a directory cannot be
 * hard-linked or moved there without write permission on it, and each proof is removed on first use.
 *
 * Whatever else users leave in these directories stays there until the next boot. To remove it, root would have to walk
 * a tree that its owner can change meanwhile.
 *
 * A client without a proof is still served, because a full disk must not lock out administrators. Its stated name is
 * marked as unverified.
 */
import { lstatSync, rmdirSync } from "node:fs";
import { chmod, mkdir } from "node:fs/promises";
import { join } from "node:path";
import { PROOF_DIRECTORIES } from "../../wire/frames.js";
import { oneLine } from "../executor/exit-reason.js";
import { userName } from "../system/accounts.js";
import { ADMINISTRATORS, READERS, setOwners } from "./ipc-sockets.js";

const MAX_USER_LENGTH = 64;
/** The group can create entries, only the owner can list them, and the sticky bit protects them from other users. */
const PROOF_DIRECTORY_MODE = 0o1730;
/** The proof directory of each group. */
const PROOF_DIRECTORY_BY_GROUP = { [ADMINISTRATORS]: PROOF_DIRECTORIES[0], [READERS]: PROOF_DIRECTORIES[1] };

export interface Caller {
  /** The user name, followed by "(unverified)" if the client gave no valid proof. */
  readonly name: string;
  readonly isAuthenticated: boolean;
}

export function isRoot({ name, isAuthenticated }: Caller): boolean {
  return isAuthenticated && name === "root";
}

export class ClientAuthenticator {
  private constructor(private readonly directories: readonly string[]) {}

  /** `owner` is the uid that will read and remove the proofs. */
  static async open(runDirectory: string, owner = 0): Promise<ClientAuthenticator> {
    const directories: string[] = [];
    for (const [group, name] of Object.entries(PROOF_DIRECTORY_BY_GROUP)) {
      const directory = join(runDirectory, name);
      await mkdir(directory, { recursive: true, mode: 0o700 });
      await setOwners(directory, owner, group);
      await chmod(directory, PROOF_DIRECTORY_MODE);
      directories.push(directory);
    }
    return new ClientAuthenticator(directories);
  }

  /** Never rejects. */
  async authenticate({ user, proof }: { readonly user: string; readonly proof: string }): Promise<Caller> {
    const uid = this.provenUid(proof);
    if (uid !== undefined) return { name: await userName(uid), isAuthenticated: true };
    return { name: `${oneLine(user).slice(0, MAX_USER_LENGTH) || "unknown"} (unverified)`, isAuthenticated: false };
  }

  private provenUid(proof: string): number | undefined {
    if (!/^[0-9a-f-]{36}$/.test(proof)) return undefined;
    return this.directories.map((directory) => consumeProof(join(directory, proof))).find((uid) => uid !== undefined);
  }
}

/**
 * Removes a proof directory and returns its owner's uid. Returns undefined for a file (possibly a hard link) and for a
 * directory that others can write to (possibly moved here by another user).
 */
function consumeProof(path: string): number | undefined {
  try {
    const proof = lstatSync(path);
    rmdirSync(path);
    return proof.isDirectory() && (proof.mode & 0o022) === 0 ? proof.uid : undefined;
  } catch {
    return undefined;
  }
}
