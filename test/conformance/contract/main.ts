/**
 * `npm run conformance -- contract`: runs the scenarios on a simulated cluster and prints the contract's coverage per
 * command.
 *
 * `supported`: a line with that command or option passed. `refused`: it is refused with an alternative. `missing`:
 * neither; these are listed individually.
 */
import { createCommand, parseOrExit } from "../../../lab/common/command-line.js";
import { alignedLines } from "../ocf/table.js";
import { readContract } from "./contract.js";
import { computeCoverage, type ItemCoverage } from "./coverage.js";
import { SCENARIOS } from "./scenario-files.js";
import { type LineResult, runScenario } from "./scenario-runner.js";

const program = createCommand("npm run conformance -- contract", "Print the coverage of the CLI contract per command.");
parseOrExit((args) => program.parse(args, { from: "user" }));

const contract = readContract();
if (!contract) throw new Error("the contract file was not found; set QUORATE_CONTRACT to its path");

const results: LineResult[] = [];
for (const scenario of SCENARIOS) results.push(...(await runScenario(scenario)));
const coverage = computeCoverage(contract, results);

const count = (verdict: ItemCoverage["verdict"], items: readonly ItemCoverage[]) =>
  String(items.filter((each) => each.verdict === verdict).length);
const row = (name: string, items: readonly ItemCoverage[]) => [
  name,
  ...(["supported", "refused", "missing"] as const).map((verdict) => count(verdict, items)),
  String(items.length),
];
const commands = [...new Set(coverage.map(({ command }) => command))];
const rows = [
  ["command", "supported", "refused", "missing", "total"],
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
for (const { command, word, reason } of missing) console.log(`missing: ${command} ${word}: ${reason}`);
console.log(`${results.length} commands run`);
