/**
 * The SELinux label of a file, which is its extended attribute `security.selinux` (xattr(7)). The calls never follow a
 * symbolic link at the end of the path, and do not block the event loop.
 */
import { ignoreCodes } from "./errors.js";
import { systemCall } from "./libc.js";

const ATTRIBUTE = "security.selinux";
/** From linux/limits.h. */
const XATTR_SIZE_MAX = 65536;

const lgetxattr = systemCall<[path: string, name: string, value: Buffer, size: number]>(
  "long lgetxattr(const char *, const char *, void *, size_t)",
);
const lsetxattr = systemCall<[path: string, name: string, value: Buffer, size: number, flags: number]>(
  "int lsetxattr(const char *, const char *, const void *, size_t, int)",
);

/**
 * Returns the label as `USER:ROLE:TYPE:LEVEL`, one character per byte, with its final NUL if it has one. Returns
 * undefined if the file is missing or has no label. Rejects with a SystemError.
 */
export async function readLabel(path: string): Promise<string | undefined> {
  const value = Buffer.allocUnsafe(XATTR_SIZE_MAX);
  const length = await lgetxattr
    .inThread(path, ATTRIBUTE, value, value.length)
    .catch(ignoreCodes("ENOENT", "ENODATA", "ENOTSUP"));
  return length ? value.toString("latin1", 0, length) : undefined;
}

/** Gives the file a label that `readLabel` has returned. Rejects with a SystemError. */
export async function writeLabel(path: string, label: string): Promise<void> {
  const value = Buffer.from(label, "latin1");
  await lsetxattr.inThread(path, ATTRIBUTE, value, value.length, 0);
}
