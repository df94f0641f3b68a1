/** The outputs are those of drbd-utils 9.22, for the kernel's DRBD 8.4 and for DRBD 9. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { readDrbdFacts } from "../../../../src/agents/storage/drbd.js";
import type { DrbdFacts } from "../../../../src/core/storage/drbd-facts.js";
import { judgeDrbd } from "../../../../src/core/storage/drbd-refusals.js";
import { describeDiskFinding, type FindingLevel, levelOf } from "../../../../src/core/storage/findings.js";
import { CONNECTED } from "./drbd-outputs.js";

const UP = `drbdsetup-84 new-resource r0
drbdsetup-84 new-minor r0 0 0
drbdmeta 0 v08 /dev/disk/by-id/data internal apply-al
drbdsetup-84 attach 0 /dev/disk/by-id/data /dev/disk/by-id/data internal --fencing=resource-and-stonith
drbdsetup-84 connect r0 ipv4:198.18.0.11:7788 ipv4:198.18.0.12:7788 --allow-two-primaries=no`;
const UP_9 = `drbdsetup new-resource r0 1
drbdsetup new-minor r0 0 0
drbdsetup new-peer r0 0 --_name=lb2 --fencing=resource-and-stonith
drbdsetup attach 0 /dev/vdb /dev/vdb internal
drbdsetup connect r0 0`;
const DUMP = `<config file="/etc/drbd.conf">
    <common>
        <section name="handlers">
            <option name="fence-peer" value="/usr/lib/drbd/crm-fence-peer.sh --timeout 30"/>
        </section>
    </common>
    <resource name="r0" conf-file-line="/etc/drbd.conf:3">
        <section name="handlers">
            <option name="after-resync-target" value="/usr/lib/drbd/crm-unfence-peer.sh"/>
        </section>
    </resource>
    <resource name="r01" conf-file-line="/etc/drbd.conf:10">
        <section name="handlers">
            <option name="fence-peer" value="/bin/true"/>
        </section>
    </resource>
</config>`;
const SOUND = { up: UP, dump: DUMP, state: CONNECTED, mounted: "/dev/drbd0", rc: 0, bootUnit: "" };

function read(changes: Partial<typeof SOUND> = {}): Promise<DrbdFacts> {
  const { up, dump, state, mounted, rc, bootUnit } = { ...SOUND, ...changes };
  const outputs: Record<string, string> = { "--dry-run": up, "dump-xml": dump, events2: state };
  const stderr =
    rc === 0 ? "" : "modinfo: ERROR: Module drbd not found.\n'r0' not defined in your config (for this host).";
  return readDrbdFacts("r0", [mounted], {
    runTool: async ([, verb = ""]) => ({ rc, stdout: outputs[verb] ?? "", stderr, timedOut: false }),
    findDrbdBootUnit: async () => bootUnit || undefined,
  });
}

/** Returns the findings for lb1, lb2 and so on, each as its level and its text. */
function judge(facts: readonly DrbdFacts[], isNew = true): [FindingLevel, string][] {
  const byNode = new Map(facts.map((drbd, index) => [`lb${index + 1}`, { drbd }]));
  const runners = [...byNode.keys()];
  const findings = judgeDrbd({ drbd: { resource: "r0", newOn: isNew ? runners : [] }, runners }, byNode);
  return findings.map((finding) => [levelOf(finding), describeDiskFinding(finding)]);
}

test("a sound resource passes, with DRBD 8.4 and 9", async () => {
  assert.deepEqual(judge([await read(), await read({ up: UP_9 })]), []);
});

const CASES: readonly (readonly [Partial<typeof SOUND>, RegExp, FindingLevel])[] = [
  [{ rc: 127 }, /apt install drbd-utils.*distribution$/, "fatal"],
  [{ up: `${UP} --protocol=A` }, /uses protocol A.*`protocol C;`/, "refused"],
  [{ up: UP.replace("primaries=no", "primaries=yes") }, /allows two primaries/, "fatal"],
  [{ up: UP.replace("and-stonith", "only") }, /`fencing resource-and-stonith;` in its section `disk`/, "fatal"],
  [{ up: UP_9.replace(/ --fencing\S+/, "") }, /`fencing resource-and-stonith;` in its section `net`/, "fatal"],
  [{ dump: DUMP.replace(/.*crm-fence-peer.*/, "") }, /has no fence-peer handler/, "fatal"],
  [{ dump: DUMP.replace("crm-fence-peer", "mine") }, /unknown fence-peer handler/, "refused"],
  [{ dump: DUMP.replace(/.*unfence.*/, "") }, /`after-resync-target ".*crm-unfence-peer.sh";`/, "refused"],
  [{ bootUnit: "drbd.service" }, /`systemctl disable drbd.service`/, "refused"],
  [{ state: "exists -" }, /is down. Run `drbdadm up r0`/, "refused"],
  [
    { state: CONNECTED.replace("conn-name:peer connection:Connected", "connection:StandAlone") },
    /not connected/,
    "refused",
  ],
  [{ state: CONNECTED.replace(" disk:UpToDate", " disk:Inconsistent") }, /Wait for the synchronization/, "refused"],
  [{ state: CONNECTED.replaceAll("UpToDate", "Inconsistent") }, /whose data is to be kept/, "refused"],
  [{ state: CONNECTED.replace("peer-disk:UpToDate", "peer-disk:Diskless") }, /peer of .* \(Diskless\)/, "refused"],
  [{ mounted: "/dev/disk/by-id/data" }, /is the disk beneath DRBD r0.*Mount \/dev\/drbd0 instead/, "fatal"],
];

for (const [changes, text, level] of CASES) {
  test(`a refusal matches ${text}`, async () => {
    const [[foundLevel, found = ""] = [], ...others] = judge([await read(), await read(changes)]);
    assert.match(found, /^on lb2, /);
    assert.match(found, text);
    assert.deepEqual([foundLevel, others], [level, []]);
  });
}

test("a third node is told to stay out, with or without DRBD", async () => {
  const sound = await read();
  for (const rc of [127, 1])
    assert.match(
      String(judge([sound, sound, await read({ rc })])),
      /name the two others with `--nodes lb1 lb2`\. To run it there/,
    );
  assert.match(String(judge([sound, sound, sound])), /only two nodes. Choose them with `--nodes NODE NODE`$/);
  assert.match(String(judge([sound, sound, await read({ rc: 1 })])), /r0: 'r0' not defined .* host\)\. If a node/);
});

test("for a resource that the cluster already runs, only the device of a new mount counts", async () => {
  const facts = await read({ state: "exists -", mounted: "/dev/disk/by-id/data" });
  assert.match(String(judge([facts], false)), /^fatal,on lb1, .*Mount \/dev\/drbd0 instead$/);
});
