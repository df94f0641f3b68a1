/**
 * The syntax of a scenario file (`.scn`): `#` comments, unindented steps, indented bodies, and expected output after
 * `|`. The steps are defined in verbs.ts.
 */
export interface ScenarioStep {
  /** Counted from 1. */
  readonly line: number;
  readonly verb: string;
  readonly words: readonly string[];
  /** The indented lines below the step, trimmed. */
  readonly body: readonly string[];
  readonly expected: readonly string[];
  /** The index, from 0, of the step's last line before its output. */
  readonly lastLine: number;
}

const COMMENT = /^\s*(#.*)?$/;
const INDENTED = /^\s+\S/;

const SKIPPED = "skipped ";

/** Returns the line of output that records a skipped check. `skip` is `CHECK: REASON`. */
export function skipLine(skip: string): string {
  return SKIPPED + skip;
}

/** Returns the skipped checks that the output of a step records. */
export function recordedSkips(output: readonly string[]): string[] {
  return output.filter((line) => line.startsWith(SKIPPED)).map((line) => line.slice(SKIPPED.length));
}

export class ScenarioError extends Error {
  constructor(line: number, problem: string) {
    super(`line ${line}: ${problem}`);
    this.name = "ScenarioError";
  }
}

export function parseScenario(text: string): readonly ScenarioStep[] {
  const lines = text.split("\n");
  const steps: ScenarioStep[] = [];
  let position = 0;
  const takeWhile = (matches: (line: string) => boolean): readonly string[] => {
    const from = position;
    while (position < lines.length && matches(lines[position] as string)) position++;
    return lines.slice(from, position);
  };
  while (position < lines.length) {
    if (takeWhile((line) => COMMENT.test(line)).length > 0) continue;
    const line = position + 1;
    const stepLine = lines[position++] as string;
    if (stepLine.startsWith("|")) throw new ScenarioError(line, "expected output must directly follow a step");
    if (INDENTED.test(stepLine)) throw new ScenarioError(line, "an indented line must directly follow a step");
    const body = takeWhile((next) => INDENTED.test(next)).map((next) => next.trim());
    const lastLine = position - 1;
    const expected = takeWhile((next) => next.startsWith("|")).map((next) => next.replace(/^\| ?/, "").trimEnd());
    const [verb = "", ...words] = stepLine.trim().split(/\s+/);
    steps.push({ line, verb, words, body, expected, lastLine });
  }
  return steps;
}

/** Replaces the expected output of each step with `outputs`, given in the order of the steps. */
export function withOutput(
  text: string,
  steps: readonly ScenarioStep[],
  outputs: readonly (readonly string[])[],
): string {
  const lines = text.split("\n");
  const outputByLine = new Map(steps.map((step, index) => [step.lastLine, outputs[index] ?? []]));
  return lines
    .flatMap((line, index) => {
      if (line.startsWith("|")) return [];
      return [line, ...(outputByLine.get(index) ?? []).map((text) => `| ${text}`.trimEnd())];
    })
    .join("\n");
}
