import assert from "node:assert/strict";
import { test } from "node:test";
import { findWrongLine } from "../../../../lab/manual/samples.js";

const OUTPUT = `web: healthy (3 of 3 nodes online)

lb   192.0.2.100  up, not probed  lb1
2027-01-01 14:25:03 revision 7.3: down for 1.2 s
`;

const check = (text: string, anyNode = false) => findWrongLine({ text, anyNode }, OUTPUT);

test("a sample may omit and wrap lines, and have other times and revisions", () => {
  assert.equal(
    check("web: healthy\n  (3 of 3 nodes online)\n2026-05-06 07:08:09 revision 1.12: down for 950 ms"),
    undefined,
  );
  assert.equal(check("lb 192.0.2.100 ... lb1"), undefined);
  assert.equal(check("lb 192.0.2.100 ... lb2", true), undefined);
});

test("other counts, addresses and nodes are wrong, and so is a part of a line", () => {
  const lines = ["web: healthy (2 of 3 nodes online)", "lb 192.0.2.101 ...", "lb ... lb2", "lb 192.0.2.100 up"];
  for (const line of lines) assert.equal(check(line), line);
});

test("the lines must come in the order of the output", () => {
  assert.equal(check("lb ...\nweb: ..."), "web: ...");
});
