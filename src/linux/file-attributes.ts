/**
 * Extended attributes (xattr(7)), as text with one character per byte. The calls never follow a symbolic link at the end
 * of the path, do not block the event loop, and reject with a SystemError.
 */
import { ignoreCodes } from "./errors.js";
import { systemCall } from "./libc.js";

/** From linux/limits.h. */
const XATTR_SIZE_MAX = 65536;
/** Enough for a label or a usual ACL. The largest buffer for each of thousands of calls would keep the collector busy. */
const USUAL_SIZE = 256;

const lgetxattr = systemCall<[path: string, name: string, value: Buffer, size: number]>(
  "long lgetxattr(const char *, const char *, void *, size_t)",
);
const lsetxattr = systemCall<[path: string, name: string, value: Buffer, size: number, flags: number]>(
  "int lsetxattr(const char *, const char *, const void *, size_t, int)",
);
const lremovexattr = systemCall<[path: string, name: string]>("int lremovexattr(const char *, const char *)");

/** Returns undefined if the file is missing or has no such attribute. */
export async function readAttribute(path: string, name: string): Promise<string | undefined> {
  const read = async (size: number) => {
    const value = Buffer.allocUnsafe(size);
    return value.toString("latin1", 0, await lgetxattr.inThread(path, name, value, size));
  };
  const readAnySize = async () => (await read(USUAL_SIZE).catch(ignoreCodes("ERANGE"))) ?? read(XATTR_SIZE_MAX);
  return (await readAnySize().catch(ignoreCodes("ENOENT", "ENODATA", "ENOTSUP"))) || undefined;
}

export async function writeAttribute(path: string, name: string, text: string): Promise<void> {
  const value = Buffer.from(text, "latin1");
  await lsetxattr.inThread(path, name, value, value.length, 0);
}

/** Does nothing if the file has no such attribute. */
export async function removeAttribute(path: string, name: string): Promise<void> {
  await lremovexattr.inThread(path, name).catch(ignoreCodes("ENODATA", "ENOTSUP"));
}
