import assert from "node:assert/strict";
import { test } from "node:test";
import {
  formatHelp,
  type ProgramSpec,
  parseOptions,
  refuseUnsupportedOptions,
} from "../../../../src/cli/common/command-line.js";

const PROGRAM: ProgramSpec = {
  name: "tool",
  usage: "[options]",
  description: "A tool.",
  options: {
    Options: [
      ["-q, --quiet", "Print less.", ["-Q"]],
      ["-n, --no-children", "Omit children."],
      ["-v, --update <value>", "Set the value.", ["--attr-value"]],
      ["-p, --promotion [rsc]", "Use the promotion score."],
    ],
  },
  unsupported: [["--xpath <expression>", "use xmllint"]],
};

function parse(line: string) {
  return parseOptions(PROGRAM, line.split(" "));
}

test("options are recorded in order under their long names, whatever their spelling", () => {
  for (const [line, expected] of [
    ["-Qnv10", "quiet= no-children= update=10"],
    ["-v -INFINITY", "update=-INFINITY"],
    ["--attr-value=a=b", "update=a=b"],
    ["-p -q", "promotion= quiet="],
    ["-q -p db", "quiet= promotion=db"],
  ] as const) {
    assert.equal(
      parse(line)
        .entries.map((entry) => entry.join("="))
        .join(" "),
      expected,
    );
  }
});

test("a malformed command line is a usage error", () => {
  for (const line of ["-v", "--bogus", "--quiet=yes", "stray", "-v 1 -v 2"])
    assert.throws(() => parse(line), { exitCode: 64 }, line);
});

test("an unsupported option is refused with its alternative", () => {
  assert.throws(() => refuseUnsupportedOptions(PROGRAM, parse("--xpath /cib")), {
    exitCode: 3,
    message: /use xmllint/,
  });
});

test("the help text lists aliases and unsupported options", () => {
  assert.match(formatHelp(PROGRAM), /--quiet +Print less\. \(Also: -Q\).*Not supported:\n +--xpath/s);
});
