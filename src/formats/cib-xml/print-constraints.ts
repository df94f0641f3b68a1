/** Prints constraints as CIB XML. Default values are omitted. */
import type {
  Constraint,
  LocationConstraint,
  LocationRuleConstraint,
  OrderConstraint,
  ResourceSet,
  Rule,
} from "../../core/cib/configuration.js";
import { formatScore } from "../../core/model/score.js";
import { defined } from "../common/defined.js";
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
      const { resource, role, with: primary, withRole, lifetime } = constraint;
      const resourceAttributes = { rsc: resource, "rsc-role": role, "with-rsc": primary, "with-rsc-role": withRole };
      return element(
        "rsc_colocation",
        defined({ id, score: formatScore(constraint.score), ...resourceAttributes, ...colocationOptions(constraint) }),
        printLifetime(id, lifetime),
      );
    }
    case "colocation-set":
      return element(
        "rsc_colocation",
        defined({ id, score: formatScore(constraint.score), ...colocationOptions(constraint) }),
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
      const requireAll = formatBoolean(constraint.requireAll);
      return element(
        "rsc_order",
        defined({ id, ...orderOptions(constraint), ...actionAttributes, "require-all": requireAll }),
      );
    }
    case "order-set":
      return element("rsc_order", defined({ id, ...orderOptions(constraint) }), printResourceSets(id, constraint.sets));
    case "ticket": {
      const { resource, role, ticket, lossPolicy, sets } = constraint;
      const attributes = { id, rsc: resource, "rsc-role": role, ticket, "loss-policy": lossPolicy };
      return element("rsc_ticket", defined(attributes), printResourceSets(id, sets ?? []));
    }
  }
}

function printLocation({ id, resource, node, score, role, discovery }: LocationConstraint): XmlElement {
  const attributes = { id, rsc: resource, node, score: formatScore(score), role, "resource-discovery": discovery };
  return element("rsc_location", defined(attributes));
}

/** A constraint with an expiry time is printed as a date rule, as crm_resource does. */
function printExpiringLocation(
  { id, resource, node, score, role, discovery }: LocationConstraint,
  until: string,
): XmlElement {
  const rule: Rule = {
    kind: "rule",
    id: "",
    boolean: "and",
    score,
    ...defined({ role }),
    conditions: [
      { kind: "attribute", id: "", attribute: "#uname", operation: "eq", type: "string", value: node },
      { kind: "date", id: "", operation: "lt", end: until },
    ],
  };
  const attributes = defined({ id, rsc: resource, "resource-discovery": discovery });
  return element("rsc_location", attributes, [printRule(rule, makeXmlId(id, "rule"))]);
}

function printLocationRule(constraint: LocationRuleConstraint): XmlElement {
  const { id, of: subject, node, score, rules, role, discovery, lifetime } = constraint;
  const attributes = {
    id,
    rsc: subject.kind === "resource" ? subject.id : undefined,
    "rsc-pattern": subject.kind === "pattern" ? subject.pattern : undefined,
    node,
    score: score === undefined ? undefined : formatScore(score),
    role,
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
      sequential: formatBoolean(set.sequential),
      "require-all": formatBoolean(set.requireAll),
      ordering: set.ordering,
      action: set.action,
      role: set.role,
      score: set.score === undefined ? undefined : formatScore(set.score),
      kind: set.kind,
    };
    const members = set.members.map((id) => element("resource_ref", { id }));
    return element("resource_set", defined(attributes), members);
  });
}

interface ColocationOptions {
  readonly nodeAttribute?: string;
  readonly influence?: boolean;
}

function colocationOptions({ nodeAttribute, influence }: ColocationOptions) {
  return { "node-attribute": nodeAttribute, influence: formatBoolean(influence) };
}

function orderOptions({ orderKind, symmetrical }: Pick<OrderConstraint, "orderKind" | "symmetrical">) {
  const defaultSymmetrical = orderKind !== "Serialize";
  return { kind: orderKind, symmetrical: symmetrical === defaultSymmetrical ? undefined : String(symmetrical) };
}

function formatBoolean(value: boolean | undefined): string | undefined {
  return value === undefined ? undefined : String(value);
}
