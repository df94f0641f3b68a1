/**
 * Reads the contract scenarios in `scenarios/`. The commands of one file run in order on one cluster.
 *
 * A line that starts with `$` is a command. Each line below it must appear in the output, in that order, on either
 * stream. The expected exit code is 0, unless a line says `exit N`, or `keeps running` for a command that never exits.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

export interface ScenarioLine {
  readonly text: string;
  readonly expected: readonly string[];
  /** Null for a command that keeps running. */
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
    const end = below.find((line) => /^(exit \d+|keeps running)$/.test(line));
    const exitCode = end === "keeps running" ? null : Number(end?.slice(5) ?? 0);
    return { text, expected: below.filter((line) => line !== end), exitCode };
  });
}

/** Splits a line as a shell would, supporting single quotes only. */
export function splitWords(text: string): readonly string[] {
  return (text.match(/(?:'[^']*'|[^\s'])+/g) ?? []).map((word) => word.replaceAll("'", ""));
}
