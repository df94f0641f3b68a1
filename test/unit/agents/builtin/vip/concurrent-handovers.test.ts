/** Resources share `nft` and the polls of their drains, and one that hangs or fails does not affect the others. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { existsSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { readIfPresent } from "../../../../../src/agents/builtin/agent.js";
import { DrainFiles, readState } from "../../../../../src/agents/builtin/vip/handover/files.js";
import { now } from "../../../../../src/agents/builtin/vip/handover/host.js";
import { runNft } from "../../../../../src/agents/builtin/vip/handover/nft.js";
import { NodeDrains } from "../../../../../src/agents/builtin/vip/handover/node-drains.js";
import { DrainSupervisor } from "../../../../../src/agents/builtin/vip/handover/supervisor.js";
import { VipAgent } from "../../../../../src/agents/builtin/vip/vip-agent.js";
import { type HandoverState, IDLE } from "../../../../../src/core/addresses/handover/state.js";
import { processStartTime } from "../../../../../src/linux/process-start-time.js";
import { temporaryDirectory } from "../../../daemon/temporary-directory.js";
import { agentCall } from "../agent-call.js";
import { fakeKernel } from "./fake-kernel.js";

/** Refuses the line "bad", and hangs on the word "hang" until its directory is removed. Logs each input that it accepts. */
const NFT = `#!/bin/sh
input=$(cat)
line=$(echo "$input" | grep -nx bad | cut -d: -f1)
[ -z "$line" ] || { echo "/dev/stdin:$line:1-3: Error: bad" >&2; exit 1; }
case $input in *hang*) : >"$0.hangs"; while [ -e "$0" ]; do sleep 0.1; done; exit 0 ;; esac
echo $input >>"$0.log"
`;
const EXPIRED: HandoverState = { ...IDLE, waits: [{ id: "a", listeners: [], deadline: 0 }] };
const noFlags = () => ({ reports: [] });

function setUp(context: TestContext) {
  const directory = temporaryDirectory(context);
  writeFileSync(join(directory, "nft"), NFT, { mode: 0o755 });
  const environment = { PATH: directory };
  const files = new DrainFiles(directory);
  return {
    files,
    environment,
    supervisor: new DrainSupervisor(files, environment),
    load: (script: string, signal?: AbortSignal) => runNft(script, environment, signal),
    loaded: () => readIfPresent(join(directory, "nft.log")),
    save: (resource: string, state: unknown) => writeFileSync(files.path(resource, "handover"), JSON.stringify(state)),
    stateOf: (resource: string) => readState(files.path(resource, "handover")),
    untilHanging: async () => {
      while (!existsSync(join(directory, "nft.hangs"))) await delay(5);
    },
  };
}

test("scripts share one nft, without the one that it refuses", async (context) => {
  const { load, loaded } = setUp(context);
  await Promise.all([load("a\nb\n"), assert.rejects(load("bad"), /:1:1-3: Error: bad/), load("c")]);
  assert.equal(loaded(), "a b c\n");
});

test("an action that times out does not fail the other scripts", async (context) => {
  const { load, loaded, untilHanging } = setUp(context);
  const timeout = new AbortController();
  const results = [load("a"), assert.rejects(load("hang", timeout.signal), /timed out/), load("b")];
  await untilHanging();
  timeout.abort();
  await Promise.all(results);
  assert.equal(loaded(), "a b\n");
});

test("a long script delays no other", async (context) => {
  const { load } = setUp(context);
  const timeout = new AbortController();
  const long = load("hang".padEnd(60_000), timeout.signal);
  await load("a");
  timeout.abort();
  await assert.rejects(long, /timed out/);
});

