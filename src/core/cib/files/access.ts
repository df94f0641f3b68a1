/**
 * Decides who can read a file, and which permissions keep a copy from being easier to read (acl(5), path_resolution(7)).
 * A copy has no ACL, and the directories above it may be open to all users.
 */

export interface Permissions {
  readonly uid: number;
  readonly gid: number;
  readonly mode: number;
}

/** The permissions of a file or directory. The group's bits in `mode` are its own, and not the mask of an ACL. */
export interface Access extends Permissions {
  /** The named entries of its ACL, after the mask. */
  readonly entries: readonly { readonly kind: "user" | "group"; readonly id: number; readonly bits: number }[];
}

export interface PathAccess {
  readonly directories: readonly Access[];
  /** Absent if only the directories count. */
  readonly file?: Access;
}

export interface Account {
  readonly uid: number;
  readonly gids: readonly number[];
}

/** A managed file whose directories on one node keep out users whom its mode admits. */
export interface ShieldedFile {
  readonly path: string;
  /** Without the bits of those users. */
  readonly mode: number;
}

export const GROUP_READS = 0o040;
export const OTHERS_READ = 0o004;
const READ = 4;
const SEARCH = 1;

/** Returns the bits that each of some users has for certain. */
type Audience = (access: Access) => number;

const groupEntries = ({ gid, mode, entries }: Access) => [
  { id: gid, bits: (mode >> 3) & 7 },
  ...entries.filter(({ kind }) => kind === "group"),
];
const userEntries = ({ entries }: Access) => entries.filter(({ kind }) => kind === "user");
const commonBits = (entries: readonly { readonly bits: number }[]) => entries.reduce((all, { bits }) => all & bits, 7);

/** Returns the bits that a member of these groups gets from them, or undefined if none has an entry. */
function bitsOfGroups(access: Access, gids: readonly number[]): number | undefined {
  const matching = groupEntries(access).filter(({ id }) => gids.includes(id));
  return matching.length > 0 ? matching.reduce((any, { bits }) => any | bits, 0) : undefined;
}

/** An entry can also deny what the others may do. The owner does not count, because the owner can change the mode. */
const everybody: Audience = (access) => access.mode & commonBits([...groupEntries(access), ...access.entries]);

function membersOf(gid: number): Audience {
  return (access) => (bitsOfGroups(access, [gid]) ?? everybody(access)) & commonBits(userEntries(access));
}

function only({ uid, gids }: Account): Audience {
  return (access) => {
    if (uid === 0 || uid === access.uid) return 7;
    return userEntries(access).find(({ id }) => id === uid)?.bits ?? bitsOfGroups(access, gids) ?? access.mode & 7;
  };
}

function admits({ directories, file }: PathAccess, audience: Audience): boolean {
  return directories.every((each) => audience(each) & SEARCH) && (!file || (audience(file) & READ) !== 0);
}

export function canRead(account: Account, path: PathAccess): boolean {
  return admits(path, only(account));
}

/** Returns the mode that gives nobody more than the file's ACL does. */
export function modeWithoutAcl(access: Access): number {
  const others = access.mode & commonBits(access.entries);
  return (access.mode & ~0o77) | (membersOf(access.gid)(access) << 3) | others;
}

/**
 * Returns the group and the mode with which a copy admits only users who can read all its `originals`. If the others
 * lose their access, one of the `substitutes` may become the group, so that its members keep theirs.
 */
export function narrowAccess(
  { gid, mode }: Omit<Permissions, "uid">,
  originals: readonly PathAccess[],
  substitutes: readonly number[] = [],
): Omit<Permissions, "uid"> {
  const mayRead = (audience: Audience) => originals.every((original) => admits(original, audience));
  if (mayRead(everybody)) return { gid, mode };
  const ofOwner = mode & ~0o77;
  if (mayRead(membersOf(gid))) return { gid, mode: ofOwner | (mode & 0o70) };
  const substitute = mode & OTHERS_READ ? substitutes.find((each) => mayRead(membersOf(each))) : undefined;
  return substitute === undefined ? { gid, mode: ofOwner } : { gid: substitute, mode: ofOwner | ((mode & 7) << 3) };
}
