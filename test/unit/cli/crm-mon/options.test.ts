// Tags: computation
import assert from "node:assert/strict";
import { test } from "node:test";
import { formatHelp } from "../../../../src/cli/common/command-line.js";
import { CRM_MON_PROGRAM, readMonOptions } from "../../../../src/cli/crm-mon/options.js";

function parseMonLine(line: string) {
  return readMonOptions(line.split(" ").filter(Boolean), true);
}

test("the options select the mode and the interval", () => {
  assert.equal(parseMonLine("").action, "live");
  assert.equal(readMonOptions([], false).action, "follow");
  assert.equal(parseMonLine("--output-as text").action, "follow");
  assert.equal(parseMonLine("-1").action, "once");
  assert.equal(parseMonLine("--output-as=xml").action, "once");
  assert.equal(parseMonLine("--output-as=html").action, "once");
  assert.equal(parseMonLine("--output-as=html --output-to=/srv/status.html").action, "follow");
  assert.equal(parseMonLine("--output-to=status.txt").action, "follow");
  assert.equal(parseMonLine("-s").action, "once");
  assert.equal(parseMonLine("-$").action, "version");
  assert.equal(parseMonLine("--help").action, "help");
  assert.equal(parseMonLine("-i 2").intervalMs, 2000);
  assert.equal(parseMonLine("").intervalMs, 5000);
});

test("deprecated options are equivalent to their replacements", () => {
  const pairs: readonly (readonly [string, string])[] = [
    ["-h status.html", "--output-as=html --output-to=status.html"],
    ["-N", "--output-as=text"],
  ];
  for (const [older, newer] of pairs) assert.deepEqual(parseMonLine(older), parseMonLine(newer), older);
  assert.deepEqual(parseMonLine("-X"), { ...parseMonLine("--output-as=xml"), form: "legacy-xml" });
  assert.match(formatHelp(CRM_MON_PROGRAM), /--as-xml/);
});

test("fencing levels and bans", () => {
  assert.equal(parseMonLine("-m").display.fencingLevel, 2);
  assert.equal(parseMonLine("--fence-history").display.fencingLevel, 2);
  assert.equal(parseMonLine("--fence-history=3").display.fencingLevel, 3);
  assert.equal(parseMonLine("--fence-history=0").display.sections.has("fencing-failed"), false);
  assert.equal(parseMonLine("-L").display.sections.has("bans"), true);
  assert.equal(parseMonLine("--neg-locations=cli-").display.banPrefix, "cli-");
});

test("sections are read from left to right", () => {
  const shown = (line: string) => [...parseMonLine(line).display.sections].sort().join(" ");
  assert.equal(shown("-I none -I nodes,dc"), "dc nodes");
  assert.equal(shown("--include=none --include=summary --exclude=times"), "counts dc maint-mode stack");
  assert.equal(shown("-U all -I bans:cli-"), "bans");
  assert.equal(parseMonLine("-U all -I bans:cli-").display.banPrefix, "cli-");
});

test("invalid and unsupported options are refused", () => {
  const lines: readonly (readonly [string, RegExp])[] = [
    ["-m3", /give the level as --fence-history=3/],
    ["-1m3", /give the level as --fence-history=3/],
    ["--fence-history=4", /unknown fencing level '4'/],
    ["-w", /--web-cgi is not supported.*--output-to=FILE/],
    ["--output-as=html --html-cgi", /--html-cgi is not supported.*--output-to=FILE/],
    ["-d", /add --output-to FILE or --external-agent FILE/],
    ["-e bob", /require --external-agent FILE/],
    ["--html-title Web", /require --output-as=html/],
    ["--output-as jsn", /unknown output format 'jsn'/],
    ["-i 0", /invalid interval '0'/],
    ["-i soon", /invalid interval 'soon'/],
    ["-I nods", /unknown section 'nods' \(did you mean "nodes"\?\)/],
    ["-I list", /the sections are: all, attributes, backends, bans/],
    ["surplus", /unexpected argument 'surplus'/],
    ["--inactiv", /unknown option '--inactiv' \(Did you mean --inactive\?\)/],
  ];
  for (const [line, refusal] of lines) assert.throws(() => parseMonLine(line), refusal, line);
});
