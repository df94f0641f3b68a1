/** Parses the command line of the peers benchmark and plans its batches. */
import { InvalidArgumentError } from "commander";
import { createCommand, parsePositiveInteger } from "../../common/command-line.js";
import { CONTENDERS, type Contender, scenariosFor } from "./contenders.js";
import type { RunResult } from "./report.js";
import { SCENARIOS, type Scenario } from "./scenarios.js";

export interface PeersOptions {
  readonly letters: readonly string[];
  readonly contenders: readonly Contender[];
  readonly runs: number;
  readonly out: string | undefined;
}

/** One run of the selected scenarios on one contender. */
export interface Batch {
  readonly contender: Contender;
  readonly run: number;
  /** The scenarios that still have to run. */
  readonly pendingScenarios: readonly string[];
}

/** Returns the batches that have no results yet. Every contender completes one run before the next run begins. */
export function remainingBatches(
  { runs, contenders, letters }: Omit<PeersOptions, "out">,
  results: readonly RunResult[],
): readonly Batch[] {
  const batches = Array.from({ length: runs }, (_, index) => {
    return contenders.map((contender) => ({
      contender,
      run: index + 1,
      pendingScenarios: findPendingScenarios(contender, index + 1),
    }));
  }).flat();
  return batches.filter(({ pendingScenarios }) => pendingScenarios.length > 0);

  function findPendingScenarios(contender: Contender, run: number): readonly string[] {
    const previousResults = results.filter((each) => each.contender === contender.name && each.run === run);
    const isPending = (letter: string) => !previousResults.some(({ scenario }) => scenario === letter);
    return scenariosFor(contender, letters).flatMap(({ letter }) => (isPending(letter) ? letter : []));
  }
}

/** Throws CommanderError. */
export function parseOptions(args: readonly string[]): PeersOptions {
  const scenarios = SCENARIOS.map(({ letter, title }) => `  ${letter.padEnd(10)}${title}`).sort();
  const names = CONTENDERS.map(({ name }) => `  ${name}`);
  const { only, stacks, runs, out } = createCommand(
    "npm run bench -- peers",
    "Compare Quorate, Pacemaker and keepalived.",
  )
    .option("--only <letters>", "scenarios to run, such as A,C (default: all except I)", (text) =>
      select(text, SCENARIOS, ({ letter }) => letter),
    )
    .option("--stacks <names>", "stacks to run, such as quorate,keepalived-tuned (default: all)", (text) =>
      select(text, CONTENDERS, ({ name }) => name),
    )
    .option("--runs <count>", "runs per scenario and stack", parsePositiveInteger, 10)
    .option("--out <directory>", "directory for the results; resumes an earlier run (default: a new directory)")
    .addHelpText("after", ["", "Scenarios:", ...scenarios, "", "Stacks:", ...names].join("\n"))
    .parse(args, { from: "user" })
    .opts<{ only?: readonly Scenario[]; stacks?: readonly Contender[]; runs: number; out?: string }>();
  const selected = only ?? SCENARIOS.filter(({ optional }) => !optional);
  return { letters: selected.map(({ letter }) => letter), contenders: stacks ?? CONTENDERS, runs, out };
}

/** Selects items by a comma-separated list of names. A name also matches as a prefix: `A` selects A and A-DC. */
function select<T>(text: string, items: readonly T[], getName: (each: T) => string): readonly T[] {
  const words = text.split(",");
  const matches = (word: string, each: T) => getName(each) === word || getName(each).startsWith(`${word}-`);
  const unknown = words.find((word) => !items.some((each) => matches(word, each)));
  if (unknown !== undefined) throw new InvalidArgumentError(`Unknown name "${unknown}".`);
  return items.filter((each) => words.some((word) => matches(word, each)));
}
