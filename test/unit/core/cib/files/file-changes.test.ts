import assert from "node:assert/strict";
import { it } from "node:test";
import { fileData } from "../../../../../sim/world/files.js";
import { EMPTY_CONFIGURATION } from "../../../../../src/core/cib/configuration.js";
import { beginRollout, endRollout, unregisterFiles } from "../../../../../src/core/cib/files/file-changes.js";
import {
  FILE_LIMITS,
  type FileUpdate,
  type ManagedFiles,
  NO_FILES,
} from "../../../../../src/core/cib/files/managed-files.js";

const settings = { owner: "root", group: "root", mode: 0o644, secret: false, resources: [] };
let rollouts = 0;

function begin(files: ManagedFiles, ...updates: FileUpdate[]) {
  return beginRollout(files, EMPTY_CONFIGURATION, updates, { rollout: `r${rollouts++}`, author: "root", time: 0 });
}

function commit(files: ManagedFiles, ...updates: FileUpdate[]): ManagedFiles {
  const begun = begin(files, ...updates);
  assert.ok(!("code" in begun), JSON.stringify(begun).slice(0, 200));
  return endRollout(begun, { id: begun.rollout?.id ?? "", paths: [], outcome: "committed", reason: "", time: 0 });
}

function refusal(files: ManagedFiles, ...updates: FileUpdate[]): string {
  const result = begin(files, ...updates);
  return "code" in result ? result.message : "accepted";
}

const file = (path: string, text: string, bytes = text.length) => ({
  path,
  settings,
  data: { ...fileData(text), size: bytes },
});

it("enforces the size limits to the byte", () => {
  const { fileBytes } = FILE_LIMITS;
  assert.match(refusal(NO_FILES, file("/a", "", fileBytes + 1)), /limit for a managed file is 16 MiB/);
  const full = commit(NO_FILES, ...["/a", "/b", "/c", "/d"].map((path) => file(path, "", fileBytes)));
  assert.match(refusal(full, file("/e", "x")), /the limit is 64 MiB/);
  assert.equal(refusal(full, file("/a", "new", fileBytes)), "accepted");
});

it("drops the oldest previous versions when they exceed the limit", () => {
  let files = NO_FILES;
  for (const path of ["/e", "/d", "/c", "/b", "/a"])
    files = commit(commit(files, file(path, "large", FILE_LIMITS.fileBytes)), file(path, "small"));
  assert.deepEqual(
    files.previous.map(({ path }) => path),
    ["/d", "/c", "/b", "/a"],
  );
});

it("keeps the previous version when only the settings change, and hides it with the current one", () => {
  const files = commit(commit(NO_FILES, file("/a", "one")), file("/a", "two"));
  const { current, previous } = commit(files, { path: "/a", settings: { ...settings, secret: true } });
  assert.deepEqual(
    [...current, ...previous].map(({ version, secret }) => [version, secret]),
    [
      [2, true],
      [1, true],
    ],
  );
});

it("keeps a replaced secret only on request, and until the next rollout of the file", () => {
  const key = (text: string) => ({ ...file("/key", text), settings: { ...settings, secret: true } });
  const previousOf = (files: ManagedFiles) => files.previous.map(({ version }) => version);
  const first = commit(NO_FILES, key("one"));
  assert.deepEqual(previousOf(commit(first, key("two"))), []);
  const kept = commit(first, { ...key("two"), keepPrevious: true });
  assert.deepEqual(previousOf(commit(kept, file("/other", "x"))), [1]);
  assert.deepEqual(previousOf(commit(kept, { path: "/key", previous: true })), [2]);
  assert.deepEqual(previousOf(commit(kept, { path: "/key" })), []);
});

it("refuses bad input", () => {
  for (const path of ["a", "/", "/a/", "/a/../b", "/a//b", "/a\nb"])
    assert.match(refusal(NO_FILES, file(path, "x")), /must be an absolute path/);
  assert.match(refusal(NO_FILES, { path: "/a", data: fileData("x") }), /not a managed file/);
  assert.match(refusal(NO_FILES, file("/a", "x"), file("/a", "y")), /named twice/);
  assert.match(refusal(NO_FILES, { ...file("/a", "x"), settings: { ...settings, mode: 0o4755 } }), /mode/);
  assert.match(refusal(commit(NO_FILES, file("/a", "x")), { path: "/a", previous: true }), /no previous version/);
});

it("refuses to roll out a file whose resource is gone", () => {
  const files = commit(NO_FILES, file("/a", "x"));
  const orphaned = { ...files, current: files.current.map((each) => ({ ...each, resources: ["renamed"] })) };
  assert.match(refusal(orphaned, { path: "/a", data: fileData("y") }), /'renamed' not found/);
});

it("changes no registration during a rollout", () => {
  const begun = begin(commit(NO_FILES, file("/a", "x")), file("/a", "y"));
  assert.ok(!("code" in begun));
  assert.match(JSON.stringify(unregisterFiles(begun, ["/a"])), /in progress/);
});

it("suggests `crm file remove` only for a managed file", () => {
  const update = { ...file("/a", "new"), settings: { ...settings, resources: ["gone"] } };
  assert.equal(refusal(NO_FILES, update), "/a: Resource 'gone' not found");
  assert.match(refusal(commit(NO_FILES, file("/a", "old")), update), /crm file remove/);
});

const link = (path: string, target: string): FileUpdate => ({
  path,
  settings,
  data: { ...fileData(target), special: { kind: "link", target } },
});
const deletion = (path: string): FileUpdate => ({ path, data: { ...fileData(""), special: { kind: "deleted" } } });

it("keeps every link pointing to a managed regular file", () => {
  const files = commit(NO_FILES, link("/on/a", "../all/a"), file("/all/a", "site"));
  assert.equal(refusal(files, link("/on/b", "/all/a")), "accepted");
  for (const target of ["/etc/shadow", "a", "b"])
    assert.match(refusal(files, link("/on/b", target)), /not a managed regular file/);
  for (const target of ["/tmp/x/../../all/a", "/all/a/", ""])
    assert.match(refusal(files, link("/on/b", target)), /use the absolute path/);
  assert.match(refusal(files, deletion("/all/a")), /the managed link \/on\/a points to/);
  assert.ok("code" in unregisterFiles(files, ["/all/a"]));
  assert.ok(!("code" in unregisterFiles(files, ["/all/a", "/on/a"])));
  const deleted = commit(files, deletion("/all/a"), deletion("/on/a"));
  assert.match(refusal(deleted, { path: "/on/a", previous: true }), /not a managed regular file/);
});

it("can undo the deletion of a file, even of an empty or secret one", () => {
  const files = commit(NO_FILES, { ...file("/a", ""), settings: { ...settings, secret: true } });
  const [restored] = commit(commit(files, deletion("/a")), { path: "/a", previous: true }).current;
  assert.deepEqual([restored?.version, restored?.special], [3, undefined]);
});
