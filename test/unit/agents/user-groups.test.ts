// Tags: isolated
/**
 * A program that runs as another user has that user's groups, and none of root's.
 *
 * On a minimal system nobody has a supplementary group. So this process joins one, and replaces the account databases in
 * a private mount namespace.
 */
import assert from "node:assert/strict";
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { chmodSync, chownSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { type TestContext, test } from "node:test";
import { describeExposures } from "../../../src/agents/path-audit.js";
import { listPrivilegedPaths } from "../../../src/core/cib/privileged-paths.js";
import { AlertRunner } from "../../../src/daemon/executor/alert-runner.js";
import { CLUSTER_USER } from "../../../src/daemon/system/accounts.js";
import { parseCrmText } from "../../../src/formats/crm/parser.js";
import { initgroups } from "../../../src/linux/credentials.js";
import { systemCall } from "../../../src/linux/libc.js";
import { ROOT } from "../../cli/support/commands.js";
import { logLines } from "../daemon/log-lines.js";
import { freePort } from "../daemon/loopback.js";
import { temporaryDirectory } from "../daemon/temporary-directory.js";
import { AgentUnderTest, type Params } from "../resource-agents/agent-under-test.js";

const UID = 4000;
const DATABASES = {
  passwd: `root:x:0:0::/root:/bin/sh\n${CLUSTER_USER}:x:${UID}:4001::/:/bin/sh\nmember:x:4010:4001::/:/bin/sh\napp:x:4011:4001::/:/bin/sh\n`,
  group: `root:x:0:\nprimary:x:4001:\nextra:x:4002:${CLUSTER_USER}\nadmins:x:4003:root\nhaclient:x:4004:member\n`,
};
const USER_GROUPS = "4001 4002\n";
const CLONE_NEWNS = 0x20000;

const isPrivileged = spawnSync("unshare", ["--mount", "setpriv", "--reuid", String(UID), "true"]).status === 0;
const skip = !isPrivileged && "needs root and a mount namespace";

/** Only the main thread and the processes that it starts see the new accounts. */
function replaceAccounts(directory: string): void {
  systemCall<[flags: number]>("int unshare(int)")(CLONE_NEWNS);
  execFileSync("mount", ["--make-rprivate", "/"]);
  for (const [name, text] of Object.entries(DATABASES)) {
    writeFileSync(join(directory, name), text);
    execFileSync("mount", ["--no-mtab", "--bind", join(directory, name), `/etc/${name}`]);
  }
  initgroups("root", 0);
  assert.equal(execFileSync("id", ["-G"], { encoding: "utf8" }), "0 4003\n");
}

/** Returns a script that records its groups, and the file that receives them. */
function createRecorder(context: TestContext) {
  const directory = temporaryDirectory(context);
  const script = join(directory, "record");
  const output = join(directory, "groups");
  chownSync(directory, UID, 0);
  writeFileSync(script, `#!/bin/sh\nid -G >${output}\n`, { mode: 0o755 });
  return { script, output };
}

async function groupsOfAgent(
  context: TestContext,
  name: string,
  paramsFor: (script: string, output: string) => Params,
) {
  const { script, output } = createRecorder(context);
  const agent = new AgentUnderTest(name, paramsFor(script, output));
  const { rc, stderr } = await agent.run("start").finally(() => agent.dispose());
  assert.equal(rc, 0, stderr);
  return readFileSync(output, "utf8");
}

async function groupsOfAlert(context: TestContext): Promise<string> {
  const { script, output } = createRecorder(context);
  const event = { alert: "pager", recipient: "", topic: "test", time: 0, timestampFormat: "%s" } as const;
  const runner = new AlertRunner(logLines().logger, () => undefined);
  await runner.runNow({
    ...event,
    label: "pager",
    user: CLUSTER_USER,
    path: script,
    timeoutMs: 60_000,
    environment: {},
  });
  return readFileSync(output, "utf8");
}

function groupsOfWorker(): string {
  const program = `import { execFileSync } from "node:child_process";
    import { dropRoot, unprivilegedAccount } from "${ROOT}dist/src/daemon/workers/privileges.js";
    process.channel = { fd: 1 };
    dropRoot(await unprivilegedAccount("/", console));
    execFileSync("id", ["-G"], { stdio: "inherit" });`;
  // A worker identifies its daemon by the peer of its channel. Standard output is a socket too.
  return execFileSync(process.execPath, ["--input-type=module", "--eval", program], { encoding: "utf8" });
}

/** Returns /proc/PID/status of a running witness, which starts no program that could report its groups. */
async function statusOfWitness(context: TestContext): Promise<string> {
  const directory = temporaryDirectory(context);
  const config = join(directory, "witness.yaml");
  const key = join(directory, "key");
  const state = temporaryDirectory(context);
  chmodSync(directory, 0o755);
  writeFileSync(key, "ab".repeat(32), { mode: 0o600 });
  for (const path of [key, state]) chownSync(path, UID, 0);
  writeFileSync(config, JSON.stringify({ port: await freePort(), state, clusters: [{ name: "web", key }] }));
  const child = spawn(process.execPath, [`${ROOT}bin/quorate-witness.js`, "--config", config, "--user", CLUSTER_USER]);
  context.after(() => child.kill("SIGKILL"));
  const log: string[] = [];
  for await (const line of createInterface(child.stderr)) {
    if (line.includes("starting quorate-witness")) return readFileSync(`/proc/${child.pid}/status`, "utf8");
    log.push(line);
  }
  throw new Error(`the witness did not start: ${log.join("\n")}`);
}

/** Returns what the audit says about a primitive whose definition ends with this text. */
async function audit(definition: string): Promise<string> {
  const parsed = parseCrmText(`primitive job ocf:quorate:${definition}`, "test", { nodeIds: {} });
  assert.equal(parsed.kind, "ok");
  return String(await describeExposures(listPrivilegedPaths(parsed.configuration)));
}

test("the groups after a change of user", { skip }, async (parent) => {
  process.umask(0o022);
  replaceAccounts(temporaryDirectory(parent));
  const user = CLUSTER_USER;
  const agents: Readonly<Record<string, (script: string, output: string) => Params>> = {
    check: (script) => ({ user, command: script }),
    notify: (script) => ({ backup_user: user, backup: script }),
    process: (script, output) => ({ user, command: `sh -c '${script}; exec sleep 1000'`, check: `test -s ${output}` }),
  };
  for (const [name, paramsFor] of Object.entries(agents)) {
    await parent.test(`the command of the ${name} agent has the user's groups`, async (context) => {
      assert.equal(await groupsOfAgent(context, name, paramsFor), USER_GROUPS);
    });
  }
  await parent.test("an alert agent has the user's groups", async (context) => {
    assert.equal(await groupsOfAlert(context), USER_GROUPS);
  });
  await parent.test("a script is audited if its user is a member of haclient", async (context) => {
    const { script } = createRecorder(context);
    const warning = /^job gives root access to whoever can change .* not in the group root or haclient/;
    for (const agent of ["check", "process"]) {
      for (const name of ["member", "4010", "member:extra"])
        assert.match(await audit(`${agent} params command=${script} user=${name}`), warning, `${agent} ${name}`);
      for (const name of ["app", "app:extra", "absent"])
        assert.equal(await audit(`${agent} params command=${script} user=${name}`), "", `${agent} ${name}`);
    }
    assert.match(await audit(`check params command=${script} user="absent member"`), warning);
    assert.match(
      await audit(`process params command=true meta check=command:${script} check-user=member op monitor interval=5s`),
      warning,
    );
  });
  await parent.test("a worker has only the primary group", () => assert.equal(groupsOfWorker(), "4001\n"));
  await parent.test("the witness has the user's groups", async (context) => {
    const status = await statusOfWitness(context);
    assert.match(status, /^Gid:(\t4001){4}$/m);
    assert.match(status, /^Groups:\t4001 4002 ?$/m);
  });
});
