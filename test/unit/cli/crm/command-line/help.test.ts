/** Every level and command has help, and every example is a valid command. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { LEVELS } from "../../../../../src/cli/crm/command-line/command-table.js";
import { EXAMPLES } from "../../../../../src/cli/crm/command-line/examples.js";
import { formatHelp } from "../../../../../src/cli/crm/command-line/help.js";
import { loadCommand, SUPPORTED_LEVELS } from "../../../../../src/cli/crm/command-line/levels.js";
import { findTarget, parseCommandLine } from "../../../../../src/cli/crm/command-line/parser.js";

test("every level and command has help or is reported as unsupported", async () => {
  for (const [level, words] of Object.entries(LEVELS)) {
    for (const name of ["", ...Object.keys(words)]) {
      const [first = ""] = await formatHelp([level, name].filter(Boolean));
      assert.match(
        first,
        name === "" ? /^ {2}\w|is not supported/ : /^Usage: crm|is not supported/,
        `${level} ${name}`,
      );
    }
  }
  const overview = (await formatHelp([])).join("\n");
  for (const level of Object.keys(SUPPORTED_LEVELS)) assert.match(overview, new RegExp(`^ {2}${level} +\\w`, "m"));
});

test("the help teaches one command of each group of twins", async () => {
  const top = (await formatHelp([])).join("\n");
  assert.doesNotMatch(top, /^ {2}explain/m);
  assert.match(top, /For compatibility: explain \(use `crm why`\)/);
  assert.doesNotMatch((await formatHelp(["configure"])).join("\n"), /^ {2}(plan|simulate|ptest) \[/m);
});

test("help for an unsupported command suggests an alternative", async () => {
  for (const words of [
    ["cluster", "geo_init"],
    ["script", "run"],
    ["configure", "rsctest"],
    ["corosync", "push"],
  ]) {
    assert.match((await formatHelp(words)).join(), /^`crm [\w ]+` is not supported: \w/);
  }
});

test("each example parses as the command that it illustrates", async () => {
  for (const [command, lines] of Object.entries(EXAMPLES)) {
    for (const line of lines) {
      const target = findTarget(line.split(" ").slice(1));
      assert.ok(target.kind === "command", line);
      assert.equal([target.level, target.name].filter(Boolean).join(" "), command);
      const parsed = parseCommandLine(command, await loadCommand(target.level, target.name), target.rest);
      assert.equal(parsed.help, false);
    }
  }
});
