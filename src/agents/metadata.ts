/**
 * Parses an agent's XML metadata (OCF Resource Agent API 1.1, "Metadata"; fence agents use the same format).
 *
 * Agent output is untrusted: its size is limited, custom entities are not expanded, and missing parts get defaults.
 */

import { parseBoolean } from "../core/model/boolean.js";
import { childOf, childrenOf, LineTable, type XmlElement } from "../formats/xml/element.js";
import { readXml } from "../formats/xml/reader.js";

export interface AgentMetadata {
  readonly name: string;
  readonly shortDescription: string;
  readonly longDescription: string;
  readonly parameters: readonly AgentParameter[];
  readonly actions: readonly AgentAction[];
}

export interface AgentParameter {
  readonly name: string;
  readonly required: boolean;
  /** No two resources may have the same value. */
  readonly unique: boolean;
  /** A change needs only `reload-agent`, if the agent supports that action (OCF 1.1). */
  readonly reloadable: boolean;
  /** `string`, `integer`, `boolean`, `select`... */
  readonly type: string;
  /** Absent if there is no default, or if the agent computes it at run time. */
  readonly defaultValue?: string;
  readonly shortDescription: string;
  /** Absent if it adds nothing to the short description. */
  readonly longDescription?: string;
  /** The deprecated parameter that this one replaces. */
  readonly obsoletes?: string;
}

interface AgentAction {
  readonly name: string;
  /** The recommended value, such as `20s`. */
  readonly timeout?: string;
  readonly interval?: string;
  /** Fence agents: the target must run the action itself. */
  readonly onTarget?: true;
  /** Fence agents: the cluster must run the action when a node joins. */
  readonly automatic?: true;
}

export type MetadataResult =
  | { readonly kind: "metadata"; readonly metadata: AgentMetadata }
  | { readonly kind: "unreadable"; readonly reason: string };

export type MetadataLookup = MetadataResult | { readonly kind: "not-installed" };

const MAX_METADATA_BYTES = 1024 * 1024;

export function parseMetadata(text: string): MetadataResult {
  if (text.length > MAX_METADATA_BYTES) return unreadable("its meta-data is larger than 1 MiB");
  const result = readXml(text, { lenient: true });
  if (result.kind === "error") {
    const { line } = new LineTable(text).position(result.offset);
    return unreadable(`its meta-data is not valid XML: ${result.message} in line ${line}`);
  }
  if (result.root.tag !== "resource-agent") return unreadable("its meta-data has no <resource-agent>");
  return { kind: "metadata", metadata: readAgent(result.root) };
}

function unreadable(reason: string): MetadataResult {
  return { kind: "unreadable", reason };
}

function readAgent(agent: XmlElement): AgentMetadata {
  return {
    name: attribute(agent, "name") ?? "",
    // Fence agents put the short description in an attribute.
    shortDescription: childText(agent, "shortdesc") || collapseWhitespace(attribute(agent, "shortdesc")),
    longDescription: childText(agent, "longdesc"),
    parameters: childrenOf(childOf(agent, "parameters"), "parameter").flatMap(readParameter),
    actions: childrenOf(childOf(agent, "actions"), "action").flatMap(readAction),
  };
}

function readParameter(item: XmlElement): AgentParameter[] {
  const name = attribute(item, "name");
  if (!name) return [];
  const content = childOf(item, "content");
  const defaultValue = attribute(content, "default") ?? attribute(item, "default");
  const obsoletes = attribute(item, "obsoletes");
  const shortDescription = childText(item, "shortdesc");
  const longDescription = childText(item, "longdesc");
  return [
    {
      name,
      required: isTrue(attribute(item, "required")),
      unique: isTrue(attribute(item, "unique")),
      reloadable: isTrue(attribute(item, "reloadable")),
      type: attribute(content, "type") ?? "string",
      shortDescription,
      ...(["", shortDescription].includes(longDescription) ? {} : { longDescription }),
      ...(defaultValue === undefined ? {} : { defaultValue }),
      ...(obsoletes === undefined ? {} : { obsoletes }),
    },
  ];
}

function isTrue(text = ""): boolean {
  return parseBoolean(text) === true;
}

function readAction(item: XmlElement): AgentAction[] {
  const name = attribute(item, "name");
  if (!name) return [];
  const timeout = attribute(item, "timeout");
  const interval = attribute(item, "interval");
  return [
    {
      name,
      ...(timeout === undefined ? {} : { timeout }),
      ...(interval === undefined ? {} : { interval }),
      ...(isTrue(attribute(item, "on_target")) && { onTarget: true }),
      // Older agents say `required`.
      ...(isTrue(attribute(item, "automatic") ?? attribute(item, "required")) && { automatic: true }),
    },
  ];
}

function attribute(element: XmlElement | undefined, name: string): string | undefined {
  return element?.attributes[name]?.trim();
}

/** Returns the text of the first child with this tag (there may be one per language), on one line. */
function childText(parent: XmlElement, tag: string): string {
  return collapseWhitespace(childOf(parent, tag)?.text);
}

function collapseWhitespace(text = ""): string {
  return text.trim().replace(/\s+/g, " ");
}
