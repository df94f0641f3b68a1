/**
 * Parses and prints the access control lists of a CIB.
 *
 * Group ACLs and ACLs from schemas before pacemaker-2.0 are ignored with a warning, so they grant no access.
 */
import { subjectToXPath, xpathToSubject } from "../../core/cib/acl/permission.js";
import type { AclRole, AclTarget, Configuration } from "../../core/cib/configuration.js";
import { defined } from "../common/defined.js";
import { childrenOf, element, type XmlElement } from "../xml/element.js";
import type { AttributeReader } from "./attribute-values.js";
import { makeXmlId } from "./ids.js";
import type { CibProblems } from "./problems.js";

const SUPPORTED_TAGS = ["acl_role", "acl_target", "acl_permission", "role"];

export class AccessReader {
  constructor(
    private readonly problems: CibProblems,
    private readonly attributeReader: AttributeReader,
  ) {}

  readSection(section: XmlElement | undefined): Pick<Configuration, "aclRoles" | "aclTargets"> {
    for (const child of section?.children ?? []) {
      const unsupported = [child, ...child.children].find(({ tag }) => !SUPPORTED_TAGS.includes(tag));
      if (unsupported) this.problems.warning(unsupported, `<${unsupported.tag}> is not supported and grants no access`);
    }
    const aclRoles = childrenOf(section, "acl_role").map((role) => this.readRole(role));
    const aclTargets = childrenOf(section, "acl_target").map((target) => this.readTarget(target));
    return defined({
      aclRoles: aclRoles.length > 0 ? aclRoles : undefined,
      aclTargets: aclTargets.length > 0 ? aclTargets : undefined,
    });
  }

  private readRole(role: XmlElement): AclRole {
    const permissions = childrenOf(role, "acl_permission").map(({ attributes }) => {
      return `${attributes.kind} ${readSubject(attributes)}`;
    });
    return { id: this.attributeReader.required(role, "id"), permissions };
  }

  private readTarget(target: XmlElement): AclTarget {
    const roles = childrenOf(target, "role").map((role) => this.attributeReader.required(role, "id"));
    return { id: target.attributes.name ?? this.attributeReader.required(target, "id"), roles };
  }
}

function readSubject({ reference, "object-type": type, attribute, xpath = "" }: XmlElement["attributes"]): string {
  if (reference !== undefined) return `ref:${reference}`;
  if (type !== undefined) return `type:${type}${attribute === undefined ? "" : ` attribute:${attribute}`}`;
  const abbreviated = xpathToSubject(xpath);
  return /^(ref|type):/.test(abbreviated) ? `xpath:${xpath}` : abbreviated;
}

export function printAccess({ aclRoles = [], aclTargets = [] }: Configuration): readonly XmlElement[] {
  if (aclRoles.length + aclTargets.length === 0) return [];
  return [element("acls", {}, [...aclRoles.map(printRole), ...aclTargets.map(printTarget)])];
}

function printRole({ id, permissions }: AclRole): XmlElement {
  return element(
    "acl_role",
    { id },
    permissions.map((text, index) => {
      const [kind = "", ...subject] = text.split(" ");
      const permission = { id: makeXmlId(id, kind, String(index + 1)), kind, ...printSubject(subject.join(" ")) };
      return element("acl_permission", permission);
    }),
  );
}

function printSubject(subject: string): XmlElement["attributes"] {
  const [, reference] = /^ref:(.*)$/.exec(subject) ?? [];
  if (reference !== undefined) return { reference };
  const [, type, attribute] = /^(?:type|tag):(\S+)(?: attribute:(\S+))?$/.exec(subject) ?? [];
  if (type !== undefined) return defined({ "object-type": type, attribute });
  return { xpath: subjectToXPath(subject) ?? subject };
}

function printTarget({ id, roles }: AclTarget): XmlElement {
  return element(
    "acl_target",
    { id },
    roles.map((role) => element("role", { id: role })),
  );
}
