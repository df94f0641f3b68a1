/**
 * Provokes races by pausing the processes of the tests at random: sometimes all, as on a stalled host, and otherwise
 * some of them, which changes the order of their work.
 *
 * The pauses come from the cgroup freezer (cgroups(7)), which looks like a wait for the processor. SIGSTOP would not do:
 * monitors report a stopped process as failed, and SIGCONT would resume a process that a test has stopped on purpose.
 */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { createTemporaryCgroup } from "../../lab/namespaces/cgroups.js";
import type { Millis } from "../../src/core/model/duration.js";

/** The environment variable with the directory of the cgroup that a test process joins. */
const STALL_CGROUP = "QUORATE_TEST_STALL_CGROUP";
/** The processes are dealt into this many cgroups before each pause. */
const GROUP_COUNT = 8;
const FREEZE_PROBABILITY = 0.2;

/** Exposes this process and its future descendants to the pauses, if the runner makes any. */
export function joinStalledProcesses(): void {
  const cgroup = process.env[STALL_CGROUP];
  if (cgroup !== undefined) moveProcess(String(process.pid), cgroup);
}

/** Pauses the test processes that `runTests` starts, for up to `maxMs` at a time, and for a third of the time in all. */
export async function withStalls(maxMs: Millis, runTests: () => Promise<void>): Promise<void> {
  const root = createTemporaryCgroup();
  const groups = Array.from({ length: GROUP_COUNT }, (_, index) => join(root, String(index)));
  for (const group of groups) mkdirSync(group);
  process.env[STALL_CGROUP] = groups[0];
  const tests = runTests().then(() => "ended" as const);
  const wait = (ms: Millis) => Promise.race([tests, delay(ms, "running" as const, { ref: false })]);
  // The gap has a minimum, so that two pauses do not add up to a longer one.
  while ((await wait(maxMs * (0.5 + Math.random()))) === "running") {
    shuffleProcesses(root, groups);
    const frozen = listCgroups(root).filter(() => Math.random() < FREEZE_PROBABILITY);
    for (const cgroup of frozen) setFrozen(cgroup, true);
    await wait(maxMs * Math.random());
    for (const cgroup of frozen) setFrozen(cgroup, false);
  }
  delete process.env[STALL_CGROUP];
}

/**
 * Moves each process of `groups` to a random cgroup. A machine with systemd has cgroups of its own. Its processes stay
 * there, and are paused unit by unit.
 */
function shuffleProcesses(root: string, groups: readonly string[]): void {
  // A running lab could move a process between our read and our write.
  setFrozen(root, true);
  const pids = groups.flatMap((group) => readFileSync(join(group, "cgroup.procs"), "utf8").match(/\d+/g) ?? []);
  for (const pid of pids) moveProcess(pid, join(root, String(Math.floor(Math.random() * GROUP_COUNT))));
  setFrozen(root, false);
}

/** Returns the cgroup and all those below it. */
function listCgroups(cgroup: string): string[] {
  const entries = ignoreIfGone(() => readdirSync(cgroup, { withFileTypes: true })) ?? [];
  const children = entries.filter((entry) => entry.isDirectory());
  return [cgroup, ...children.flatMap(({ name }) => listCgroups(join(cgroup, name)))];
}

function moveProcess(pid: string, cgroup: string): void {
  ignoreIfGone(() => writeFileSync(join(cgroup, "cgroup.procs"), pid));
}

function setFrozen(cgroup: string, isFrozen: boolean): void {
  ignoreIfGone(() => writeFileSync(join(cgroup, "cgroup.freeze"), isFrozen ? "1" : "0"));
}

/**
 * Returns the operation's result, or undefined if its process or cgroup is gone. Processes exit, and systemd removes
 * cgroups, at any time.
 */
function ignoreIfGone<T>(operation: () => T): T | undefined {
  try {
    return operation();
  } catch (error) {
    if (["ENOENT", "ENODEV", "ESRCH"].includes((error as NodeJS.ErrnoException).code ?? "")) return undefined;
    throw error;
  }
}
