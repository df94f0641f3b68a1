// Tags: unit
/** Resolving a command line to a command and its options. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { CommandError } from "../../../../../src/cli/common/command-error.js";
import { LEVELS } from "../../../../../src/cli/crm/command-line/command-table.js";
import {
  effectiveOptions,
  findHelpTopic,
  findTarget,
  parseCommandLine,
  parseTopLevelArguments,
} from "../../../../../src/cli/crm/command-line/parser.js";
import { NODE } from "../../../../../src/cli/crm/node/commands.js";

function resolveLine(line: string, at?: string): string {
  try {
    const target = findTarget(parseTopLevelArguments(line.split(" ").filter(Boolean)).words, at);
    if (target.kind === "command")
      return [target.level, target.name, ...target.rest].filter((word) => word !== undefined).join(" ");
    const words = target.kind === "help" ? target.words : target.kind === "go" ? [target.level ?? ".."] : [];
    return [target.kind, ...words].join(" ");
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    return `${error.exitCode}: ${error.message}`;
  }
}

test("levels and commands can be abbreviated", () => {
  const lines: readonly (readonly [string, string])[] = [
    ["status", "status"],
    ["st", "status"],
    ["status bynode", "status bynode"],
    ["node standby lb1", "node standby lb1"],
    ["cf show", "configure show"],
    ["conf sh", "configure show"],
    ["rsc cleanup", "resource cleanup"],
    ["res mo vip lb2", "resource move vip lb2"],
    ["resource migrate vip", "resource move vip"],
    ["resource unmove vip", "resource clear vip"],
    ["node list", "node show"],
    ["-F node fence lb1", "node fence lb1"],
    ["-w -D plain node online", "node online"],
    ["help", "help"],
    ["help node", "help node"],
    ["node help fence", "help node fence"],
    ["node -h", "help node"],
    ["", "go .."],
    ["node", "go node"],
    ["quit", "leave"],
  ];
  for (const [line, command] of lines) assert.equal(resolveLine(line), command, line);
});

test("a level's own commands take precedence over top-level commands", () => {
  const lines: readonly (readonly [string, string])[] = [
    ["standby lb1", "node standby lb1"],
    ["stan lb1", "node standby lb1"],
    ["status", "status"],
    ["resource stop vip", "resource stop vip"],
    ["resource", "go resource"],
    ["up", "go .."],
    ["..", "go .."],
    ["end", "go .."],
    ["cd", "go .."],
    ["cd ..", "go .."],
    ["cd /", "go .."],
    ["cd .", "go node"],
    ["cd ../resource", "go resource"],
    ["cd conf", "go configure"],
    ["ls", "list"],
    ["help", "help node"],
    ["?", "help node"],
    ["help standby", "help node standby"],
    ["help status", "help status"],
    ["bye", "leave"],
    ["stnadby", "64: unknown command 'stnadby' of `crm node` (did you mean \"standby\"?)"],
  ];
  for (const [line, command] of lines) assert.equal(resolveLine(line, "node"), command, line);
  assert.equal(resolveLine("node lb1 attributes rack=r1", "configure"), "configure node lb1 attributes rack=r1");
});

test("invalid command lines are rejected with a suggestion", () => {
  const lines: readonly (readonly [string, RegExp])[] = [
    ["cd nod/xyz", /^64: unknown command 'xyz', known: /],
    ["ndoe standby", /^64: unknown command 'ndoe' \(did you mean "node"\?\)$/],
    ["standby lb1", /^64: unknown command 'standby': use `crm node standby`$/],
    ["rename web2", /^64: unknown command 'rename': use `crm configure rename` or `crm cluster rename`$/],
    ["node stnadby", /^64: unknown command 'stnadby' of `crm node` \(did you mean "standby"\?\)$/],
    ["node xyz", /^64: unknown command 'xyz' of `crm node`, known: standby online /],
    ["resource st vip", /^64: ambiguous command 'st' of `crm resource`: it could be status, start, stop$/],
    ["--frce node", /^64: unknown option '--frce' \(Did you mean --force\?\)$/],
    ["-D pink status", /^64: unknown display style 'pink': use plain, color or color-always$/],
    ["-D uppercase status", /^3: the display style uppercase is not supported: use plain, color, color-always$/],
    ["node standby l\u0007b1", /^64: control character at position 2 of "l\\u0007b1"$/],
  ];
  for (const [line, error] of lines) assert.match(resolveLine(line), error, line);
});

test("every command resolves by its name and by each alias", () => {
  for (const [level, words] of Object.entries(LEVELS)) {
    for (const [name, aliases] of Object.entries(words)) {
      for (const word of [name, ...aliases]) assert.equal(resolveLine(`${level} ${word}`), `${level} ${name}`);
    }
  }
});

test("common options are accepted before the level and after the command", () => {
  const fence = NODE.fence;
  assert.ok(fence);
  const line = parseCommandLine("crm node fence", fence, ["lb1", "--yes", "-w"]);
  assert.deepEqual(line.args, ["lb1"]);
  assert.equal(line.common.yes, true);
  assert.equal(line.common.wait, true);
  assert.equal(line.common.force, false);
  assert.equal(parseTopLevelArguments(["--force", "status"]).options.force, true);
});

test("missing and extra arguments are rejected", () => {
  const fence = NODE.fence;
  assert.ok(fence);
  assert.throws(() => parseCommandLine("crm node fence", fence, []), /missing required argument 'node'/);
  assert.throws(() => parseCommandLine("crm node fence", fence, ["a", "b"]), /too many arguments/);
});

test("colour depends on the terminal, -D and the output preference", () => {
  delete process.env.NO_COLOR;
  process.env.TERM = "xterm";
  const colour = (argv: readonly string[], isTty: boolean) =>
    effectiveOptions(parseTopLevelArguments([...argv, "status"]).options, isTty).colour;
  assert.equal(colour([], true), true);
  assert.equal(colour([], false), false);
  assert.equal(colour(["-D", "color-always"], false), true);
  assert.equal(colour(["-D", "plain"], true), false);
  assert.equal(colour(["-o", "output=plain"], true), false);
  assert.equal(colour(["-o", "output=plain", "-D", "color"], true), true);
});

test("-o overrides preferences and rejects invalid ones", () => {
  const { options } = parseTopLevelArguments(["-o", "wait=yes", "-o", "core.pager=cat", "status"]);
  assert.equal(effectiveOptions(options, false).wait, true);
  assert.equal(effectiveOptions(parseTopLevelArguments(["status"]).options, false).wait, false);
  assert.throws(
    () => parseTopLevelArguments(["-o", "wiat=yes"]),
    /unknown option in 'wiat=yes' \(did you mean "wait"\?\)/,
  );
  assert.throws(() => parseTopLevelArguments(["-o", "wait=perhaps"]), /wait must be true or false, not 'perhaps'/);
});

test("help topics", () => {
  assert.deepEqual(findHelpTopic([]), { kind: "everything" });
  assert.deepEqual(findHelpTopic(["nod"]), { kind: "level", level: "node" });
  assert.deepEqual(findHelpTopic(["node", "fen"]), { kind: "command", level: "node", name: "fence", rest: [] });
  assert.throws(() => findHelpTopic(["xyz"]), /unknown command 'xyz'/);
});

test("a list option takes several values at once, unless they could be the command's arguments", () => {
  const parse = (usage: string, line: string) => {
    const options = [{ flags: "--fail <node...>", summary: "" }];
    const command = { arguments: usage, summary: "", options, run: async () => 0 };
    const { args, commandOptions } = parseCommandLine("crm test", command, line.split(" "));
    return [commandOptions.fail, args];
  };
  assert.deepEqual(parse("", "--fail a b --force --fail c"), [["a", "b", "c"], []]);
  assert.deepEqual(parse("[file]", "--fail a b --fail c"), [["a", "c"], ["b"]]);
});
