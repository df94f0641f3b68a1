// Tags: safety
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import { type Backup, formatBackup, InvalidBackup, parseBackup } from "../../../src/client/backup-file.js";
import { NO_FILES } from "../../../src/core/cib/files/managed-files.js";
import { supportedLevel } from "../../../src/core/cib/revisions/feature-level.js";
import { toFileData } from "../../../src/formats/managed-files/content.js";
import { clusterState } from "../../unit/status/cluster-states.js";
import { SITE_PEM } from "../../unit/status/file-states.js";

const { revision, membership } = clusterState({});
const BACKUP: Backup = {
  created: 1000,
  version: "0.1.0",
  node: "lb1",
  cluster: "web",
  keyId: "0123456789ab",
  nodeConfig: "cluster: web\n",
  revision: { ...revision, membership, secrets: { db: { password: "sécret" } } },
  contents: {},
};

const parse = (text: string, passphrase?: string) =>
  parseBackup(
    text,
    passphrase === undefined
      ? { kind: "ask", ask: () => assert.fail("asked for a passphrase"), onUnauthenticated: () => undefined }
      : { kind: "given", passphrase },
  );

/** Edits a backup and corrects its checksum. */
function rewritten(text: string, from: string, to: string): string {
  assert.ok(text.includes(from));
  const body = text.replace(/sha256 \w+\n$/, "").replace(from, to);
  return `${body}sha256 ${createHash("sha256").update(body).digest("hex")}\n`;
}

test("a backup is read as it was written", async () => {
  assert.deepEqual(await parse(formatBackup(BACKUP)), BACKUP);
});

test("a backup is refused unless it has the content of every file", async () => {
  const file = { ...SITE_PEM, ...toFileData(Buffer.from("key")) };
  const withContents = (contents: Backup["contents"]) =>
    formatBackup({ ...BACKUP, revision: { ...BACKUP.revision, files: { ...NO_FILES, current: [file] } }, contents });
  assert.deepEqual((await parse(withContents({ [file.hash]: btoa("key") }))).contents, { [file.hash]: btoa("key") });
  for (const contents of [{}, { [file.hash]: btoa("other") }])
    await assert.rejects(parse(withContents(contents)), /the content of \/etc\/site.pem does not match its hash/);
});

test("an encrypted backup reveals nothing, and needs its passphrase", async () => {
  const text = formatBackup(BACKUP, "correct horse");
  assert.doesNotMatch(text + Buffer.from(text.split("\n")[2] ?? "", "base64"), /sécret|nodeConfig/);
  assert.deepEqual(await parse(text, "correct horse"), BACKUP);
  await assert.rejects(parse(text, "wrong"), /the passphrase is wrong/);
  await assert.rejects(parse(text.slice(0, -100), "correct horse"), /is truncated/);
});

test("a passphrase refuses every backup that it does not authenticate", async () => {
  for (const passphrase of ["correct horse", ""])
    await assert.rejects(parse(formatBackup(BACKUP), passphrase), /is not encrypted/);
  const text = formatBackup(BACKUP, "correct horse");
  const [magic = "", header = "", body = ""] = text.split("\n");
  const forgeries = [
    rewritten(text, magic, "quorate-backup 0"),
    rewritten(text, header, '{"encryption":"none"}'),
    rewritten(text, JSON.parse(header).nonce, "0".repeat(24)),
    rewritten(text, body, ""),
    rewritten(text, body, body.slice(4)),
  ];
  for (const each of forgeries) await assert.rejects(parse(each, "correct horse"), InvalidBackup);
});

test("without a passphrase, the reader learns that a backup is not authenticated", async (context) => {
  const onUnauthenticated = context.mock.fn();
  const source = { kind: "ask", ask: async () => "correct horse", onUnauthenticated } as const;
  await parseBackup(formatBackup(BACKUP, "correct horse"), source);
  assert.equal(onUnauthenticated.mock.callCount(), 0);
  await parseBackup(formatBackup(BACKUP), source);
  assert.equal(onUnauthenticated.mock.callCount(), 1);
});

test("every truncation and every changed character is detected", async () => {
  const text = formatBackup(BACKUP);
  // Only the final newline may be missing.
  for (let index = 0; index < text.length - 1; index++) {
    await assert.rejects(parse(text.slice(0, index)), /is (truncated|empty|not a backup)/);
    const changed = `${text.slice(0, index)}${text[index] === "0" ? "1" : "0"}${text.slice(index + 1)}`;
    await assert.rejects(parse(changed), InvalidBackup);
  }
  await assert.rejects(parse(text + text), /is damaged/);
});

test("a backup from a newer version is refused", async () => {
  const text = formatBackup(BACKUP);
  const newer = [
    "quorate-backup 3\nanother format",
    rewritten(text, '"none"', '"another-cipher"'),
    rewritten(text, '{"created"', '{"more":1,"created"'),
    rewritten(text, '"configuration":{', '"configuration":{"more":1,'),
    formatBackup({ ...BACKUP, revision: { ...BACKUP.revision, featureLevel: supportedLevel() + 1 } }),
  ];
  for (const each of newer) await assert.rejects(parse(each), /written by a newer version/);
});

test("a backup in an unknown format is refused", async () => {
  await assert.rejects(parse(rewritten(formatBackup(BACKUP), "backup 2", "backup 1")), /unknown format 1/);
});
