import assert from "node:assert/strict";
import { test } from "node:test";
import { mergeFile } from "../../../../src/core/cib/applied-file/merge.js";
import { ageOfFile, recordFile } from "../../../../src/core/cib/applied-file/record.js";
import { diffConfigurations } from "../../../../src/core/cib/editing/diff.js";
import { parseCrmText } from "../../../../src/formats/crm/parser.js";

/** Statements are separated by semicolons, and `@ID` begins a primitive. */
function file(text: string) {
  const expanded = text.replaceAll("; ", "\n").replace(/@(\w+)/g, "primitive $1 ocf:quorate:Dummy");
  const result = parseCrmText(expanded, "", { nodeIds: { n1: 1 } });
  assert.ok(result.kind === "ok", JSON.stringify(result));
  return result.declared;
}

const SETUP = "meta crm-setup=address:x";
const RULE = "meta rule date gt 2020-01-01 priority=2";

const CASES: Record<string, readonly [previous: string, cluster: string, next: string, expected: string]> = {
  "objects of commands stay, in order": [
    "@a; @c",
    "@a; @b; @c; alert p /bin/true",
    "@a; @c",
    "@a; @b; @c; alert p /bin/true",
  ],
  "objects that the file drops go": ["@a; @b; alert p /bin/true", "@a; @b; alert p /bin/true", "@a", "@a"],
  "so do the references to them": ["@a; @b", "@a; @b; location l b 1: n1; tag t a b", "@a", "@a; tag t a"],
  "options are owned one by one": ["@a params x=1 y=1", "@a params x=2 y=1 z=1", "@a params x=1", "@a params x=1 z=1"],
  "so are node attributes": [
    "node n1 attributes x=1",
    "node n1 attributes x=1 y=1",
    "@a",
    "@a; node n1 attributes y=1",
  ],
  "a set-up goes as a whole": [`@a; @b ${SETUP}`, `@a; @b ${SETUP}; @c ${SETUP}`, "@a", "@a"],
  "a deleted resource returns": ["@a; @b", "@a", "@a; @b", "@a; @b"],
  "a description stays": ["@a", "@a description=mine", "@a", "@a description=mine"],
  "another agent gets no old parameters": ["@a", "@a params x=1", "primitive a systemd:a", "primitive a systemd:a"],
  "another interval replaces a monitor": [
    "@a",
    "@a op monitor interval=5s timeout=9s op stop timeout=8s",
    "@a op monitor interval=7s",
    "@a op monitor interval=7s timeout=9s op stop timeout=8s",
  ],
  "a rule of a command stays": ["@a", `@a ${RULE}`, "@a", `@a ${RULE}`],
  "a rule of the file goes": [`@a ${RULE}`, `@a ${RULE}`, "@a", "@a"],
  "an added member keeps its place": [
    "@a; @c; group g a c",
    "@a; @b; @c; group g a b c",
    "@a; @c; group g a c",
    "@a; @b; @c; group g a b c",
  ],
  "an added member outlives its group": ["@a; group g a", "@a; @b; group g a b", "@a", "@a; @b"],
  "the clone of a command stays": ["@a", "@a; clone c a", "@a params x=1", "@a params x=1; clone c a"],
  "it goes if the file needs its child": ["@a", "@a; clone c a; location l c 1: n1", "@a; group g a", "@a; group g a"],
};

for (const [name, [previous, cluster, next, expected]] of Object.entries(CASES)) {
  test(`merge: ${name}`, () => {
    const applied = recordFile(undefined, file(previous), 0);
    const merged = mergeFile(file(cluster).configuration, applied, file(next));
    assert.deepEqual(diffConfigurations(file(expected).configuration, merged), []);
    assert.deepEqual(mergeFile(merged, recordFile(applied, file(next), 0), file(next)), merged);
  });
}

test("the record tells older files from newer ones, and holds no value", () => {
  const first = file("@a params password=hunter1");
  const second = file("@a params password=hunter2");
  const applied = recordFile(recordFile(undefined, first, 10), second, 20);
  assert.equal(ageOfFile(applied, second, 30), "same");
  assert.equal(ageOfFile(applied, first, 30), "older");
  assert.equal(ageOfFile(applied, file("@b"), 15), "older");
  assert.equal(ageOfFile(applied, file("@b"), 30), "newer");
  assert.equal(ageOfFile(undefined, first, 30), "unknown");
  assert.doesNotMatch(JSON.stringify(applied), /hunter/);
});
