/** Runs `crm` in the test's own process. */
import type { Clock } from "../../../src/cli/common/clock.js";
import { ExitCode } from "../../../src/cli/common/exit-codes.js";
import { formatOutput, type Output } from "../../../src/cli/common/output.js";
import { runLine } from "../../../src/cli/crm/command-line/dispatch.js";
import { Session } from "../../../src/cli/operations/session.js";
import { NO_OPTIONS } from "../../../src/cli/operations/session-services.js";

interface Surroundings {
  /** Returns the user's answer to a question. Without it, the command has `--yes` and no terminal. */
  readonly answerQuestion?: () => string;
  readonly clock?: Clock;
}

/** Returns the exit code and both output streams. `; ` separates the lines of a script, which ends at its first failure. */
export async function runCrm(script: string, { answerQuestion, clock }: Surroundings) {
  let output = "";
  const print = (text: Output) => {
    output += formatOutput(text);
  };
  const isTty = answerQuestion !== undefined;
  const prompt = async () => answerQuestion?.();
  const terminal = { isTty, print, printError: print, prompt, promptSecret: prompt };
  const options = { ...NO_OPTIONS, yes: !isTty, force: script.startsWith("--force ") };
  const session = new Session(terminal, options, process.env, clock);
  let level: string | undefined;
  for (const line of script.replace(/^--force /, "").split("; ")) {
    const outcome = await runLine(line.split(" "), { options, level }, session).finally(() => session.close());
    if (outcome.kind === "go") level = outcome.level;
    if (outcome.kind === "done" && outcome.exitCode !== ExitCode.ok) return { exitCode: outcome.exitCode, output };
  }
  return { exitCode: ExitCode.ok, output };
}
