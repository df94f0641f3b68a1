import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { type TestContext, test } from "node:test";
import { isVirtualMachine, SbdFinder } from "../../../../src/daemon/system/machine-watch.js";

/** A directory with the parts of /proc, /sys and /dev that a running sbd has. */
function machineWithSbd(context: TestContext) {
  const root = mkdtempSync(join(tmpdir(), "quorate-machine-"));
  context.after(() => rmSync(root, { recursive: true }));
  const create = (path: string) => {
    mkdirSync(dirname(root + path), { recursive: true });
    return root + path;
  };
  const write = (path: string, text: string) => writeFileSync(create(path), text);
  for (const [pid, parent, title] of [
    [20, 1, "sbd: inquisitor\0\0"],
    [21, 20, "sbd: watcher: /dev/sdb - slot: 0 - uuid: 1\0"],
    [22, 20, "sbd: watcher: Pacemaker\0"],
  ] as const) {
    write(`/proc/${pid}/status`, `Name:\tsbd\nPPid:\t${parent}\n`);
    write(`/proc/${pid}/cmdline`, title);
  }
  write("/proc/20/task/20/children", "21 22 ");
  write("/dev/sdb", "");
  symlinkSync("../../sdb", create("/dev/disk/by-id/poison"));
  symlinkSync("/dev/watchdog", create("/proc/20/fd/4"));
  write("/sys/class/watchdog/watchdog0/state", "active\n");
  write("/sys/class/watchdog/watchdog0/timeout", "3600\n");
  const remove = (path: string) => rmSync(root + path, { recursive: true });
  return { root, write, remove, finder: new SbdFinder(root, (pid) => existsSync(`${root}/proc/${pid}`)) };
}

const RUNNING = { disks: [{ paths: ["/dev/sdb", "/dev/disk/by-id/poison"] }], hasWatchdog: true };

test("sbd is found with all paths of its disk, also while the disk's watcher restarts", async (context) => {
  const { finder, remove } = machineWithSbd(context);
  assert.deepEqual(await finder.find(), RUNNING);
  remove("/proc/21");
  assert.deepEqual(await finder.find(), RUNNING);
});

test("sbd without a watchdog is reported as such", async (context) => {
  const { finder, remove } = machineWithSbd(context);
  remove("/proc/20/fd/4");
  assert.deepEqual(await finder.find(), { ...RUNNING, hasWatchdog: false });
});

test("a process with the name and title of sbd is not sbd, even if it is root's", async (context) => {
  const { root, remove } = machineWithSbd(context);
  const link = `${root}/sbd`;
  symlinkSync("/bin/sh", link);
  const impostor = spawn(link, [], { argv0: "sbd: inquisitor" });
  context.after(() => impostor.kill());
  await once(impostor, "spawn");
  for (const pid of [20, 21, 22]) remove(`/proc/${pid}`);
  symlinkSync(`/proc/${impostor.pid}`, `${root}/proc/${impostor.pid}`);
  assert.equal(await new SbdFinder(root).find(), undefined);
});

test("an sbd that has ended counts only while its watchdog is running", async (context) => {
  const { finder, remove, write } = machineWithSbd(context);
  await finder.find();
  remove("/proc/20");
  assert.deepEqual(await finder.find(), RUNNING);
  write("/sys/class/watchdog/watchdog0/state", "inactive\n");
  assert.equal(await finder.find(), undefined);
});

test("a virtual machine is recognized by its processor or its firmware", async (context) => {
  const { root, write } = machineWithSbd(context);
  write("/proc/cpuinfo", "flags\t\t: fpu vmx\n");
  write("/sys/class/dmi/id/sys_vendor", "Dell Inc.\n");
  assert.equal(await isVirtualMachine(root), false);
  write("/proc/cpuinfo", "flags\t\t: fpu hypervisor lahf_lm\n");
  assert.equal(await isVirtualMachine(root), true);
  write("/proc/cpuinfo", "Features\t: fp asimd\n");
  write("/sys/class/dmi/id/sys_vendor", "QEMU\n");
  assert.equal(await isVirtualMachine(root), true);
});
