/**
 * Finds the facts about this machine on which fencing depends: whether it is virtual, and whether sbd runs.
 *
 * sbd has no interface for queries. Its processes are identified by their executable and user, and only then told apart
 * by the titles that ps(1) shows: "sbd: inquisitor" holds the watchdog, and has one child "sbd: watcher: PATH - ..." per
 * disk. The search does not block, because the main process runs it and other users decide how many processes there are.
 */
import { existsSync } from "node:fs";
import { readdir, readFile, readlink, realpath } from "node:fs/promises";
import { basename, join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { MachineFacts, SbdDaemon } from "../../core/cib/health/conditions.js";
import { deepEqual } from "../../core/model/deep-equal.js";
import type { Millis } from "../../core/model/duration.js";
import { runsProgram } from "../../linux/programs.js";

const POLL_MS: Millis = 1000;
/** Most machines never run sbd. The others start it at about the same time as the daemon. */
const FIRST_POLLS = 15;
const SLOW_POLL_MS = 5000;
const PROCESSES_PER_TURN = 50;
/** On machines without a processor flag for it, the firmware names the hypervisor. */
const HYPERVISOR_NAMES = /QEMU|KVM|VMware|VirtualBox|Xen|Virtual Machine|OpenStack|Google Compute Engine/i;

interface RunningSbd extends SbdDaemon {
  readonly pid: string;
  /** The watchdog's directory in sysfs. Empty for a device outside /dev. */
  readonly watchdog: string | undefined;
  readonly seenAt: number;
}

/** Calls `onChange` whenever the facts differ from the last ones, at first from none, until `signal` aborts. */
export async function watchMachine(
  finder: SbdFinder,
  onChange: (facts: MachineFacts) => void,
  signal: AbortSignal,
): Promise<void> {
  const virtual = await isVirtualMachine();
  let last: MachineFacts = {};
  for (let polls = 0; !signal.aborted; polls = last.sbd ? 0 : polls + 1) {
    // The search fails if this process has run out of descriptors, which says nothing about sbd.
    const sbd = existsSync("/usr/sbin/sbd") ? await finder.find().catch(() => last.sbd) : undefined;
    const facts = { ...(virtual && { virtual }), ...(sbd && { sbd }) };
    if (!signal.aborted && !deepEqual(facts, last)) onChange(facts);
    last = facts;
    await delay(last.sbd || polls < FIRST_POLLS ? POLL_MS : SLOW_POLL_MS, undefined, { ref: false });
  }
}

/**
 * Returns whether the CPU flags or the DMI names show a hypervisor. `root` is prefixed to the paths below /proc and
 * /sys.
 */
export async function isVirtualMachine(root = ""): Promise<boolean> {
  if (/^flags\s*:.* hypervisor\b/m.test(await read(`${root}/proc/cpuinfo`))) return true;
  const names = await Promise.all(
    ["sys_vendor", "product_name"].map((file) => read(`${root}/sys/class/dmi/id/${file}`)),
  );
  return HYPERVISOR_NAMES.test(names.join(" "));
}

export class SbdFinder {
  /** sbd has held a device that the kernel lists as a watchdog, which shows that it is meant to reset this kernel. */
  mayResetMachine = false;
  /** Processes that are not sbd. sbd forks its inquisitor and its watchers, so they are sbd from the start. */
  private others: ReadonlySet<string> = new Set();
  private last: RunningSbd | undefined;

  /** `root` is prefixed to the paths below /proc, /sys and /dev. */
  constructor(
    private readonly root = "",
    private readonly isSbd = (pid: number) => runsProgram(pid, "sbd"),
  ) {}

  async find(): Promise<SbdDaemon | undefined> {
    const running = await this.inspect();
    if (running?.watchdog !== undefined && existsSync(running.watchdog)) this.mayResetMachine = true;
    if (running || !(await this.isResetPending())) this.last = running;
    return this.last && { disks: this.last.disks, hasWatchdog: this.last.hasWatchdog };
  }

  /**
   * Returns whether the watchdog of an sbd that has gone is about to expire. A killed sbd leaves its watchdog running.
   * The watchdog resets the machine as surely as a message would.
   */
  private async isResetPending(): Promise<boolean> {
    const { watchdog, seenAt = 0 } = this.last ?? {};
    if (!watchdog || (await read(join(watchdog, "state"))).trim() !== "active") return false;
    return performance.now() < seenAt + 2 * POLL_MS + 1000 * Number(await read(join(watchdog, "timeout")));
  }

  private async inspect(): Promise<RunningSbd | undefined> {
    const processes = await this.listProcesses();
    const pid = processes.find(({ title }) => title.startsWith("sbd: inquisitor"))?.pid;
    if (pid === undefined) return undefined;
    // A disk stays in the list while its watcher restarts. sbd resets the machine if it loses too many.
    const disks = this.last?.pid === pid ? [...this.last.disks] : [];
    for (const { title, parent } of processes) {
      const path = /^sbd: watcher: (\/[^\s\0]+)/.exec(title)?.[1];
      if (path === undefined || parent !== pid || disks.some(({ paths }) => paths[0] === path)) continue;
      disks.push({ paths: await this.pathsOfDisk(path) });
    }
    const watchdog = (await this.findWatchdog(pid)) ?? (this.last?.pid === pid ? this.last.watchdog : undefined);
    return { pid, disks, watchdog, hasWatchdog: watchdog !== undefined, seenAt: performance.now() };
  }

  private async listProcesses(): Promise<readonly { pid: string; parent: string; title: string }[]> {
    const proc = `${this.root}/proc`;
    const others = new Set<string>();
    const processes = [];
    let inspected = 0;
    for (const pid of await this.listCandidates()) {
      const isNew = !this.others.has(pid);
      if (isNew && ++inspected % PROCESSES_PER_TURN === 0) await delay(1);
      if (isNew && this.isSbd(Number(pid))) {
        const parent = /\nPPid:\t(\d+)/.exec(await read(join(proc, pid, "status")))?.[1] ?? "";
        processes.push({ pid, parent, title: await read(join(proc, pid, "cmdline")) });
      } else others.add(pid);
    }
    this.others = others;
    return processes;
  }

  /** Returns the known inquisitor and its children, or else all processes. Not every kernel lists children. */
  private async listCandidates(): Promise<readonly string[]> {
    const pid = this.last?.pid;
    const children = pid && (await read(`${this.root}/proc/${pid}/task/${pid}/children`)).match(/\d+/g);
    if (pid && children && this.isSbd(Number(pid))) return [pid, ...children];
    return (await list(`${this.root}/proc`)).filter((entry) => /^\d+$/.test(entry));
  }

  private async findWatchdog(pid: string): Promise<string | undefined> {
    const descriptors = `${this.root}/proc/${pid}/fd`;
    for (const descriptor of await list(descriptors)) {
      const file = await readlink(join(descriptors, descriptor)).catch(() => "");
      const number = /^\/dev\/watchdog(\d*)$/.exec(file)?.[1];
      if (number !== undefined) return `${this.root}/sys/class/watchdog/watchdog${number || 0}`;
      if (basename(file) === "watchdog") return "";
    }
    return undefined;
  }

  /**
   * Returns all paths that lead to the same disk. A fence device may name the disk by another of udev's links than sbd
   * does.
   */
  private async pathsOfDisk(path: string): Promise<readonly string[]> {
    const resolve = (each: string) => realpath(this.root + each).catch(() => this.root + each);
    const device = await resolve(path);
    const paths = new Set([path, device.slice(this.root.length)]);
    const directories = (await list(`${this.root}/dev/disk`)).map((name) => `/dev/disk/${name}`);
    for (const directory of [...directories, "/dev/mapper"]) {
      for (const name of await list(this.root + directory))
        if ((await resolve(join(directory, name))) === device) paths.add(join(directory, name));
    }
    return [...paths];
  }
}

/** Returns the content of a file, or "" if it cannot be read, because processes can exit at any time. */
function read(file: string): Promise<string> {
  return readFile(file, "utf8").catch(() => "");
}

function list(directory: string): Promise<readonly string[]> {
  return readdir(directory).catch(() => []);
}
