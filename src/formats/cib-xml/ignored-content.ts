/** Warns about attributes and elements that the readers skip, such as a misspelt attribute or a second section. */

import { suggestName } from "../../core/model/nearest-name.js";
import { getOwn } from "../../core/model/records.js";
import type { XmlElement } from "../xml/element.js";
import type { CibProblems } from "./problems.js";
import { CONFIGURATION_SECTIONS } from "./schema.js";

const SET = "id-ref score";

/** The attributes besides `id` and `description`. Other elements, such as `<op>`, are not checked here. */
const ATTRIBUTE_NAMES = {
  cluster_property_set: SET,
  instance_attributes: SET,
  meta_attributes: SET,
  utilization: SET,
  nvpair: "id-ref name value",
  node: "uname type score",
  primitive: "class provider type template",
  template: "class provider type",
  group: "",
  clone: "",
  operations: "id-ref",
  rsc_location: "rsc rsc-pattern role node score resource-discovery",
  rsc_colocation: "rsc with-rsc rsc-role with-rsc-role rsc-instance with-rsc-instance score node-attribute influence",
  rsc_order: "first then first-action then-action first-instance then-instance kind score symmetrical require-all",
  resource_set: "id-ref sequential require-all ordering action role score kind",
  resource_ref: "",
  rule: "id-ref boolean-op role score score-attribute",
  expression: "id-ref attribute operation value type value-source",
  date_expression: "id-ref operation start end",
  rsc_expression: "id-ref class provider type",
  op_expression: "id-ref name interval",
  "fencing-level": "target target-pattern target-attribute target-value index devices",
  alert: "path",
  recipient: "value",
  acl_target: "name",
  acl_permission: "kind xpath reference object-type attribute",
};

const KNOWN_ATTRIBUTES = new Map(
  Object.entries(ATTRIBUTE_NAMES).map(([tag, names]) => [
    tag,
    ["id", "description", ...(names ? names.split(" ") : [])],
  ]),
);

/** Parents in which only the first child with one of these tags is read. */
const SINGLE_CHILDREN: Readonly<Record<string, readonly string[]>> = {
  configuration: CONFIGURATION_SECTIONS,
  cluster_property_set: ["rule"],
  instance_attributes: ["rule"],
  meta_attributes: ["rule"],
  utilization: ["rule"],
  date_expression: ["duration", "date_spec"],
  alert: ["select"],
};

export function warnOfIgnoredContent(element: XmlElement, problems: CibProblems): void {
  const { tag, attributes, children } = element;
  if (tag === "bundle") return;
  const known = KNOWN_ATTRIBUTES.get(tag);
  for (const name of known ? Object.keys(attributes) : []) {
    if (!known || known.includes(name)) continue;
    const hint = suggestName(name, known);
    problems.warning(element, `the unknown attribute ${name} of <${tag}> is ignored${hint}`, name);
  }
  if (tag === "acl_permission" && attributes.attribute !== undefined && attributes["object-type"] === undefined)
    problems.warning(element, "the attribute of an <acl_permission> is ignored without object-type", "attribute");
  for (const single of getOwn(SINGLE_CHILDREN, tag) ?? []) {
    const [, second] = children.filter((child) => child.tag === single);
    if (second) problems.warning(second, `a second <${single}> in <${tag}> is ignored`);
  }
  for (const child of children) warnOfIgnoredContent(child, problems);
}
