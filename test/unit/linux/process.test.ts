import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { processStartTime, processState } from "../../../src/linux/process-start-time.js";
import { eventually } from "../../lab/support/eventually.js";

const NEEDS_ROOT = { skip: process.getuid?.() !== 0 && "needs root" };

function program(module: string, body: string): string[] {
  const url = new URL(`../../../src/${module}.js`, import.meta.url);
  return ["--expose-gc", "--input-type=module", "-e", `import * as subject from "${url}"; ${body}`];
}

test("a process whose parent has already died is killed at once", () => {
  const run = (parent: number) =>
    spawnSync(process.execPath, program("linux/process", `subject.dieWithParent(${parent})`)).signal;
  assert.deepEqual([run(process.pid), run(process.ppid)], [null, "SIGKILL"]);
});

test("a hung worker that has dropped root dies with the daemon", NEEDS_ROOT, async (context) => {
  const worker = program(
    "daemon/workers/privileges",
    `subject.dieWithDaemon(); subject.dropRoot({ uid: 65534, gid: 65534 }); console.log(String(process.pid));
     Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 120000);`,
  );
  const script = `child_process.spawn(process.execPath, ${JSON.stringify(worker)}, { stdio: [0, 1, 2, "ipc"] })`;
  const daemon = spawn(process.execPath, ["-e", script]);
  context.after(() => daemon.kill("SIGKILL"));
  const pid = Number(await once(daemon.stdout, "data"));
  assert.ok(processStartTime(pid));
  daemon.kill("SIGKILL");
  await eventually("the worker is gone", () => assert.equal(processStartTime(pid), undefined));
});

test("a locked program can still grow and shrink its heap", () => {
  // Without CAP_IPC_LOCK only a part is locked.
  const body = `try { subject.lockProgramInMemory(); } catch (error) { if (error.code !== "ENOMEM") throw error; }
    for (let round = 0; round < 3; round++) { Array.from({ length: 200000 }, () => ({})); gc(); }
    console.log((await import("node:fs")).readFileSync("/proc/self/status", "utf8"));`;
  const { status, stdout } = spawnSync(process.execPath, program("linux/process", body), { encoding: "utf8" });
  assert.equal(status, 0);
  assert.match(stdout, /VmLck:\s+[1-9]/);
});

test("a process that waits for a busy child does not count as asleep", async (context) => {
  const stateOf = async (child: string, expected: string) => {
    const shell = spawn("sh", ["-c", `${child}; true`], { detached: true });
    const { pid = assert.fail() } = shell;
    const stop = () => process.kill(-pid, "SIGKILL");
    const isAsleep = () => readFileSync(`/proc/${pid}/stat`, "latin1").includes(") S ");
    await eventually(`it is reported as ${expected}`, () => {
      assert.ok(isAsleep());
      assert.equal(processState(pid), expected);
    }).finally(stop);
  };
  await stateOf("sleep 60", "S");
  if (!existsSync(`/proc/self/task/${process.pid}/children`)) return context.skip("this kernel does not list children");
  await stateOf("(while :; do :; done)", "R");
});
