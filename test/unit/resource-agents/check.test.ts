/** The `check` agent's mapping from command results to attribute values. */
import assert from "node:assert/strict";
import { chmodSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, test } from "node:test";
import { AgentUnderTest, type Params } from "./agent-under-test.js";

let check: AgentUnderTest;
let told: string;
let fine: string;

/** Installs a fake `attrd_updater` that logs its arguments. The checked command succeeds while a flag file exists. */
beforeEach(() => {
  check = new AgentUnderTest("check");
  const tools = join(check.directory, "tools");
  told = join(check.directory, "told");
  fine = join(check.directory, "fine");
  mkdirSync(tools);
  writeFileSync(join(tools, "attrd_updater"), `#!/bin/sh\necho "$*" >>"${told}"\n`);
  chmodSync(join(tools, "attrd_updater"), 0o755);
  const plain = check.environment.bind(check);
  const environment = (params: Params = {}) => plain({ command: `[ -e ${fine} ]`, ...params });
  check.environment = (params) => ({
    ...environment(params),
    PATH: `${tools}:${process.env.PATH}`,
    QUORATE_SOCKET: "yes",
  });
});
afterEach(() => check.dispose());

/** Runs start and then monitors, one per digit (1: the command succeeds). Returns the published values as digits. */
async function values(answers: string, params: Params = {}): Promise<string> {
  for (const [index, answer] of [...answers].entries()) {
    if (answer === "1") writeFileSync(fine, "");
    else rmSync(fine, { force: true });
    assert.equal((await check.run(index === 0 ? "start" : "monitor", params)).rc, 0);
  }
  return [...readFileSync(told, "utf8").matchAll(/--name web --update-both (\d)/g)].map(([, value]) => value).join("");
}

test("the attribute follows the command's result, and is deleted on stop", async () => {
  assert.equal((await check.run("monitor")).rc, 7);
  assert.equal(await values("1001"), "1001");
  assert.equal((await check.run("stop")).rc, 0);
  assert.match(readFileSync(told, "utf8"), /--name web --delete\n$/);
  assert.equal((await check.run("monitor")).rc, 7);
});

test("the attribute changes only after `rise` or `fall` consecutive results", async () => {
  assert.equal(await values("10100110111", { fall: "2", rise: "3" }), "11110000001");
});

test("with init_fail, the attribute is 0 until `rise` successes", async () => {
  assert.equal(await values("1110", { init_fail: "true", rise: "3" }), "0010");
});

test("a command that times out counts as failed", async () => {
  assert.equal(await values("1", { command: "sleep 60", patience: "100ms" }), "0");
});
