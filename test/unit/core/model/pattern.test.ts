import assert from "node:assert/strict";
import { test } from "node:test";
import { parseXPath, selects } from "../../../../src/core/cib/acl/xpath.js";
import { compilePattern, patternError } from "../../../../src/core/model/pattern.js";

test("POSIX character classes and capture groups are supported", () => {
  const match = compilePattern("^([[:alpha:]]+)-([[:digit:]]{1,63})(x)?")?.exec("web-12.a");
  assert.deepEqual([...(match ?? [])], ["web-12", "web", "12", undefined]);
});

test("patterns that cause catastrophic backtracking finish quickly", () => {
  for (const source of ["^(a+)+$", "^(a|aa)*b", `${".*".repeat(30)}b`])
    assert.equal(compilePattern(source)?.test(`${"a".repeat(250)}!`), false);
});

test("an XPath with many descendant steps finishes quickly", () => {
  const chain = Array.from({ length: 80 }, () => ({ tag: "rule", attributes: {}, children: [] }));
  assert.equal(selects(parseXPath(`/cib${"//*".repeat(40)}`) ?? [], chain), false);
  assert.equal(selects(parseXPath(`/rule${"//*".repeat(40)}`) ?? [], chain), true);
});

test("invalid and oversized patterns are refused with a reason", () => {
  for (const source of ["(", "[a", "(a)\\1", "(?!a)"]) assert.ok(patternError(source), source);
  for (const source of ["a".repeat(2001), "(.?.?){1000}", "(abc[(]){1000}", "((abc){30}){1,30}"])
    assert.match(patternError(source) ?? "", /longer than 2000/, source);
});
