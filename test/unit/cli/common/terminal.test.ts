import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { test } from "node:test";

const MODULE = new URL("../../../../src/cli/common/terminal.js", import.meta.url).href;

/** Returns the exit code of a command that prints to closed pipes, and then ends with 42. */
async function runWithoutReader(wrapper: string): Promise<number> {
  const script = `
    import { processTerminal, runToCompletion } from ${JSON.stringify(MODULE)};
    const terminal = processTerminal();
    for await (const _ of process.stdin);
    process.exitCode = await ${wrapper}(async () => {
      for (const print of [terminal.print, terminal.printError, terminal.print, terminal.printError]) {
        await new Promise(setImmediate);
        print("text");
      }
      return 42;
    });`;
  const child = spawn(process.execPath, ["--input-type=module", "--eval", script]);
  await Promise.all([child.stdout, child.stderr].map((stream) => once(stream.destroy(), "close")));
  child.stdin.end();
  const [exitCode] = await once(child, "exit");
  return exitCode;
}

test("a command ends without an error when its reader has gone", async () => {
  assert.equal(await runWithoutReader("((command) => command())"), 0);
});

test("a command that must finish continues without a reader", async () => {
  assert.equal(await runWithoutReader("runToCompletion"), 42);
});
