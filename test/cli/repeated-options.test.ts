// Tags: full
/** Gives every option of every program twice. The option must keep both values, or the command must be refused. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { launchers } from "../../scripts/reference/launchers.js";
import { parseOptions } from "../../src/cli/common/command-line.js";
import { loadLevel, SUPPORTED_LEVELS } from "../../src/cli/crm/command-line/levels.js";
import { parseCommandLine } from "../../src/cli/crm/command-line/parser.js";
import { CommandRunner } from "./support/command-runner.js";
import { runTool } from "./support/run-tool.js";

const REFUSAL = /is given twice with different values/;
const NO_DAEMON = "/nonexistent/quorate.sock";
/** Aliases of `crm` commands, whose options the first test covers. */
const ALIASES = ["crm", "quorate", "crm_report", "cibsecret"];
/** These are started as processes of their own, because they change the state of the process. */
const SERVERS = ["quorated", "quorate-witness", "quorate-web"];

let runner: CommandRunner;
before(async () => {
  runner = await CommandRunner.start(NO_DAEMON);
});
after(() => runner.close());

/** The options that take a value, from a help text. */
function optionsWithValues(help: string) {
  return Array.from(help.matchAll(/^ {2}(?:-., )?(--[\w-]+) ([<[].*)/gm), ([, name = "", rest = ""]) => ({
    name,
    isRepeatable: /^\S+\.\.\./.test(rest) || name === "--opt",
  }));
}

test("every option of every crm command keeps both values or is refused", async () => {
  let count = 0;
  for (const level of [undefined, ...Object.keys(SUPPORTED_LEVELS)]) {
    for (const [name, command] of Object.entries(await loadLevel(level))) {
      const operands = command.arguments?.match(/<[^>]*>/g) ?? [];
      for (const { flags } of [...(command.options ?? []), { flags: "--comment <text>" }]) {
        const option = /(--[\w-]+) [<[]/.exec(flags)?.[1];
        if (!option) continue;
        const parse = () => parseCommandLine(name, command, [...operands, `${option}=first`, `${option}=second`]);
        if (flags.includes("...")) assert.match(JSON.stringify(parse().commandOptions), /\["first","second"\]/, flags);
        else assert.throws(parse, REFUSAL, `${level} ${name} ${flags}`);
        count++;
      }
    }
  }
  assert.ok(count > 200);
});

test("every option of every other program is declared repeatable or is refused", async () => {
  const programs = [...launchers().keys()];
  let count = 0;
  for (const program of programs.filter((each) => each === "crm" || !ALIASES.includes(each))) {
    const run = (...argv: string[]) =>
      SERVERS.includes(program) ? runTool(program, argv, NO_DAEMON) : runner.run(program, argv);
    for (const { name, isRepeatable } of optionsWithValues((await run("--help")).stdout)) {
      const { exitCode, stderr } = await run(
        `${name}=first=1`,
        `${name}=second=2`,
        ...(isRepeatable ? ["--help"] : []),
      );
      if (isRepeatable) assert.doesNotMatch(stderr, REFUSAL, `${program} ${name}`);
      else assert.deepEqual([exitCode, REFUSAL.test(stderr)], [64, true], `${program} ${name}: ${stderr}`);
      count++;
    }
  }
  assert.ok(count > 150);
});

test("aliases count as one option, a value may be repeated, and a name gets one value", () => {
  const options = { Options: [["-N, --node <node>", "", ["-U"]] as const, ["--set <name=value...>", ""] as const] };
  const parse = (line: string) => parseOptions({ name: "x", usage: "", description: "", options }, line.split(" "));
  assert.throws(() => parse("-N a -U b"), /--node is given twice/);
  assert.equal(parse("-N a -U a").get("node"), "a");
  assert.deepEqual(parse("--set a=1 --set b=2").all("set"), ["a=1", "b=2"]);
  assert.throws(() => parse("--set a=1 --set a=2"), /--set a is given twice/);
});

test("crm refuses different values before the level and after the command", async () => {
  const { stderr } = await runner.run("crm", ["--comment", "a", "node", "standby", "--comment", "b"]);
  assert.match(stderr, REFUSAL);
});
