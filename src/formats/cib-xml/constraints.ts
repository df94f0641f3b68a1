/** Parses the constraints section of a CIB. */

import type {
  ColocationConstraint,
  ColocationSetConstraint,
  Constraint,
  LocationConstraint,
  LocationRuleConstraint,
  LocationSubject,
  OrderConstraint,
  OrderSetConstraint,
  ResourceSet,
  TicketConstraint,
} from "../../core/cib/configuration.js";
import { unlessEmpty } from "../../core/cib/options/attribute-sets.js";
import { getOwn } from "../../core/model/records.js";
import { DISCOVERY_MODES, LOSS_POLICIES, ORDER_ACTIONS, ORDER_KINDS } from "../common/choices.js";
import { defined } from "../common/defined.js";
import { toExpiringLocation } from "../common/expiring-location.js";
import { withSpelling } from "../common/spelling.js";
import { childOf, childrenOf, type XmlElement } from "../xml/element.js";
import { readRule } from "./attribute-sets.js";
import { type ElementReader, writtenIn } from "./attribute-values.js";

const READERS: Readonly<Record<string, (reader: ElementReader, element: XmlElement) => Constraint>> = {
  rsc_colocation: readColocation,
  rsc_order: readOrder,
  rsc_ticket: readTicket,
};

export function readConstraints(reader: ElementReader, section: XmlElement | undefined): readonly Constraint[] {
  return (section?.children ?? []).flatMap((child): Constraint[] => {
    checkLifetime(reader, child);
    warnOfInstances(reader, child);
    if (child.tag === "rsc_location") return readLocation(reader, child);
    const read = getOwn(READERS, child.tag);
    return read ? [withSpelling(read(reader, child), writtenIn(child))] : [];
  });
}

/** Refuses lifetime rules that the model cannot hold: without them the constraint would apply at other times. */
function checkLifetime(reader: ElementReader, element: XmlElement): void {
  const lifetime = childOf(element, "lifetime");
  const isPairColocation = element.tag === "rsc_colocation" && !childOf(element, "resource_set");
  const maxRules = isPairColocation || element.tag === "rsc_location" ? 1 : 0;
  if (lifetime && childrenOf(lifetime, "rule").length > maxRules)
    reader.problems.error(
      lifetime,
      "lifetime is supported only with one rule, on a location or a colocation of two resources",
    );
}

function warnOfInstances(reader: ElementReader, element: XmlElement): void {
  for (const name of ["rsc-instance", "with-rsc-instance", "first-instance", "then-instance"]) {
    if (element.attributes[name] === undefined) continue;
    reader.problems.warning(element, `${name} has no effect: the constraint applies to the whole clone`, name);
  }
}

function readLocation(reader: ElementReader, element: XmlElement): (LocationConstraint | LocationRuleConstraint)[] {
  const subject = readSubject(reader, element);
  if (!subject) return [];
  const id = reader.required(element, "id");
  const rules = childrenOf(element, "rule").map((rule) => readRule(reader, rule));
  const lifetime = childOf(childOf(element, "lifetime"), "rule");
  const { node } = element.attributes;
  const score = reader.score(element);
  const commonFields = defined({
    role: reader.role(element, "role"),
    discovery: reader.choice(element, "resource-discovery", DISCOVERY_MODES),
  });
  if (subject.kind === "resource" && node && score !== undefined && rules.length === 0 && !lifetime) {
    return [
      withSpelling({ kind: "location", id, resource: subject.id, node, score, ...commonFields }, writtenIn(element)),
    ];
  }
  const fields = { ...defined({ node, score, lifetime: lifetime && readRule(reader, lifetime) }), ...commonFields };
  const spelled = withSpelling({ kind: "location-rule", id, of: subject, rules, ...fields }, writtenIn(element));
  return [toExpiringLocation(spelled) ?? spelled];
}

