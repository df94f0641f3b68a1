/** Runs the test runner on small projects: it must never report success for a broken one. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { temporaryDirectory } from "../daemon/temporary-directory.js";

const RUNNER = fileURLToPath(new URL("../../runner/main.js", import.meta.url));
const EVERY_FILE = fileURLToPath(new URL("../../every-file.js", import.meta.url));
const HANG = 'test("a", () => { setInterval(() => {}, 1000) })';
const SKIP = 'test("a", { skip: "needs tmux" })';
const WARN = `test("a"); require("child_process").execFileSync(process.execPath, ["-e", "process.emitWarning('careful')"])`;

const CASES = [
  { name: "a pass", code: 'describe("s", () => { test("a") })', counts: [1, 0, 0] },
  { name: "a failure", code: 'describe("s", () => { test("a", () => boom) })', counts: [0, 1, 0], shows: /boom/ },
  { name: "a crash while loading", code: "boom", counts: [0, 1, 0], shows: /boom is not defined/ },
  { name: "a bad exit code", code: 'test("a"); process.exitCode = 3', counts: [1, 1, 0] },
  { name: "a warning in a child process", code: WARN, counts: [1, 1, 0], shows: /process warning: Warning: careful/ },
  { name: "a hang after the last test", code: HANG, counts: [1, 1, 0], shows: /still running .*Timeout/ },
  { name: "a skip", code: SKIP, counts: [0, 0, 1], shows: /needs tmux/ },
  { name: "an unexpected skip under CI", code: SKIP, CI: "true", counts: [0, 1, 0] },
  { name: "a skipped suite under CI", code: 'describe.skip("s")', CI: "true", counts: [0, 1, 0] },
  { name: "an expected skip under CI", code: 'test("a", { skip: "optional: x" })', CI: "true", counts: [0, 0, 1] },
];

for (const { name, code, CI, counts, shows } of CASES) {
  test(`the runner reports ${name}`, (context) => {
    const cwd = temporaryDirectory(context);
    mkdirSync(join(cwd, "dist"));
    writeFileSync(join(cwd, "dist/a.test.js"), `const { describe, test } = require("node:test"); ${code}`);
    const { status, stdout } = spawnSync(process.execPath, ["--import", EVERY_FILE, RUNNER, "fast", "a.test.ts"], {
      cwd,
      env: { CI },
      encoding: "utf8",
    });
    const [pass, fail, skipped] = counts;
    assert.ok(stdout.endsWith(`# pass ${pass}\n# fail ${fail}\n# skipped ${skipped}\n`), stdout);
    assert.equal(status, fail === 0 ? 0 : 1);
    if (shows) assert.match(stdout, shows);
  });
}
