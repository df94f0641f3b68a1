/**
 * Parses and prints the access control lists of a CIB.
 *
 * Group ACLs and ACLs from schemas before pacemaker-2.0 are ignored with a warning, so they grant no access.
 */

import { subjectToXPath, xpathToSubject } from "../../core/cib/acl/permission.js";
import type { AclRole, AclTarget, Configuration } from "../../core/cib/configuration.js";
import { unlessEmpty } from "../../core/cib/options/attribute-sets.js";
import { defined } from "../common/defined.js";
import { childrenOf, element, optionalElement, type XmlElement } from "../xml/element.js";
import type { ElementReader } from "./attribute-values.js";
import { idElements, makeXmlId } from "./ids.js";

const SUPPORTED_TAGS = ["acl_role", "acl_target", "acl_permission", "role"];

export function readAccess(
  reader: ElementReader,
  section: XmlElement | undefined,
): Pick<Configuration, "aclRoles" | "aclTargets"> {
  for (const child of section?.children ?? []) {
    const unsupported = [child, ...child.children].find(({ tag }) => !SUPPORTED_TAGS.includes(tag));
    if (unsupported) reader.problems.warning(unsupported, `<${unsupported.tag}> is not supported and grants no access`);
  }
  const aclRoles = childrenOf(section, "acl_role").map((role) => readRole(reader, role));
  const aclTargets = childrenOf(section, "acl_target").map((target) => readTarget(reader, target));
  return defined({ aclRoles: unlessEmpty(aclRoles), aclTargets: unlessEmpty(aclTargets) });
}

/**
 * Returns the roles with a `deny` that groups have, anywhere below `parent`. Without those, a member's other roles
 * grant more.
 */
export function findIgnoredDenials(parent: XmlElement): { readonly group: string; readonly role: string }[] {
  if (parent.tag !== "acls") return parent.children.flatMap(findIgnoredDenials);
  const denying = childrenOf(parent, "acl_role")
    .filter(({ children }) => children.some(({ attributes }) => attributes.kind === "deny"))
    .map(({ attributes }) => attributes.id);
  return childrenOf(parent, "acl_group").flatMap(({ attributes: { id = "", name: group = id }, children }) =>
    children.flatMap(({ attributes: { id: role = "" } }) => (denying.includes(role) ? { group, role } : [])),
  );
}

function readRole(reader: ElementReader, role: XmlElement): AclRole {
  const permissions = childrenOf(role, "acl_permission").map(({ attributes }) => {
    return `${attributes.kind} ${readSubject(attributes)}`;
  });
  return { id: reader.required(role, "id"), permissions };
}

function readTarget(reader: ElementReader, target: XmlElement): AclTarget {
  const roles = childrenOf(target, "role").map((role) => reader.required(role, "id"));
  return { id: target.attributes.name ?? reader.required(target, "id"), roles };
}

function readSubject({ reference, "object-type": type, attribute, xpath = "" }: XmlElement["attributes"]): string {
  if (reference !== undefined) return `ref:${reference}`;
  if (type !== undefined) return `type:${type}${attribute === undefined ? "" : ` attribute:${attribute}`}`;
  const abbreviated = xpathToSubject(xpath);
  return /^(ref|type):/.test(abbreviated) ? `xpath:${xpath}` : abbreviated;
}

export function printAccess({ aclRoles = [], aclTargets = [] }: Configuration): readonly XmlElement[] {
  const targets = aclTargets.map(({ id, roles }) => element("acl_target", { id }, idElements("role", roles)));
  return optionalElement("acls", [...aclRoles.map(printRole), ...targets]);
}

function printRole({ id, permissions }: AclRole): XmlElement {
  const children = permissions.map((text, index) => {
    const [kind = "", ...subject] = text.split(" ");
    return element("acl_permission", {
      id: makeXmlId(id, kind, String(index + 1)),
      kind,
      ...printSubject(subject.join(" ")),
    });
  });
  return element("acl_role", { id }, children);
}

function printSubject(subject: string): XmlElement["attributes"] {
  const [, reference] = /^ref:(.*)$/.exec(subject) ?? [];
  if (reference !== undefined) return { reference };
  const [, type, attribute] = /^(?:type|tag):(\S+)(?: attribute:(\S+))?$/.exec(subject) ?? [];
  if (type !== undefined) return defined({ "object-type": type, attribute });
  return { xpath: subjectToXPath(subject) ?? subject };
}
