/** Which mounts are new, and what the facts of the nodes mean for them. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ClusterState } from "../../../../src/core/protocol/client-api.js";
import type { BlockDevice, BootMount, DiskFacts } from "../../../../src/core/storage/facts.js";
import { describeDiskFinding, levelOf } from "../../../../src/core/storage/findings.js";
import { judgeDisks } from "../../../../src/core/storage/judge.js";
import type { SetupValues } from "../../../../src/formats/setups/option-values.js";
import { stateOf } from "../change/watch-states.js";
import { DISK, FENCED, runningService, SHARED, SOUND, trialsOf, withService } from "./disk-states.js";

type Changes = Readonly<Record<string, Partial<DiskFacts>>>;

const EMPTY = stateOf(FENCED);
const NEW = withService(EMPTY);
const RUNNING = runningService();
const OWN_MOUNT = { mounted: [{ device: "/dev/sdb", directory: "/srv/db", number: "8:16" }] };

/** Returns the findings, except for what has passed. */
function findingsOf(before: ClusterState, after: ClusterState, changes: Changes = {}) {
  const factsOf = (node: string) => [node, { ...SOUND, ...changes.all, ...changes[node] }];
  return trialsOf(before, after)
    .flatMap((trial) => {
      const online = trial.nodes.filter((node) => !trial.offline.includes(node));
      return judgeDisks(trial, Object.fromEntries(online.map(factsOf)));
    })
    .filter((finding) => levelOf(finding) !== "passed");
}

function judge(before: ClusterState, after: ClusterState, changes: Changes = {}): string {
  return findingsOf(before, after, changes)
    .map((finding) => `${levelOf(finding)} ${finding.kind} ${finding.nodes.join()}`)
    .join("; ");
}

function device(changes: Partial<BlockDevice>, name = DISK): Partial<DiskFacts> {
  return { devices: { [name]: { ...SHARED, ...changes } } };
}

function atBoot(source: string, changes: Partial<BootMount> = {}): Partial<DiskFacts> {
  return { bootMounts: [{ device: source, directory: "/mnt", isAutomatic: true, ...changes }] };
}

function mounted(directory: string, number?: string): Partial<DiskFacts> {
  return { mounted: [{ device: "other", directory, number }] };
}

const MISSING: Partial<DiskFacts> = { devices: { [DISK]: { kind: "missing" } } };
const FILES = { kind: "files", example: "a" } as const;
const TWICE = "fatal mounted-twice lb2";
const IN_USE = "fatal directory-in-use lb2";
const NO_FILE_SYSTEM = "refused no-file-system lb2";
const DIFFERENT = "refused different-disks lb1,lb2,lb3";

const ON_ONE_NODE: readonly (readonly [title: string, Partial<DiskFacts>, expected: string])[] = [
  ["nothing wrong", {}, ""],
  ["no device", MISSING, "refused missing-device lb2"],
  ["an empty disk", device({ content: { kind: "empty" } }), NO_FILE_SYSTEM],
  ["LUKS", device({ content: { kind: "other", type: "crypto_LUKS" } }), NO_FILE_SYSTEM],
  ["partitions", device({ content: { kind: "partitions" } }), NO_FILE_SYSTEM],
  ["one path of a multipath device", device({ claimedBy: "/dev/mapper/mpatha" }), NO_FILE_SYSTEM],
  ["a dead SAN", device({ content: { kind: "unreadable", reason: "timeout" } }), "refused not-inspected lb2"],
  ["a clone of the disk", device({ serials: ["naa.2"] }), DIFFERENT],
  ["another file system", device({ content: { kind: "file-system", type: "ext4", tags: { UUID: "c" } } }), DIFFERENT],
  ["no serial number", device({ serials: [] }), "refused unverified-disk lb1,lb2,lb3"],
  ["a mount by hand", mounted("/mnt", "8:16"), TWICE],
  ["a mount by hand on the directory", mounted("/srv/db", "8:16"), TWICE],
  ["a mount of a device beneath", { ...device({ relatives: ["8:32"] }), ...mounted("/mnt", "8:32") }, TWICE],
  ["another path in fstab", atBoot("/dev/sdb", { number: "8:16" }), TWICE],
  ["the UUID in fstab", atBoot('UUID="AA-BB"'), TWICE],
  ["the label in fstab", atBoot("LABEL=data"), TWICE],
  ["a link that udev has not created yet", atBoot("/dev/disk/by-uuid/aa-bb"), TWICE],
  ["an enabled unit", atBoot(DISK, { unit: "mnt.automount" }), TWICE],
  ["a mount unit that is a resource", atBoot(DISK, { unit: "mnt.mount", isAutomatic: false }), TWICE],
  ["noauto", atBoot(DISK, { directory: "/srv/db", isAutomatic: false }), ""],
  ["another disk in fstab", atBoot("LABEL=root"), ""],
  ["another mount on the directory", mounted("/srv/db"), IN_USE],
  ["another mount below it", mounted("/srv/db/wal"), IN_USE],
  ["another mount behind a link", { ...mounted("/data/db"), realPaths: { "/srv/db": "/data/db" } }, IN_USE],
  ["another mount beside it", mounted("/srv/db2"), ""],
  ["another disk in fstab for the directory", atBoot("LABEL=old", { directory: "/srv/db" }), IN_USE],
  ["files in the directory", { directories: { "/srv/db": FILES } }, "refused hidden-files lb2"],
  ["no psmisc", { missingPackages: ["psmisc"] }, "refused missing-package lb2"],
];

