/** Files that exist only in memory, until their last descriptor is closed (memfd_create(2)). */
import { fchmodSync } from "node:fs";
import { systemCall } from "./libc.js";

const MFD_CLOEXEC = 1;
const MFD_ALLOW_SEALING = 2;
const F_ADD_SEALS = 1033;
const F_SEAL_GROW = 4;

const memfdCreate = systemCall<[name: string, flags: number]>("int memfd_create(const char *, uint)");
const fcntl = systemCall<[fd: number, command: number, argument: number]>("int fcntl(int, int, int)");

/** Returns the descriptor of an empty file with mode 600. `name` appears only in /proc. Throws a SystemError. */
export function createMemoryFile(name: string): number {
  const fd = memfdCreate(name, MFD_CLOEXEC | MFD_ALLOW_SEALING);
  fchmodSync(fd, 0o600);
  return fd;
}

/** Seals the file, so that a write beyond its end fails with EPERM in every process. Throws a SystemError. */
export function forbidGrowth(fd: number): void {
  fcntl(fd, F_ADD_SEALS, F_SEAL_GROW);
}
