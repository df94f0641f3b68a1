/**
 * Parses YAML into a tree of scalars, lists and mappings, each with its source position.
 *
 * Scalars stay strings (`yes`, `010`, `1.10`), because their meaning depends on the option. Only null is no string.
 * Aliases and merge keys are expanded, within limits on size and depth, so that a small file cannot expand into a huge
 * one. Tags and duplicate keys are errors.
 */

import {
  type Alias,
  type Document,
  isAlias,
  isMap,
  isScalar,
  isSeq,
  LineCounter,
  type Node,
  parseAllDocuments,
  type Scalar,
} from "yaml";
import { memoizeRecent } from "../../core/model/records.js";
import { LINE_END, resemblesUtf16, UTF16_MESSAGE } from "../../core/model/text.js";
import { type Position, quoted, type ReportProblem, START_OF_FILE } from "./problem.js";
import { findCauseOfError, findCharacterProblems } from "./yaml-characters.js";
import { isNullWord } from "./yaml-null.js";

export type YamlItem = YamlScalar | YamlList | YamlMapping;

interface YamlScalar {
  readonly kind: "scalar";
  readonly text: string;
  /** True for null, and for a key without a value. */
  readonly absent: boolean;
  readonly at: Position;
}

interface YamlList {
  readonly kind: "list";
  readonly items: readonly YamlItem[];
  readonly at: Position;
}

interface YamlMapping {
  readonly kind: "mapping";
  readonly entries: readonly YamlEntry[];
  readonly at: Position;
}

interface YamlEntry {
  readonly key: string;
  readonly at: Position;
  readonly value: YamlItem;
}

const MAX_FILE_LENGTH = 4 * 1024 * 1024;
const MAX_ITEMS = 200_000;
const MAX_DEPTH = 40;
const TOO_DEEP_MESSAGE = `the YAML is nested too deeply: the limit is ${MAX_DEPTH} levels`;

/** Returns undefined, after reporting the reason, if the text is not a single valid YAML document. */
export function readYaml(
  text: string,
  report: ReportProblem,
  uncheckedKeys: readonly string[] = [],
): YamlItem | undefined {
  if (resemblesUtf16(text)) {
    report(START_OF_FILE, UTF16_MESSAGE);
    return undefined;
  }
  if (text.length > MAX_FILE_LENGTH) {
    report(START_OF_FILE, `the file is larger than ${MAX_FILE_LENGTH / 1024 / 1024} MiB`);
    return undefined;
  }
  // The yaml package does not take a lone carriage return for a line end.
  const source = text.replace(LINE_END, "\n");
  const parsed = parseSingleDocument(source, report);
  if (!parsed) return undefined;
  const { document, lines } = parsed;
  const positionAt = (offset: number): Position => {
    const { line, col } = lines.linePos(Math.min(offset, text.length));
    return line > 0 ? { line, column: col } : START_OF_FILE;
  };
  const errors = [...document.errors, ...document.warnings];
  const tooDeep = errors.find(({ message }) => message.includes("call stack"));
  if (tooDeep) {
    report(positionAt(tooDeep.pos[0]), TOO_DEEP_MESSAGE);
    return undefined;
  }
  const characterProblems = findCharacterProblems(source, document, uncheckedKeys);
  for (const { offset, message } of characterProblems) report(positionAt(offset), message);
  // Any further errors would mostly be their consequences.
  if (characterProblems.length > 0) return undefined;
  const cause = errors.length > 0 ? findCauseOfError(source) : undefined;
  if (cause) report(positionAt(cause.offset), cause.message);
  for (const error of errors) report(positionAt(error.pos[0]), firstLine(error.message));
  if (errors.length > 0) return undefined;
  if (!document.contents || (isScalar(document.contents) && document.contents.value && isNull(document.contents))) {
    report(START_OF_FILE, "the file is empty");
    return undefined;
  }
  return new ItemConverter(positionAt, report).convert(document.contents, 0);
}

/** Cached, because a command reads a text once to find its kind, and again with the reader of that kind. */
const parseDocuments = memoizeRecent(
  (text: string) => [text],
  (text) => {
    const lines = new LineCounter();
    const options = { schema: "failsafe", prettyErrors: false, uniqueKeys: false, merge: true } as const;
    return { documents: parseAllDocuments(text, { ...options, lineCounter: lines }), lines };
  },
);

function parseSingleDocument(
  text: string,
  report: ReportProblem,
): { readonly document: Document.Parsed; readonly lines: LineCounter } | undefined {
  try {
    const { documents, lines } = parseDocuments(text);
    const [first, second] = Array.isArray(documents) ? documents : [];
    if (!first) report(START_OF_FILE, "the file is empty");
    else if (second) {
      const { line, col } = lines.linePos(second.range[0]);
      report({ line, column: col }, "a second document starts here, but the file must contain only one");
    } else return { document: first, lines };
  } catch (error) {
    // The yaml package is recursive and overflows the stack on deep nesting. It catches most such errors itself.
    if (!(error instanceof RangeError)) throw error;
    report(START_OF_FILE, TOO_DEEP_MESSAGE);
  }
  return undefined;
}

function firstLine(message: string): string {
  return message.split("\n")[0] ?? message;
}

/** Converts nodes of the yaml package to items and expands aliases, within the size and depth limits. */
class ItemConverter {
  private remainingItems = MAX_ITEMS;
  /** An alias refers to the most recent node with its anchor. */
  private readonly anchors = new Map<string, unknown>();
  /** An alias inside an expanded node keeps its target, even if that anchor has been defined again since. */
  private readonly targets = new Map<Alias, unknown>();

