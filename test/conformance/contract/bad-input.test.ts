// Tags: nightly
/**
 * Mutates the commands of the contract scenarios by adding or dropping an argument, misspelling a name, or inserting
 * hostile text. A command that fails must print a short error, suggest the correct name, and change nothing.
 * `TEST_SEED=N` selects other lines.
 */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { cp } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { stripVTControlCharacters } from "node:util";
import { ExitCode } from "../../../src/cli/common/exit-codes.js";
import { LEVELS } from "../../../src/cli/crm/command-line/command-table.js";
import { CommandRunner } from "../../cli/support/command-runner.js";
import type { ToolResult } from "../../cli/support/run-tool.js";
import { SimulatedCluster } from "../../cli/support/simulated-cluster.js";
import { CLUSTER, readScenario, SCENARIO_DIRECTORY, SCENARIOS, splitWords } from "./scenario-files.js";

const SEED = Number(process.env.TEST_SEED ?? 1);
const HOSTILE = [
  "$(touch harmed)",
  "';touch harmed;'",
  "|touch harmed",
  "l\u0007b1",
  "\u001b[31mred",
  "a\nb",
  "%s%n",
  "",
  "-",
  "--",
  "--frce",
  "__proto__",
  "x".repeat(1 << 20),
];
/**
 * Commands that act on the real machine rather than the simulated cluster. Dropping an argument could make them run.
 */
const LOCAL_COMMANDS = /^crm (-\w+ )*cluster (start|stop|restart|enable|disable|init|join|crash_test|run)/;
/** Commands that accept arbitrary text. */
const FREE_TEXT = /^crm (options|cluster run)/;
const NAMES = [
  "lb1",
  "lb2",
  "lb3",
  ...[...CLUSTER.matchAll(/^(?:primitive|group|clone|ms) (\S+)/gm)].map(([, id = ""]) => id),
];
const MAX_OUTPUT_LENGTH = 4000;

interface BadLine {
  readonly words: readonly string[];
  /** The name that the error must suggest. */
  readonly nearest?: string;
}

/** Returns undefined if the mutation does not apply to the line. */
type Mutation = (words: readonly string[], from: number, variant: number) => BadLine | undefined;

const MUTATIONS: readonly Mutation[] = [
  (words) => ({ words: [...words, "surplus"] }),
  (words, from) =>
    words.length > from && !LOCAL_COMMANDS.test(words.join(" ")) ? { words: words.slice(0, -1) } : undefined,
  (words, from) => {
    const at = words.findIndex((word, index) => index >= from && NAMES.includes(word));
    const nearest = words[at];
    return nearest === undefined ? undefined : { words: words.with(at, `${nearest}x`), nearest };
  },
  (words, from, variant) => {
    if (words.length <= from || FREE_TEXT.test(words.join(" "))) return undefined;
    const at = from + (variant % (words.length - from));
    return { words: words.with(at, HOSTILE[variant % HOSTILE.length] ?? "") };
  },
];

/** Applies one mutation each to a third of the scenario's lines. */
function badLines(scenario: string): readonly BadLine[] {
  return readScenario(scenario).flatMap(({ text, exitCode }, index) => {
    const words = splitWords(text);
    if (exitCode === null || (index + SEED) % 3 !== 0 || words[0]?.includes("=")) return [];
    const variant = Math.floor((index + SEED) / 3);
    // Mutate only the arguments, not the tool name or crm's level and command.
    const from = words[0] === "crm" ? words.findIndex((word, at) => at > 0 && !word.startsWith("-")) + 2 : 1;
    const line = MUTATIONS[variant % MUTATIONS.length]?.(words, from, Math.floor(variant / MUTATIONS.length));
    return line && !opensShell(line.words) ? [{ ...line, words: withOneShot(line.words) }] : [];
  });
}

function opensShell(words: readonly string[]): boolean {
  return words[0] === "crm" && Object.hasOwn(LEVELS, words.at(-1) ?? "");
}

/** Adds -1 to crm_mon, which would otherwise run forever. */
function withOneShot(words: readonly string[]): readonly string[] {
  return words[0] === "crm_mon" ? [...words, "-1"] : words;
}

/** Lists the ways in which a failed command misbehaved. */
function findProblems(
  { stdout, stderr, exitCode }: ToolResult,
  nearest: string | undefined,
  hasChanged: boolean,
): string[] {
  if (exitCode === ExitCode.ok) return [];
  const output = stderr + stdout;
  const repeatsName = nearest !== undefined && output.includes(`${nearest}x`);
  return [
    ...(exitCode === null ? ["does not exit"] : []),
    ...(exitCode === ExitCode.internal ? ["fails with an internal error"] : []),
    ...(output.trim() === "" ? ["prints no error"] : []),
    ...(output.length > MAX_OUTPUT_LENGTH ? [`prints ${output.length} characters`] : []),
    ...(stripVTControlCharacters(output) === output && !output.includes("\u0007") ? [] : ["echoes control characters"]),
    ...(!repeatsName || new RegExp(`${nearest}(?!x)`).test(output) ? [] : [`does not suggest ${nearest}`]),
    ...(hasChanged ? ["has changed the configuration"] : []),
  ];
}

for (const scenario of SCENARIOS) {
  test(`invalid commands are rejected cleanly: ${scenario}`, async () => {
    const cluster = await SimulatedCluster.open(CLUSTER);
    let runner = await CommandRunner.start(cluster.socket);
    const failures: object[] = [];
    try {
      await cp(SCENARIO_DIRECTORY, runner.folder, { recursive: true });
      for (const { words, nearest } of badLines(scenario)) {
        const [tool = "", ...argv] = words;
        const before = cluster.state.revision;
        const result = await runner.run(tool, argv);
        if (result.exitCode === null) runner = await CommandRunner.start(cluster.socket, runner.folder);
        const found = findProblems(result, nearest, cluster.state.revision !== before);
        if (found.length > 0) failures.push({ words, found, ...result });
        cluster.settle();
      }
      assert.deepEqual(failures, []);
      assert.ok(!existsSync(join(runner.folder, "harmed")), "an argument was interpreted by a shell");
    } finally {
      await runner.close();
      await cluster.close();
    }
  });
}
