/**
 * Structural checks of a CIB's configuration: elements must be allowed in their parent, and ids must be unique. A
 * constraint on an unknown resource is only a warning, because Pacemaker ignores it.
 */

import { primitiveId } from "../../core/model/names.js";
import { quoted } from "../common/problem.js";
import { childOf, childrenOf, type XmlElement } from "../xml/element.js";
import type { CibProblems } from "./problems.js";

export const CONFIGURATION_SECTIONS = [
  ...["crm_config", "nodes", "resources", "constraints", "fencing-topology", "rsc_defaults", "op_defaults"],
  ...["acls", "tags", "alerts"],
];
const OPTION_SETS = ["instance_attributes", "meta_attributes"];
const SET_CHILDREN = ["nvpair", "rule"];
const PRIMITIVE_CHILDREN = [...OPTION_SETS, "operations", "utilization"];
const RULE_CHILDREN = ["rule", "expression", "date_expression", "rsc_expression", "op_expression"];
const CONSTRAINT_CHILDREN = ["resource_set", "rule", "lifetime"];

const ALLOWED_CHILDREN: Readonly<Record<string, readonly string[]>> = {
  configuration: CONFIGURATION_SECTIONS,
  crm_config: ["cluster_property_set"],
  cluster_property_set: SET_CHILDREN,
  instance_attributes: SET_CHILDREN,
  meta_attributes: SET_CHILDREN,
  utilization: SET_CHILDREN,
  rule: RULE_CHILDREN,
  date_expression: ["duration", "date_spec"],
  nodes: ["node"],
  node: ["instance_attributes", "utilization"],
  rsc_defaults: ["meta_attributes"],
  op_defaults: ["meta_attributes"],
  resources: ["primitive", "template", "group", "clone", "bundle"],
  primitive: PRIMITIVE_CHILDREN,
  template: PRIMITIVE_CHILDREN,
  group: [...OPTION_SETS, "primitive"],
  clone: [...OPTION_SETS, "primitive", "group"],
  operations: ["op", ...OPTION_SETS],
  op: OPTION_SETS,
  constraints: ["rsc_location", "rsc_colocation", "rsc_order", "rsc_ticket"],
  rsc_location: CONSTRAINT_CHILDREN,
  rsc_colocation: CONSTRAINT_CHILDREN,
  rsc_order: CONSTRAINT_CHILDREN,
  rsc_ticket: CONSTRAINT_CHILDREN,
  lifetime: ["rule"],
  resource_set: ["resource_ref"],
  "fencing-topology": ["fencing-level"],
  tags: ["tag"],
  tag: ["obj_ref"],
  alerts: ["alert"],
  alert: [...OPTION_SETS, "select", "recipient"],
  recipient: OPTION_SETS,
  select: ["select_nodes", "select_fencing", "select_resources", "select_attributes", "select_verdict"],
  select_attributes: ["attribute"],
};

/** The content of these elements is not checked. */
const UNCHECKED_TAGS: ReadonlySet<string> = new Set(["acls", "bundle"]);

/** Exempt from the uniqueness check: node ids have their own namespace, and a reference's id names its target. */
export const NON_UNIQUE_ID_TAGS: ReadonlySet<string> = new Set(["node", "resource_ref", "obj_ref"]);

/** Checks the configuration and returns its elements by id. */
export function checkStructure(configuration: XmlElement, problems: CibProblems): ReadonlyMap<string, XmlElement> {
  const byId = new Map<string, XmlElement>();
  checkElement(configuration, byId, problems);
  for (const { referrer, attribute, name } of danglingReferences(configuration, byId))
    problems.warning(referrer, `unknown resource ${quoted(name)}; the reference is ignored`, attribute);
  return byId;
}

function checkElement(element: XmlElement, byId: Map<string, XmlElement>, problems: CibProblems): void {
  const { id } = element.attributes;
  if (id !== undefined && !NON_UNIQUE_ID_TAGS.has(element.tag)) {
    if (byId.has(id)) problems.error(element, `duplicate id ${quoted(id)}`, "id");
    else byId.set(id, element);
  }
  if (UNCHECKED_TAGS.has(element.tag)) return;
  const allowed = ALLOWED_CHILDREN[element.tag] ?? [];
  for (const child of element.children) {
    if (allowed.includes(child.tag)) checkElement(child, byId, problems);
    else problems.error(child, `<${child.tag}> is not allowed in <${element.tag}>`);
  }
}

const RESOURCE_ATTRIBUTES = ["rsc", "with-rsc", "first", "then"] as const;

/** An attribute of a constraint, or of a member of its sets, that names a resource. */
interface ResourceReference {
  readonly referrer: XmlElement;
  readonly attribute: string;
  readonly name: string;
}

/** Returns the references of constraints to resources that are not in `byId`. */
export function danglingReferences(
  configuration: XmlElement,
  byId: ReadonlyMap<string, XmlElement>,
): ResourceReference[] {
  const constraints = childOf(configuration, "constraints")?.children ?? [];
  // A constraint may name a clone instance, such as `web:0`.
  return constraints.flatMap(referencesOf).filter(({ name }) => !byId.has(name) && !byId.has(primitiveId(name)));
}

function referencesOf(constraint: XmlElement): ResourceReference[] {
  const read = (referrer: XmlElement, attribute: string) => {
    const name = referrer.attributes[attribute];
    return name === undefined ? [] : [{ referrer, attribute, name }];
  };
  const members = constraint.children.flatMap((set) => childrenOf(set, "resource_ref"));
  return [
    ...RESOURCE_ATTRIBUTES.flatMap((attribute) => read(constraint, attribute)),
    ...members.flatMap((member) => read(member, "id")),
  ];
}
