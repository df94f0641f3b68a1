/** Chooses the owner and the mode of a managed file, so that no copy is easier to read than its original. */

import { dirname } from "node:path";
import { readDirectories, readPathAccess } from "../../../agents/file-access.js";
import {
  type Access,
  canRead,
  modeWithoutAcl,
  narrowAccess,
  OTHERS_READ,
  type PathAccess,
} from "../../../core/cib/files/access.js";
import { settingsAfterRollback } from "../../../core/cib/files/file-changes.js";
import { type FileSettings, type ManagedFile, NO_FILES } from "../../../core/cib/files/managed-files.js";
import { shellQuote } from "../../../core/model/shell.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { CommandError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import type { Session } from "../../operations/session.js";
import { runProcess } from "../cluster/ssh.js";

type Ownership = Pick<FileSettings, "owner" | "group" | "mode">;

/** Stands for an account that this node lacks. The validation reports that. */
const UNKNOWN_ID = -1;
/** Stands for a source that is no file, such as a pipe. */
const PRIVATE: Required<PathAccess> = { directories: [], file: { uid: 0, gid: 0, mode: 0o600, entries: [] } };

/** The answers about accounts and directories. Hundreds of files share a few, and each account costs a process. */
export class Lookups {
  private readonly outputs = new Map<string, Promise<string>>();
  private readonly directories = new Map<string, Promise<Access[]>>();

  readonly directoriesOf = (path: string): Promise<Access[]> =>
    this.directories.getOrInsertComputed(path, readDirectories);

  /** Returns the output of a program. It runs only for the first call with this `key`. */
  printedBy([program = "", ...args]: readonly string[], key = [program, ...args].join(" ")): Promise<string> {
    return this.outputs.getOrInsertComputed(key, async () =>
      (await runProcess(program, args)).stdout.toString().trim(),
    );
  }
}

/** The permissions that limit a new version. */
export interface Originals {
  /** The permissions of the managed path on this node. */
  readonly own: PathAccess;
  readonly sources: readonly Required<PathAccess>[];
}

/**
 * Returns the originals of a version that is read from `sources`, or else from `path`. As with cp(1), sources count only
 * for a new file: one that exists or is managed has permissions that the administrator has chosen for its readers.
 */
export async function readOriginals(
  lookups: Lookups,
  path: string,
  sources: readonly string[],
  isManaged: boolean,
): Promise<Originals> {
  try {
    const existing = isManaged && sources.length > 0 ? undefined : await readPathAccess(path, lookups.directoriesOf);
    if (existing) return { own: existing, sources: [] };
    const read = async (source: string) =>
      (source !== "-" && (await readPathAccess(source, lookups.directoriesOf))) || PRIVATE;
    return {
      own: { directories: await lookups.directoriesOf(dirname(path)) },
      sources: isManaged ? [] : await Promise.all(sources.map(read)),
    };
  } catch (error) {
    throw new CommandError(ExitCode.noInput, `cannot read the permissions of ${path}: ${(error as Error).message}`);
  }
}

/** Returns the owner and the mode of a path that becomes managed. A new file belongs to root. */
export async function defaultOwnership(
  lookups: Lookups,
  path: string,
  { own, sources }: Originals,
): Promise<Ownership> {
  if (!own.file)
    return { owner: "root", group: "root", mode: sources.reduce((all, { file }) => all & (file.mode | 0o600), 0o644) };
  const names = await lookups.printedBy(
    ["stat", "--dereference", "--format", "%U:%G", "--", path],
    `${own.file.uid}:${own.file.gid}`,
  );
  const [owner = "", group = ""] = names.split(":");
  return { owner, group, mode: modeWithoutAcl(own.file) & 0o777 };
}

/**
 * Returns the settings without the users who cannot read the originals, and warns if that or the loss of an ACL takes
 * access away. An owner or a group that the administrator has `named` keeps its access.
 */
export async function narrowSettings(
  session: Session,
  lookups: Lookups,
  path: string,
  settings: FileSettings,
  { own, sources }: Originals,
  named: { readonly owner?: string; readonly group?: string } = {},
): Promise<FileSettings> {
  const originals = [own, ...sources];
  const keepsOwner = named.owner !== undefined || (await isReader(lookups, settings.owner, originals));
  const narrowed = {
    ...settings,
    ...(await narrowGroup(lookups, settings, originals, named.group !== undefined)),
    ...(!keepsOwner && { owner: "root" }),
  };
  const losesAcl = own.file !== undefined && own.file.entries.length > 0 && !(narrowed.mode & OTHERS_READ);
  if (!losesAcl && describe(narrowed) === describe(settings)) return settings;
  const reason = losesAcl
    ? "its ACL is not kept"
    : `${describe(settings)} would admit users who cannot read ${sources.length > 0 ? "its source" : "it on this node"}`;
  session.warn(
    `${path} gets ${describe(narrowed)} on all nodes, because ${reason}; if an account outside that owner and group must read it, as the workers of a web server may, run: crm file add ${shellQuote(path)} --owner root:GROUP --mode 640`,
  );
  return narrowed;
}

/** Warns of the files that a rollback makes harder to read. */
export function warnOfRollbackSettings(
  session: Session,
  { revision }: ClusterState,
  files: readonly ManagedFile[],
): void {
  for (const file of files) {
    const settings = describe(settingsAfterRollback(revision.files ?? NO_FILES, file.path, file));
    if (settings !== describe(file))
      session.warn(`${file.path} gets ${settings} on all nodes, because fewer users could read its previous version`);
  }
}

/** The group of a private directory above the managed path may take the place of the file's own. */
async function narrowGroup(
  lookups: Lookups,
  { group, mode }: Ownership,
  originals: readonly PathAccess[],
  isNamed: boolean,
): Promise<Omit<Ownership, "owner">> {
  if (narrowAccess({ gid: UNKNOWN_ID, mode }, originals).mode === mode) return { group, mode };
  if (isNamed) return { group, mode: mode & ~0o7 };
  const gid = group === "root" ? 0 : Number((await lookUpGroup(lookups, group))[2] ?? UNKNOWN_ID);
  const substitutes = originals[0]?.directories.map((directory) => directory.gid);
  const narrowed = narrowAccess({ gid, mode }, originals, substitutes);
  const name = narrowed.gid === gid ? group : (await lookUpGroup(lookups, String(narrowed.gid)))[0];
  return name ? { group: name, mode: narrowed.mode } : { group, mode: mode & ~0o77 };
}

async function isReader(lookups: Lookups, user: string, originals: readonly PathAccess[]): Promise<boolean> {
  const isPublic = narrowAccess({ gid: UNKNOWN_ID, mode: OTHERS_READ }, originals).mode === OTHERS_READ;
  if (user === "root" || isPublic) return true;
  const uid = await lookups.printedBy(["id", "--user", "--", user]);
  if (uid === "") return true;
  const gids = (await lookups.printedBy(["id", "--groups", "--", user])).split(" ").map(Number);
  return originals.every((original) => canRead({ uid: Number(uid), gids }, original));
}

async function lookUpGroup(lookups: Lookups, key: string): Promise<string[]> {
  return (await lookups.printedBy(["getent", "group", "--", key])).split(":");
}

function describe({ owner, group, mode }: Ownership): string {
  return `${owner}:${group} with mode ${mode.toString(8).padStart(3, "0")}`;
}
