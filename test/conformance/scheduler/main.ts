/**
 * `npm run conformance -- scheduler`: compares the scheduler with the corpus. Prints unclassified differences (`-` only
 * Pacemaker, `+` only Quorate), verifier violations and totals.
 */
import { createCommand, parseOrExit } from "../../../lab/common/command-line.js";
import { isSupported, SUITE, type SuiteCase, suiteCases } from "../suite.js";
import { compareCase } from "./compare.js";
import { OUTCOME_DIFFERENCES } from "./differences.js";

const command = createCommand("npm run conformance -- scheduler", "Compare the scheduler with Pacemaker's corpus.")
  .argument("[regex]", "only the cases whose name matches")
  .option("--tag <tag>", "only the cases with this tag")
  .option("--order", "also print missing orderings that have no explanation")
  .option("--all", "also print the classified differences");
const options = parseOrExit((args) => command.parse(args, { from: "user" })).opts<{
  tag?: string;
  order?: true;
  all?: true;
}>();
const pattern = new RegExp(command.args[0] ?? "");
const cases = suiteCases()
  ?.filter(isSupported)
  .filter(({ name, tags }) => pattern.test(name) && (options.tag === undefined || tags.includes(options.tag)));
if (!cases) throw new Error(`no scheduler corpus in ${SUITE}: set SCHEDULER_SUITE to its directory`);
const itemsPerLine = cases.length > 5 ? 6 : Number.POSITIVE_INFINITY;

const results = cases.flatMap(reportCase);
const agreeing = results.filter(({ difference }) => difference.length === 0);
const countIdle = (list: typeof results) => list.filter(({ idle }) => idle).length;
const expected = agreeing.reduce((sum, { orderings }) => sum + orderings.expected, 0);
const missing = agreeing.flatMap(({ orderings }) => orderings.missing).length;
const unexplained = agreeing.flatMap(({ unexplainedOrderings }) => unexplainedOrderings).length;
console.log(`outcome ${agreeing.length} of ${cases.length}, idle ${countIdle(agreeing)} of ${countIdle(results)}`);
console.log(`orderings ${expected - missing} of ${expected}, ${unexplained} missing without an explanation`);

function reportCase(one: SuiteCase) {
  try {
    const result = compareCase(one);
    const [kind] = OUTCOME_DIFFERENCES[one.name] ?? [];
    const violations = result.violations.map((violation) => JSON.stringify(violation));
    print(`${one.name} VIOLATION`, violations);
    if (!kind || options.all) print(`${one.name} (${kind ?? (result.idle ? "IDLE" : "differs")})`, result.difference);
    if (kind && result.difference.length === 0) console.log(`${one.name}: agrees now; remove it from differences.ts`);
    if (options.order) print(`${one.name} (order)`, result.unexplainedOrderings);
    return [result];
  } catch (error) {
    print(`${one.name} ERROR`, String((error as Error).stack).split("\n", 2));
    return [];
  }
}

function print(title: string, items: readonly string[]): void {
  const more = items.length > itemsPerLine ? `; and ${items.length - itemsPerLine} more` : "";
  if (items.length > 0) console.log(`${title}: ${items.slice(0, itemsPerLine).join("; ")}${more}`);
}
