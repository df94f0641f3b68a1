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
import { defined } from "../common/defined.js";
import { cibScore, spell, spellSymmetrical } from "../common/spelling.js";
import { element, type XmlElement } from "../xml/element.js";
import { makeXmlId } from "./ids.js";
import { printRule } from "./print-attribute-sets.js";

export function printConstraint(constraint: Constraint): XmlElement {
  const { kind, id } = constraint;
  switch (kind) {
    case "location":
      return constraint.until === undefined
        ? printLocation(constraint)
        : printExpiringLocation(constraint, constraint.until);
    case "location-rule":
      return printLocationRule(constraint);
    case "colocation": {
      const { resource, with: primary, lifetime } = constraint;
      const resourceAttributes = {
        rsc: resource,
        "rsc-role": spell(constraint, "role"),
        "with-rsc": primary,
        "with-rsc-role": spell(constraint, "withRole"),
      };
      return element(
        "rsc_colocation",
        defined({
          id,
          score: cibScore(spell(constraint, "score")),
          ...resourceAttributes,
          ...colocationOptions(constraint),
        }),
        printLifetime(id, lifetime),
      );
    }
    case "colocation-set":
      return element(
        "rsc_colocation",
        defined({ id, score: cibScore(spell(constraint, "score")), ...colocationOptions(constraint) }),
        printResourceSets(id, constraint.sets),
      );
    case "order": {
      const { first, firstAction, then, thenAction } = constraint;
      const actionAttributes = {
        first,
        "first-action": firstAction === "start" ? undefined : firstAction,
        then,
        "then-action": thenAction === firstAction ? undefined : thenAction,
      };
      const requireAll = spell(constraint, "requireAll");
      return element(
        "rsc_order",
        defined({ id, ...orderOptions(constraint), ...actionAttributes, "require-all": requireAll }),
      );
    }
    case "order-set":
      return element("rsc_order", defined({ id, ...orderOptions(constraint) }), printResourceSets(id, constraint.sets));
    case "ticket": {
      const { resource, ticket, lossPolicy, sets } = constraint;
      const attributes = {
        id,
        rsc: resource,
        "rsc-role": spell(constraint, "role"),
        ticket,
        "loss-policy": lossPolicy,
      };
      return element("rsc_ticket", defined(attributes), printResourceSets(id, sets ?? []));
    }
  }
}

function printLocation(constraint: LocationConstraint): XmlElement {
  const { id, resource, node, discovery } = constraint;
  const [score, role] = [cibScore(spell(constraint, "score")), spell(constraint, "role")];
  const attributes = { id, rsc: resource, node, score, role, "resource-discovery": discovery };
  return element("rsc_location", defined(attributes));
}

/** A constraint with an expiry time is printed as a date rule, as crm_resource does. */
function printExpiringLocation(
  { id, resource, node, score, role, discovery, spelling }: LocationConstraint,
  until: string,
): XmlElement {
  const rule: Rule = {
    kind: "rule",
    id: "",
    boolean: "and",
    score,
    ...defined({ role, spelling }),
    conditions: [
      { kind: "attribute", id: "", attribute: "#uname", operation: "eq", type: "string", value: node },
      { kind: "date", id: "", operation: "lt", end: until },
    ],
  };
  const attributes = defined({ id, rsc: resource, "resource-discovery": discovery });
  return element("rsc_location", attributes, [printRule(rule, makeXmlId(id, "rule"))]);
}

function printLocationRule(constraint: LocationRuleConstraint): XmlElement {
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
  return element("rsc_location", defined(attributes), [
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
    const members = set.members.map((id) => element("resource_ref", { id }));
    return element("resource_set", defined(attributes), members);
  });
}

function colocationOptions(constraint: ColocationConstraint | ColocationSetConstraint) {
  return { "node-attribute": constraint.nodeAttribute, influence: spell(constraint, "influence") };
}

function orderOptions(order: OrderConstraint | OrderSetConstraint) {
  return { kind: order.orderKind, symmetrical: spellSymmetrical(order) };
}
