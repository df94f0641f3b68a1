/**
 * The process group of a service: its main process, and the children that may outlive it.
 *
 * The kernel tells in one call whether a group has members, but counts zombies, which hold nothing and may never be
 * reaped. So the live members are remembered, starting with the leader's descendants. The process table, whose size other
 * users choose, is listed only if the group persists although none of those lives, and only its numbers are used.
 */
import { readdir } from "node:fs/promises";
import { setTimeout as delay, setImmediate as nextTurn } from "node:timers/promises";
import type { Millis } from "../../core/model/duration.js";
import { processGroupOf } from "../../linux/process.js";
import { type AgentCall, failure, waitUntil } from "./agent.js";
import { listChildren, readProcess, type ServerProcess, sendSignal } from "./processes.js";

const KILL_WAIT_MS: Millis = 5000;
/** How long the parent gets to reap a member that has exited. */
const REAP_MS: Millis = 10;
const MAX_REMEMBERED = 1000;
/** Other agents run between batches of this many processes. */
const SCAN_BATCH = 2000;

/** By group. An outdated entry is harmless, because each process is checked before it counts. */
const lastSeen = new Map<number, readonly number[]>();

/**
 * Remembers the children that a monitor has seen of a running leader, so that the recovery from its crash need not
 * search for them.
 */
export function noteChildren(leader: number, children: readonly number[]): void {
  if (lastSeen.size >= MAX_REMEMBERED) lastSeen.clear();
  lastSeen.set(leader, children.slice(0, MAX_REMEMBERED));
}

export class ProcessGroup {
  private members: number[];

  /** `id` is the pid of the leader. Only members that pass `accept` keep the group alive. */
  constructor(
    readonly id: number,
    private readonly accept: (member: ServerProcess) => boolean = () => true,
  ) {
    this.members = [id, ...(lastSeen.get(id) ?? [])];
  }

  /** Remembers the leader's descendants, which cannot be found through it once it has exited. */
  rememberMembers(): void {
    const found = new Set([this.id, ...this.members].filter((pid) => processGroupOf(pid) === this.id));
    for (const pid of found) if (found.size < MAX_REMEMBERED) for (const child of listChildren(pid)) found.add(child);
    this.members = [...found];
  }

  signal(signal: NodeJS.Signals | number): void {
    this.rememberMembers();
    sendSignal(-this.id, signal);
  }

  async isAlive(): Promise<boolean> {
    if (!sendSignal(-this.id, 0)) return false;
    if (this.members.some((pid) => this.isMember(pid))) return true;
    const hasZombie = () => this.members.some((pid) => processGroupOf(pid) === this.id);
    for (let waitedMs = 0; waitedMs < REAP_MS && hasZombie(); waitedMs++) await delay(1);
    if (!sendSignal(-this.id, 0)) return false;
    this.members = [];
    for (const [index, pid] of (await readdir("/proc")).map(Number).entries()) {
      if (index % SCAN_BATCH === 0) await nextTurn();
      if (pid > 0 && processGroupOf(pid) === this.id) this.members.push(pid);
    }
    return this.members.some((pid) => this.isMember(pid));
  }

  /** Resolves with false on timeout. */
  waitUntilGone(call: AgentCall, timeoutMs: Millis): Promise<boolean> {
    return waitUntil(call, timeoutMs, async () => !(await this.isAlive()));
  }

  /** Throws an AgentFailure if a member survives SIGKILL, for example because it is blocked on a dead disk. */
  async kill(call: AgentCall): Promise<void> {
    this.signal("SIGKILL");
    if (await this.waitUntilGone(call, KILL_WAIT_MS)) return;
    throw failure(
      `processes of group ${this.id} survived SIGKILL: inspect them with 'ps -eo pid,pgid,stat,wchan,args'`,
    );
  }

  private isMember(pid: number): boolean {
    const member = readProcess(pid);
    return member?.group === this.id && this.accept(member);
  }
}
