/**
 * `npm run conformance -- import [FILE...]`: counts the lines of each keepalived.conf that the importer understands.
 * The default files are the samples in Debian's keepalived package, and the published setups if they are installed
 * beside the checkout.
 *
 * A line is understood if the importer uses it, does not need it, or suggests an alternative. Comments, blank lines and
 * lone braces are not counted.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { checkKeywords } from "../../../src/formats/keepalived/keywords.js";
import { readStatements, type Statement, type TextFile } from "../../../src/formats/keepalived/statements.js";
import { importKeepalived, type NodeFile } from "../../../src/formats/keepalived/translation.js";
import {
  haproxyWithoutFailback,
  mysqlProxy,
  nginxWithWeights,
  noArticles,
  severalInstances,
} from "../../unit/formats/keepalived/classic-setups.js";
import { alignedLines } from "../ocf/table.js";

const SAMPLES = "/usr/share/doc/keepalived/samples";

type Fate = "used" | "unneeded" | "unsupported" | "unknown";

/** Classifies each statement of the file, by line number. */
function fatesOf(file: NodeFile): ReadonlyMap<number, Fate> {
  const context = { include: () => [], readScript: () => undefined, alertAgents: "/usr/lib/quorate/alert-agents" };
  const { notes: remarks, problems } = importKeepalived([file], context);
  const statements = readStatements(file, { node: file.node, include: () => [], reportError: () => undefined });
  const unknown = new Set(
    [...problems, ...remarks.filter(({ kind }) => kind === "unknown").map(({ at }) => at)].map(({ line }) => line),
  );
  const fates = new Map<number, Fate>();
  const judged = new Map(checkKeywords(statements).map(({ at, kind }) => [at.line, kind]));
  const judge = (all: readonly Statement[], around: Fate) => {
    for (const { at, block = [] } of all) {
      const own = judged.get(at.line);
      const fate = own === "unneeded" || own === "unsupported" ? own : around;
      fates.set(at.line, unknown.has(at.line) ? "unknown" : fate);
      judge(block, fate);
    }
  };
  judge(statements, "used");
  return fates;
}

function row(name: string, file: NodeFile): readonly string[] {
  const fates = [...fatesOf(file).values()];
  const count = (fate: Fate) => fates.filter((each) => each === fate).length;
  total.understood += fates.length - count("unknown");
  total.of += fates.length;
  return [
    name,
    `${fates.length - count("unknown")}/${fates.length}`,
    ...(["used", "unneeded", "unsupported"] as const).map((fate) => String(count(fate))),
  ];
}

const total = { understood: 0, of: 0 };

function read(file: string): TextFile {
  return { file, text: readFileSync(file, "utf8") };
}

function filesToRead(): readonly (readonly [string, NodeFile])[] {
  const given = process.argv.slice(2);
  if (given.length > 0) return given.map((file) => [file, { ...read(file), node: "lb1" }]);
  const samples = readdirSync(SAMPLES).filter((name) => name.startsWith("keepalived.conf"));
  const setups = noArticles ? [] : [haproxyWithoutFailback, mysqlProxy, nginxWithWeights, severalInstances];
  return [
    // One sample has conditional lines for two hosts; "high" is one of them.
    ...samples.map((name) => [name, { ...read(join(SAMPLES, name)), node: "high" }] as const),
    ...setups.flatMap((setup) => setup().files.map((file) => [`${setup.name} ${file.node}`, file] as const)),
  ];
}

const rows = filesToRead().map(([name, file]) => row(name, file));
for (const line of alignedLines([["file", "understood", "used", "not needed", "alternative"], ...rows]))
  console.log(line);
console.log(`\n${total.understood} of ${total.of} lines understood`);
