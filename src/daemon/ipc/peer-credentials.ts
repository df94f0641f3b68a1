/**
 * Who is at the other end of the administrators' socket. Node.js cannot ask the kernel (SO_PEERCRED), so a client shows it:
 * it makes a directory with a random name in one of ours, says the name, and the kernel says who owns that directory.
 * There is one for each of the groups that may change or look.
 *
 * Never: somebody else's name is believed. Nobody can list the names that are there, a directory cannot be linked to or moved in
 * by who may not write to it, and each is good for one conversation.
 * Who shows nothing (a disk that is full must not keep an administrator out) may do the same, by the name that he says, which is
 * marked as not proven.
 */
import { lstatSync, rmdirSync } from "node:fs";
import { chmod, mkdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { PROOFS_DIRECTORIES } from "../../wire/frames.js";
import { userName } from "../accounts.js";
import { oneLine } from "../executor/exit-reason.js";
import { ADMINISTRATORS, giveTo, READERS } from "./ipc-sockets.js";

const LONGEST_USER = 64;
/** Written to and passed through by the group, listed by root, and each removes only his own. */
const MODE = 0o1730;
/** Whose members can show who they are, each group in a directory of its own. */
const GROUPS = { [ADMINISTRATORS]: PROOFS_DIRECTORIES[0], [READERS]: PROOFS_DIRECTORIES[1] };

/** Who is asking. */
export interface Caller {
  /** With a note when it is only what he says. */
  readonly name: string;
  readonly isProven: boolean;
}

export class ClientNames {
  private constructor(private readonly directories: readonly string[]) {}

  static async open(runDirectory: string): Promise<ClientNames> {
    const directories: string[] = [];
    for (const [group, name] of Object.entries(GROUPS)) {
      const directory = join(runDirectory, name);
      await rm(directory, { recursive: true, force: true });
      await mkdir(directory, { mode: 0o700 });
      await giveTo(group, directory);
      await chmod(directory, MODE);
      directories.push(directory);
    }
    return new ClientNames(directories);
  }

  /** Never rejects. */
  async callerOf({ user, proof }: { readonly user: string; readonly proof: string }): Promise<Caller> {
    const uid = this.provenUid(proof);
    if (uid !== undefined) return { name: await userName(uid), isProven: true };
    return { name: `${oneLine(user).slice(0, LONGEST_USER) || "unknown"} (not proven)`, isProven: false };
  }

  private provenUid(proof: string): number | undefined {
    if (!/^[0-9a-f-]{36}$/.test(proof)) return undefined;
    return this.directories.map((directory) => ownerOf(join(directory, proof))).find((uid) => uid !== undefined);
  }
}

/** A file could be a hard link to another user's, and a directory that others can write to could have been moved here. */
function ownerOf(path: string): number | undefined {
  try {
    const proof = lstatSync(path);
    rmdirSync(path);
    return proof.isDirectory() && (proof.mode & 0o022) === 0 ? proof.uid : undefined;
  } catch {
    return undefined;
  }
}
