/** Files that exist only in memory, until their last descriptor is closed (memfd_create(2)). */
import { fchmodSync, ftruncateSync } from "node:fs";
import { systemCall } from "./libc.js";

const MFD_CLOEXEC = 1;
const MFD_ALLOW_SEALING = 2;
const F_ADD_SEALS = 1033;
const F_SEAL_GROW = 4;

const memfdCreate = systemCall<[name: string, flags: number]>("int memfd_create(const char *, uint)");
const fcntl = systemCall<[fd: number, command: number, argument: number]>("int fcntl(int, int, int)");

/**
 * Returns the descriptor of a file with mode 600 and `size` zeros, which take no memory. In every process, a write beyond
 * its end fails with EPERM. `name` appears only in /proc. Throws a SystemError.
 */
export function createMemoryFile(name: string, size: number): number {
  const fd = memfdCreate(name, MFD_CLOEXEC | MFD_ALLOW_SEALING);
  fchmodSync(fd, 0o600);
  ftruncateSync(fd, size);
  fcntl(fd, F_ADD_SEALS, F_SEAL_GROW);
  return fd;
}
