import assert from "node:assert/strict";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { type AgentResult, syntheticResult } from "../../../../src/agents/agent-process.js";
import type { OperationSpec } from "../../../../src/core/cib/operations/operation-spec.js";
import { MOUNT_AGENT } from "../../../../src/core/cib/setups/storage.js";
import { OcfRc } from "../../../../src/core/model/ocf.js";
import type { MountEntry } from "../../../../src/core/storage/facts.js";
import { type Device, MountedDevices } from "../../../../src/daemon/executor/mounted-devices.js";
import { toOutcome } from "../../../../src/daemon/executor/outcome.js";

const LINK = "/dev/disk/by-id/data";
const DIRECTORY = "/srv/data";
const DISK: Device = { number: "8:16", path: "/dev/sdb" };
const OTHER: Device = { number: "8:32", path: "/dev/sdc" };

function mountOf({ number, path }: Device, directory = DIRECTORY): MountEntry {
  return { device: path, directory, number };
}

function specOf(operation: string, device: string): OperationSpec {
  const params = { device, directory: DIRECTORY };
  return { resource: "data", agent: MOUNT_AGENT, operation, interval: 0, timeoutMs: 1000, params };
}

/** A machine whose agent, like that of Debian 13, ignores a mount of another device than it is given. */
class Machine {
  target: Device | undefined = DISK;
  mounts: MountEntry[] = [];
  isAttached = true;
  isBusy = false;
  losesLinkInAgent = false;
  readonly warnings: string[] = [];
  private devices: MountedDevices;

  constructor(private readonly records: string) {
    this.devices = this.startDaemon();
  }

  restartDaemon(): void {
    this.devices = this.startDaemon();
  }

  async run(operation: string, device = LINK): Promise<number> {
    return toOutcome(await this.devices.run(specOf(operation, device), async (each) => this.runAgent(each))).rc;
  }

  leadsToAnotherDisk(): Promise<boolean> {
    return this.devices.leadsToAnotherDisk(specOf("monitor", LINK));
  }

  private startDaemon(): MountedDevices {
    return new MountedDevices(this.records, (warning) => this.warnings.push(warning), {
      follow: async (link) => (link === LINK ? this.target : undefined),
      isAttached: () => this.isAttached,
      listMounted: async () => this.mounts,
    });
  }

  private runAgent({ operation, params }: OperationSpec): AgentResult {
    if (this.losesLinkInAgent) this.target = undefined;
    const path = params.device === LINK ? this.target?.path : params.device;
    const own = this.mounts.find(({ device, directory }) => device === path && directory === DIRECTORY);
    if (operation === "monitor") return syntheticResult(own ? OcfRc.ok : OcfRc.notRunning);
    if (operation === "start" && this.target) this.mounts.push(mountOf(this.target));
    else if (own && this.isBusy) return syntheticResult(OcfRc.error);
    else this.mounts = this.mounts.filter((each) => each !== own);
    return syntheticResult(OcfRc.ok);
  }
}

function boot(context: TestContext): Machine {
  const records = mkdtempDisposableSync(join(tmpdir(), "mounted-"));
  context.after(records.remove);
  return new Machine(records.path);
}

for (const [change, target] of [
  ["has vanished", undefined],
  ["leads to another disk", OTHER],
] as const)
  test(`a mount is found and unmounted if its link ${change}, also by the next daemon`, async (context) => {
    const machine = boot(context);
    await machine.run("start");
    machine.target = target;
    assert.equal(await machine.run("monitor"), OcfRc.ok);
    machine.restartDaemon();
    assert.equal(await machine.run("monitor"), OcfRc.ok);
    assert.equal(await machine.leadsToAnotherDisk(), target === OTHER);
    machine.isBusy = true;
    assert.equal(await machine.run("stop"), OcfRc.error);
    machine.isBusy = false;
    assert.equal(await machine.run("stop"), OcfRc.ok);
    assert.deepEqual(machine.mounts, []);
    assert.equal(await machine.run("monitor"), OcfRc.notRunning);
  });

test("a link that vanishes during the stop leaves no mount", async (context) => {
  const machine = boot(context);
  await machine.run("start");
  machine.losesLinkInAgent = true;
  assert.equal(await machine.run("stop"), OcfRc.ok);
  assert.deepEqual(machine.mounts, []);
});

test("a disk that was mounted by hand is found without its link, also if the table has no number", async (context) => {
  const machine = boot(context);
  assert.equal(await machine.run("monitor"), OcfRc.notRunning);
  machine.mounts = [{ device: DISK.path, directory: DIRECTORY }];
  machine.target = undefined;
  assert.equal(await machine.run("monitor"), OcfRc.ok);
});

test("a detached disk fails the monitor, and the disk that returns under another name is followed", async (context) => {
  const machine = boot(context);
  await machine.run("start");
  machine.isAttached = false;
  machine.target = OTHER;
  assert.equal(await machine.run("monitor"), OcfRc.error);
  assert.equal(await machine.run("stop"), OcfRc.ok);
  await machine.run("start");
  machine.target = undefined;
  await machine.run("stop");
  assert.deepEqual(machine.mounts, []);
});

test("a stop unmounts the disk to which the link leads now, if the earlier one is mounted elsewhere", async (context) => {
  const machine = boot(context);
  await machine.run("monitor");
  machine.mounts = [mountOf(DISK, "/mnt"), mountOf(OTHER)];
  machine.target = OTHER;
  assert.equal(await machine.leadsToAnotherDisk(), false);
  await machine.run("stop");
  assert.deepEqual(machine.mounts, [mountOf(DISK, "/mnt")]);
});

test("a disk to which the configured link has never led stays mounted", async (context) => {
  const machine = boot(context);
  await machine.run("monitor");
  machine.target = undefined;
  for (const [disk, link] of [
    [OTHER, LINK],
    [DISK, "/dev/disk/by-id/new"],
  ] as const) {
    machine.mounts = [mountOf(disk)];
    assert.equal(await machine.run("monitor", link), OcfRc.notRunning);
    await machine.run("stop", link);
    assert.deepEqual(machine.mounts, [mountOf(disk)]);
  }
});

test("a record that cannot be written fails no operation, and is kept in memory", async () => {
  const machine = new Machine("/nonexistent");
  assert.equal(await machine.run("start"), OcfRc.ok);
  assert.match(machine.warnings.join(), /could not record the device of data/);
  machine.target = undefined;
  await machine.run("stop");
  assert.deepEqual(machine.mounts, []);
});
