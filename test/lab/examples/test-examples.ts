/** Runs `npm run example -- NAME` for setups in examples/, with real proxies and injected faults. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { run } from "../../../lab/common/command.js";
import { SETUPS, whyUnavailable } from "../../../lab/examples/setups.js";

const PROGRAM = fileURLToPath(new URL("../../../lab/examples/main.js", import.meta.url));
const TIMEOUT_MS = 600_000;

export function testExamples(isSelected: (name: string) => boolean): void {
  const setups = SETUPS.filter(({ name }) => isSelected(name));
  assert.notEqual(setups.length, 0, "no example is selected");
  for (const setup of setups) {
    const { name, title } = setup;
    test(title, { skip: whyUnavailable(setup) ?? false }, async (context) => {
      const { code, stdout, stderr } = await run([process.execPath, PROGRAM, name], { timeoutMs: TIMEOUT_MS });
      for (const line of stdout.trimEnd().split("\n").slice(1)) context.diagnostic(line);
      assert.equal(code, 0, stdout + stderr);
    });
  }
}
