/** `handles_signal` of lib/process.sh reads 64-bit signal masks, which do not fit the shell's signed arithmetic. */
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { test } from "node:test";
import { AGENTS } from "./agent-under-test.js";

const PROGRAMS = {
  blocked: "sigprocmask(SIG_SETMASK, POSIX::SigSet->new(@ARGV))",
  caught: "sigaction($_, POSIX::SigAction->new(sub {})) for @ARGV",
};

for (const [kind, program] of Object.entries(PROGRAMS)) {
  test(`${kind} signals are recognised when the top bit of the mask is set`, async (context) => {
    const child = spawn("perl", [
      "-MPOSIX",
      "-e",
      `${program}; syswrite STDOUT, "ready"; <STDIN>`,
      "1",
      "10",
      "28",
      "64",
    ]);
    context.after(() => child.kill("SIGKILL"));
    await once(child.stdout, "data");
    const script = '. "$0"; for n in 1 3 10 12 28 63 64; do if handles_signal "$1" $n; then printf "%s " $n; fi; done';
    const { stdout, stderr } = spawnSync("sh", ["-c", script, join(AGENTS, "lib/process.sh"), String(child.pid)], {
      encoding: "utf8",
    });
    assert.deepEqual([stdout, stderr], ["1 10 28 64 ", ""]);
  });
}
