import { chmod, mkdir, realpath } from "node:fs/promises";
import {
  describeUntrusted,
  examinePath,
  hasTrustedOwner,
  isSharedDirectory,
  requireTrustedPath,
  WRITABLE_BY_OTHERS,
} from "../../agents/trusted-path.js";

/**
 * Creates a directory with a trusted path, which prevents planted links and replaced files. An existing one loses its
 * group and world write permission. Rejects if that is not enough, or if it is shared, like /tmp.
 */
export async function ensurePrivateDirectory(path: string, mode: number): Promise<void> {
  const writable = await checkPrivateDirectory(path);
  if (writable) await chmod(writable.path, writable.stats.mode & ~WRITABLE_BY_OTHERS);
  await mkdir(path, { recursive: true, mode });
  await requireTrustedPath(path);
}

/** Rejects if `ensurePrivateDirectory` would, but changes nothing. Returns the directory if its mode must be repaired. */
export async function checkPrivateDirectory(path: string) {
  const { untrusted } = await examinePath(path);
  if (!untrusted) return undefined;
  if (hasTrustedOwner(untrusted.stats)) {
    const isItself = untrusted.path === (await realpath(path).catch(() => undefined));
    const isShared = isSharedDirectory(untrusted.stats);
    if (isItself && !isShared) return untrusted;
    // A directory in a shared one is trusted once we have created it.
    if (!isItself && isShared) return undefined;
  }
  throw new Error(`cannot use ${path}: ${describeUntrusted(untrusted)}`);
}
