/**
 * `npm run conformance -- pacemaker [REGEX]`: differential test against the installed Pacemaker on inputs that are in
 * no corpus. Corpus cases on which both agree are mutated at random. Differences in the outcome and verifier violations
 * are printed for review, and their inputs are saved.
 */
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { run } from "../../../lab/common/command.js";
import { createCommand, parseOrExit, parsePositiveInteger } from "../../../lab/common/command-line.js";
import { Random } from "../../../sim/random.js";
import { CLUSTER_PROPERTIES } from "../../../src/core/cib/options/registry.js";
import { runScheduler } from "../../../src/core/resources/scheduler/pipeline.js";
import { readCib } from "../../../src/formats/cib-xml/reader.js";
import { printXml } from "../../../src/formats/xml/printer.js";
import { readXml } from "../../../src/formats/xml/reader.js";
import { readCase } from "../scheduler/compare.js";
import { graphOutcome, outcomeDifference, printedOutcome } from "../scheduler/outcome.js";
import { inputPath, isSupported, SUITE, type SuiteCase, suiteCases } from "../suite.js";
import { mutateCib } from "./mutations.js";

interface Options {
  readonly peer: string;
  readonly seeds: number;
  readonly from: number;
  readonly out?: string;
}

const command = createCommand(
  "npm run conformance -- pacemaker",
  "Compare the scheduler with Pacemaker on mutated inputs.",
)
  .argument("[regex]", "only the cases whose name matches")
  .option("--peer <program>", "Pacemaker's crm_simulate", "/usr/sbin/crm_simulate")
  .option("--seeds <count>", "mutants per case", parsePositiveInteger, 2)
  .option("--from <seed>", "the first seed", parsePositiveInteger, 1)
  .option("--out <directory>", "where to save inputs (default: a new temporary directory)");
const options = parseOrExit((args) => command.parse(args, { from: "user" })).opts<Options>();
const out = options.out ?? mkdtempSync(join(tmpdir(), "quorate-pacemaker-"));
mkdirSync(out, { recursive: true });

const pattern = new RegExp(command.args[0] ?? "");
const cases = suiteCases()?.filter((one) => isSupported(one) && pattern.test(one.name));
if (!cases) throw new Error(`no scheduler corpus in ${SUITE}: set SCHEDULER_SUITE to its directory`);

const counts = { same: 0, different: 0, invalid: 0 };
console.log((await run([options.peer, "--version"])).stdout.split("\n")[0]);
for (const one of cases) await compareMutants(one);
console.log(`same: ${counts.same}, different: ${counts.different} (saved in ${out}), invalid: ${counts.invalid}`);

async function compareMutants(one: SuiteCase): Promise<void> {
  const original = withLegacyNames(readFileSync(inputPath(one.name), "utf8"));
  const parsed = readXml(original);
  if (parsed.kind === "error" || (await compare(one, original))?.length !== 0) return;
  for (let seed = options.from; seed < options.from + options.seeds; seed++) {
    const { cib, descriptions } = mutateCib(parsed.root, new Random(seed, one.name));
    const text = withLegacyNames(printXml(cib));
    const findings = await compare(one, text);
    counts[findings === undefined ? "invalid" : findings.length === 0 ? "same" : "different"]++;
    if (!findings?.length) continue;
    writeFileSync(join(out, `${one.name}-${seed}.xml`), text);
    console.log(`${one.name}-${seed}: ${descriptions.join(" ")}\n  ${findings.join("; ")}`);
  }
}

/** Returns violations and differences, or undefined if either program rejects the CIB. */
async function compare(one: SuiteCase, text: string): Promise<string[] | undefined> {
  if (readCib(text, one.name, { notes: false }).problems.length > 0) return undefined;
  const { stdout } = await run([options.peer, "-p", "-S", ...one.args], { input: text, env: { LC_ALL: "C" } });
  if (!stdout.includes("Revised Cluster Status")) return undefined;
  const { graph, violations } = runScheduler(readCase(one, text));
  return [
    ...violations.map((violation) => `VIOLATION ${JSON.stringify(violation)}`),
    ...outcomeDifference(printedOutcome(stdout), graphOutcome(graph)),
  ];
}

/** Pacemaker 2 ignores the property names that version 3 introduced. */
function withLegacyNames(text: string): string {
  return CLUSTER_PROPERTIES.reduce(
    (xml, { name, newName }) => (newName ? xml.replaceAll(`name="${newName}"`, `name="${name}"`) : xml),
    text,
  );
}
