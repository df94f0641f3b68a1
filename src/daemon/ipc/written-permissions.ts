/**
 * ACLs are evaluated on the canonical CIB, whose attribute sets, entries and nodes have generated ids. An administrator
 * writes them against the output of `cibadmin --query`, which has the ids that were given. This module closes the gap.
 */
import { keyedChildren } from "../../core/access/cib-element.js";
import type { Permission } from "../../core/cib/acl/permission.js";
import { selects, type XPath } from "../../core/cib/acl/xpath.js";
import type { Configuration } from "../../core/cib/configuration.js";
import { resolveIdRef } from "../../formats/cib-xml/attribute-values.js";
import { configurationElement, type PrintContext } from "../../formats/cib-xml/printer.js";
import { applyNotes } from "../../formats/cib-xml/xml-notes.js";
import { element, type XmlElement } from "../../formats/xml/element.js";

type Chain = readonly XmlElement[];

/** Adds a permission for each element that one of `permissions` selects only in the CIB as it was written. */
export function withWrittenMatches(
  permissions: readonly Permission[],
  configuration: Configuration,
  context: PrintContext,
): readonly Permission[] {
  const section = configurationElement(configuration, context);
  const writtenRoot = element("cib", {}, [applyNotes(section, configuration.xmlNotes ?? [])]);
  const byId = new Map(descendants(writtenRoot).map((each) => [each.attributes.id ?? "", each]));
  const candidates = permissions.filter(isTransferable);
  const added: Permission[] = [];
  const visit = (written: Chain, canonical: Chain): void => {
    for (const { kind, xpath } of candidates)
      if (selects(xpath, written) && !selects(xpath, canonical)) added.push({ kind, xpath: pathTo(canonical) });
    const resolve = (each: XmlElement) => resolveIdRef(each, byId);
    const writtenChildren = keyedChildren(written.at(-1)?.children.map(resolve) ?? []);
    for (const [key, child] of keyedChildren(canonical.at(-1)?.children ?? [])) {
      const counterpart = writtenChildren.get(key);
      if (counterpart) visit([...written, counterpart], [...canonical, withNameAsNodeId(child)]);
    }
  };
  visit([writtenRoot], [element("cib", {}, [section])]);
  return [...permissions, ...added];
}

/**
 * Returns whether a permission can be replaced by one for the paths of the elements that it matches. A write permission
 * that tests a value allows only that value, so it cannot be replaced by the element's path.
 */
function isTransferable({ kind, xpath }: Permission): boolean {
  const names = xpath.flatMap(({ conditions }) => conditions.map(({ name }) => name));
  return kind !== "write" || names.every((name) => ["id", "name", "uname"].includes(name));
}

function descendants(root: XmlElement): readonly XmlElement[] {
  return [root, ...root.children.flatMap(descendants)];
}

function withNameAsNodeId(each: XmlElement): XmlElement {
  return each.tag === "node" ? { ...each, attributes: { ...each.attributes, id: each.attributes.uname ?? "" } } : each;
}

/**
 * Returns the XPath of an element. It starts at the innermost resource, so that it also applies to revisions in which
 * that has another parent.
 */
function pathTo(chain: Chain): XPath {
  const resourceIndex = chain.findLastIndex(({ tag }) => ["primitive", "group", "clone"].includes(tag));
  return chain.slice(Math.max(0, resourceIndex)).map(({ tag, attributes: { id } }, index) => ({
    deep: index === 0,
    tag,
    conditions: id === undefined ? [] : [{ name: "id", value: id }],
  }));
}
