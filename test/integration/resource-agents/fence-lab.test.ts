/** Runs `fence_lab` against the lab's power switch, and against missing and misbehaving switches. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { open } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { XMLValidator } from "fast-xml-parser";
import { type Outlet, PowerSwitch } from "../../../lab/devices/power-switch.js";
import { AGENTS, runAgent } from "../../unit/resource-agents/agent-under-test.js";

const env = { PATH: process.env.PATH ?? "" };
const agent = join(AGENTS, "fence_lab");

function fence(options: Record<string, string>) {
  const input = Object.entries(options).map(([name, value]) => `${name}=${value}\n`);
  return runAgent([agent], env, input.join(""));
}

class FakeOutlet implements Outlet {
  powered = true;
  async powerOn(): Promise<void> {
    this.powered = true;
  }
  async cutPower(): Promise<void> {
    this.powered = false;
  }
}

const directories: string[] = [];
function newDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "quorate-fence-"));
  directories.push(directory);
  return directory;
}

const directory = newDirectory();
const outlet = new FakeOutlet();
const plugs = new Map([
  ["lb1", outlet],
  ["lb2", new FakeOutlet()],
]);
const powerSwitch = new PowerSwitch({ directory, plugs, bootDelayMs: 60_000, onError: () => undefined });
after(() => {
  powerSwitch.close();
  for (const each of directories) rmSync(each, { recursive: true });
});

test("off, on and reboot switch the plug, and status reports it in the exit code", async () => {
  const status = async () => (await fence({ action: "status", port: "lb1", switch: directory })).rc;
  assert.equal(await status(), 0);
  assert.equal((await fence({ action: "off", port: "lb1", switch: directory })).rc, 0);
  assert.deepEqual([outlet.powered, await status()], [false, 2]);
  assert.equal((await fence({ action: "on", plug: "lb1", switch: directory })).rc, 0);
  assert.deepEqual([outlet.powered, await status()], [true, 0]);
  assert.equal((await fence({ plug: "lb1", switch: directory })).rc, 0, "reboot is the default");
  assert.equal(outlet.powered, false);
});

test("list prints the plugs, and monitor needs no plug", async () => {
  assert.equal((await fence({ action: "list", switch: directory })).stdout, "lb1,\nlb2,\n");
  assert.equal((await fence({ action: "monitor", switch: directory })).rc, 0);
});

test("unknown options are ignored, as the fence-agents API requires", async () => {
  const { rc } = await fence({ action: "monitor", switch: directory, nodename: "lb1", pcmk_host_list: "lb1 lb2" });
  assert.equal(rc, 0);
});

test("accepts options on the command line", async () => {
  const run = await runAgent([agent, "--action=status", "-n", "lb2", "--switch", directory], env);
  assert.deepEqual([run.rc, run.stdout], [0, "Status: ON\n"]);
});

test("an error from the switch becomes the exit reason", async () => {
  const { rc, reason } = await fence({ action: "off", port: "lb9", switch: directory });
  assert.equal(rc, 1);
  assert.match(reason, /rejected 'off lb9': no plug lb9, there are lb1, lb2/);
});

test("no fifo is left behind", () => {
  assert.deepEqual(readdirSync(directory).sort(), ["history", "requests"]);
});

test("concurrent requests each get their own reply", async () => {
  const pending = ["lb1", "lb2", "lb1", "lb9", "lb2"];
  const runs = await Promise.all(pending.map((port) => fence({ action: "off", port, switch: directory })));
  assert.deepEqual(
    runs.map(({ rc }) => rc),
    [0, 0, 0, 1, 0],
  );
});

test("a missing or unresponsive switch fails instead of hanging", async () => {
  const missing = await fence({ action: "off", port: "lb1", switch: "/no/such/switch" });
  assert.equal(missing.rc, 1);
  assert.match(missing.reason, /\/no\/such\/switch/);
  const unserved = newDirectory();
  execFileSync("mkfifo", [join(unserved, "requests")]);
  const unread = await fence({ action: "off", port: "lb1", switch: unserved });
  assert.equal(unread.rc, 1);
  assert.match(unread.reason, /no process is reading/);
  assert.deepEqual(readdirSync(unserved), ["requests"]);
});

test("an answer that is neither ok nor error is not a success", async () => {
  const otherDirectory = newDirectory();
  execFileSync("mkfifo", [join(otherDirectory, "requests")]);
  const pending = fence({ action: "off", port: "lb1", switch: otherDirectory });
  const requests = await open(join(otherDirectory, "requests"), "r");
  const requestId = (await requests.read()).buffer.toString("latin1").split(" ")[0];
  await requests.close();
  const reply = await open(join(otherDirectory, `reply.${requestId}`), "w");
  await reply.write("perhaps");
  await reply.close();
  const { rc, reason } = await pending;
  assert.equal(rc, 1);
  assert.match(reason, /'perhaps'/);
});

test("errors name the invalid option", async () => {
  const cases: [Record<string, string>, RegExp][] = [
    [{ action: "off", port: "lb1" }, /option switch is required/],
    [{ action: "off", switch: directory }, /option plug is required for off/],
    [{ action: "explode", port: "lb1", switch: directory }, /action 'explode' is not supported/],
    [{ action: "off", port: "lb1 off lb2", switch: directory }, /plug 'lb1 off lb2' is not a valid node name/],
  ];
  for (const [options, expected] of cases) {
    const { rc, reason } = await fence(options);
    assert.equal(rc, 1);
    assert.match(reason, expected);
  }
});

test("prints valid metadata", async () => {
  const { rc, stdout } = await runAgent([agent, "-o", "metadata"], env);
  assert.equal(rc, 0);
  assert.equal(XMLValidator.validate(stdout), true);
  for (const action of ["on", "off", "reboot", "status", "list", "monitor"]) {
    assert.ok(stdout.includes(`<action name="${action}"`), action);
  }
});
