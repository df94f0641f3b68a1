import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import type { AgentResult } from "../../../../src/agents/agent-process.js";
import type { Values } from "../../../../src/core/cib/configuration.js";
import {
  type DiskTest,
  type DrbdTest,
  type MountTest,
  mountedDevice,
} from "../../../../src/core/cib/health/disk-tests.js";
import { MOUNT_AGENT } from "../../../../src/core/cib/setups/storage.js";
import { OcfRc } from "../../../../src/core/model/ocf.js";
import { type DiskHost, DiskTests } from "../../../../src/daemon/executor/disk-tests.js";
import { CONNECTED } from "../../agents/storage/drbd-outputs.js";

const MOUNT: MountTest = { kind: "mount", path: "/dev/x", isTag: false, type: "", expected: "a", published: "a" };
const exited = (rc: number, stdout: string, stderr = ""): AgentResult => ({ kind: "exited", rc, stdout, stderr });
const HEALTHY = {
  major: 8 as number | undefined,
  dd: exited(0, "", "1+0 records in\n") as AgentResult | Promise<AgentResult>,
  blkid: exited(0, "UUID=a\nTYPE=ext4\nUSAGE=filesystem\n"),
  drbdsetup: exited(0, CONNECTED),
};

function open(changes: Partial<typeof HEALTHY> = {}) {
  const machine = { ...HEALTHY, ...changes };
  const calls: string[] = [];
  const published: Values[] = [];
  const { major } = machine;
  const host: DiskHost = {
    stat: async () => (major ? { rdev: major << 8, isBlockDevice: () => true, isDirectory: () => false } : undefined),
    run: async (program = "") => {
      calls.push(program);
      return machine[program as "dd"];
    },
  };
  const tests = new DiskTests((attributes) => published.push(attributes), host);
  const run = (subject: DiskTest) =>
    tests.run("fs", subject, async () => {
      calls.push("agent");
      return { method: "validate-all", kind: "exited", rc: OcfRc.ok, exitReason: "" };
    });
  return { run, calls, published };
}

const MOUNTS: readonly (readonly [string, Partial<typeof HEALTHY>, Partial<MountTest>, RegExp | undefined])[] = [
  ["is sound", {}, { type: "ext3" }, undefined],
  ["is missing", { major: undefined }, {}, /does not exist/],
  ["has never had udev's link", { major: undefined }, { isTag: true, published: undefined }, undefined],
  ["has lost udev's link", { major: undefined }, { isTag: true }, /does not exist/],
  ["is empty", { dd: exited(0, "", "0+0 records in\n") }, {}, /has the size 0/],
  ["fails", { dd: exited(1, "", "dd: error reading '/dev/x': Input/output error\n") }, {}, /Input\/output error/],
  ["is reserved", { dd: exited(1, "", "dd: error reading '/dev/x': Invalid exchange\n") }, {}, undefined],
  ["has no file system", { blkid: exited(2, "") }, {}, /has no file system/],
  ["has a type that blkid may not know", { blkid: exited(2, "") }, { type: "vxfs", expected: undefined }, undefined],
  ["has another type", {}, { type: "xfs" }, /of type ext4, not xfs/],
  ["has another file system", {}, { expected: "b" }, /another file system/],
];

for (const [situation, machine, changes, reason] of MOUNTS) {
  test(`a disk that ${situation} ${reason ? "fails" : "passes"}`, async () => {
    const { rc, exitReason } = await open(machine).run({ ...MOUNT, ...changes });
    assert.equal(rc, reason ? OcfRc.error : OcfRc.ok);
    assert.match(exitReason, reason ?? /^$/);
  });
}

test("the agent runs once, the UUID is published while the cluster lacks it, and DRBD's device is not opened", async () => {
  const { run, calls, published } = open();
  await run({ ...MOUNT, published: undefined });
  await run(MOUNT);
  assert.deepEqual(calls, ["dd", "blkid", "agent", "dd", "blkid"]);
  assert.deepEqual(published, [{ "#private-filesystem-fs": "a" }]);
  const drbd = open({ major: 147 });
  assert.deepEqual([(await drbd.run(MOUNT)).rc, drbd.calls], [OcfRc.ok, ["agent"]]);
});

test("a read that hangs is reported, and not repeated until it has ended", async (context) => {
  context.mock.timers.enable({ apis: ["setTimeout"] });
  const read = Promise.withResolvers<AgentResult>();
  const { run, calls } = open({ dd: read.promise });
  const first = run(MOUNT);
  context.mock.timers.tick(10_000);
  for (const result of [await first, await run(MOUNT)]) assert.match(result.exitReason, /does not answer within 10 s/);
  assert.deepEqual(calls, ["dd", "agent"]);
  read.resolve(await HEALTHY.dd);
  await nextTurn();
  assert.equal((await run(MOUNT)).rc, OcfRc.ok);
});

test("only a secondary that lacks current data is unready", async () => {
  const rcOf = async (output: string, peer: DrbdTest["peer"]) =>
    (await open({ drbdsetup: exited(0, output) }).run({ kind: "drbd", name: "r0", peer })).rc;
  const disconnected = CONNECTED.replace("Connected", "Connecting");
  assert.equal(await rcOf(CONNECTED, "promoted"), OcfRc.ok);
  assert.equal(await rcOf(disconnected, "promoted"), OcfRc.error);
  assert.equal(await rcOf(disconnected, "stopped"), OcfRc.ok);
  assert.equal(await rcOf(disconnected.replace("Secondary", "Primary"), "running"), OcfRc.degraded);
  assert.equal(await rcOf(CONNECTED.replace(" disk:UpToDate", " disk:Outdated"), "stopped"), OcfRc.error);
});

test("only mounts of block devices are tested", () => {
  const pathOf = (params: Values) =>
    mountedDevice({ resource: "fs", agent: MOUNT_AGENT, operation: "ready", interval: 0, timeoutMs: 0, params })?.path;
  const others: Values[] = [
    { device: "files:/export", fstype: "nfs" },
    { device: "//files/share" },
    { device: "/srv/a", options: "ro,bind" },
    { device: "/srv/a.img", fstype: "ext4", options: "loop" },
    { device: "/dev/shm", fstype: "tmpfs" },
    { device: "-L my disk" },
  ];
  assert.deepEqual(
    others.flatMap((params) => pathOf(params) ?? []),
    [],
  );
  assert.deepEqual(
    ["/dev/vg/lv", "-U 12-ab", "--label=data"].map((device) => pathOf({ device, fstype: "xfs" })),
    ["/dev/vg/lv", "/dev/disk/by-uuid/12-ab", "/dev/disk/by-label/data"],
  );
});
