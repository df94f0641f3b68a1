/**
 * `npm run conformance -- contract`: how much of what operators know is there, in a table by command. The contract says what should be, a
 * simulated cluster is typed to, and nothing in the table is written by hand.
 *
 * `supported`: a line with that word did what it should. `instead`: it is refused, with what does it here. `missing`: neither; each is named.
 */
import { alignedLines } from "../ocf/table.js";
import { readContract } from "./contract.js";
import { computeCoverage, type ItemCoverage } from "./coverage.js";
import { SCENARIOS } from "./scenario-files.js";
import { type LineResult, runScenario } from "./scenario-runner.js";

const contract = readContract();
if (!contract) throw new Error("the contract is not there: name its file in QUORATE_CONTRACT");

const results: LineResult[] = [];
for (const scenario of SCENARIOS) results.push(...(await runScenario(scenario)));
const coverage = computeCoverage(contract, results);

const count = (verdict: ItemCoverage["verdict"], items: readonly ItemCoverage[]) =>
  String(items.filter((each) => each.verdict === verdict).length);
const row = (name: string, items: readonly ItemCoverage[]) => [
  name,
  ...(["supported", "instead", "missing"] as const).map((verdict) => count(verdict, items)),
  String(items.length),
];
const commands = [...new Set(coverage.map(({ command }) => command))];
const rows = [
  ["command", "supported", "instead", "missing", "of"],
  ...commands.map((name) =>
    row(
      name,
      coverage.filter(({ command }) => command === name),
    ),
  ),
  row("all", coverage),
];
console.log(alignedLines(rows).join("\n"));

const missing = coverage.filter(({ verdict }) => verdict === "missing");
for (const { command, word, why } of missing) console.log(`missing: ${command} ${word}: ${why}`);
console.log(`${results.length} lines typed`);
