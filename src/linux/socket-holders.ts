/** Finds the processes that have a socket open. The kernel keeps no such list, so this searches /proc/PID/fd (proc(5)). */
import { statSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { setImmediate as yieldToEvents } from "node:timers/promises";
import type { TcpSocket } from "./netlink/tcp-sockets.js";
import { isSystemUser, listDescriptors, socketAt } from "./programs.js";

const MAX_HOLDERS = 16;
/** A step examines one process or one descriptor. */
const MAX_STEPS = 50_000;
const STEPS_PER_TURN = 100;

type Socket = Pick<TcpSocket, "inode" | "uid">;

export interface SocketHolder {
  readonly pid: number;
  readonly descriptor: number;
  readonly inode: number;
}

/**
 * Returns up to 16 processes that hold one of the sockets. Lets other work run, and returns what it has after
 * `maxSteps`.
 */
export async function findSocketHolders(
  sockets: readonly Socket[],
  signal: AbortSignal,
  maxSteps = MAX_STEPS,
): Promise<SocketHolder[]> {
  const holders: SocketHolder[] = [];
  const pids = (await readdir("/proc")).map(Number).filter(Number.isInteger);
  const search = searchProcesses(pids, sockets, holders);
  for (let step = 1; step <= maxSteps && holders.length < MAX_HOLDERS && !signal.aborted; step++) {
    if (search.next().done) break;
    if (step % STEPS_PER_TURN === 0) await yieldToEvents();
  }
  return holders;
}

/** Returns whether one of the processes holds one of the sockets. It gives up like `findSocketHolders`. */
export async function holdsAnySocket(pids: readonly number[], sockets: readonly Socket[]): Promise<boolean> {
  const inodes = new Set(sockets.map(({ inode }) => inode));
  const holders: SocketHolder[] = [];
  let step = 0;
  for (const pid of inodes.size > 0 ? pids : []) {
    for (const _ of searchDescriptors(pid, inodes, holders)) {
      if (++step > MAX_STEPS) return false;
      if (step % STEPS_PER_TURN === 0) await yieldToEvents();
    }
    if (holders.length > 0) return true;
  }
  return false;
}

/** Adds to `holders`, and yields after each step. Unrelated users come last, so that their descriptors hide nothing. */
function* searchProcesses(
  pids: readonly number[],
  sockets: readonly Socket[],
  holders: SocketHolder[],
): Generator<void> {
  const inodes = new Set(sockets.map(({ inode }) => inode));
  const uids = new Set(sockets.map(({ uid }) => uid));
  const others: number[] = [];
  for (const pid of pids) {
    const uid = statSync(`/proc/${pid}`, { throwIfNoEntry: false })?.uid;
    yield;
    if (uid === undefined) continue;
    if (uids.has(uid) || isSystemUser(uid)) yield* searchDescriptors(pid, inodes, holders);
    else others.push(pid);
  }
  // A server may have become any user after it created the socket.
  for (const pid of others) if (holders.length === 0) yield* searchDescriptors(pid, inodes, holders);
}

function* searchDescriptors(pid: number, inodes: ReadonlySet<number>, holders: SocketHolder[]): Generator<void> {
  yield;
  for (const descriptor of listDescriptors(pid)) {
    const inode = socketAt(pid, descriptor);
    if (inode !== undefined && inodes.has(inode)) {
      holders.push({ pid, descriptor, inode });
      return;
    }
    yield;
  }
}
