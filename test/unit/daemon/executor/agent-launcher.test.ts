// Tags: isolated
/** Failures of the agent launcher and of the daemon. See also agent-process.test.ts. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { launch } from "../../../../src/agents/agent-launcher.js";
import { runAgent } from "../../../../src/agents/agent-process.js";
import { processStartTime } from "../../../../src/linux/process-start-time.js";
import { eventually } from "../../../lab/support/eventually.js";
import { temporaryDirectory } from "../temporary-directory.js";

const environment = { PATH: "/usr/bin:/bin" };
const defaults = { environment, input: "", timeoutMs: 20_000 };

test("agents are killed when the launcher dies, and the next agent gets a new launcher", async (context) => {
  const file = join(temporaryDirectory(context), "pid");
  const { stdout: parent } = assertSucceeded(
    await runAgent({ path: "/bin/sh", args: ["-c", "echo $PPID"], ...defaults }),
  );
  const hanging = runAgent({ path: "/bin/sh", args: ["-c", 'echo $$ >"$0"; exec sleep 20', file], ...defaults });
  const launcher = Number(parent);
  assert.match(readFileSync(`/proc/${launcher}/cmdline`, "latin1"), /agent-launcher/);
  await eventually("the agent runs", () => {
    assert.ok(existsSync(file));
    assert.match(readFileSync(file, "utf8"), /\n$/);
  });
  process.kill(launcher, "SIGKILL");
  const result = await hanging;
  assert.equal(result.kind === "signalled" && result.signal, "SIGKILL");
  const agent = Number(readFileSync(file, "utf8"));
  await eventually("the agent is gone", () => assert.equal(processStartTime(agent), undefined));
  const next = assertSucceeded(await runAgent({ path: "/bin/sh", args: ["-c", "echo $PPID"], ...defaults }));
  assert.notEqual(next.stdout, parent);
});

test("an agent that runs is known to the caller, although the launcher dies at once", async () => {
  const { stdout } = assertSucceeded(await runAgent({ path: "/bin/sh", args: ["-c", "echo $PPID"], ...defaults }));
  const launcher = Number(stdout);
  // The launcher reads all requests together, and is still busy with the others when the first agent kills it.
  process.kill(launcher, "SIGSTOP");
  const first = runAgent({ path: "/bin/sh", args: ["-c", "kill -KILL $PPID; exec sleep 20"], ...defaults });
  const others = Array.from({ length: 40 }, () => runAgent({ path: "/bin/true", args: [], ...defaults }));
  process.kill(launcher, "SIGCONT");
  const [result] = await Promise.all([first, ...others]);
  assert.equal(result?.kind === "signalled" && result.signal, "SIGKILL");
});

test("a caller with nothing else to wait for learns that the launcher has died", async () => {
  // The end of the launcher's output and its exit arrive in either order.
  for (let round = 0; round < 20; round++) {
    await new Promise<unknown>((resolve) => {
      const ignore = () => undefined;
      launch(
        { path: "/bin/sh", args: ["-c", "kill -KILL $PPID"], descriptors: 2, ...defaults },
        { started: ignore, output: ignore, closed: ignore, failed: resolve, exited: resolve },
      );
    });
  }
});

test("a launcher that was delayed reports all output of an agent before its exit", async () => {
  // The launcher resumes only when the agent has become a zombie.
  const resume = 'until grep -q ") Z " /proc/$$/stat; do sleep 0.01; done; kill -CONT $PPID';
  const script = `kill -STOP $PPID; echo output; echo reason >&2; echo trace >&3; (${resume}) &`;
  const outputAtExit = await new Promise((resolve, reject) => {
    const outputs: Record<number, string> = {};
    launch(
      { path: "/bin/sh", args: ["-c", script], descriptors: 3, ...defaults },
      {
        started: () => undefined,
        failed: reject,
        output: (descriptor, chunk) => {
          outputs[descriptor] = chunk.toString();
        },
        exited: () => resolve({ ...outputs }),
        closed: () => undefined,
      },
    );
  });
  assert.deepEqual(outputAtExit, { 1: "output\n", 2: "reason\n", 3: "trace\n" });
});

test("killing the daemon kills running agents, but not the servers that agents started", async (context) => {
  const directory = temporaryDirectory(context);
  const agent = join(directory, "agent");
  const server = join(directory, "server");
  const daemon = spawn(process.execPath, [
    "--input-type=module",
    "-e",
    `${DAEMON}\nrun(...${JSON.stringify([agent, server])})`,
  ]);
  const pidIn = (file: string) => (existsSync(file) ? Number(readFileSync(file, "utf8")) : 0);
  await eventually("both run", () => {
    assert.ok(pidIn(agent) > 0);
    assert.ok(pidIn(server) > 0);
  });
  const agentPid = pidIn(agent);
  const serverPid = pidIn(server);
  context.after(() => process.kill(serverPid, "SIGKILL"));
  daemon.kill("SIGKILL");
  await eventually("the agent is gone", () => assert.equal(processStartTime(agentPid), undefined));
  assert.ok(processStartTime(serverPid));
});

/** A minimal daemon. Its first agent starts a server, and its second agent hangs. */
const DAEMON = `
import { runAgent } from ${JSON.stringify(new URL("../../../../src/agents/agent-process.js", import.meta.url))};
const shell = (script, file) => runAgent({ path: "/bin/sh", args: ["-c", script, file], ...${JSON.stringify(defaults)} });
async function run(agent, server) {
  await shell('sleep 1000 >/dev/null 2>&1 & echo $! >"$0"', server);
  await shell('echo $$ >"$0"; exec sleep 1000', agent);
}`;

