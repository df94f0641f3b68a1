/** The `check` agent's mapping from command results to attribute values. */
import assert from "node:assert/strict";
import { chmodSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, test } from "node:test";
import { AgentUnderTest, type Params } from "../../unit/resource-agents/agent-under-test.js";

let check: AgentUnderTest;
let updaterLog: string;
let flagFile: string;

/** Installs a fake `attrd_updater` that logs its arguments. The checked command succeeds while a flag file exists. */
beforeEach(() => {
  check = new AgentUnderTest("check");
  const tools = join(check.directory, "tools");
  updaterLog = join(check.directory, "attrd_updater.log");
  flagFile = join(check.directory, "fine");
  mkdirSync(tools);
  writeFileSync(join(tools, "attrd_updater"), `#!/bin/sh\necho "$*" >>"${updaterLog}"\n`);
  chmodSync(join(tools, "attrd_updater"), 0o755);
  const plain = check.environment.bind(check);
  const environment = (params: Params = {}) => plain({ command: `[ -e ${flagFile} ]`, user: "root", ...params });
  check.environment = (params) => ({
    ...environment(params),
    PATH: `${tools}:${process.env.PATH}`,
    QUORATE_SOCKET: "yes",
  });
});
afterEach(() => check.dispose());

/** Runs start and then monitors, one per digit (1: the command succeeds). Returns the published values as digits. */
async function publishedValues(results: string, params: Params = {}): Promise<string> {
  for (const [index, result] of [...results].entries()) {
    if (result === "1") writeFileSync(flagFile, "");
    else rmSync(flagFile, { force: true });
    assert.equal((await check.run(index === 0 ? "start" : "monitor", params)).rc, 0);
  }
  return [...readFileSync(updaterLog, "utf8").matchAll(/--name web --update-both (\d)/g)]
    .map(([, value]) => value)
    .join("");
}

test("the attribute follows the command's result, and is deleted on stop", async () => {
  assert.equal((await check.run("monitor")).rc, 7);
  assert.equal(await publishedValues("1001"), "1001");
  assert.equal((await check.run("stop")).rc, 0);
  assert.match(readFileSync(updaterLog, "utf8"), /--name web --delete\n$/);
  assert.equal((await check.run("monitor")).rc, 7);
});

test("the attribute changes only after `rise` or `fall` consecutive results", async () => {
  assert.equal(await publishedValues("10100110111", { fall: "2", rise: "3" }), "11110000001");
});

test("with init_fail, the attribute is 0 until `rise` successes", async () => {
  assert.equal(await publishedValues("1110", { init_fail: "true", rise: "3" }), "0010");
});

test("a command that times out counts as failed", async () => {
  assert.equal(await publishedValues("1", { command: "sleep 60", command_timeout: "100ms" }), "0");
});

test("a command does not find itself in the process list", async () => {
  assert.equal(await publishedValues("1", { command: `pgrep -f no-such-program-${process.pid}` }), "0");
});

const needsRoot = { skip: process.getuid?.() === 0 ? false : "needs root" };

test("the command runs as the first user that exists", needsRoot, async () => {
  assert.equal(await publishedValues("1", { command: '[ "$(id -un)" = nobody ]', user: "no-such-user nobody" }), "1");
});

test("a failed trial names the option user, unless it is set", async () => {
  const trial = async (user: string) =>
    (await check.run("validate-all", { command: "false", user, CRM_meta_proposed: "true" })).stderr;
  assert.match(await trial(""), /exit code 1; .* add user=NAME or user=root/);
  assert.match(await trial("root"), /exit code 1$/m);
});

test("with secure, a program that another user can modify counts as failed", needsRoot, async () => {
  const command = join(check.directory, "script");
  writeFileSync(command, "#!/bin/sh\n", { mode: 0o755 });
  assert.equal(await publishedValues("1", { command, secure: "true" }), "1");
  chmodSync(command, 0o777);
  assert.equal(await publishedValues("1", { command, secure: "true" }), "10");
  assert.equal((await check.run("monitor", { command, secure: "true" })).rc, 190);
});

test("other users cannot read the state that an agent saves", async () => {
  await publishedValues("1");
  const files = readdirSync(check.directory, { recursive: true, encoding: "utf8" });
  const saved = files.filter((file) => file.endsWith(".answers"));
  assert.deepEqual(
    saved.map((file) => statSync(join(check.directory, file)).mode & 0o777),
    [0o600],
  );
});
