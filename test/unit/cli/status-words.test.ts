import assert from "node:assert/strict";
import { test } from "node:test";
import { formatHelp } from "../../../src/cli/common/command-line.js";
import { parseStatusArguments } from "../../../src/cli/crm/status.js";
import { CRM_MON_PROGRAM, readMonOptions } from "../../../src/cli/crm-mon/options.js";
import type { DisplayOptions } from "../../../src/status/display-options.js";

/** Comparable, in a readable order. */
function plain(options: DisplayOptions): object {
  return { ...options, sections: [...options.sections].sort() };
}

function mon(line: string) {
  return readMonOptions(line.split(" ").filter(Boolean), true);
}

test("words of `crm status` mean options of `crm_mon -1`", () => {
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
    assert.deepEqual(plain(read.display), plain(mon(`-1 ${options}`).display), words);
    assert.equal(read.form, "text");
  }
  for (const form of ["simple", "html", "xml"]) assert.equal(parseStatusArguments([form]).form, form);
});

test("unknown words of `crm status`", () => {
  assert.throws(() => parseStatusArguments(["bynod3"]), /unknown argument 'bynod3', nearest: bynode/);
  assert.throws(() => parseStatusArguments(["tickets"]), /`crm status tickets` is not supported yet/);
});

test("what crm_mon does", () => {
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

test("older options mean newer ones", () => {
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

test("what crm_mon refuses", () => {
  const lines: readonly (readonly [string, RegExp])[] = [
    ["-m3", /give the level as --fence-history=3/],
    ["-1m3", /give the level as --fence-history=3/],
    ["--fence-history=4", /unknown fencing level '4'/],
    ["-c", /--tickets is not supported/],
    ["-w", /--web-cgi is not supported.*--output-to=FILE/],
    ["--output-as=html --html-cgi", /--html-cgi is not supported.*--output-to=FILE/],
    ["-d", /add --output-to FILE or --external-agent FILE/],
    ["-e bob", /are for --external-agent FILE/],
    ["--html-title Web", /are for --output-as=html/],
    ["--output-as jsn", /unknown output form 'jsn'/],
    ["-i 0", /'0' is no interval/],
    ["-i soon", /'soon' is no interval/],
    ["-I nods", /unknown section 'nods', nearest: nodes/],
    ["-I list", /the sections are: all, attributes, backends, bans/],
    ["-U tickets", /the section tickets is not supported yet/],
    ["surplus", /unexpected argument 'surplus'/],
    ["--inactiv", /unknown option '--inactiv' \(Did you mean --inactive\?\)/],
  ];
  for (const [line, refusal] of lines) assert.throws(() => mon(line), refusal, line);
});