test("a new daemon's agents wait until the killed daemon's agents have cleaned up", async (context) => {
  const directory = temporaryDirectory(context);
  const [lock, ready, cleanedUp] = ["lock", "ready", "cleaned-up"].map((name) => join(directory, name));
  // The launcher allows only a second for the cleanup, so the agent suspends it meanwhile.
  const cleanUp = `kill -STOP $PPID; sleep 0.7; echo cleaned-up >"${cleanedUp}"; kill -CONT $PPID; exit`;
  const first = spawnWithAgent(lock, `trap '${cleanUp}' TERM; : >"${ready}"; while :; do sleep 0.05; done`);
  await eventually("the first agent runs", () => assert.ok(existsSync(ready ?? "")));
  first.kill("SIGKILL");
  const second = spawnWithAgent(lock, `cat "${cleanedUp}"`);
  assert.equal(await text(second.stdout), "cleaned-up\n");
});

/** Spawns a process that runs one agent and prints its output. */
function spawnWithAgent(lock = "", script = "") {
  const modules = ["agent-launcher", "agent-process"].map((name) => {
    return JSON.stringify(new URL(`../../../../src/agents/${name}.js`, import.meta.url));
  });
  const run = JSON.stringify({ path: "/bin/sh", args: ["-c", script], ...defaults });
  const program = `import { setLauncherLockFile } from ${modules[0]};
import { runAgent } from ${modules[1]};
setLauncherLockFile(${JSON.stringify(lock)});
process.stdout.write((await runAgent(${run})).stdout);`;
  return spawn(process.execPath, ["--input-type=module", "-e", program], { stdio: ["ignore", "pipe", "inherit"] });
}

function assertSucceeded(result: Awaited<ReturnType<typeof runAgent>>) {
  assert.ok(result.kind === "exited");
  assert.equal(result.rc, 0);
  return result;
}

test("a stop is repeated if its launcher dies", async (context) => {
  const path = join(temporaryDirectory(context), "agent");
  writeFileSync(path, '#!/bin/sh\n[ -e "$0.ran" ] && exit 0\n: >"$0.ran"; kill -9 $PPID; exit 1\n', { mode: 0o755 });
  assertSucceeded(await runAgent({ path, args: ["stop"], ...defaults }));
});

test("an agent is retried until file descriptors are available again", async () => {
  const program = `import { closeSync, openSync } from "node:fs";
${DAEMON}
const files = [];
try { for (;;) files.push(openSync("/dev/null")); } catch {}
const end = shell("echo ran", "sh");
for (const file of files) closeSync(file);
process.stdout.write((await end).stdout);`;
  const child = spawn("prlimit", ["--nofile=128", process.execPath, "--input-type=module", "-e", program]);
  assert.equal(await text(child.stdout), "ran\n");
});
