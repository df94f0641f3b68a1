/** Tests the lab's power switch over its FIFO protocol and through fence_lab. */
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { appendFileSync, mkdtempSync, rmSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { run } from "../../../lab/common/command.js";
import { PROJECT } from "../../../lab/common/project.js";
import { type Outlet, PowerSwitch } from "../../../lab/devices/power-switch.js";
import { holdTimeout } from "../../hold-timeout.js";
import { eventually } from "../support/eventually.js";

class RecordingOutlet implements Outlet {
  readonly log: string[] = [];
  powered = true;
  async powerOn(): Promise<void> {
    this.powered = true;
    this.log.push("on");
  }
  async cutPower(): Promise<void> {
    this.powered = false;
    this.log.push("off");
  }
}

class FailingOutlet implements Outlet {
  readonly powered = true;
  async powerOn(): Promise<void> {
    throw new Error("no contact");
  }
  async cutPower(): Promise<void> {
    throw new Error("welded shut");
  }
}

const directory = mkdtempSync(join(tmpdir(), "quorate-power-"));
const outlet = new RecordingOutlet();
const errors: Error[] = [];
const plugs = new Map<string, Outlet>([
  ["lb1", outlet],
  ["lb2", new FailingOutlet()],
]);
const onError = (error: Error) => errors.push(error);
const BOOT_DELAY_MS = 1000;
const powerSwitch = new PowerSwitch({ directory, plugs, bootDelayMs: BOOT_DELAY_MS, onError });
after(() => {
  powerSwitch.close();
  rmSync(directory, { recursive: true });
});

let requestCount = 0;

/** Sends a request the way fence_lab does. */
async function request(action: string, plug: string): Promise<string> {
  const requestId = `test.${++requestCount}`;
  const fifo = join(directory, `reply.${requestId}`);
  execFileSync("mkfifo", [fifo]);
  appendFileSync(join(directory, "requests"), `${requestId} ${action} ${plug}\n`);
  const response = await readFile(fifo, "utf8");
  rmSync(fifo);
  return response;
}

test("status, list and monitor do not change the power", async () => {
  assert.equal(await request("status", "lb1"), "ok on\n");
  assert.equal(await request("list", "-"), "ok\nlb1,\nlb2,\n");
  assert.equal(await request("monitor", "-"), "ok\n");
  assert.deepEqual(outlet.log, []);
});

test("off and on reply after they have completed", async () => {
  assert.equal(await request("off", "lb1"), "ok\n");
  assert.equal(outlet.powered, false);
  assert.equal(await request("status", "lb1"), "ok off\n");
  assert.equal(await request("on", "lb1"), "ok\n");
  assert.deepEqual(outlet.log.splice(0), ["off", "on"]);
});

test("reboot replies when the machine is off, and powers it on afterwards", async () => {
  assert.equal(await request("reboot", "lb1"), "ok\n");
  await eventually("the machine is on again", () => assert.ok(outlet.powered));
  assert.deepEqual(outlet.log.splice(0), ["off", "on"]);
});

test("off cancels the pending power-on of a reboot", async (context) => {
  holdTimeout(context, BOOT_DELAY_MS);
  await request("reboot", "lb1");
  await request("off", "lb1");
  await request("on", "lb1");
  assert.deepEqual(outlet.log.splice(0), ["off", "off", "on"]);
});

test("a failed or invalid request gets an error reply with the reason", async () => {
  assert.equal(await request("off", "lb2"), "error welded shut\n");
  assert.match(await request("off", "lb9"), /^error no plug lb9, there are lb1, lb2/);
  assert.match(await request("explode", "lb1"), /^error unknown action explode/);
  assert.equal(outlet.powered, true);
});

test("fence_lab controls the switch", async () => {
  const agent = `${PROJECT}/resource-agents/fence_lab`;
  const fence = (...args: string[]) => run([agent, `--switch=${directory}`, ...args]);
  assert.equal((await fence("--action=off", "--plug=lb1")).code, 0);
  assert.equal(outlet.powered, false);
  assert.equal((await fence("--action=status", "--plug=lb1")).code, 2);
  assert.match((await fence("--action=list")).stdout, /^lb1,\nlb2,\n/);
  assert.match((await fence("--action=off", "--plug=lb2")).stderr, /welded shut/);
  assert.equal((await fence("--action=on", "--plug=lb1")).code, 0);
  assert.deepEqual(outlet.log.splice(0), ["off", "on"]);
});

test("a dead client and malformed requests do not block other clients", async () => {
  execFileSync("mkfifo", [join(directory, "reply.dead")]);
  const requests = join(directory, "requests");
  appendFileSync(requests, "dead status lb1\nnever-made status lb1\n../../escape off lb1\n\n\0\xff\n");
  const killedClientScript = `mkfifo ${directory}/reply.killed; echo killed status lb1 >${requests}; kill -9 $$`;
  assert.equal(spawnSync("sh", ["-c", killedClientScript]).signal, "SIGKILL");
  assert.equal(await request("status", "lb1"), "ok on\n");
});

test("the reply to `off` waits until the machine is off", async () => {
  let release: () => void = () => undefined;
  const slow: Outlet = {
    powered: true,
    powerOn: async () => undefined,
    cutPower: () => new Promise<void>((resolve) => (release = resolve)),
  };
  plugs.set("slow", slow);
  const response = request("off", "slow").then((text) => order.push(text));
  const order: string[] = [await request("status", "lb1")];
  order.push("released");
  release();
  await response;
  assert.deepEqual(order, ["ok on\n", "released", "ok\n"]);
});

test("only the owner can write to the requests FIFO", () => {
  const mode = execFileSync("stat", ["-c", "%a", join(directory, "requests")], { encoding: "utf8" });
  assert.equal(mode.trim(), "600");
});
