/** Runs a contract scenario on a simulated cluster and compares each command's output with the expected one. */
import { cp } from "node:fs/promises";
import { ExitCode } from "../../../src/cli/common/exit-codes.js";
import { CommandRunner } from "../../cli/support/command-runner.js";
import type { ToolResult } from "../../cli/support/run-tool.js";
import { SimulatedCluster } from "../../cli/support/simulated-cluster.js";
import { CLUSTER, readScenario, SCENARIO_DIRECTORY, type ScenarioLine, splitWords } from "./scenario-files.js";

/** The error for an unsupported command must name an alternative. */
const ADVICE = / is not supported(?: yet)?: \S/;

export interface LineResult extends ScenarioLine {
  readonly result: ToolResult;
  /** How the result differs from the expected one. Absent if the line passed. */
  readonly mismatch?: string;
}

export async function runScenario(scenario: string): Promise<readonly LineResult[]> {
  const cluster = await SimulatedCluster.open(CLUSTER);
  let runner = await CommandRunner.start(cluster.socket);
  const results: LineResult[] = [];
  try {
    await cp(SCENARIO_DIRECTORY, runner.folder, { recursive: true });
    for (const line of readScenario(scenario)) {
      const [tool = "", ...argv] = splitWords(line.text);
      const complete = (output: string) => line.expected.every((text) => output.includes(text));
      const result = await runner.run(tool, argv, line.exitCode === null ? complete : undefined);
      const mismatch = findMismatch(line, result);
      results.push({ ...line, result, ...(mismatch === undefined ? {} : { mismatch }) });
      if (result.exitCode === null) runner = await CommandRunner.start(cluster.socket, runner.folder);
      cluster.settle();
      await cluster.flushSchedulerInputs();
    }
  } finally {
    await runner.close();
    await cluster.close();
  }
  return results;
}

function findMismatch({ expected, exitCode }: ScenarioLine, result: ToolResult): string | undefined {
  if (result.exitCode !== exitCode) return `exits with ${result.exitCode}, not ${exitCode}`;
  const output = [...result.stdout.split("\n"), ...result.stderr.split("\n")];
  if (exitCode === ExitCode.unimplemented && !output.some((line) => ADVICE.test(line)))
    return "does not suggest an alternative";
  let from = 0;
  for (const text of expected) {
    const at = output.findIndex((line, index) => index >= from && line.includes(text));
    if (at < 0) return `does not print: ${text}`;
    from = at + 1;
  }
  return undefined;
}
