/**
 * `npm run conformance -- validation [DIRECTORY]`: counts the CIBs that a live cluster would load, and lists the
 * reasons for the refusals. Each CIB's own nodes are the cluster's members. Agents are not looked up.
 */
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { createCommand, parseOrExit } from "../../../lab/common/command-line.js";
import { parseCibXml } from "../../../src/formats/cib-xml/parser.js";
import { readCib } from "../../../src/formats/cib-xml/reader.js";
import type { Problem } from "../../../src/formats/common/problem.js";
import { SUITE } from "../suite.js";

/** Bundles, remote nodes and guest nodes. */
const OUT_OF_SCOPE = /<bundle\b|type="remote"|name="remote-node"/;

const command = createCommand("npm run conformance -- validation", "Validate CIBs as a live cluster does.")
  .argument("[directory]", "a directory of CIB files", path.join(SUITE, "xml"))
  .option("--warnings", "also list the reasons for warnings");
const options = parseOrExit((args) => command.parse(args, { from: "user" })).opts<{ warnings?: true }>();
const directory = String(command.processedArgs[0]);

const files = readdirSync(directory).filter((file) => file.endsWith(".xml"));
const results = files.flatMap((file) => {
  const text = readFileSync(path.join(directory, file), "utf8");
  if (OUT_OF_SCOPE.test(text)) return [];
  const nodes = Object.keys(readCib(text, file).configuration.nodes);
  const nodeIds = Object.fromEntries(nodes.map((node, index) => [node, index + 1]));
  return [parseCibXml(text, file, { nodeIds })];
});
if (results.length === 0) throw new Error(`no CIB to validate in ${directory}`);

printReasons(
  "refused",
  results.flatMap((result) => (result.kind === "problems" ? result.problems : [])),
);
if (options.warnings)
  printReasons(
    "warned",
    results.flatMap((result) => (result.kind === "ok" ? result.warnings : [])),
  );
const accepted = results.filter(({ kind }) => kind === "ok").length;
console.log(`accepted ${accepted} of ${results.length} (${((100 * accepted) / results.length).toFixed(1)} %)`);
console.log(`${files.length - results.length} more have bundles, remote nodes or guest nodes`);

/** Prints one line for each message, with the number of files and an example. Quoted values do not tell messages apart. */
function printReasons(label: string, problems: readonly Problem[]): void {
  const byReason = new Map<string, Map<string, Problem>>();
  for (const problem of problems) {
    const reason = problem.message.replace(/ is "[^"]*"/, "");
    byReason.set(reason, (byReason.get(reason) ?? new Map()).set(problem.file, problem));
  }
  for (const byFile of [...byReason.values()].sort((a, b) => b.size - a.size)) {
    const [example] = byFile.values();
    console.log(`${label} ${byFile.size}: ${example?.message} (${example?.file}:${example?.line})`);
  }
}
