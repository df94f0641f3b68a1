/** Prints constraints as CIB XML. Default values are omitted. */

import type {
  ColocationConstraint,
  ColocationSetConstraint,
  Constraint,
  LocationConstraint,
  LocationRuleConstraint,
  OrderConstraint,
  OrderSetConstraint,
  ResourceSet,
  Rule,
} from "../../core/cib/configuration.js";
import { cibScore, spell, spellSymmetrical } from "../common/spelling.js";
import { element, type XmlElement } from "../xml/element.js";
import { idElements, makeXmlId } from "./ids.js";
import { printRule } from "./print-attribute-sets.js";

export function printConstraint(constraint: Constraint): XmlElement {
  const { kind, id } = constraint;
  switch (kind) {
    case "location":
      return printLocation(asLocationRule(constraint));
    case "location-rule":
      return printLocation(constraint);
    case "colocation": {
      const resources = {
        rsc: constraint.resource,
        "rsc-role": spell(constraint, "role"),
        "with-rsc": constraint.with,
        "with-rsc-role": spell(constraint, "withRole"),
      };
      return element(
        "rsc_colocation",
        colocationAttributes(constraint, resources),
        printLifetime(id, constraint.lifetime),
      );
    }
    case "colocation-set":
      return element("rsc_colocation", colocationAttributes(constraint), printResourceSets(id, constraint.sets));
    case "order": {
      const { first, firstAction, then, thenAction } = constraint;
      const actionAttributes = {
        first,
        "first-action": firstAction === "start" ? undefined : firstAction,
        then,
        "then-action": thenAction === firstAction ? undefined : thenAction,
      };
      const requireAll = spell(constraint, "requireAll");
      return element("rsc_order", { id, ...orderOptions(constraint), ...actionAttributes, "require-all": requireAll });
    }
    case "order-set":
      return element("rsc_order", { id, ...orderOptions(constraint) }, printResourceSets(id, constraint.sets));
    case "ticket": {
      const { resource, ticket, lossPolicy, sets } = constraint;
      const attributes = {
        id,
        rsc: resource,
        "rsc-role": spell(constraint, "role"),
        ticket,
        "loss-policy": lossPolicy,
      };
      return element("rsc_ticket", attributes, printResourceSets(id, sets ?? []));
    }
  }
}

/**
 * Returns the location constraint in the form that can have rules. A constraint with an expiry time is printed as a
 * date rule, as crm_resource does.
 */
function asLocationRule({ resource, until, ...fields }: LocationConstraint): LocationRuleConstraint {
  const of = { kind: "resource", id: resource } as const;
  if (until === undefined) return { ...fields, kind: "location-rule", of, rules: [] };
  const { id, node, score, role, discovery, spelling } = fields;
  const conditions: Rule["conditions"] = [
    { kind: "attribute", id: "", attribute: "#uname", operation: "eq", type: "string", value: node },
    { kind: "date", id: "", operation: "lt", end: until },
  ];
  const rule: Rule = { kind: "rule", id: "", boolean: "and", score, role, spelling, conditions };
  return { kind: "location-rule", id, of, discovery, rules: [rule] };
}

function printLocation(constraint: LocationRuleConstraint): XmlElement {
  const { id, of: subject, node, rules, discovery, lifetime } = constraint;
  const attributes = {
    id,
    rsc: subject.kind === "resource" ? subject.id : undefined,
    "rsc-pattern": subject.kind === "pattern" ? subject.pattern : undefined,
    node,
    score: cibScore(spell(constraint, "score")),
    role: spell(constraint, "role"),
    "resource-discovery": discovery,
  };
  return element("rsc_location", attributes, [
    ...(subject.kind === "sets" ? printResourceSets(id, subject.sets) : []),
    ...rules.map((rule, index) => printRule(rule, makeXmlId(id, index === 0 ? "rule" : `rule-${index}`))),
    ...printLifetime(id, lifetime),
  ]);
}

function printLifetime(id: string, rule: Rule | undefined): readonly XmlElement[] {
  return rule ? [element("lifetime", {}, [printRule(rule, makeXmlId(id, "lifetime"))])] : [];
}

/** Sets from crm text or YAML may have no id, so one is derived from `id`, the constraint's id. */
function printResourceSets(id: string, sets: readonly ResourceSet[]): readonly XmlElement[] {
  return sets.map((set, index) => {
    const attributes = {
      id: set.id || makeXmlId(id, String(index)),
      sequential: spell(set, "sequential"),
      "require-all": spell(set, "requireAll"),
      ordering: set.ordering,
      action: set.action,
      role: spell(set, "role"),
      score: cibScore(spell(set, "score")),
      kind: set.kind,
    };
    return element("resource_set", attributes, idElements("resource_ref", set.members));
  });
}

function colocationAttributes(constraint: ColocationConstraint | ColocationSetConstraint, resources = {}) {
  const options = { "node-attribute": constraint.nodeAttribute, influence: spell(constraint, "influence") };
  return { id: constraint.id, score: cibScore(spell(constraint, "score")), ...resources, ...options };
}

function orderOptions(order: OrderConstraint | OrderSetConstraint) {
  return { kind: order.orderKind, symmetrical: spellSymmetrical(order) };
}
