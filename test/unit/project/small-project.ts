/** Runs the test runner on a project in a temporary directory. */
import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { TestContext } from "node:test";
import { fileURLToPath } from "node:url";
import { temporaryDirectory } from "../daemon/temporary-directory.js";

const RUNNER = fileURLToPath(new URL("../../runner/main.js", import.meta.url));
const EVERY_FILE = fileURLToPath(new URL("../../every-file.js", import.meta.url));

/** `record` appends an event to a log, and returns how often that event has been recorded. */
const PRELUDE = `
const { describe, test } = require("node:test");
const fs = require("node:fs");
const load = (path) => import(new URL(path, "${new URL("../../../", import.meta.url)}"));
function record(event) {
  fs.appendFileSync("events", event + "\\n");
  return fs.readFileSync("events", "utf8").split("\\n").filter((each) => each === event).length;
}
`;

export const FAILS_ONCE = 'test("a", () => { if (record("a") === 1) throw new Error("the first run stalled") })';

/**
 * Returns the runner's exit status and output, and the events that the tests recorded. `files` maps names such as
 * `lab/a` to CommonJS code, which can use the definitions of PRELUDE.
 */
export function runProject(
  context: TestContext,
  files: Readonly<Record<string, string>>,
  { args = ["full"], env = {} }: { args?: readonly string[]; env?: NodeJS.ProcessEnv } = {},
) {
  const cwd = temporaryDirectory(context);
  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(cwd, path)), { recursive: true });
    writeFileSync(join(cwd, path), text);
  };
  for (const [name, code] of Object.entries(files)) {
    write(`test/${name}.test.ts`, code);
    write(`dist/test/${name}.test.js`, PRELUDE + code);
  }
  const { status, stdout, stderr } = spawnSync(process.execPath, ["--import", EVERY_FILE, RUNNER, ...args, "test"], {
    cwd,
    env: { PATH: process.env.PATH, ...env },
    encoding: "utf8",
  });
  const events = readFileSync(join(cwd, "events"), { encoding: "utf8", flag: "a+" }).split("\n").slice(0, -1);
  return { status, stdout, stderr, events };
}