for (const [title, lb2, expected] of ON_ONE_NODE)
  test(`a node with ${title}: ${expected || "accepted"}`, () => assert.equal(judge(EMPTY, NEW, { lb2 }), expected));

test("one device of one kernel needs no serial number", () => {
  assert.equal(judge(EMPTY, NEW, { all: device({ serials: [], kernelIds: ["boot 7:0"] }) }), "");
});

test("an unstable name is refused with the stable one", () => {
  const after = withService(EMPTY, { mount: ["/dev/sdb:/srv/db"] });
  const [finding] = findingsOf(EMPTY, after, { all: device({}, "/dev/sdb") });
  assert.match(finding?.remedy ?? "", /Name \/dev\/disk\/by-id\/wwn-1 instead/);
});

test("an account is compared on all nodes, although only one still has its files", () => {
  const accounts = (uid: number, usedUsers: readonly string[]) => ({
    accounts: { usedUsers, usedGroups: [], users: { postgres: { uid, gid: 9 } }, groups: { postgres: 9 } },
  });
  const findings = findingsOf(EMPTY, NEW, { all: accounts(102, []), lb1: accounts(101, ["postgres"]) });
  assert.match(findings.map(describeDiskFinding).join(), /uid of the user postgres differs \(101 on lb1, 102 on lb2/);
});

test("the files of a nested mount leave its parent first", () => {
  const after = withService(EMPTY, { mount: [`${DISK}:/srv/db`, "/dev/vg/wal:/srv/db/wal"] });
  const devices = { [DISK]: SHARED, "/dev/vg/wal": { ...SHARED, number: "253:0" } };
  const findings = findingsOf(EMPTY, after, {
    all: { devices, directories: { "/srv/db": FILES, "/srv/db/wal": FILES } },
  });
  assert.deepEqual(
    findings.map(({ remedy }) => /`(mv .*)`/.exec(remedy ?? "")?.[1]),
    ["mv -T /srv/db/wal /srv/db-wal.local", "mv -T /srv/db /srv/db.local"],
  );
});

const UNFENCED = {
  "no device": "property stonith-enabled=true",
  "stonith-enabled=false": "primitive power stonith:fence_sim",
  "requires in rsc_defaults": `${FENCED}\nrsc_defaults requires=quorum`,
};

for (const [title, text] of Object.entries(UNFENCED)) {
  test(`a disk is never accepted with ${title}, even for an existing set-up`, () => {
    const before = withService(stateOf(text), { mount: [] });
    assert.equal(judge(before, withService(before)), "fatal no-fencing lb1,lb2,lb3");
  });
}

test("a node that only votes needs no disk, but must not mount it", () => {
  const after = withService(EMPTY, { nodes: ["lb1 lb2"] });
  assert.equal(judge(EMPTY, after, { lb3: { ...MISSING, directories: { "/srv/db": FILES } } }), "");
  assert.equal(judge(EMPTY, after, { lb3: mounted("/mnt", "8:16") }), "fatal mounted-twice lb3");
  assert.equal(judge(EMPTY, after, { lb3: { ...device({ serials: ["own"] }), ...mounted("/mnt", "8:16") } }), "");
});

test("a node that only votes needs fencing too, because its loss would hold every start", () => {
  const before = stateOf(`${FENCED} params pcmk_host_list="lb1 lb2"`);
  assert.equal(judge(before, withService(before, { nodes: ["lb1 lb2"] })), "fatal no-fencing lb3");
});

test("an offline node does not pass", () => {
  const before = stateOf(FENCED, { lb3: { state: "left" } });
  assert.equal(judge(before, withService(before)), "refused not-inspected lb3");
});

test("a device is tested only where the resource that it needs runs", () => {
  const before = stateOf(`${FENCED}\nprimitive vg Dummy`, { lb1: { runs: ["vg"] } });
  const after = withService(before, { needs: ["vg"] });
  const empty = device({ content: { kind: "empty" } });
  assert.equal(
    judge(before, after, { all: MISSING, lb1: empty }),
    "refused no-file-system lb1; untested deferred lb2,lb3",
  );
  const inFstab = { all: MISSING, lb1: device({}), lb2: atBoot("UUID=aa-bb") };
  assert.equal(judge(before, after, inFstab), `${TWICE}; untested deferred lb2,lb3`);
});

test("a disk that a stopped resource mounts under another name is refused", () => {
  const before = stateOf(`${FENCED}\nprimitive old Filesystem params device=/dev/sdb directory=/old`);
  const all = { numbers: { "/dev/sdb": "8:16" } };
  assert.equal(judge(before, withService(before), { all }), "fatal mounted-twice lb1,lb2,lb3");
});

function replacement(options: SetupValues): ClusterState {
  return { ...RUNNING, revision: withService(EMPTY, options).revision };
}

test("a repeated set-up, another address, fewer nodes and a new name are not tested", () => {
  for (const options of [{}, { vip: ["198.18.0.101"] }, { nodes: ["lb1 lb2"] }])
    assert.deepEqual(trialsOf(RUNNING, withService(RUNNING, options)), []);
  assert.deepEqual(trialsOf(RUNNING, replacement({ name: ["store"] })), []);
});

test("the cluster's own mount is no conflict for a new directory or node", () => {
  assert.equal(judge(RUNNING, withService(RUNNING, { mount: [`${DISK}:/srv/new`] }), { lb1: OWN_MOUNT }), "");
  const pair = runningService({ nodes: ["lb1 lb2"] });
  const changes = { all: { directories: { "/srv/db": FILES } }, lb1: OWN_MOUNT };
  assert.equal(judge(pair, withService(pair, { nodes: [] }), changes), "refused hidden-files lb3");
});

test("a disk does not pass to another set-up in one change, unless the unmount comes first", () => {
  for (const options of [{ mount: [`${DISK}:/srv/new`] }, { nodes: ["lb2 lb3"] }])
    assert.equal(
      judge(RUNNING, replacement({ name: ["store"], ...options }), { lb1: OWN_MOUNT }),
      "fatal mounted-twice lb1",
    );
});

test("no advice mounts or formats a disk that has the data, or stops a unit behind the cluster's back", () => {
  const adviceOf = (...args: Parameters<typeof findingsOf>) =>
    findingsOf(...args)
      .map(describeDiskFinding)
      .join();
  const pair = runningService({ nodes: ["lb1 lb2"] });
  const all = { directories: { "/srv/db": FILES } };
  assert.match(adviceOf(pair, withService(pair, { nodes: [] }), { all, lb1: OWN_MOUNT }), /^[^`]*`mv -T [^`]*`$/);
  assert.doesNotMatch(adviceOf(EMPTY, NEW, { lb2: device({ content: { kind: "empty" } }) }), /mkfs/);
  const diskless = withService(EMPTY, { mount: [] });
  assert.match(adviceOf(diskless, withService(diskless), { all }), /crm --wait resource stop db-unit/);
});

test("both names of an inactive logical volume match", () => {
  const before = stateOf(`${FENCED}\nprimitive vg Dummy`);
  const after = withService(before, { needs: ["vg"], mount: ["/dev/my-vg/db:/srv/db"] });
  const lb2 = atBoot("/dev/mapper/my--vg-db");
  assert.equal(judge(before, after, { lb2 }), `${TWICE}; untested deferred lb1,lb2,lb3`);
});

test("the directory of another set-up's mount is refused, and fatally where that is mounted", () => {
  const after = withService(RUNNING, { name: ["b"], unit: ["b"], vip: ["198.18.0.101"], mount: ["/dev/vg/b:/srv/db"] });
  const changes = { all: device({ number: "253:0" }, "/dev/vg/b"), lb1: OWN_MOUNT };
  assert.equal(judge(RUNNING, after, changes), "fatal directory-in-use lb1; refused directory-claimed lb2,lb3");
});
