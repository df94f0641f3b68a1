/** Types the lines of a story to a cluster that is simulated, and compares what they say with what the contract has them say. */
import { cp } from "node:fs/promises";
import { ExitCode } from "../../../src/cli/common/exit-codes.js";
import { Typist } from "../../cli/support/command-runner.js";
import type { ToolResult } from "../../cli/support/run-tool.js";
import { SimulatedCluster } from "../../cli/support/simulated-cluster.js";
import { CLUSTER, linesOf, TYPED, type TypedLine, wordsOf } from "./scenario-files.js";

/** A refusal says what serves instead. */
const ADVICE = / is not supported(?: yet)?: \S/;

export interface Answered extends TypedLine {
  readonly result: ToolResult;
  /** Why it is not what the contract says; absent: it is. */
  readonly wrong?: string;
}

export async function play(story: string): Promise<readonly Answered[]> {
  const cluster = await SimulatedCluster.open(CLUSTER);
  let typist = await Typist.sitDown(cluster.socket);
  const answered: Answered[] = [];
  try {
    await cp(TYPED, typist.folder, { recursive: true });
    for (const line of linesOf(story)) {
      const [tool = "", ...argv] = wordsOf(line.text);
      const complete = (output: string) => line.expected.every((text) => output.includes(text));
      const result = await typist.type(tool, argv, line.exitCode === null ? complete : undefined);
      const wrong = difference(line, result);
      answered.push({ ...line, result, ...(wrong === undefined ? {} : { wrong }) });
      if (result.exitCode === null) typist = await Typist.sitDown(cluster.socket, typist.folder);
      cluster.settle();
      await cluster.hasKeptDecisions();
    }
  } finally {
    await typist.getUp();
    await cluster.close();
  }
  return answered;
}

function difference({ expected, exitCode }: TypedLine, result: ToolResult): string | undefined {
  if (result.exitCode !== exitCode) return `ends with ${result.exitCode}, not ${exitCode}`;
  const said = [...result.stdout.split("\n"), ...result.stderr.split("\n")];
  if (exitCode === ExitCode.unimplemented && !said.some((line) => ADVICE.test(line)))
    return "does not say what to use instead";
  let from = 0;
  for (const wanted of expected) {
    const at = said.findIndex((line, index) => index >= from && line.includes(wanted));
    if (at < 0) return `does not say: ${wanted}`;
    from = at + 1;
  }
  return undefined;
}
