/**
 * The POSIX ACL of a file, which is its extended attribute `system.posix_acl_access` (linux/posix_acl_xattr.h). The calls
 * never follow a symbolic link at the end of the path, and reject with a SystemError.
 */
import { readAttribute, removeAttribute, writeAttribute } from "./file-attributes.js";

const ATTRIBUTE = "system.posix_acl_access";
const HEADER_BYTES = 4;
const ENTRY_BYTES = 8;
/** The tags ACL_USER, ACL_GROUP_OBJ and ACL_GROUP. The mode of the file has the bits of the other entries. */
const KINDS: Readonly<Record<number, AclEntry["kind"]>> = { 2: "user", 4: "owning-group", 8: "group" };

export interface AclEntry {
  readonly kind: "user" | "owning-group" | "group";
  readonly id: number;
  /** Before the mask. */
  readonly bits: number;
}

/** Returns the ACL with one character per byte, or undefined if the file is missing or has only its mode. */
export function readAcl(path: string): Promise<string | undefined> {
  return readAttribute(path, ATTRIBUTE);
}

/** Gives the file an ACL that `readAcl` has returned, and the mode that belongs to it. */
export function writeAcl(path: string, acl: string): Promise<void> {
  return writeAttribute(path, ATTRIBUTE, acl);
}

export function removeAcl(path: string): Promise<void> {
  return removeAttribute(path, ATTRIBUTE);
}

/** Returns the entries to which the mask applies. */
export function parseAcl(acl: string): AclEntry[] {
  const bytes = Buffer.from(acl, "latin1");
  const entries: AclEntry[] = [];
  for (let offset = HEADER_BYTES; offset + ENTRY_BYTES <= bytes.length; offset += ENTRY_BYTES) {
    const kind = KINDS[bytes.readUInt16LE(offset)];
    if (kind) entries.push({ kind, bits: bytes.readUInt16LE(offset + 2), id: bytes.readUInt32LE(offset + 4) });
  }
  return entries;
}
