// Tags: isolated
/** The protocol of drivers, and the limits of their processes. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { chmodSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type TestContext, test } from "node:test";
import { readIfPresent } from "../../../../src/agents/builtin/agent.js";
import { readProcessFile } from "../../../../src/agents/builtin/processes.js";
import {
  DRIVER_TIMEOUTS_MS,
  type DriverCall,
  type DriverResult,
} from "../../../../src/core/addresses/providers/driver.js";
import { runDriver } from "../../../../src/daemon/executor/provider-driver.js";
import { holdTimeout } from "../../../hold-timeout.js";
import { eventually } from "../../../lab/support/eventually.js";
import { temporaryDirectory } from "../temporary-directory.js";

const TOKEN = "s3cr3t-0123456789";
const CALL = { resource: "vip", addresses: ["198.18.9.1"], endpoint: "", token: TOKEN, operation: "owner" } as const;
/** Leaves an orphan in another session, whose own child ignores SIGTERM and writes its pid to the file `pid`. */
const LEAVE_PROCESS = `(setsid sh -c 'setsid "$@" & wait' - sh -c 'trap "" TERM; echo $$ >"$0"; exec sleep 1000' "$out/pid" &)
until [ -s "$out/pid" ]; do sleep 0.01; done`;

/** Returns the call of a shell script. The script may write to the directory `$out`, and `read` returns such a file. */
function installDriver(context: TestContext, script: string, changes: Partial<DriverCall> = {}) {
  const directory = temporaryDirectory(context);
  const provider = join(directory, "driver");
  const out = join(directory, "out");
  mkdirSync(out);
  chmodSync(directory, 0o755);
  chmodSync(out, 0o777);
  writeFileSync(provider, `#!/bin/sh\nout=${out}\n${script}\n`, { mode: 0o755 });
  return { call: { ...CALL, provider, ...changes }, read: (name: string) => readIfPresent(join(out, name)).trim() };
}

function summarize(result: DriverResult): string {
  return Object.values(result).join(": ");
}

async function assertEnds(pid: string): Promise<void> {
  assert.match(pid, /^\d+$/);
  await eventually("the process has ended", () => {
    assert.doesNotMatch(readProcessFile(Number(pid), "stat"), /\) [^Z]/);
  });
}

const REPLIES: readonly (readonly [DriverCall["operation"], script: string, expected: RegExp])[] = [
  ["assign", "echo anything", /^accepted$/],
  ["owner", "echo self", /^self$/],
  ["owner", "echo nobody", /^nobody$/],
  ["owner", "echo server i-0abc", /^server: i-0abc$/],
  ["ready", "echo 4711", /^ready: 4711$/],
  ["owner", "exit 3", /^unsupported$/],
  ["assign", "exit 3", /^refused: the driver does not implement assign/],
  ["ready", "echo first >&2; echo wrong key >&2; exit 2", /^refused: wrong key$/],
  ["ready", "no-such-tool", /^refused: .*no-such-tool: .*not found: install the program/],
  ["owner", "echo self; exit 1", /^unknown: the driver exited with code 1$/],
  ["owner", "kill -KILL $$", /^unknown: the driver was killed by SIGKILL$/],
  ["owner", "echo self; echo nobody", /^unknown: the driver printed "self nobody" for owner/],
  ["owner", "echo 'server $(reboot)'", /^unknown: the driver printed/],
  ["owner", "echo 4711", /^unknown: the driver printed/],
  ["ready", "true", /^unknown: the driver printed "" for ready/],
  ["ready", "printf %0200d 1", /^unknown: the driver printed "0{60}" for ready/],
  ["ready", "cat", /^unknown: the driver printed "\*+" for ready/],
  ["assign", String.raw`printf '\033[2Jbad\r %s' "$(cat)" >&2; exit 1`, /^unknown: bad \*+$/],
  ["assign", 'printf "%0290d%s" 1 "$(cat)" >&2; exit 1', /^unknown: 0+1\*+$/],
  ["assign", String.raw`sed 's/./&\x1b[0m/5' >&2; exit 1`, /^unknown: \*+$/],
  ["assign", "yes", /^unknown: the driver printed more than 65536 bytes$/],
  ["owner", "echo self; yes >&2", /^unknown: the driver printed more than 65536 bytes$/],
];

for (const [operation, script, expected] of REPLIES) {
  test(`${operation} with the driver: ${script}`, async (context) => {
    assert.match(summarize(await runDriver(installDriver(context, script, { operation }).call)), expected);
  });
}

test("a driver has no privileges, and gets the token only on standard input", async (context) => {
  const script = 'cat >"$out/input"; env >"$out/env"; echo "$*" >"$out/args"; id -u >"$out/uid"; echo self';
  const urls = { endpoint: "http://127.0.0.1/v1", metadataUrl: "http://127.0.0.2" };
  const { call, read } = installDriver(context, script, urls);
  assert.deepEqual(await runDriver(call, "alpha"), { kind: "self" });
  assert.deepEqual([read("input"), read("args")], [TOKEN, "owner 198.18.9.1"]);
  assert.match(read("uid"), /^[1-9]/);
  assert.match(read("env"), /^QUORATE_NODE=alpha$/m);
  assert.match(read("env"), /^QUORATE_ENDPOINT=http:..127.0.0.1.v1$/m);
  assert.match(read("env"), /^QUORATE_METADATA_URL=http:..127.0.0.2$/m);
  assert.ok(!read("env").includes(TOKEN));
});

