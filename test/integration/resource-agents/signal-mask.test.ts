/** `handlesSignal` reads 64-bit signal masks, which do not fit a number. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { test } from "node:test";
import { handlesSignal } from "../../../src/agents/builtin/processes.js";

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
    const signals = ["SIGHUP", "SIGQUIT", "SIGUSR1", "SIGUSR2", "SIGWINCH"] as const;
    const handled = signals.filter((signal) => handlesSignal(child.pid ?? 0, signal));
    assert.deepEqual(handled, ["SIGHUP", "SIGUSR1", "SIGWINCH"]);
  });
}
