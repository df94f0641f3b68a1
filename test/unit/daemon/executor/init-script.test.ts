/** Runs real init scripts from a temporary directory. */
import assert from "node:assert/strict";
import { copyFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { readAgentMetadata } from "../../../../src/agents/metadata-run.js";
import { Executor } from "../../../../src/daemon/executor/executor.js";
import { agentFixture } from "../fixture.js";
import { temporaryDirectory } from "../temporary-directory.js";
import { NO_CALLBACKS, testPaths } from "./executor-fixture.js";

function setUpInitScript(context: TestContext) {
  const directory = temporaryDirectory(context);
  copyFileSync(agentFixture("init-script"), join(directory, "web"));
  const before = process.env.QUORATE_INIT_D;
  process.env.QUORATE_INIT_D = directory;
  context.after(() => {
    if (before === undefined) delete process.env.QUORATE_INIT_D;
    else process.env.QUORATE_INIT_D = before;
  });
  const subject = new Executor(testPaths(temporaryDirectory(context)), NO_CALLBACKS);
  context.after(() => subject.close());
  const run = async (operation: string, type = "web", name: "lsb" | "service" = "lsb") => {
    const agent = { class: name, type };
    const spec = {
      resource: "r",
      agent,
      operation,
      interval: 0,
      timeoutMs: 20_000,
      params: { CRM_meta_timeout: "20000" },
    };
    const { kind, rc, exitReason } = await subject.runOperation(spec);
    return `${kind} ${rc}${exitReason && `: ${exitReason}`}`;
  };
  return { run, setStoppedStatusCode: (code: number) => writeFileSync(join(directory, "code"), String(code)) };
}

test("starts, monitors and stops a script as class lsb and as class service", async (context) => {
  const { run, setStoppedStatusCode } = setUpInitScript(context);
  setStoppedStatusCode(3);
  for (const name of ["lsb", "service"] as const) {
    const operations = ["monitor", "start", "monitor", "stop", "monitor"];
    const results: string[] = [];
    for (const operation of operations) results.push(await run(operation, "web", name));
    assert.deepEqual(results, ["exited 7", "exited 0", "exited 0", "exited 0", "exited 7"]);
  }
});

test("status codes 1 to 3 mean not running, and other codes are errors", async (context) => {
  const { run, setStoppedStatusCode } = setUpInitScript(context);
  const results: string[] = [];
  for (const code of [1, 2, 3, 4, 150]) {
    setStoppedStatusCode(code);
    results.push(await run("monitor"));
  }
  assert.deepEqual(results, ["exited 7", "exited 7", "exited 7", "exited 1", "exited 1"]);
});

test("a missing script, an invalid name and an unsupported action have exit reasons", async (context) => {
  const { run } = setUpInitScript(context);
  assert.match(await run("start", "other"), /^not-run 5: init script .*\/other does not exist$/);
  assert.match(await run("start", "../web"), /^not-run 1: "\.\.\/web" is not a valid init script name$/);
  assert.equal(await run("promote"), "exited 3: init scripts do not support promote");
});

test("an init script's metadata has no parameters", async (context) => {
  setUpInitScript(context);
  const result = await readAgentMetadata({ class: "lsb", type: "web" });
  assert.ok(result.kind === "metadata");
  assert.deepEqual(result.metadata.parameters, []);
  assert.equal((await readAgentMetadata({ class: "lsb", type: "other" })).kind, "not-installed");
});
