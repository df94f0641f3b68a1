import assert from "node:assert/strict";
import { test } from "node:test";
import { formatHelp } from "../../../../src/cli/common/command-line.js";
import { CRM_MON_PROGRAM, readMonOptions } from "../../../../src/cli/crm-mon/options.js";

function mon(line: string) {
  return readMonOptions(line.split(" ").filter(Boolean), true);
}

test("the options select the mode and the interval", () => {
  assert.equal(mon("").action, "live");
  assert.equal(readMonOptions([], false).action, "follow");
  assert.equal(mon("--output-as text").action, "follow");
  assert.equal(mon("-1").action, "once");
  assert.equal(mon("--output-as=xml").action, "once");
  assert.equal(mon("--output-as=html").action, "once");
  assert.equal(mon("--output-as=html --output-to=/srv/status.html").action, "follow");
  assert.equal(mon("--output-to=status.txt").action, "follow");
  assert.equal(mon("-s").action, "once");
  assert.equal(mon("-$").action, "version");
  assert.equal(mon("--help").action, "help");
  assert.equal(mon("-i 2").intervalMs, 2000);
  assert.equal(mon("").intervalMs, 5000);
});

test("deprecated options are equivalent to their replacements", () => {
  const pairs: readonly (readonly [string, string])[] = [
    ["-h status.html", "--output-as=html --output-to=status.html"],
    ["-X", "--output-as=xml"],
    ["-N", "--output-as=text"],
  ];
  for (const [older, newer] of pairs) assert.deepEqual(mon(older), mon(newer), older);
  assert.match(formatHelp(CRM_MON_PROGRAM), /--as-xml/);
});

test("fencing levels and bans", () => {
  assert.equal(mon("-m").display.fencingLevel, 2);
  assert.equal(mon("--fence-history").display.fencingLevel, 2);
  assert.equal(mon("--fence-history=3").display.fencingLevel, 3);
  assert.equal(mon("--fence-history=0").display.sections.has("fencing-failed"), false);
  assert.equal(mon("-L").display.sections.has("bans"), true);
  assert.equal(mon("--neg-locations=cli-").display.banPrefix, "cli-");
});

test("sections are read from left to right", () => {
  const shown = (line: string) => [...mon(line).display.sections].sort().join(" ");
  assert.equal(shown("-I none -I nodes,dc"), "dc nodes");
  assert.equal(shown("--include=none --include=summary --exclude=times"), "counts dc maint-mode stack");
  assert.equal(shown("-U all -I bans:cli-"), "bans");
  assert.equal(mon("-U all -I bans:cli-").display.banPrefix, "cli-");
});

test("invalid and unsupported options are refused", () => {
  const lines: readonly (readonly [string, RegExp])[] = [
    ["-m3", /give the level as --fence-history=3/],
    ["-1m3", /give the level as --fence-history=3/],
    ["--fence-history=4", /unknown fencing level '4'/],
    ["-c", /--tickets is not supported/],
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
    ["-U tickets", /the section tickets is not supported/],
    ["surplus", /unexpected argument 'surplus'/],
    ["--inactiv", /unknown option '--inactiv' \(Did you mean --inactive\?\)/],
  ];
  for (const [line, refusal] of lines) assert.throws(() => mon(line), refusal, line);
});