test("polls continue beside a corrupt state, a running action and an nft that hangs", async (context) => {
  fakeKernel(context, ["198.18.0.100/24 q-front"]);
  const { files, supervisor, save, stateOf, untilHanging } = setUp(context);
  const forward = { id: "hang", address: "198.18.0.100", nic: "q-front", nextHop: "198.18.0.1", connections: [] };
  save("flushed", { ...IDLE, forwards: [{ ...forward, deadline: now() + 600_000 }] });
  save("corrupt", { ...IDLE, holds: [null] });
  save("busy", EXPIRED);
  const action = files.tryLock("busy");
  for (const resource of ["first", "second"]) {
    save(resource, EXPIRED);
    supervisor.refresh();
    await supervisor.poll(noFlags);
    await untilHanging();
    assert.deepEqual(stateOf(resource), IDLE);
  }
  assert.equal(files.tryLock("flushed"), undefined);
  assert.deepEqual(stateOf("busy"), EXPIRED);
  action?.[Symbol.dispose]();
});

test("a poll drops its decision if an action has run since it read the state", async (context) => {
  fakeKernel(context);
  const { files, supervisor, save, stateOf } = setUp(context);
  save("web", EXPIRED);
  supervisor.refresh();
  const action = files.tryLock("web");
  action?.beginChange();
  action?.[Symbol.dispose]();
  await supervisor.poll(noFlags);
  assert.deepEqual(stateOf("web"), EXPIRED);
});

test("an action ends a poll of its own process that hangs, and gets the lock", async (context) => {
  fakeKernel(context, ["198.18.0.100/24 q-front"]);
  const { files, environment, save, untilHanging } = setUp(context);
  const call = agentCall("migrate_to", { ip: "198.18.0.100" });
  const forward = { id: "hang", address: "198.18.0.100", nic: "q-front", nextHop: "198.18.0.1", connections: [] };
  save(call.instance, { ...IDLE, forwards: [{ ...forward, deadline: now() + 600_000 }] });
  context.mock.getter(DrainSupervisor.prototype, "isDraining", () => false);
  const drains = new NodeDrains(files, environment);
  drains.resumeAll();
  await untilHanging();
  await drains.whileLocked(call, async () => rmSync(files.path(call.instance, "handover")));
  const lock = files.tryLock(call.instance);
  assert.equal(lock?.generation, 2);
  lock[Symbol.dispose]();
  drains.close();
});

test("a drain process is killed only after it has stopped polling", async (context) => {
  const { files, environment, save } = setUp(context);
  const child = spawn("sleep", ["60"], { detached: true, stdio: "ignore" });
  context.after(() => child.kill());
  const lockFile = join(files.directory, "vip-drain.lock");
  writeFileSync(lockFile, "");
  writeFileSync(join(files.directory, "vip-drain.pid"), `${child.pid} ${processStartTime(child.pid ?? 0)}\n`);
  save("web", EXPIRED);
  const kill = context.mock.method(process, "kill", () => true);
  context.mock.timers.enable({ apis: ["setTimeout"] });
  new NodeDrains(files, environment).resumeAll();
  for (let second = 1; second <= 30; second++) {
    utimesSync(lockFile, second, second);
    context.mock.timers.tick(1000);
  }
  assert.equal(kill.mock.callCount(), 0);
  for (let second = 1; second <= 30; second++) context.mock.timers.tick(1000);
  assert.deepEqual(kill.mock.calls[0]?.arguments, [-Number(child.pid), "SIGKILL"]);
});

test("the address of another resource is no next hop", async (context) => {
  fakeKernel(context, ["198.18.0.101/24 q-front", "198.18.0.100/24 q-front secondary"]);
  const watchDirectory = temporaryDirectory(context);
  writeFileSync(join(watchDirectory, "mail"), "address q-front 198.18.0.101 24\n");
  const { directory } = setUp(context).files;
  const environment = { PATH: directory, HA_RSCTMP: directory, QUORATE_WATCH: join(watchDirectory, "web") };
  const call = agentCall("migrate_to", { ip: "198.18.0.100" }, environment);
  await new VipAgent().run(call);
  assert.match(call.stderr, /no address of its own/);
});
