/** Parses the command line of the peers benchmark and plans its turns. */
import { parseArgs } from "node:util";
import { UsageError } from "../bench.js";
import { CONTENDERS, type Contender, scenariosFor } from "./contenders.js";
import type { Played } from "./report.js";
import { SCENARIOS } from "./scenarios.js";

export const USAGE = [
  "usage: npm run bench -- peers [OPTION...]",
  "  --only A,C       scenarios; without it all but I",
  ...SCENARIOS.map(({ letter, title }) => `      ${letter.padEnd(8)} ${title}`).sort(),
  "  --stacks quorate,keepalived-tuned",
  `                   a stack, or one of its manners; all without: ${CONTENDERS.map(({ name }) => name).join(" ")}`,
  "  --runs 10        of each scenario with each stack",
  "  --out DIRECTORY  for results.json, tables.txt, timeline.svg, and the logs of what went wrong; else a new one. What was",
  "                   played there before counts, and is not played again",
].join("\n");

export interface Order {
  readonly letters: readonly string[];
  readonly contenders: readonly Contender[];
  readonly runs: number;
  readonly out: string | undefined;
}

export interface Turn {
  readonly contender: Contender;
  readonly run: number;
  /** The scenarios that still have to run. */
  readonly left: readonly string[];
}

/** Returns the remaining turns. Every contender completes one run before the next run begins. */
export function turnsLeft(
  { runs, contenders, letters }: Omit<Order, "out">,
  played: readonly Played[],
): readonly Turn[] {
  const turns = Array.from({ length: runs }, (_, index) => {
    return contenders.map((contender) => ({ contender, run: index + 1, left: scenariosLeft(contender, index + 1) }));
  }).flat();
  return turns.filter(({ left }) => left.length > 0);

  function scenariosLeft(contender: Contender, run: number): readonly string[] {
    const before = played.filter((each) => each.contender === contender.name && each.run === run);
    const isLeft = (letter: string) => !before.some(({ scenario }) => scenario === letter);
    return scenariosFor(contender, letters).flatMap(({ letter }) => (isLeft(letter) ? letter : []));
  }
}

/** Throws UsageError. */
export function readOrder(args: readonly string[]): Order {
  const { only, stacks, runs, out } = readOptions(args);
  const offered = SCENARIOS.filter(({ onRequest }) => only !== undefined || !onRequest);
  return {
    letters: choose("only", only, offered, ({ letter }) => letter).map(({ letter }) => letter),
    contenders: choose("stacks", stacks, CONTENDERS, ({ name }) => name),
    runs: readCount(runs),
    out,
  };
}

function readOptions(args: readonly string[]) {
  const options = {
    only: { type: "string" },
    stacks: { type: "string" },
    runs: { type: "string", default: "10" },
    out: { type: "string" },
  } as const;
  try {
    return parseArgs({ args: [...args], options }).values;
  } catch (error) {
    throw new UsageError((error as Error).message);
  }
}

/** A word matches a whole name or its prefix before a dash: `A` selects A and A-DC. */
function choose<T>(
  option: string,
  text: string | undefined,
  all: readonly T[],
  nameOf: (each: T) => string,
): readonly T[] {
  if (text === undefined) return all;
  const words = text.split(",");
  const isMeant = (word: string) => (each: T) => nameOf(each) === word || nameOf(each).startsWith(`${word}-`);
  const unknown = words.find((word) => !all.some(isMeant(word)));
  if (unknown !== undefined) throw new UsageError(`--${option} ${text}: there is no ${unknown || "empty name"}`);
  return all.filter((each) => words.some((word) => isMeant(word)(each)));
}

function readCount(text: string): number {
  const count = Number(text);
  if (!Number.isInteger(count) || count < 1) throw new UsageError(`--runs ${text}: a number from 1 is expected`);
  return count;
}
