/** Generates crmsh-style XML ids for elements that have no id in the model. */
import { element, type XmlElement } from "../xml/element.js";
import { NON_UNIQUE_ID_TAGS } from "./schema.js";

/** Joins the parts with `-` and replaces characters that are invalid in an XML id with `_`. */
export function makeXmlId(...parts: readonly string[]): string {
  const joined = parts.join("-").replace(/[^-\w.]/g, "_");
  return /^[A-Za-z_]/.test(joined) ? joined : `_${joined}`;
}

/** Returns elements that only name another object, such as the members of a tag. */
export function idElements(tag: string, ids: readonly string[]): XmlElement[] {
  return ids.map((id) => element(tag, { id }));
}

/** Elements whose ids may be generated, and to which the model never refers by id. */
const RENAMABLE_TAGS: ReadonlySet<string> = new Set([
  ...["nvpair", "instance_attributes", "meta_attributes", "utilization", "cluster_property_set", "op"],
  ...["rule", "expression", "date_expression", "rsc_expression", "op_expression", "duration", "date_spec"],
  ...["resource_set", "fencing-level", "recipient"],
]);

/** Appends a number to each generated id that is already in use. A CIB with duplicate ids could not be written back. */
export function withUniqueIds(root: XmlElement): XmlElement {
  const allIds = new Set<string>();
  const taken = new Set<string>();
  let hasDuplicates = false;
  const collect = ({ tag, attributes: { id }, children }: XmlElement): void => {
    if (id !== undefined && !NON_UNIQUE_ID_TAGS.has(tag)) {
      hasDuplicates ||= allIds.has(id);
      allIds.add(id);
      if (!RENAMABLE_TAGS.has(tag)) taken.add(id);
    }
    children.forEach(collect);
  };
  const lastSuffixes = new Map<string, number>();
  const takeUnique = (id: string): string => {
    let unique = id;
    let suffix = lastSuffixes.get(id) ?? 0;
    while (taken.has(unique) || (unique !== id && allIds.has(unique))) unique = `${id}-${++suffix}`;
    lastSuffixes.set(id, suffix);
    taken.add(unique);
    return unique;
  };
  const rename = (original: XmlElement): XmlElement => {
    const { tag, attributes } = original;
    const { id } = attributes;
    const renamed = id !== undefined && RENAMABLE_TAGS.has(tag) ? { ...attributes, id: takeUnique(id) } : attributes;
    return { ...original, attributes: renamed, children: original.children.map(rename) };
  };
  collect(root);
  return hasDuplicates ? rename(root) : root;
}
