import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";
import { whyLabUnavailable } from "../../lab/namespaces/isolation.js";
import { eventually } from "./support/eventually.js";

const SLEEPER = fileURLToPath(new URL("./support/sleeper.js", import.meta.url));
const directory = mkdtempSync(join(tmpdir(), "quorate-isolation-"));
after(() => rmSync(directory, { recursive: true, force: true }));

/**
 * Finds processes by command line. Each process of a lab, or a descendant of it, has the lab's directory as an
 * argument.
 */
function processesNaming(text: string): number[] {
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

async function startLab(name: string): Promise<{ outer: ChildProcess; home: string }> {
  const home = join(directory, name);
  const outer = spawn(process.execPath, [SLEEPER, home], { stdio: ["ignore", "pipe", "inherit"] });
  assert.ok(outer.stdout);
  const [output] = await once(outer.stdout, "data");
  assert.equal(String(output), "ready\n");
  assert.ok(processesNaming(home).length >= 3, "the launcher, the lab and the sleeper are running");
  return { outer, home };
}

for (const signal of ["SIGKILL", "SIGTERM", "SIGINT", "SIGHUP"] as const) {
  test(`${signal} to the launcher kills every process of its lab`, { skip: whyLabUnavailable() }, async () => {
    const { outer, home } = await startLab(signal);
    outer.kill(signal);
    await eventually("no process is left", () => processesNaming(home).length === 0);
  });
}
