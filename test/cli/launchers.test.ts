// Tags: full
/** Starts each program as a user does. The other command tests run many commands in one process. */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync, symlinkSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { delimiter, dirname, join, resolve } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { launchers } from "../../scripts/reference/launchers.js";
import { clusterState } from "../unit/status/cluster-states.js";
import { cannedDaemon } from "./support/canned-daemon.js";
import { ROOT } from "./support/commands.js";

const LAUNCHERS = launchers(ROOT);

function start(program: string, argv: readonly string[], socket = "/nonexistent.sock", input = "") {
  const PATH = `${dirname(process.execPath)}${delimiter}${process.env.PATH}`;
  const env = { ...process.env, PATH, QUORATE_SOCKET: socket };
  const result = promisify(execFile)(resolve(ROOT, LAUNCHERS.get(program) ?? program), argv, { env });
  result.child.stdin?.end(input);
  return result;
}

for (const program of LAUNCHERS.keys()) {
  test(`${program} starts and prints its help`, async () => {
    assert.match((await start(program, ["--help"])).stdout, /usage:/i);
  });
}

test("a tool starts through links with other names", async (context) => {
  const directory = mkdtempSync(join(tmpdir(), "links-"));
  context.after(() => rmSync(directory, { recursive: true }));
  symlinkSync(join(ROOT, "bin/agent/crm_node"), join(directory, "absolute"));
  symlinkSync("absolute", join(directory, "relative"));
  assert.match((await start(join(directory, "relative"), ["--help"])).stdout, /Usage: crm_node/);
});

test("programs exit after they have talked to the daemon", async (context) => {
  const daemon = await cannedDaemon(clusterState());
  context.after(() => daemon.close());
  assert.match((await start("crm", ["-f", "-"], daemon.socket, "node server\n")).stdout, /^lb1\nlb2\nlb3\n$/);
  assert.match((await start("crm_mon", ["-1"], daemon.socket)).stdout, /Online: \[ lb1 lb2 lb3 \]/);
  assert.equal((await start("crm_node", ["--name"], daemon.socket)).stdout, "lb1\n");
});

test("a failure reaches the shell as an exit code", async () => {
  await assert.rejects(start("crm", ["status"]), { code: 102, stderr: /cannot connect to quorated/ });
});

test("quorate runs crm or another tool, and suggests commands under its own name", async (context) => {
  const daemon = await cannedDaemon(clusterState());
  context.after(() => daemon.close());
  assert.equal((await start("quorate", ["node", "server"], daemon.socket)).stdout, "lb1\nlb2\nlb3\n");
  assert.equal((await start("quorate", ["crm_node", "--name"], daemon.socket)).stdout, "lb1\n");
  const argv = ["cluster", "init", "--nodes", "lb2"];
  await assert.rejects(start("quorate", argv), { stderr: /run `quorate cluster join TOKEN`/ });
  await assert.rejects(start("crm", argv), { stderr: /run `crm cluster join TOKEN`/ });
});

test("agents find all tools that share a name with Pacemaker's", () => {
  const { COMMANDS } = createRequire(import.meta.url)(join(ROOT, "bin/command.js"));
  const isTool = (name: string) => !/^quorate|-/.test(name.replace(/^corosync-/, ""));
  const shared = ["quorate", ...Object.keys(COMMANDS).filter(isTool)];
  assert.deepEqual(readdirSync(join(ROOT, "bin/agent")).sort(), shared.sort());
});