function readSubject(reader: ElementReader, element: XmlElement): LocationSubject | undefined {
  const { rsc, "rsc-pattern": pattern } = element.attributes;
  if (rsc !== undefined) return { kind: "resource", id: rsc };
  if (pattern !== undefined) return { kind: "pattern", pattern };
  const sets = readResourceSets(reader, element);
  if (sets.length > 0) return { kind: "sets", sets };
  reader.problems.error(element, "<rsc_location> needs rsc, rsc-pattern or a <resource_set>");
  return undefined;
}

function readColocation(reader: ElementReader, element: XmlElement): ColocationConstraint | ColocationSetConstraint {
  const sets = readResourceSets(reader, element);
  const commonFields = {
    id: reader.required(element, "id"),
    score: reader.score(element) ?? 0,
    ...defined({
      nodeAttribute: element.attributes["node-attribute"],
      influence: reader.boolean(element, "influence"),
    }),
  };
  if (sets.length > 0) return { kind: "colocation-set", ...commonFields, sets };
  const lifetime = childOf(childOf(element, "lifetime"), "rule");
  return {
    kind: "colocation",
    ...commonFields,
    resource: reader.required(element, "rsc"),
    with: reader.required(element, "with-rsc"),
    ...defined({
      role: reader.role(element, "rsc-role"),
      withRole: reader.role(element, "with-rsc-role"),
      lifetime: lifetime && readRule(reader, lifetime),
    }),
  };
}

function readOrder(reader: ElementReader, element: XmlElement): OrderConstraint | OrderSetConstraint {
  const id = reader.required(element, "id");
  const orderKind = readOrderKind(reader, element);
  const symmetrical = reader.boolean(element, "symmetrical") ?? orderKind !== "Serialize";
  const sets = readResourceSets(reader, element);
  if (sets.length > 0) return { kind: "order-set", id, orderKind, symmetrical, sets };
  const firstAction = reader.choice(element, "first-action", ORDER_ACTIONS) ?? "start";
  return {
    kind: "order",
    id,
    orderKind,
    first: reader.required(element, "first"),
    firstAction,
    then: reader.required(element, "then"),
    thenAction: reader.choice(element, "then-action", ORDER_ACTIONS) ?? firstAction,
    symmetrical,
    ...defined({ requireAll: reader.boolean(element, "require-all") }),
  };
}

/**
 * Returns the kind of an order constraint. Older configurations use a score instead of a kind. A missing or positive
 * score means Mandatory.
 */
function readOrderKind(reader: ElementReader, element: XmlElement): OrderConstraint["orderKind"] {
  const kind = reader.choice(element, "kind", ORDER_KINDS);
  if (kind || element.attributes.kind !== undefined) return kind ?? "Mandatory";
  return (reader.score(element) ?? 1) > 0 ? "Mandatory" : "Optional";
}

function readTicket(reader: ElementReader, element: XmlElement): TicketConstraint {
  const sets = readResourceSets(reader, element);
  return {
    kind: "ticket",
    id: reader.required(element, "id"),
    ticket: reader.required(element, "ticket"),
    ...defined({
      resource: sets.length > 0 ? undefined : reader.required(element, "rsc"),
      role: reader.role(element, "rsc-role"),
      sets: unlessEmpty(sets),
      lossPolicy: reader.choice(element, "loss-policy", LOSS_POLICIES),
    }),
  };
}

function readResourceSets(reader: ElementReader, element: XmlElement): readonly ResourceSet[] {
  return childrenOf(element, "resource_set").map((set) => readResourceSet(reader, reader.resolve(set)));
}

function readResourceSet(reader: ElementReader, element: XmlElement): ResourceSet {
  const set: ResourceSet = {
    id: reader.required(element, "id"),
    members: childrenOf(element, "resource_ref").map((member) => reader.required(member, "id")),
    ...defined({
      sequential: reader.boolean(element, "sequential"),
      requireAll: reader.boolean(element, "require-all"),
      ordering: reader.choice(element, "ordering", ["group", "listed"] as const),
      action: reader.choice(element, "action", ORDER_ACTIONS),
      role: reader.role(element, "role"),
      score: reader.score(element),
      kind: reader.choice(element, "kind", ORDER_KINDS),
    }),
  };
  return withSpelling(set, writtenIn(element));
}
