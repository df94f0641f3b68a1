// Tags: full
/** Reads the messages and files that earlier versions wrote. See "Compatibility fixtures" in docs/internals/release-build.md. */

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { PROJECT } from "../../../lab/common/project.js";
import { readState } from "../../../src/agents/builtin/vip/handover/files.js";
import { packageVersion } from "../../../src/cli/common/installation.js";
import { parseBackup } from "../../../src/client/backup-file.js";
import { describeSubject, type Subject } from "../../../src/core/model/subject.js";
import { readActiveResources } from "../../../src/daemon/executor/active-resources.js";
import { AnnouncementSeal } from "../../../src/daemon/links/announcement-seal.js";
import { HeartbeatOpener } from "../../../src/daemon/links/heartbeat-seal.js";
import { readAddressRepair } from "../../../src/daemon/store/address-repair-file.js";
import { checkWitnessStateFormat } from "../../../src/daemon/store/state-format.js";
import { WitnessKeyStore } from "../../../src/daemon/witness/key-store.js";
import { RevisionsFile } from "../../../src/daemon/witness/revisions-file.js";
import { keyId } from "../../../src/wire/psk.js";
import { STORED } from "../../compatibility/frozen-node.js";
import { fixturesOf, RELEASES } from "../../compatibility/releases.js";
import {
  derivedCredentials,
  MESSAGE_TYPES,
  SEAL_SETTINGS,
  toJson,
  type WireSample,
} from "../../compatibility/wire-samples.js";
import { describeSchema } from "../../compatibility/wire-schema.js";
import { temporaryDirectory } from "../daemon/temporary-directory.js";

/** A later version may add fields to a message. It decodes them with their defaults, and does not encode those. */
function withoutNewFields(decoded: unknown, frozen: unknown): unknown {
  // Up to 0.8.0, the subject of a standby's difference was a phrase.
  if (isObject(decoded) && typeof frozen === "string") return describeSubject(decoded as Subject);
  if (!isObject(decoded) || !isObject(frozen)) return decoded;
  if (Array.isArray(decoded)) return decoded.map((item, index) => withoutNewFields(item, frozen[index]));
  const known = Object.keys(decoded).filter((key) => Object.hasOwn(frozen, key));
  return Object.fromEntries(known.map((key) => [key, withoutNewFields(decoded[key], frozen[key])]));
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null;
}

test("no commit and no edit has changed or deleted a fixture of a release", () => {
  const options = ["--no-renames", "--diff-filter=MD", "--name-only", "--", ...RELEASES.map(fixturesOf)];
  const git = (...args: string[]) => execFileSync("git", [...args, ...options], { cwd: PROJECT, encoding: "utf8" });
  assert.equal(git("log", "--format=") + git("diff", "HEAD"), "");
});

test("the version differs from that of every release, so that nodes can tell when all of them are upgraded", async () => {
  const version = await packageVersion();
  assert.deepEqual(
    RELEASES.filter((release) => release.version === version),
    [],
  );
});

for (const release of RELEASES) {
  const { commit } = release;
  const read = (file: string) => readFileSync(join(fixturesOf(release), file), "utf8");

  test(`the messages of ${commit} have the same meaning and the same encoding`, () => {
    for (const [index, line] of read("messages.jsonl").trim().split("\n").entries()) {
      const { type, base64, value }: WireSample = JSON.parse(line);
      const { codec } = MESSAGE_TYPES[type];
      const where = `${commit}/messages.jsonl:${index + 1}`;
      const decoded = codec.decode(Buffer.from(base64, "base64"));
      assert.ok(decoded.ok, `${where}: ${JSON.stringify(decoded)}`);
      assert.deepEqual({ where, value: withoutNewFields(toJson(decoded.value), value) }, { where, value });
      assert.equal(Buffer.from(codec.encode(decoded.value)).toString("base64"), base64, where);
    }
  });

  test(`a heartbeat that ${commit} has sealed is accepted`, () => {
    const opener = new HeartbeatOpener({ ...SEAL_SETTINGS, self: "lb2" }, 0);
    const result = opener.open(Buffer.from(read("heartbeat-datagram.hex").trim(), "hex"));
    assert.deepEqual(result, { ok: true, from: "lb1", incarnation: 7, payload: Buffer.from("payload") });
  });

  test(`every field of ${commit} has the same name, number and type`, () => {
    const current = new Set(describeSchema());
    const frozen = read("schema.txt").trim().split("\n");
    assert.deepEqual(
      frozen.filter((line) => !current.has(line)),
      [],
    );
  });

  test(`an announcement that ${commit} has sealed is accepted`, () => {
    const datagram = Buffer.from(read("announcement-datagram.hex").trim(), "hex");
    const opened = new AnnouncementSeal(SEAL_SETTINGS.cluster).open(datagram, SEAL_SETTINGS, []);
    assert.deepEqual(opened?.announcement, STORED.announcement);
  });

  test(`keys and join tokens are derived as in ${commit}`, () => {
    assert.deepEqual(derivedCredentials(), JSON.parse(read("credentials.json")));
  });

  test(`the records that ${commit} leaves for the next daemon can be read`, async () => {
    const directory = join(fixturesOf(release), "records");
    const address = readActiveResources(directory, assert.fail).find(({ resource }) => resource === "lb-vip");
    assert.equal(address?.agent.type, "vip");
    assert.ok(address.params.ip?.startsWith(STORED.addresses[0]));
    assert.deepEqual(readState(join(directory, "vip-lb-vip.handover")), STORED.handover);
    assert.deepEqual(await readAddressRepair(directory), STORED.addressRepair);
  });

  test(`an encrypted backup of ${commit} can be read`, async () => {
    const backup = await parseBackup(read("cluster.backup"), { kind: "given", passphrase: STORED.passphrase });
    assert.equal(backup.version, release.version);
    assert.ok(JSON.stringify(backup.revision).includes(STORED.secret));
  });

  test(`a witness reads the state directory of ${commit}`, async (context) => {
    const directory = temporaryDirectory(context);
    cpSync(join(fixturesOf(release), "witness"), directory, { recursive: true });
    await checkWitnessStateFormat(directory);
    assert.deepEqual((await RevisionsFile.open(directory)).minRevisions, { web: STORED.witnessRevision });
    const [configured, staged] = STORED.witnessKeys;
    const keys = await WitnessKeyStore.open(directory, new Map([["web", configured]]));
    assert.deepEqual(keys.find("web", keyId(staged)), staged);
  });
}
