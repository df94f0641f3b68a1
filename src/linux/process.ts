/** The exit and the group of other processes, the parent-death signal, and this process's memory and descriptors. */
import { readdirSync, readFileSync } from "node:fs";
import { unlessCode } from "./errors.js";
import { close, systemCall, watchReadable } from "./libc.js";

/** The same on every architecture. glibc has a wrapper only since 2.36. */
const SYS_PIDFD_OPEN = 434;
const PR_SET_PDEATHSIG = 1;
const SIGKILL = 9;
const F_SETFD = 2;
const FD_CLOEXEC = 1;
const MLOCK_ONFAULT = 1;
const FIRST_TRIM_MS = 5000;
const TRIM_INTERVAL_MS = 30_000;

// The first three are variadic. On x86-64 and arm64 Linux, integer arguments are passed as to any other function.
const syscall = systemCall<[number: number, first: number, second: number]>("long syscall(long, long, long)");
const prctl = systemCall<[option: number, value: number, 0, 0, 0]>("int prctl(int, ulong, ulong, ulong, ulong)");
const fcntl = systemCall<[fd: number, command: number, value: number]>("int fcntl(int, int, int)");
const getpgid = systemCall<[pid: number]>("int getpgid(int)");
const mallocTrim = systemCall<[pad: number]>("int malloc_trim(size_t)");
const mlock2 = systemCall<[address: bigint, length: bigint, flags: number]>("int mlock2(uintptr_t, size_t, uint)");

/**
 * Calls `onExit` once when the process has exited, and returns a function that cancels the watch. The watch does not
 * keep this process alive. Throws ESRCH if there is no such process, and ENOSYS before Linux 5.3 (pidfd_open(2)).
 */
export function watchExit(pid: number, onExit: () => void): () => void {
  const fd = syscall(SYS_PIDFD_OPEN, pid, 0);
  let isOpen = true;
  const cancel = () => {
    if (!isOpen) return;
    isOpen = false;
    watch.close();
    close(fd);
  };
  const watch = watchReadable(fd, () => {
    cancel();
    onExit();
  });
  return cancel;
}

/** Keeps inherited descriptors, except the standard streams, from child processes. Node.js does so only for low numbers. */
export function closeDescriptorsOnExec(): void {
  // The list includes the descriptor with which it was read.
  for (const fd of readdirSync("/proc/self/fd").map(Number))
    if (fd > 2) unlessCode(["EBADF"], () => fcntl(fd, F_SETFD, FD_CLOEXEC));
}

/** Returns the process group id, or undefined if there is no such process. */
export function processGroupOf(pid: number): number | undefined {
  try {
    return getpgid(pid);
  } catch {
    return undefined;
  }
}

/**
 * Makes the kernel kill this process when its parent exits, or kills it now if `parent` is no longer its parent. Any
 * change of the effective user or group cancels this (prctl(2)).
 */
export function dieWithParent(parent: number): void {
  prctl(PR_SET_PDEATHSIG, SIGKILL, 0, 0, 0);
  if (process.ppid !== parent) process.kill(process.pid, "SIGKILL");
}

/**
 * Keeps the code and constants of this program and its libraries in memory once they have been used. Later allocations
 * are not affected. Throws ENOMEM or EPERM if RLIMIT_MEMLOCK is too low and the process lacks CAP_IPC_LOCK.
 *
 * The heap cannot be locked: V8 frees pages with MADV_DONTNEED, which fails for locked ones, and then aborts.
 */
export function lockProgramInMemory(): void {
  const readOnlyFileMappings = /^([0-9a-f]+)-([0-9a-f]+) r-[x-]p \S+ \S+ [1-9]/gm;
  for (const [, start, end] of readFileSync("/proc/self/maps", "latin1").matchAll(readOnlyFileMappings))
    mlock2(BigInt(`0x${start}`), BigInt(`0x${end}`) - BigInt(`0x${start}`), MLOCK_ONFAULT);
}

/**
 * Starts timers that give freed memory back to the kernel. glibc keeps freed memory for reuse, including several MiB
 * that V8 needed only to parse the program (malloc_trim(3)).
 */
export function releaseFreeMemoryRegularly(): void {
  setTimeout(() => mallocTrim(0), FIRST_TRIM_MS).unref();
  setInterval(() => mallocTrim(0), TRIM_INTERVAL_MS).unref();
}
