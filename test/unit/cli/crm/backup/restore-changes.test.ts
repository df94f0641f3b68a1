import assert from "node:assert/strict";
import { test } from "node:test";
import { describeOverwrite } from "../../../../../src/cli/crm/backup/restore-changes.js";
import { type ManagedFile, NO_FILES } from "../../../../../src/core/cib/files/managed-files.js";
import { parseCrmText } from "../../../../../src/formats/crm/parser.js";

function file(path: string, hash: string, mode = 0o644): ManagedFile {
  const settings = { owner: "root", group: "root", mode, secret: false, resources: [] };
  return { ...settings, path, hash, size: 0, version: 2, rollout: "", author: "", time: 0 };
}

function content(text: string, password: string, current: readonly ManagedFile[]) {
  const parsed = parseCrmText(`primitive db ocf:quorate:Dummy params fake="lrm://"\n${text}`, "test", { nodeIds: {} });
  assert.ok(parsed.kind === "ok");
  return { configuration: parsed.configuration, secrets: { db: { fake: password } }, files: { ...NO_FILES, current } };
}

test("a restore names the resources, secrets and files that it overwrites, without their values", () => {
  const same = file("/same", "1");
  const added = "primitive added ocf:quorate:Dummy";
  const current = content(added, "new-password", [same, file("/pem", "2"), file("/key", "3", 0o600), file("/y", "4")]);
  const restored = content("", "old-password", [same, file("/pem", "5"), file("/key", "3"), file("/x", "6")]);
  const [resource = "", ...rest] = describeOverwrite(current, restored);
  assert.match(resource, /^- .*added/);
  assert.deepEqual(rest, [
    "~ secret fake of db: gets the value from the backup",
    "~ file /pem: version 2 is overwritten, and cannot be rolled back to",
    "~ file /key: its owner, mode or resources change",
    "+ file /x",
    "- file /y: no longer managed",
  ]);
  assert.deepEqual(describeOverwrite(current, current), []);
});
