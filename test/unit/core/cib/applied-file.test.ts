import assert from "node:assert/strict";
import { test } from "node:test";
import { mergeFile, pruneToFile } from "../../../../src/core/cib/applied-file/merge.js";
import {
  ageOfFile,
  type FileSource,
  identifyFile,
  NODE_FILE,
  recordFile,
  updateRecord,
} from "../../../../src/core/cib/applied-file/record.js";
import { EMPTY_CONFIGURATION } from "../../../../src/core/cib/configuration.js";
import { diffConfigurations } from "../../../../src/core/cib/editing/diff.js";
import { differingObjects } from "../../../../src/core/cib/objects.js";
import type { Revision } from "../../../../src/core/cib/revisions/revision.js";
import { parseCrmText } from "../../../../src/formats/crm/parser.js";

/** Statements are separated by semicolons. `@ID` begins a primitive, and `!ID` a fence device. */
function file(text: string) {
  const expanded = text
    .replaceAll("; ", "\n")
    .replace(/@(\w+)/g, "primitive $1 ocf:quorate:Dummy")
    .replace(/!(\w+)/g, "primitive $1 stonith:fence_sim");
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
  "fence devices keep their place": ["@a", "!p; @a; !q", "@a; !p; !q", "!p; @a; !q"],
  "unless the file reorders them": ["@a", "!p; @a; !q", "@a; !q; !p", "@a; !q; !p"],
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
    const after = (text: string) => ({ name: "/a", own: updateRecord("/a", undefined, file(text), 0), others: [] });
    const merged = mergeFile(file(cluster).configuration, after(previous), file(next));
    assert.deepEqual(diffConfigurations(file(expected).configuration, merged), []);
    assert.deepEqual(mergeFile(merged, after(next), file(next)), merged);
  });
}

test("the record tells older files from newer ones, and holds no value", () => {
  const first = file("@a params password=hunter1");
  const second = file("@a params password=hunter2");
  const applied = updateRecord("/a", updateRecord("/a", undefined, first, 10), second, 20);
  assert.equal(ageOfFile(applied, second, 30), "same");
  assert.equal(ageOfFile(applied, first, 30), "older");
  assert.equal(ageOfFile(applied, file("@b"), 15), "older");
  assert.equal(ageOfFile(applied, file("@b"), 30), "newer");
  assert.equal(ageOfFile(undefined, first, 30), "unknown");
  assert.doesNotMatch(JSON.stringify(applied), /hunter/);
});

type Content = Pick<Revision, "applied" | "configuration">;
type Step = readonly [source: FileSource, text: string, merge?: typeof mergeFile];

function applyStep(before: Content, [source, text, merge = mergeFile]: Step): Content {
  const identity = identifyFile(before.applied, source, file(text));
  return {
    configuration: merge(before.configuration, identity, file(text)),
    applied: recordFile(before, identity, file(text), 0),
  };
}

const ONE = { name: "/one/web.crm" };
const TWO = { name: "/two/web.crm" };
const NODE = { name: NODE_FILE };
const PIPE = { name: undefined };
const RENAMED = { ...TWO, vacatedNames: [ONE.name] };
const PIPED_NODE_FILE = { ...PIPE, resemblesNodeFile: true };

/** The expected configuration, and the files that are applied in turn. */
const SEQUENCES: Record<string, readonly [string, ...Step[]]> = {
  "each file deletes only its own": ["@a; @c", [ONE, "@a; @b"], [TWO, "@c"], [ONE, "@a"]],
  "the options of another file stay": [
    "@a params x=1",
    [ONE, "@a params x=1"],
    [TWO, "@a params x=1 y=2"],
    [TWO, "@a"],
  ],
  "a moved resource stays": ["@a; @b", [ONE, "@a; @b"], [TWO, "@b"], [ONE, "@a"]],
  "it goes with its last file": ["@a; @c", [ONE, "@a; @b"], [TWO, "@b"], [ONE, "@a"], [TWO, "@c"]],
  "two pipes are not one file": ["@a; @b", [PIPE, "@a"], [PIPE, "@b"]],
  "a copy is another file": ["@a; @b", [ONE, "@a"], [TWO, "@a"], [TWO, "@b"]],
  "a renamed file is the same": ["@b", [ONE, "@a"], [RENAMED, "@a"], [TWO, "@b"]],
  "a file that is only on another node is not renamed": ["@a; @b", [ONE, "@a"], [RENAMED, "@b"]],
  "quorate.yaml replaces its draft": ["@a", [NODE, "@a"], [ONE, "@a; @b"], [NODE, "@a; @b"], [NODE, "@a"]],
  "quorate.yaml is recognized in a pipe": ["@a", [NODE, "@a; @b"], [PIPED_NODE_FILE, "@a"]],
  "its list of nodes is not enough": ["@a; @b", [NODE, "@a"], [PIPED_NODE_FILE, "@b"]],
  "--prune spares other files": [
    "@a params x=1; @c",
    [ONE, "@a"],
    [PIPE, "@a params x=1; @b"],
    [TWO, "@c", pruneToFile],
  ],
};

for (const [name, [expected, ...steps]] of Object.entries(SEQUENCES)) {
  test(`ownership: ${name}`, () => {
    const { configuration } = steps.reduce(applyStep, { configuration: EMPTY_CONFIGURATION });
    assert.deepEqual(differingObjects(file(expected).configuration, configuration), []);
  });
}

test("unchanged files that are applied in turn need no revision", () => {
  const both = applyStep(applyStep({ configuration: EMPTY_CONFIGURATION }, [ONE, "@a"]), [TWO, "@b"]);
  assert.equal(applyStep(both, [ONE, "@a"]).applied, both.applied);
});
