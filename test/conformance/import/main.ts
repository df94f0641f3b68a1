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
import { createCommand, parseOrExit } from "../../../lab/common/command-line.js";
import { checkKeywords } from "../../../src/formats/keepalived/keywords.js";
import { readStatements, type Statement, type TextFile } from "../../../src/formats/keepalived/statements.js";
import { importKeepalived, type NodeFile } from "../../../src/formats/keepalived/translation.js";
import {
  haproxyWithoutFailback,
  mysqlProxy,
  nginxWithWeights,
  severalInstances,
  skipWithoutArticles,
} from "../../unit/formats/keepalived/classic-setups.js";
import { alignedLines } from "../ocf/table.js";

const SAMPLES = "/usr/share/doc/keepalived/samples";

type LineClass = "used" | "unneeded" | "unsupported" | "unknown";

/** Classifies each statement of the file, by line number. */
function classifyLines(file: NodeFile): ReadonlyMap<number, LineClass> {
  const context = { include: () => [], readScript: () => undefined, alertAgents: "/usr/lib/quorate/alert-agents" };
  const { notes, problems } = importKeepalived([file], context);
  const statements = readStatements(file, { node: file.node, include: () => [], reportError: () => undefined });
  const unknown = new Set(
    [...problems, ...notes.filter(({ kind }) => kind === "unknown").map(({ at }) => at)].map(({ line }) => line),
  );
  const classes = new Map<number, LineClass>();
  const keywordKinds = new Map(checkKeywords(statements).map(({ at, kind }) => [at.line, kind]));
  const classify = (all: readonly Statement[], inherited: LineClass) => {
    for (const { at, block = [] } of all) {
      const own = keywordKinds.get(at.line);
      const lineClass = own === "unneeded" || own === "unsupported" ? own : inherited;
      classes.set(at.line, unknown.has(at.line) ? "unknown" : lineClass);
      classify(block, lineClass);
    }
  };
  classify(statements, "used");
  return classes;
}

function countFileLines(name: string, file: NodeFile): readonly string[] {
  const classes = [...classifyLines(file).values()];
  const count = (lineClass: LineClass) => classes.filter((each) => each === lineClass).length;
  total.understood += classes.length - count("unknown");
  total.lines += classes.length;
  return [
    name,
    `${classes.length - count("unknown")}/${classes.length}`,
    ...(["used", "unneeded", "unsupported"] as const).map((lineClass) => String(count(lineClass))),
  ];
}

const total = { understood: 0, lines: 0 };

function readTextFile(file: string): TextFile {
  return { file, text: readFileSync(file, "utf8") };
}

function filesToRead(given: readonly string[]): readonly (readonly [string, NodeFile])[] {
  if (given.length > 0) return given.map((file) => [file, { ...readTextFile(file), node: "lb1" }]);
  const samples = readdirSync(SAMPLES).filter((name) => name.startsWith("keepalived.conf"));
  const setups = skipWithoutArticles ? [] : [haproxyWithoutFailback, mysqlProxy, nginxWithWeights, severalInstances];
  return [
    // One sample has conditional lines for two hosts; "high" is one of them.
    ...samples.map((name) => [name, { ...readTextFile(join(SAMPLES, name)), node: "high" }] as const),
    ...setups.flatMap((setup) => setup().files.map((file) => [`${setup.name} ${file.node}`, file] as const)),
  ];
}

const command = createCommand(
  "npm run conformance -- import",
  "Count the lines that the keepalived importer understands.",
).argument("[file...]", "keepalived.conf files (default: Debian's samples and the published setups)");
const files = parseOrExit((args) => command.parse(args, { from: "user" })).args;
const rows = filesToRead(files).map(([name, file]) => countFileLines(name, file));
for (const line of alignedLines([["file", "understood", "used", "not needed", "alternative"], ...rows]))
  console.log(line);
console.log(`\n${total.understood} of ${total.lines} lines understood`);
