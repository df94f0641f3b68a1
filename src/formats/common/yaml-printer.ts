/**
 * Prints YAML. Short collections use flow style (`{ ip: 198.18.0.100 }`), and scalars with special characters are
 * quoted.
 */

import { Document, Pair, Scalar, YAMLMap, YAMLSeq } from "yaml";
import { printable } from "../../core/model/printable.js";
import { UNDECODABLE } from "../../core/model/text.js";
import { isNullWord } from "./yaml-null.js";

/** A YAML value. Mappings are Maps because an object would reorder numeric keys. */
export type YamlTree = string | readonly YamlTree[] | ReadonlyMap<string, YamlTree>;

/** Builds a mapping, omitting undefined values and empty mappings. */
export function mappingTree(fields: Readonly<Record<string, YamlTree | undefined>>): ReadonlyMap<string, YamlTree> {
  return new Map(
    Object.entries(fields).flatMap(([key, tree]): [string, YamlTree][] =>
      tree === undefined || (tree instanceof Map && tree.size === 0) ? [] : [[key, tree]],
    ),
  );
}

const MAX_LINE_LENGTH = 110;

export function printYaml(tree: YamlTree): string {
  const document = new Document(toNode(tree, -2, 0), { schema: "failsafe" });
  const text = document.toString({ lineWidth: 0, doubleQuotedAsJSON: true });
  // JSON strings leave some unprintable characters as they are.
  return text.split("\n").map(printable).join("\n").replaceAll(UNDECODABLE, "\\ufffd");
}

/** Prints `[a, b]` without the padding that mappings have. */
class FlowList extends YAMLSeq {
  override flow = true;

  override toString(...[context, ...rest]: Parameters<YAMLSeq["toString"]>): string {
    return super.toString(context && { ...context, flowCollectionPadding: "" }, ...rest);
  }
}

/**
 * Returns the YAML node for a tree, in flow style if it is nested and fits on the line. `indent` is that of the key or
 * dash before the tree, and `column` is where the tree would start on that line.
 */
function toNode(tree: YamlTree, indent: number, column: number): Scalar | YAMLMap | YAMLSeq {
  if (typeof tree === "string") return toScalar(tree, PLAIN_VALUE);
  const isFlow = indent > 0 && column + flowLength(tree) <= MAX_LINE_LENGTH;
  const child = (item: YamlTree, prefix: string) => toNode(item, indent + 2, isFlow ? 0 : indent + prefix.length + 3);
  if (!isMapping(tree))
    return Object.assign(isFlow ? new FlowList() : new YAMLSeq(), { items: tree.map((item) => child(item, "-")) });
  const items = [...tree].map(([key, value]) => new Pair(toScalar(key, PLAIN_KEY), child(value, `${key}:`)));
  return Object.assign(new YAMLMap(), { items, flow: isFlow });
}

function isMapping(tree: YamlTree): tree is ReadonlyMap<string, YamlTree> {
  return tree instanceof Map;
}

/** Returns the length of the tree on one line. Infinite if it contains a mapping, which would be hard to read there. */
function flowLength(tree: YamlTree): number {
  if (typeof tree === "string") return tree.length + (isPlain(tree, PLAIN_VALUE) ? 0 : 2);
  const parts = isMapping(tree) ? [...tree].flat() : tree;
  const lengths = parts.map((part) => (isMapping(part) ? Number.POSITIVE_INFINITY : flowLength(part) + 2));
  return lengths.reduce((sum, length) => sum + length, isMapping(tree) ? 2 : 0);
}

/** Narrower than YAML requires, so that other parsers read the same text. */
const PLAIN_VALUE = /^-?[\w./+]([\w./+:@%=-]*[\w./+@%=-])?$/i;
const PLAIN_KEY = /^-?[\w./+][\w./+@%=-]*$/i;

function isPlain(text: string, pattern: RegExp): boolean {
  return pattern.test(text) && !isNullWord(text);
}

function toScalar(text: string, plain: RegExp): Scalar {
  return Object.assign(new Scalar(text), { type: isPlain(text, plain) ? Scalar.PLAIN : Scalar.QUOTE_DOUBLE });
}
