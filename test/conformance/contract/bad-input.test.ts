/**
 * Every command of the contract with something wrong in its line: a word too many or missing, a name misspelt, or words that mean harm. It
 * says what is wrong in few words, with the right name where there is one, and nothing has changed. `TEST_SEED=N` draws other lines.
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
/** Commands of this machine, and not of the simulated cluster: with a word less they would mean it. */
const LOCAL_COMMANDS = /^crm (-\w+ )*cluster (start|stop|restart|enable|disable|init|join|crash_test|run)/;
/** They take any text. */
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
  /** What a refusal must name. */
  readonly nearest?: string;
}

/** Undefined where that mistake cannot be made in this line. */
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

/** A third of the lines, with a mistake each. */
function badLines(story: string): readonly BadLine[] {
  return readScenario(story).flatMap(({ text, exitCode }, index) => {
    const words = splitWords(text);
    if (exitCode === null || (index + SEED) % 3 !== 0 || words[0]?.includes("=")) return [];
    const variant = Math.floor((index + SEED) / 3);
    // Behind the tool; of `crm` behind level and command.
    const from = words[0] === "crm" ? words.findIndex((word, at) => at > 0 && !word.startsWith("-")) + 2 : 1;
    const line = MUTATIONS[variant % MUTATIONS.length]?.(words, from, Math.floor(variant / MUTATIONS.length));
    return line && !opensShell(line.words) ? [{ ...line, words: withOneShot(line.words) }] : [];
  });
}

function opensShell(words: readonly string[]): boolean {
  return words[0] === "crm" && Object.hasOwn(LEVELS, words.at(-1) ?? "");
}

/** The live screen is no mistake. */
function withOneShot(words: readonly string[]): readonly string[] {
  return words[0] === "crm_mon" ? [...words, "-1"] : words;
}

/** What is not as it should be; empty: nothing. */
function findProblems(
  { stdout, stderr, exitCode }: ToolResult,
  nearest: string | undefined,
  hasChanged: boolean,
): string[] {
  if (exitCode === ExitCode.ok) return [];
  const output = stderr + stdout;
  const repeatsName = nearest !== undefined && output.includes(`${nearest}x`);
  return [
    ...(exitCode === null ? ["does not end"] : []),
    ...(exitCode === ExitCode.internal ? ["is a fault of the program"] : []),
    ...(output.trim() === "" ? ["does not say why"] : []),
    ...(output.length > MAX_OUTPUT_LENGTH ? [`says ${output.length} letters`] : []),
    ...(stripVTControlCharacters(output) === output && !output.includes("\u0007")
      ? []
      : ["repeats control characters"]),
    ...(!repeatsName || new RegExp(`${nearest}(?!x)`).test(output) ? [] : [`does not name ${nearest}`]),
    ...(hasChanged ? ["has changed the configuration"] : []),
  ];
}

for (const scenario of SCENARIOS) {
  test(`lines with mistakes: ${scenario}`, async () => {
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
      assert.ok(!existsSync(join(runner.folder, "harmed")), "a shell has read what was typed");
    } finally {
      await runner.close();
      await cluster.close();
    }
  });
}
