/**
 * Lines that operators type, and what the contract has them answered: the files in `typed/`.
 *
 * A line that begins with `$` is typed. Each line below it must be in what is said, on either stream and in that order; more may be said. The
 * exit code is 0 unless `exit N` says otherwise, or `goes on`: it ends when it is stopped. One file is one story on one cluster: what was done stays done.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

export interface ScenarioLine {
  readonly text: string;
  readonly expected: readonly string[];
  readonly exitCode: number | null;
}

export const SCENARIO_DIRECTORY = fileURLToPath(
  new URL("../../../../test/conformance/contract/scenarios", import.meta.url),
);
export const CLUSTER = readFileSync(join(SCENARIO_DIRECTORY, "cluster.crm"), "utf8");
export const SCENARIOS = readdirSync(SCENARIO_DIRECTORY)
  .filter((file) => file.endsWith(".txt"))
  .map((file) => file.replace(".txt", ""));

export function readScenario(scenario: string): readonly ScenarioLine[] {
  const blocks = readFileSync(join(SCENARIO_DIRECTORY, `${scenario}.txt`), "utf8").split(/^\$ /m);
  return blocks.slice(1).map((block) => {
    const [text = "", ...below] = block.split("\n").filter((line) => line !== "" && !line.startsWith("# "));
    const end = below.find((line) => /^(exit \d+|goes on)$/.test(line));
    const exitCode = end === "goes on" ? null : Number(end?.slice(5) ?? 0);
    return { text, expected: below.filter((line) => line !== end), exitCode };
  });
}

/** As a shell takes them: `'...'` is one. */
export function splitWords(text: string): readonly string[] {
  return (text.match(/(?:'[^']*'|[^\s'])+/g) ?? []).map((word) => word.replaceAll("'", ""));
}
