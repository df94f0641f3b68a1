import assert from "node:assert/strict";
import { readFileSync, statSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { writeBackupFile } from "../../../../../src/cli/crm/backup/files.js";
import { formatBackup, parseBackup } from "../../../../../src/client/backup-file.js";
import { temporaryDirectory } from "../../../daemon/temporary-directory.js";
import { clusterState } from "../../../status/cluster-states.js";

test("a backup is private, and replaces only a regular file", async (context) => {
  const file = join(temporaryDirectory(context), "backup");
  await writeBackupFile(file, "first");
  assert.equal(statSync(file).mode & 0o777, 0o600);
  symlinkSync(file, `${file}.link`);
  await assert.rejects(writeBackupFile(`${file}.link`, "second"), /not a regular file/);
  assert.equal(readFileSync(file, "utf8"), "first");
});

test("a backup is refused if it is damaged, too new, or not authenticated by the passphrase", async ({ mock }) => {
  const { revision, membership, version, cluster } = clusterState();
  const backup = {
    created: 1,
    version,
    node: "lb1",
    cluster,
    keyId: "1",
    nodeConfig: "",
    revision: { ...revision, membership },
    contents: {},
  };
  const text = formatBackup(backup);
  const source = { kind: "ask", ask: async () => "", onUnauthenticated: mock.fn(() => {}) } as const;
  assert.deepEqual(await parseBackup(text, source), backup);
  assert.equal(source.onUnauthenticated.mock.callCount(), 1);
  await assert.rejects(parseBackup(text, { kind: "given", passphrase: "secret" }), /is not encrypted/);
  for (const [changed, problem] of [
    [text.slice(0, -10), /is truncated/],
    [text.replace("lb1", "lb2"), /is damaged/],
    [`${text}more`, /is damaged/],
    [text.replace(/\d+/, "99"), /newer version/],
  ] as const)
    await assert.rejects(parseBackup(changed, source), problem);
});
