import assert from "node:assert/strict";
import { type SpawnOptions, spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, copyFileSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { listTcpSockets } from "../../../src/linux/netlink/tcp-sockets.js";
import {
  findProcesses,
  isContainerCgroup,
  isSystemUser,
  runsProgram,
  socketsOf,
  unitInCgroups,
} from "../../../src/linux/programs.js";

const NEEDS_ROOT = { skip: process.getuid?.() !== 0 && "needs root" };
const NOBODY = 65534;

/** A directory that all users can read, with a copy of the shell named `server`. */
function installServer(context: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), "quorate-programs-"));
  context.after(() => rmSync(folder, { recursive: true }));
  chmodSync(folder, 0o755);
  const server = join(folder, "server");
  copyFileSync("/bin/sh", server);
  const start = async (path: string, options: SpawnOptions = {}) => {
    const child = spawn(path, [], options);
    context.after(() => child.kill());
    await once(child, "spawn");
    return child.pid ?? 0;
  };
  return { folder, server, start };
}

test("a program is found by its executable, and not by the name of a process", async (context) => {
  const { folder, server, start } = installServer(context);
  mkdirSync(join(folder, "links"));
  symlinkSync("/bin/sh", join(folder, "links/server"));
  symlinkSync(server, join(folder, "a\rUid:\t7\n) b"));
  const impostor = await start(join(folder, "links/server"), { argv0: server });
  const renamed = await start(join(folder, "a\rUid:\t7\n) b"));
  assert.deepEqual(findProcesses(server), [renamed]);
  assert.deepEqual([runsProgram(renamed, "server"), runsProgram(impostor, "server")], [true, false]);
});

test("a set-user-ID executable proves nothing, whatever its file is called", async (context) => {
  const { server, start } = installServer(context);
  const pid = await start(server);
  chmodSync(server, 0o4755);
  assert.equal(runsProgram(pid, "server"), false);
});

test("the program counts only for the users that the caller accepts", NEEDS_ROOT, async (context) => {
  const { server, start } = installServer(context);
  const service = await start(server, { uid: 33 });
  await start(server, { uid: NOBODY });
  assert.deepEqual([findProcesses(server), findProcesses(server, isSystemUser)], [[], [service]]);
});

test("only a system service counts as the unit of a process", () => {
  const unit = (path: string, top = "") =>
    unitInCgroups(`9:name=systemd:/\n0::${top}${path}\n`, `9:name=systemd:/\n0::${top}/init.scope\n`);
  assert.equal(unit("/system.slice/haproxy.service"), "haproxy.service");
  assert.equal(unit("/web.slice/web-a.slice/a@1.service/b.service", "/container.service"), "a@1.service");
  assert.equal(unit("/user.slice/user-1000.slice/user@1000.service/system.slice/haproxy.service"), undefined);
  assert.equal(unit("/user.slice/user-1000.slice/session-1.scope"), undefined);
});

test("a listener is matched to its process", async (context) => {
  const server = createServer().listen(0, "127.0.0.1");
  context.after(() => server.close());
  await once(server, "listening");
  const ports = [(server.address() as AddressInfo).port];
  const [socket] = listTcpSockets({ states: ["listening"], addresses: ["127.0.0.1"], ports });
  assert.ok(socket && socketsOf(process.pid).has(socket.inode));
  assert.equal(socket.uid, process.geteuid?.());
});

test("only root's engines make a container", () => {
  const isContainer = (path: string) => isContainerCgroup(`0::${path}\n`);
  const roots = ["/system.slice/docker-1f.scope", "/machine.slice/libpod-1f.scope/container", "/docker/1f"];
  for (const path of [...roots, "/system.slice/api.service/libpod-payload-1f", "/kubepods.slice/pod.slice"])
    assert.ok(isContainer(path), path);
  for (const path of [
    "/",
    "/system.slice/cron.service",
    "/user.slice/user-1001.slice/user@1001.service/docker-1f.scope",
  ])
    assert.ok(!isContainer(path), path);
});
