/**
 * Templates: managed files with per-node values. The values belong to a version of the file, and not to the node's
 * attributes, so that only root can change them and every change is validated in a rollout.
 */

import type { NodeName } from "../model/names.js";
import type { Values } from "./configuration.js";
import type { FileData, FileTemplate } from "./managed-files.js";
import { quoteInput } from "./validation/issue.js";

/** The placeholder for the node's name. */
const NODE_PLACEHOLDER = "node";
const KEY = /^(?:[^:\s]+:)?([A-Za-z_][\w-]*)$/;

/** By placeholder, the values on one node. */
export function valuesOn({ values }: FileTemplate, node: NodeName): Values {
  const entries = Object.entries(values);
  const defaults = entries.filter(([key]) => !key.includes(":"));
  const own = entries.flatMap(([key, value]) =>
    key.startsWith(`${node}:`) ? [[key.slice(node.length + 1), value]] : [],
  );
  return Object.fromEntries([...defaults, ...own, [NODE_PLACEHOLDER, node]]);
}

/** The file as a host needs it: a template has only the values of `node`, by placeholder. */
export function forNode<File extends FileData>(file: File, node: NodeName): File {
  return file.template ? { ...file, template: { values: valuesOn(file.template, node) } } : file;
}

export function findTemplateError({ values }: FileTemplate): string | undefined {
  for (const [key, value] of Object.entries(values)) {
    const name = KEY.exec(key)?.[1];
    if (name === undefined)
      return `${quoteInput(key)} must be NAME or NODE:NAME, where NAME has letters, digits, _ and -`;
    if (name === NODE_PLACEHOLDER) return `{{${name}}} is the name of the node, and cannot be set`;
    if (/[\n\r\0]/.test(value)) return `the value of ${key} must be one line of text`;
  }
  return undefined;
}
