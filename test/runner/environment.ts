/** Prepares a process for a test file: its priority, and an environment that does not depend on the host. */
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { constants, getPriority, setPriority, tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { declareBusyMachine } from "../../lab/cluster/token.js";
import { VIOLATION_LOG } from "../../lab/common/safety.js";
import { RUN_DIRECTORY, violationLogPath } from "./run-directory.js";
import { joinStalledProcesses } from "./stalls.js";
import { readTestFile } from "./suites.js";

/** Leaves a file a third of a core that a lab wants too. */
const NICENESS_BESIDE_LABS = 3;
/** Leaves a computation a quarter of a busy core. At the lowest priority, any other load would stall `npm test`. */
const FAST_COMPUTATION_NICENESS = 5;
/** Leaves a computation of the full suite a tenth of a core that a lab wants too. */
const SESSION_NICENESS = 10;

/** The variables with which a user configures Quorate's programs. */
const USER_SETTINGS = /^(CIB_|OCF_|HA_|PCMK_|(VISUAL|EDITOR|PAGER|NO_COLOR|FORCE_COLOR|NOTIFY_SOCKET|JOURNAL_STREAM)$)/;

let hostDirectory: string | undefined;

export async function prepareTestFile(path: string): Promise<void> {
  const { suite, kind } = readTestFile(path);
  // The runner overlaps computations with all other files, which must not be delayed by them.
  if (kind === "computation" && suite === "fast") setPriority(Math.max(getPriority(), FAST_COMPUTATION_NICENESS));
  else if (kind === "computation") await giveWayToLabs();
  else if (kind === "unit" || kind === "integration") setPriority(Math.max(getPriority(), NICENESS_BESIDE_LABS));
  if (/^test\/(unit|cli)\//.test(path)) hideHost();
  if (kind !== "timed") declareBusyMachine();
  selectViolationLog(path);
  joinStalledProcesses();
}

/** Prepares a shared process for its next file: restores the variables, and removes the files of the hidden host. */
export function resetEnvironment(variables: NodeJS.ProcessEnv, path: string): void {
  for (const name of Object.keys(process.env)) if (!(name in variables)) delete process.env[name];
  Object.assign(process.env, variables);
  selectViolationLog(path);
  if (hostDirectory)
    for (const name of readdirSync(hostDirectory)) rmSync(join(hostDirectory, name), { recursive: true });
}

function selectViolationLog(path: string): void {
  const runDirectory = process.env[RUN_DIRECTORY];
  if (runDirectory !== undefined) process.env[VIOLATION_LOG] = violationLogPath(runDirectory, path);
}

/**
 * Lowers the priority of this process, and moves it to a session of its own. With autogroups, the kernel shares the CPU
 * equally between sessions, and a nice value counts only within its session (sched(7)). Labs start many sessions, so a
 * computation gives way to them only from a session with a low priority.
 */
async function giveWayToLabs(): Promise<void> {
  const { systemCall } = await import("../../src/linux/libc.js");
  setPriority(constants.priority.PRIORITY_LOW);
  try {
    systemCall("int setsid()")();
    writeFileSync("/proc/self/autogroup", String(SESSION_NICENESS));
  } catch {
    // The process leads a group because it was started by hand, or the kernel has no autogroups.
  }
}

/** Points every search path at the fixtures or at nothing, so that it makes no difference what the host has installed. */
function hideHost(): void {
  const directory = mkdtempSync(join(tmpdir(), "quorate-host-"));
  hostDirectory = directory;
  process.once("exit", () => rmSync(directory, { recursive: true, force: true }));
  for (const name of Object.keys(process.env)) if (USER_SETTINGS.test(name)) delete process.env[name];
  Object.assign(process.env, {
    TZ: "UTC",
    OCF_ROOT: resolve("test/fixtures/ocf"),
    QUORATE_FENCE_DIR: join(directory, "fence-agents"),
    QUORATE_NODE_ROOT: directory,
    QUORATE_INIT_D: join(directory, "init.d"),
    QUORATE_SYSTEMD_RUN: join(directory, "systemd"),
    QUORATE_SOCKET: join(directory, "quorated.sock"),
    DBUS_SYSTEM_BUS_ADDRESS: `unix:path=${join(directory, "bus")}`,
    CIB_shadow_dir: join(directory, "shadows"),
    XDG_CONFIG_HOME: join(directory, "config"),
    XDG_STATE_HOME: join(directory, "state"),
  });
}
