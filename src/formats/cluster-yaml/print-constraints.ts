/** Converts constraints to YAML trees for printing. */

import type {
  ColocationConstraint,
  Constraint,
  LocationSubject,
  OrderAction,
  OrderConstraint,
  OrderSetConstraint,
  ResourceSet,
  Spelled,
} from "../../core/cib/configuration.js";
import { assertNever } from "../../core/model/invariant.js";
import { spell, spellSymmetrical } from "../common/spelling.js";
import { mappingTree, type YamlTree } from "../common/yaml-printer.js";
import { ruleTree } from "./print-options.js";

export function constraintTree(constraint: Constraint): YamlTree {
  const fields: Spelled & Partial<Pick<ColocationConstraint, "id" | "score" | "role" | "influence">> = constraint;
  const score = spell(fields, "score");
  const role = spell(fields, "role");
  const influence = spell(fields, "influence");
  switch (constraint.kind) {
    case "location": {
      const { resource, node, until, discovery } = constraint;
      return mappingTree({ location: resource, node, score, role, until, discovery });
    }
    case "location-rule": {
      const { of: subject, node, discovery, rules, lifetime } = constraint;
      return mappingTree({
        location: subjectTree(subject),
        node,
        score,
        role,
        discovery,
        rules: rules.length > 0 || (subject.kind === "resource" && !lifetime) ? rules.map(ruleTree) : undefined,
        lifetime: lifetime && ruleTree(lifetime),
      });
    }
    case "colocation":
      return mappingTree({
        colocation: constraint.resource,
        with: constraint.with,
        score,
        role,
        "with-role": spell(constraint, "withRole"),
        "node-attribute": constraint.nodeAttribute,
        influence,
        lifetime: constraint.lifetime && ruleTree(constraint.lifetime),
      });
    case "colocation-set":
      return mappingTree({
        colocation: setsTree(constraint.sets),
        score,
        "node-attribute": constraint.nodeAttribute,
        influence,
      });
    case "order":
      return orderTree(constraint);
    case "order-set":
      return mappingTree({ order: setsTree(constraint.sets), ...orderOptions(constraint) });
    case "ticket": {
      const { ticket, resource, sets, lossPolicy } = constraint;
      return mappingTree({ ticket, resource, role, sets: sets?.map(setTree), "loss-policy": lossPolicy });
    }
    default:
      return assertNever(constraint);
  }
}

function subjectTree(subject: LocationSubject): YamlTree {
  if (subject.kind === "resource") return subject.id;
  return subject.kind === "pattern" ? mappingTree({ pattern: subject.pattern }) : setsTree(subject.sets);
}

function orderTree(order: OrderConstraint): YamlTree {
  const { firstAction, thenAction } = order;
  const areDefaultActions = firstAction === "start" && thenAction === "start";
  const formatResourceAction = (id: string, action: OrderAction) => (areDefaultActions ? id : `${id}:${action}`);
  return mappingTree({
    order: [formatResourceAction(order.first, firstAction), formatResourceAction(order.then, thenAction)],
    ...orderOptions(order),
    "require-all": spell(order, "requireAll"),
  });
}

function orderOptions(order: OrderConstraint | OrderSetConstraint) {
  return { kind: order.orderKind, symmetrical: spellSymmetrical(order) };
}

function setsTree(sets: readonly ResourceSet[]): YamlTree {
  return new Map([["sets", sets.map(setTree)]]);
}

function setTree(set: ResourceSet): YamlTree {
  return mappingTree({
    id: set.id || undefined,
    resources: set.members,
    sequential: spell(set, "sequential"),
    "require-all": spell(set, "requireAll"),
    ordering: set.ordering,
    action: set.action,
    role: spell(set, "role"),
    score: spell(set, "score"),
    kind: set.kind,
  });
}