  constructor(
    private readonly positionAt: (offset: number) => Position,
    private readonly report: ReportProblem,
  ) {}

  convert(node: unknown, depth: number, aliasPosition?: Position): YamlItem | undefined {
    const at = aliasPosition ?? this.positionAt((node as Node | null)?.range?.[0] ?? 0);
    if (this.exceedsLimits(at, depth)) return undefined;
    if (isAlias(node)) return this.expandAlias(node, depth, at);
    if (!aliasPosition) this.recordAnchor(node);
    if (isScalar(node)) return toScalar(node, at);
    if (isSeq(node)) {
      const items = node.items.flatMap((item) => this.convert(item, depth + 1, aliasPosition) ?? []);
      return { kind: "list", items, at };
    }
    if (isMap(node)) return { kind: "mapping", entries: this.convertEntries(node.items, depth, aliasPosition), at };
    return { kind: "scalar", text: "", absent: true, at };
  }

  private recordAnchor(node: unknown): void {
    if ((isScalar(node) || isSeq(node) || isMap(node)) && node.anchor) this.anchors.set(node.anchor, node);
  }

  private expandAlias(alias: Alias, depth: number, at: Position): YamlItem | undefined {
    const target = this.targets.getOrInsert(alias, this.anchors.get(alias.source));
    if (target) return this.convert(target, depth + 1, at);
    this.report(at, `no anchor &${alias.source} is defined before this alias`);
    return undefined;
  }

  private convertEntries(
    pairs: readonly { key: unknown; value: unknown }[],
    depth: number,
    aliasPosition?: Position,
  ): YamlEntry[] {
    const keyPositions = new Map<string, Position>();
    const entries = new Map<string, YamlEntry>();
    for (const pair of pairs) {
      const key = this.convert(pair.key, depth + 1, aliasPosition);
      if (!key) continue;
      if (key.kind !== "scalar") {
        this.report(key.at, "a key must be a string, not a list or mapping");
        continue;
      }
      if (key.absent) this.report(key.at, `a key must be a name, but ${describeNull(key)}`);
      // zod would skip this key without an error.
      if (key.text === "__proto__") this.report(key.at, "the name __proto__ is not allowed");
      const firstUse = keyPositions.get(key.text);
      if (firstUse) {
        this.report(key.at, `${quoted(key.text)} is already defined on line ${firstUse.line}`);
        continue;
      }
      keyPositions.set(key.text, key.at);
      const value = pair.value
        ? this.convert(pair.value, depth + 1, aliasPosition)
        : ({ kind: "scalar", text: "", absent: true, at: key.at } as const);
      if (value && isMergeKey(pair.key)) this.merge(value, entries);
      else if (value) entries.set(key.text, { key: key.text, at: key.at, value });
    }
    return [...entries.values()];
  }

  /** Adds the entries of `<<: VALUE`. The mapping's own keys take precedence, and then the earlier sources. */
  private merge(value: YamlItem, entries: Map<string, YamlEntry>): void {
    for (const source of value.kind === "list" ? value.items : [value]) {
      if (source.kind === "mapping") for (const entry of source.entries) entries.getOrInsert(entry.key, entry);
      else reportWrongKind(source, "the value of the merge key <<", "mapping", this.report);
    }
  }

  private exceedsLimits(at: Position, depth: number): boolean {
    if (depth > MAX_DEPTH) this.report(at, `the YAML is nested more than ${MAX_DEPTH} levels deep`);
    // Reported only once; all further items are dropped.
    else if (this.remainingItems-- === 0) this.report(at, `the YAML expands to more than ${MAX_ITEMS} items`);
    return depth > MAX_DEPTH || this.remainingItems < 0;
  }
}

function toScalar(node: Scalar, at: Position): YamlScalar {
  return { kind: "scalar", text: node.source ?? "", absent: isNull(node), at };
}

function isNull({ source = "", type = "PLAIN", tag }: Scalar): boolean {
  return type === "PLAIN" && tag === undefined && isNullWord(source);
}

/** The yaml package turns an unquoted `<<` into a symbol. */
function isMergeKey(node: unknown): boolean {
  return isScalar(node) && typeof node.value === "symbol";
}

function describeNull({ text }: YamlScalar): string {
  if (text === "") return "it is empty";
  return `it is ${text}, which means no value: set or remove it, or write "${text}" in quotes if you mean that text`;
}

// ---- typed access ----

const KIND_DESCRIPTIONS = { scalar: "a single value", list: "a list", mapping: "a mapping" } as const;

export function reportWrongKind(
  item: YamlItem,
  label: string,
  kind: keyof typeof KIND_DESCRIPTIONS,
  report: ReportProblem,
): void {
  const found = item.kind === "scalar" && item.absent ? describeNull(item) : `it is ${KIND_DESCRIPTIONS[item.kind]}`;
  report(item.at, `${label} must be ${KIND_DESCRIPTIONS[kind]}, but ${found}`);
}

/**
 * Returns the entries of a mapping. Treats a missing value as an empty mapping. Reports any other non-mapping and
 * returns no entries.
 */
export function readMapping(item: YamlItem, label: string, report: ReportProblem): readonly YamlEntry[] {
  if (item.kind === "mapping") return item.entries;
  if (!(item.kind === "scalar" && item.absent)) reportWrongKind(item, label, "mapping", report);
  return [];
}
