import assert from "node:assert/strict";
import { test } from "node:test";
import { parseStatusArguments } from "../../../../src/cli/crm/status.js";
import { readMonOptions } from "../../../../src/cli/crm-mon/options.js";
import type { DisplayOptions } from "../../../../src/status/display-options.js";

/** Sorts the sections, so that options can be compared. Only `crm status` has the protection by default. */
function normalizeOptions(options: DisplayOptions): object {
  return { ...options, sections: [...options.sections].filter((name) => name !== "protection").sort() };
}

function parseMonLine(line: string) {
  return readMonOptions(line.split(" ").filter(Boolean), true);
}

test("the arguments of `crm status` are equivalent to options of `crm_mon -1`", () => {
  const pairs: readonly (readonly [string, string])[] = [
    ["", "-r"],
    ["bynode", "-n"],
    ["inactive", "-r"],
    ["ops", "-o"],
    ["timing", "-t"],
    ["failcounts", "-f"],
    ["noheaders", "-D"],
    ["detail", "-R"],
    ["brief", "-b"],
    ["verbose", "-V"],
    ["quiet", "-Q"],
    ["full", "-nrft"],
    ["bynode inact fail", "-n -r -f"],
  ];
  for (const [words, options] of pairs) {
    const read = parseStatusArguments(words.split(" ").filter(Boolean));
    assert.deepEqual(normalizeOptions(read.display), normalizeOptions(parseMonLine(`-1 ${options}`).display), words);
    assert.equal(read.form, "text");
  }
  for (const form of ["simple", "html", "xml"]) assert.equal(parseStatusArguments([form]).form, form);
});

test("`crm status` refuses unknown arguments", () => {
  assert.throws(() => parseStatusArguments(["bynod3"]), /unknown argument 'bynod3' \(did you mean "bynode"\?\)/);
});
