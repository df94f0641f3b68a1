/** Collects the node:test events of one test process into its passes, failures and skips. */
import type { TestEvent } from "node:test/reporters";
import { sourcePath } from "./suites.js";

/** Skips that installing the suite's packages cannot avoid. Under CI any other skip is a failure. */
const EXPECTED_SKIPS = [
  /^optional: /,
  /^this kernel /,
  /^real-time scheduling is not permitted/,
  /^loop devices need/,
  /^other users cannot run this checkout/,
  /^this Node\.js cannot be packaged/,
  ...(process.getuid?.() === 0 ? [] : [/\broot\b/]),
];

/** The name of the test with which shared-process.ts waits for a file. It is not counted. */
export const END_OF_FILE = "end of file";

const MAX_DETAIL_LINES = 60;
const MAX_OUTPUT_CHARS = 3000;

type Result = Extract<TestEvent, { type: "test:fail" | "test:pass" }>["data"];

export interface Failure {
  readonly title: string;
  /** The lines of the error, and of the output that preceded it. */
  readonly details: readonly string[];
}

export class Outcome {
  passed = 0;
  violatedSafety = false;
  readonly failures: Failure[] = [];
  readonly skips: { readonly title: string; readonly reason: string }[] = [];
  /** The end of the output, which is the only explanation when the process crashes. */
  private output = "";

  constructor(
    private readonly onFailure: (failure: Failure) => void,
    private readonly failOnUnexpectedSkip: boolean,
  ) {}

  add({ type, data }: TestEvent): void {
    if (type === "test:stdout" || type === "test:stderr") this.addOutput(data.message);
    if (type === "test:diagnostic" && data.file) this.addOutput(`${data.message}\n`);
    if (type !== "test:pass" && type !== "test:fail") return;
    if (type === "test:fail") this.addError(data, data.details.error);
    else if (data.skip !== undefined) this.addSkip(data);
    else if (data.details.type !== "suite" && data.name !== END_OF_FILE) this.passed++;
  }

  /** Fails the file if its log of safety violations is not empty. */
  addViolations(path: string, log: string): void {
    if (log === "") return;
    this.violatedSafety = true;
    this.addFailure(`${path}: violation of safety`, [...new Set(log.trimEnd().split("\n"))].join("\n"));
  }

  private addOutput(text: string): void {
    this.output = `${this.output}${text}`.slice(-MAX_OUTPUT_CHARS);
  }

  private addSkip(result: Result): void {
    const reason = typeof result.skip === "string" ? result.skip : "no reason given";
    if (!this.failOnUnexpectedSkip || EXPECTED_SKIPS.some((each) => each.test(reason)))
      this.skips.push({ title: titleOf(result), reason });
    else this.addFailure(titleOf(result), `unexpected skip under CI: ${reason}`);
  }

  private addError(result: Result, error: Error & { failureType?: string }): void {
    // The failed subtests have already been reported.
    if (error.failureType === "subtestsFailed" && this.failures.length > 0) return;
    this.addFailure(titleOf(result), formatError(error.cause ?? error));
  }

  private addFailure(title: string, text: string): void {
    const lines = text.split("\n").filter((line) => !/^\s+at .*\bnode:/.test(line));
    const output = this.output === "" ? [] : this.output.split("\n");
    const failure = { title, details: [...lines.slice(0, MAX_DETAIL_LINES), ...output] };
    this.output = "";
    this.failures.push(failure);
    this.onFailure(failure);
  }
}

/** Returns the error's stack with its causes, where fast-check and `assertSafety` keep the failed assertion. */
function formatError(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const text = error.stack ?? error.message;
  return error.cause === undefined ? text : `${text}\ncaused by: ${formatError(error.cause)}`;
}

function titleOf({ file, name }: Result): string {
  const source = file ? sourcePath(file.replace(/^file:\/\//, "")) : "unknown file";
  return `${source}: ${name}`;
}
