/** Parses the command line of the peers benchmark and plans its batches. */
import { InvalidArgumentError, Option } from "commander";
import { createCommand, parsePositiveInteger } from "../../common/command-line.js";
import { CONTENDERS, type Contender } from "./contenders.js";
import type { RunResult } from "./report.js";
import { SCENARIOS, type Scenario, scenariosFor } from "./scenarios.js";

export interface PeersOptions {
  readonly letters: readonly string[];
  readonly contenders: readonly Contender[];
  readonly runs: number;
  readonly out: string | undefined;
  readonly quick: boolean;
  /** The number of labs that run at the same time. */
  readonly labs: number;
  /** The duration of scenario K. */
  readonly busyMinutes: number;
}

/** The argument of batch.ts. */
export interface BatchSettings {
  readonly directory: string;
  /** Shared by all labs; see turns.ts. */
  readonly lockFile: string;
  readonly contender: Contender;
  readonly letters: readonly string[];
  readonly busyMinutes: number;
}

const QUICK_STACKS = "quorate-lease-default,quorate-lease-fast,quorate-witness,keepalived-default,keepalived-tuned";
/** The faults that each run of the quick mode adds to its power cut. */
const QUICK_EXTRAS: readonly (readonly string[])[] = [["J", "J-WITNESS"], ["J-DC"], ["D-SILENT"], ["E"], ["A-DC"]];

function quickLetters(contender: Contender, run: number): readonly string[] {
  // A frozen keepalived keeps its address, which proves that the wire check can fail.
  const extras = QUICK_EXTRAS[run - 1]?.filter((letter) => {
    return contender.stack !== "keepalived" || (letter === "E" && contender.timing === "tuned");
  });
  return ["A", ...(extras ?? [])];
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
  { runs, contenders, letters, quick }: PeersOptions,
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
    const scenarios = scenariosFor(contender, quick ? quickLetters(contender, run) : letters);
    return scenarios.flatMap(({ letter }) => (isPending(letter) ? letter : []));
  }
}

/** Throws CommanderError. */
export function parseOptions(args: readonly string[]): PeersOptions {
  const scenarios = SCENARIOS.map(({ letter, title }) => `  ${letter.padEnd(10)}${title}`).sort();
  const names = CONTENDERS.map(({ name }) => `  ${name}`);
  const {
    only,
    stacks,
    runs,
    out,
    quick = false,
    labs,
    busyMinutes,
  } = createCommand("npm run bench -- peers", "Compare Quorate, Pacemaker and keepalived.")
    .option("--only <letters>", "scenarios to run, such as A,C (default: all except I and K)", (text) =>
      select(text, SCENARIOS, ({ letter }) => letter),
    )
    .option("--stacks <names>", "stacks to run, such as quorate,keepalived-tuned (default: all)", (text) =>
      select(text, CONTENDERS, ({ name }) => name),
    )
    .option("--runs <count>", "runs per scenario and stack", parsePositiveInteger, 10)
    .addOption(
      new Option("--quick", "check the goals for clusters without a fence device, in at most 10 minutes").conflicts([
        "only",
        "runs",
      ]),
    )
    .option("--labs <count>", "labs that run at the same time (default: 1, or 2 with --quick)", parsePositiveInteger)
    .option("--busy-minutes <count>", "duration of scenario K", parsePositiveInteger, 15)
    .option(
      "--out <directory>",
      "directory for the results; resumes an earlier run, except with --quick (default: a new directory)",
    )
    .addHelpText("after", ["", "Scenarios:", ...scenarios, "", "Stacks:", ...names].join("\n"))
    .parse(args, { from: "user" })
    .opts<{
      only?: readonly Scenario[];
      stacks?: readonly Contender[];
      runs: number;
      out?: string;
      quick?: true;
      labs?: number;
      busyMinutes: number;
    }>();
  const selected = only ?? SCENARIOS.filter(({ optional }) => !optional);
  return {
    letters: selected.map(({ letter }) => letter),
    contenders: stacks ?? (quick ? select(QUICK_STACKS, CONTENDERS, ({ name }) => name) : CONTENDERS),
    runs: quick ? QUICK_EXTRAS.length : runs,
    labs: labs ?? (quick ? 2 : 1),
    out,
    quick,
    busyMinutes,
  };
}

/** Selects items by a comma-separated list of names. A name also matches as a prefix: `A` selects A and A-DC. */
function select<T>(text: string, items: readonly T[], getName: (each: T) => string): readonly T[] {
  const words = text.split(",");
  const matches = (word: string, each: T) => getName(each) === word || getName(each).startsWith(`${word}-`);
  const unknown = words.find((word) => !items.some((each) => matches(word, each)));
  if (unknown !== undefined) throw new InvalidArgumentError(`Unknown name "${unknown}".`);
  return items.filter((each) => words.some((word) => matches(word, each)));
}
