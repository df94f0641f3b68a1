import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import {
  allowsRerun,
  filesOfShard,
  listTestFiles,
  parseTestFile,
  sharesProcess,
  suiteFiles,
} from "../../runner/suites.js";

const FILES = [
  { folder: "unit/core", line: "", suite: "fast", kind: "computation", rerun: false },
  { folder: "unit/daemon", line: "// Tags: full", suite: "full", kind: "unit", rerun: false },
  { folder: "unit/daemon", line: "// Tags: timed", suite: "fast", kind: "timed", rerun: false },
  { folder: "cli", line: "", suite: "fast", kind: "unit", rerun: false },
  { folder: "integration/sim", line: "", suite: "full", kind: "computation", rerun: false },
  { folder: "integration/sim", line: "// Tags: timed", suite: "full", kind: "timed", rerun: false },
  { folder: "integration/daemon", line: "", suite: "full", kind: "integration", rerun: true },
  { folder: "integration/daemon", line: "// Tags: safety", suite: "full", kind: "integration", rerun: false },
  { folder: "integration/status", line: "// Tags: unit", suite: "full", kind: "unit", rerun: false },
  { folder: "lab/fencing", line: "// Tags: fast", suite: "fast", kind: "lab", rerun: true },
  { folder: "lab/fencing", line: "// Tags: nightly, timed", suite: "nightly", kind: "timed", rerun: true },
  { folder: "vm", line: "", suite: "vm", kind: "timed", rerun: false },
];

test("the folder and the first line decide how a file runs", () => {
  for (const { folder, line, ...expected } of FILES) {
    const file = parseTestFile(`test/${folder}/a.test.ts`, `${line}\n`);
    assert.deepEqual({ suite: file.suite, kind: file.kind, rerun: allowsRerun(file) }, expected, `${folder} ${line}`);
  }
});

test("wrong tags and unknown folders are refused", () => {
  const parse = (text: string) => () => parseTestFile("test/lab/a.test.ts", text);
  assert.throws(parse("// Tags: timed, nigthly"), /a.test.ts:1:17: unknown tag "nigthly"/);
  assert.throws(parse("// Tags: fast, full"), /fast and full conflict/);
  assert.throws(parse("/** A test. */\n// Tags: fast"), /a.test.ts:2:1: .* first line/);
  for (const line of ["//tag: fast", " // Tags: fast", "// Tags fast", " * Tags: fast"])
    assert.throws(parse(line), /a.test.ts:1:1: /);
  assert.throws(() => parseTestFile("test/other/a.test.ts", ""), /belongs to no suite/);
});

test("the nightly suite runs every file that draws a sample", () => {
  const nightly = suiteFiles("nightly").map(({ path }) => path);
  for (const { path } of listTestFiles()) {
    const drawsSample = /^import .*\/runner\/sample\.js";$/m.test(readFileSync(path, "utf8"));
    if (drawsSample) assert.ok(nightly.includes(path), `${path} needs the tag "sampled"`);
  }
});

test("files that share a process use only the mocks of a test's context, which end with it", () => {
  for (const { path } of listTestFiles().filter(sharesProcess))
    assert.doesNotMatch(
      readFileSync(path, "utf8"),
      /^import .*\bmock\b.*"node:test"/m,
      `${path} needs the tag "isolated"`,
    );
});

test("the shards together run each file once", () => {
  const files = suiteFiles("full");
  const shards = [1, 2, 3].map((index) => filesOfShard(files, { index, count: 3 }));
  assert.deepEqual(
    shards
      .flat()
      .map(({ path }) => path)
      .sort(),
    files.map(({ path }) => path).sort(),
  );
  for (const shard of shards) assert.ok(shard.length >= Math.floor(files.length / 3));
});
