// Tags: isolated
import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { readdirSync, readlinkSync } from "node:fs";
import { test } from "node:test";
import { ProcessWatch } from "../../../../src/daemon/executor/process-watch.js";
import { Inbox } from "../inbox.js";

function spawnSleep(): ChildProcess & { pid: number } {
  return spawn("sleep", ["1000"], { stdio: "ignore" }) as ChildProcess & { pid: number };
}

test("the exit of a watched process is reported once", async () => {
  const exits = new Inbox<string>();
  const watch = new ProcessWatch(exits.put);
  const web = spawnSleep();
  const other = spawnSleep();
  watch.watch("web", [web.pid]);
  watch.watch("other", [other.pid]);
  web.kill("SIGKILL");
  assert.equal(await exits.take(), "web");
  other.kill("SIGKILL");
  assert.equal(await exits.take(), "other");
  assert.equal(exits.size, 0);
  watch.close();
});

test("an exit just before the watch is renewed is reported once", async () => {
  const exits = new Inbox<string>();
  const watch = new ProcessWatch(exits.put);
  const web = spawnSleep();
  watch.watch("web", [web.pid]);
  web.kill("SIGKILL");
  await new Promise((resolve) => web.once("exit", resolve));
  watch.watch("web", [web.pid]);
  watch.watch("web", [web.pid]);
  assert.equal(await exits.take(), "web");
  assert.equal(exits.size, 0);
  watch.close();
});

test("the exit of any one of a resource's processes is reported", async () => {
  const exits = new Inbox<string>();
  const watch = new ProcessWatch(exits.put);
  const processes = [spawnSleep(), spawnSleep()];
  watch.watch(
    "web",
    processes.map((each) => each.pid),
  );
  processes[1]?.kill("SIGKILL");
  assert.equal(await exits.take(), "web");
  processes[0]?.kill("SIGKILL");
  watch.close();
});

test("a watch releases its descriptor when the process exits or is no longer watched", async () => {
  const countPidfds = () =>
    readdirSync("/proc/self/fd").filter((fd) => {
      try {
        return readlinkSync(`/proc/self/fd/${fd}`).includes("pidfd");
      } catch {
        return false;
      }
    }).length;
  const exits = new Inbox<string>();
  const watch = new ProcessWatch(exits.put);
  const dies = spawnSleep();
  const stays = spawnSleep();
  for (let times = 0; times < 3; times++) watch.watch("web", [dies.pid, stays.pid]);
  const whileWatching = countPidfds();
  dies.kill("SIGKILL");
  await exits.take();
  stays.kill("SIGKILL");
  assert.deepEqual([whileWatching, countPidfds()], [2, 0]);
});

test("a process that was already dead or is no longer watched is not reported", async () => {
  const exits = new Inbox<string>();
  const watch = new ProcessWatch(exits.put);
  const dead = spawnSleep();
  const stopped = spawnSleep();
  const marker = spawnSleep();
  dead.kill("SIGKILL");
  await new Promise((resolve) => dead.once("exit", resolve));
  watch.watch("dead", [dead.pid]);
  watch.watch("stopped", [stopped.pid]);
  watch.unwatch("stopped");
  stopped.kill("SIGKILL");
  await new Promise((resolve) => stopped.once("exit", resolve));
  watch.watch("marker", [marker.pid]);
  marker.kill("SIGKILL");
  assert.equal(await exits.take(), "marker");
  watch.close();
});
