/** No process of a lab outlives the program that launched it. */
import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";
import { whyLabUnavailable } from "../../../lab/namespaces/isolation.js";
import { eventually } from "../support/eventually.js";

const SLEEPER = fileURLToPath(new URL("../support/sleeper.js", import.meta.url));
const directory = mkdtempSync(join(tmpdir(), "quorate-isolation-"));
after(() => rmSync(directory, { recursive: true, force: true }));

/**
 * Returns the pids whose command line contains `text`. The launcher, the lab and the sleeper all have the lab's
 * directory as an argument.
 */
function findProcesses(text: string): number[] {
  const pids = readdirSync("/proc").filter((entry) => /^\d+$/.test(entry) && Number(entry) !== process.pid);
  return pids.filter((pid) => commandLine(pid).includes(text)).map(Number);
}

function commandLine(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, "utf8");
  } catch {
    return ""; // the process has exited
  }
}

async function startLab(name: string): Promise<{ launcher: ChildProcess; labDirectory: string }> {
  const labDirectory = join(directory, name);
  const launcher = spawn(process.execPath, [SLEEPER, labDirectory], { stdio: ["ignore", "pipe", "inherit"] });
  assert.ok(launcher.stdout);
  const [output] = await once(launcher.stdout, "data");
  assert.equal(String(output), "ready\n");
  assert.ok(findProcesses(labDirectory).length >= 3, "the launcher, the lab and the sleeper are running");
  return { launcher, labDirectory };
}

for (const signal of ["SIGKILL", "SIGTERM", "SIGINT", "SIGHUP"] as const) {
  test(`${signal} to the launcher kills every process of its lab`, { skip: whyLabUnavailable() }, async () => {
    const { launcher, labDirectory } = await startLab(signal);
    launcher.kill(signal);
    await eventually("no process is left", () => assert.equal(findProcesses(labDirectory).length, 0));
  });
}
