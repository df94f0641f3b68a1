/**
 * Prints YAML. Short collections use flow style (`{ ip: 198.18.0.100 }`), and scalars with special characters are
 * quoted.
 */

import { printable } from "../../core/model/printable.js";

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
  return isEmpty(tree) ? "{}\n" : `${printBlock(tree, 0).join("\n")}\n`;
}

function printBlock(tree: YamlTree, indent: number): string[] {
  const margin = " ".repeat(indent);
  if (typeof tree === "string") return [`${margin}${printScalar(tree)}`];
  if (tree instanceof Map)
    return [...(tree as ReadonlyMap<string, YamlTree>)].flatMap(([key, value]) =>
      printEntry(`${margin}${printScalar(key, "key")}:`, value, indent),
    );
  return (tree as readonly YamlTree[]).flatMap((item) => printEntry(`${margin}-`, item, indent));
}

/** Prints a value after its key or dash if it fits, and otherwise as an indented block. */
function printEntry(prefix: string, tree: YamlTree, indent: number): string[] {
  const line = `${prefix} ${printFlow(tree)}`;
  const fitsOnOneLine = isEmpty(tree) || (isFlat(tree) && line.length <= MAX_LINE_LENGTH && indent > 0);
  return typeof tree === "string" || fitsOnOneLine ? [line] : [prefix, ...printBlock(tree, indent + 2)];
}

function printFlow(tree: YamlTree): string {
  if (typeof tree === "string") return printScalar(tree);
  if (isEmpty(tree)) return tree instanceof Map ? "{}" : "[]";
  if (!(tree instanceof Map)) return `[${(tree as readonly YamlTree[]).map(printFlow).join(", ")}]`;
  const entries = [...(tree as ReadonlyMap<string, YamlTree>)];
  return `{ ${entries.map(([key, value]) => `${printScalar(key, "key")}: ${printFlow(value)}`).join(", ")} }`;
}

function isEmpty(tree: YamlTree): boolean {
  return typeof tree !== "string" && (tree instanceof Map ? tree.size : (tree as readonly YamlTree[]).length) === 0;
}

/** True if the tree has no nested mapping. */
function isFlat(tree: YamlTree): boolean {
  if (typeof tree === "string") return true;
  const children = tree instanceof Map ? [...tree.values()] : (tree as readonly YamlTree[]);
  return children.every((item) => !(item instanceof Map) && isFlat(item as YamlTree));
}

/** A JSON string is a valid double-quoted YAML scalar. */
function printScalar(text: string, part: "key" | "value" = "value"): string {
  const isPlainScalar =
    /^-?[A-Za-z0-9_./+][A-Za-z0-9_./+:@%=-]*$/.test(text) && !text.endsWith(":") && !/^null$/i.test(text);
  return isPlainScalar && (part === "value" || !text.includes(":")) ? text : printable(JSON.stringify(text));
}