test("the result for several addresses is self only if it is so for each", async (context) => {
  const script = "case $2 in *.1) echo self ;; *.2) echo server 2 ;; *.3) echo nobody ;; *) exit 1 ;; esac";
  const { call } = installDriver(context, script);
  const ownerOf = (...hosts: number[]) => runDriver({ ...call, addresses: hosts.map((host) => `198.18.9.${host}`) });
  assert.deepEqual(await ownerOf(1, 1), { kind: "self" });
  assert.deepEqual(await ownerOf(1, 3, 2), {
    kind: "nobody",
    lacking: [
      { kind: "nobody", address: "198.18.9.3" },
      { kind: "server", server: "2", address: "198.18.9.2" },
    ],
  });
  assert.equal((await ownerOf(1, 2, 4)).kind, "unknown");
});

test("a driver that cannot be used is refused with the cure, and does not run", async (context) => {
  const { call, read } = installDriver(context, 'echo ran >"$out/ran"');
  const resultOf = async (changes: Partial<DriverCall>) => summarize(await runDriver({ ...call, ...changes }));
  assert.match(await resultOf({ provider: "../bin/crm.js" }), /^refused: there is no driver .*: use hetzner, or/);
  assert.match(await resultOf({ provider: "/usr/no-such-driver" }), /^refused: .*install it on every node/);
  assert.match(await resultOf({ token: "one\ntwo" }), /^refused: the token contains a line break/);
  assert.match(await resultOf({ addresses: ["--help"] }), /^refused: parameter ip/);
  chmodSync(call.provider, 0o644);
  assert.match(await resultOf({}), /^refused: .*not executable: run 'chmod 755/);
  chmodSync(call.provider, 0o755);
  chmodSync(dirname(call.provider), 0o777);
  assert.match(await resultOf({}), /^refused: users other than root can write to .*chmod go-w/);
  assert.equal(read("ran"), "");
});

test("a driver does not run if another user can change its interpreter", async (context) => {
  const { call, read } = installDriver(context, 'echo ran >"$out/ran"');
  const outer = join(dirname(call.provider), "outer");
  const outermost = join(dirname(call.provider), "outermost");
  writeFileSync(outer, `#! ${call.provider} -e\n`, { mode: 0o755 });
  writeFileSync(outermost, `#!${outer}`, { mode: 0o755 });
  chmodSync(call.provider, 0o777);
  for (const provider of [outer, outermost])
    assert.match(summarize(await runDriver({ ...call, provider })), /^refused: users other .* write to \S+driver:/);
  assert.equal(read("ran"), "");
  chmodSync(call.provider, 0o755);
  await runDriver({ ...call, provider: outermost });
  assert.equal(read("ran"), "ran");

  writeFileSync(outer, "#!bin/sh\n");
  assert.match(summarize(await runDriver({ ...call, provider: outer })), /^refused: .*absolute path/);
  writeFileSync(outer, `#!${outer}\n`);
  assert.match(summarize(await runDriver({ ...call, provider: outer })), /^refused: .*too many interpreters/);
});

test("a driver that hangs is killed with its processes", async (context) => {
  const { call, read } = installDriver(context, `trap "" TERM; ${LEAVE_PROCESS}; sleep 1000`);
  const expire = holdTimeout(context, DRIVER_TIMEOUTS_MS.owner);
  const result = runDriver(call);
  await eventually("the driver runs", () => assert.notEqual(read("pid"), ""));
  await expire();
  assert.equal(summarize(await result), "unknown: the driver did not finish within 8 s");
  await assertEnds(read("pid"));
});

test("a process that a driver leaves behind is killed", async (context) => {
  const { call, read } = installDriver(context, LEAVE_PROCESS, { operation: "assign" });
  assert.deepEqual(await runDriver(call), { kind: "accepted" });
  await assertEnds(read("pid"));
});

test("the processes of a driver are killed when the launcher is", async (context) => {
  const script = `echo $PPID >"$out/parent"; ${LEAVE_PROCESS}; sleep 1000`;
  const { call, read } = installDriver(context, script, { operation: "assign" });
  const result = runDriver(call);
  await eventually("the driver runs", () => assert.notEqual(read("pid"), ""));
  const launcher = /^PPid:\s*(\d+)/m.exec(readIfPresent(`/proc/${read("parent")}/status`))?.[1];
  assert.match(readIfPresent(`/proc/${launcher}/cmdline`), /agent-launcher/);
  process.kill(Number(launcher), "SIGKILL");
  assert.equal((await result).kind, "unknown");
  await assertEnds(read("pid"));
});

test("the processes of a driver are killed when the daemon is", async (context) => {
  const { call, read } = installDriver(context, `${LEAVE_PROCESS}; sleep 1000`, { operation: "assign" });
  const module = new URL("../../../../src/daemon/executor/provider-driver.js", import.meta.url);
  const program = `await (await import("${module}")).runDriver(${JSON.stringify(call)})`;
  const daemon = spawn(process.execPath, ["--input-type=module", "-e", program], { stdio: "inherit" });
  context.after(() => daemon.kill("SIGKILL"));
  await eventually("the driver runs", () => assert.notEqual(read("pid"), ""));
  daemon.kill("SIGKILL");
  await assertEnds(read("pid"));
});
