/**
 * `npm run conformance -- contract`: how much of what operators know is there, in a table by command. The contract says what should be, a
 * simulated cluster is typed to, and nothing in the table is written by hand.
 *
 * `supported`: a line with that word did what it should. `instead`: it is refused, with what does it here. `missing`: neither; each is named.
 */
import { alignedLines } from "../ocf/table.js";
import { readContract } from "./contract.js";
import { type Judged, judge } from "./coverage.js";
import { STORIES } from "./scenario-files.js";
import { type Answered, play } from "./scenario-runner.js";

const promises = readContract();
if (!promises) throw new Error("the contract is not there: name its file in QUORATE_CONTRACT");

const answered: Answered[] = [];
for (const story of STORIES) answered.push(...(await play(story)));
const judged = judge(promises, answered);

const count = (verdict: Judged["verdict"], of: readonly Judged[]) =>
  String(of.filter((each) => each.verdict === verdict).length);
const row = (name: string, of: readonly Judged[]) => [
  name,
  ...(["supported", "instead", "missing"] as const).map((verdict) => count(verdict, of)),
  String(of.length),
];
const commands = [...new Set(judged.map(({ command }) => command))];
const rows = [
  ["command", "supported", "instead", "missing", "of"],
  ...commands.map((name) =>
    row(
      name,
      judged.filter(({ command }) => command === name),
    ),
  ),
  row("all", judged),
];
console.log(alignedLines(rows).join("\n"));

const missing = judged.filter(({ verdict }) => verdict === "missing");
for (const { command, word, why } of missing) console.log(`missing: ${command} ${word}: ${why}`);
console.log(`${answered.length} lines typed`);
