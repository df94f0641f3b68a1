/** Converts constraints to YAML trees for printing. */
import type {
  Constraint,
  LocationSubject,
  OrderAction,
  OrderConstraint,
  ResourceSet,
} from "../../core/cib/configuration.js";
import { assertNever } from "../../core/model/invariant.js";
import { formatScore, type Score } from "../../core/model/score.js";
import { mappingTree, type YamlTree } from "../common/yaml-printer.js";
import { ruleTree } from "./print-options.js";

export function constraintTree(constraint: Constraint): YamlTree {
  switch (constraint.kind) {
    case "location": {
      const { resource, node, role, until, discovery } = constraint;
      return mappingTree({ location: resource, node, score: formatScore(constraint.score), role, until, discovery });
    }
    case "location-rule": {
      const { of: subject, node, score, role, discovery, rules, lifetime } = constraint;
      return mappingTree({
        location: subjectTree(subject),
        node,
        score: formatOptionalScore(score),
        role,
        discovery,
        rules: rules.length > 0 || (subject.kind === "resource" && !lifetime) ? rules.map(ruleTree) : undefined,
        lifetime: lifetime && ruleTree(lifetime),
      });
    }
    case "colocation": {
      const { resource, role, withRole, nodeAttribute, influence, lifetime } = constraint;
      const score = formatScore(constraint.score);
      const pairFields = { colocation: resource, with: constraint.with, score, role, "with-role": withRole };
      return mappingTree({
        ...pairFields,
        ...colocationOptions(nodeAttribute, influence),
        lifetime: lifetime && ruleTree(lifetime),
      });
    }
    case "colocation-set": {
      const { sets, score, nodeAttribute, influence } = constraint;
      return mappingTree({
        colocation: setsTree(sets),
        score: formatScore(score),
        ...colocationOptions(nodeAttribute, influence),
      });
    }
    case "order":
      return orderTree(constraint);
    case "order-set":
      return mappingTree({ order: setsTree(constraint.sets), ...orderOptions(constraint) });
    case "ticket": {
      const { ticket, resource, role, sets, lossPolicy } = constraint;
      return mappingTree({ ticket, resource, role, sets: sets?.map(setTree), "loss-policy": lossPolicy });
    }
    default:
      return assertNever(constraint);
  }
}

function subjectTree(subject: LocationSubject): YamlTree {
  switch (subject.kind) {
    case "resource":
      return subject.id;
    case "pattern":
      return mappingTree({ pattern: subject.pattern });
    case "sets":
      return setsTree(subject.sets);
  }
}

function colocationOptions(nodeAttribute: string | undefined, influence: boolean | undefined) {
  return { "node-attribute": nodeAttribute, influence: formatBoolean(influence) };
}

function orderTree(order: OrderConstraint): YamlTree {
  const { firstAction, thenAction } = order;
  const areDefaultActions = firstAction === "start" && thenAction === "start";
  const formatResourceAction = (id: string, action: OrderAction) => (areDefaultActions ? id : `${id}:${action}`);
  return mappingTree({
    order: [formatResourceAction(order.first, firstAction), formatResourceAction(order.then, thenAction)],
    ...orderOptions(order),
    "require-all": formatBoolean(order.requireAll),
  });
}

function orderOptions({ orderKind, symmetrical }: Pick<OrderConstraint, "orderKind" | "symmetrical">) {
  const defaultSymmetrical = orderKind !== "Serialize";
  return { kind: orderKind, symmetrical: symmetrical === defaultSymmetrical ? undefined : String(symmetrical) };
}

function setsTree(sets: readonly ResourceSet[]): YamlTree {
  return new Map([["sets", sets.map(setTree)]]);
}

function setTree(set: ResourceSet): YamlTree {
  return mappingTree({
    id: set.id || undefined,
    resources: set.members,
    sequential: formatBoolean(set.sequential),
    "require-all": formatBoolean(set.requireAll),
    ordering: set.ordering,
    action: set.action,
    role: set.role,
    score: formatOptionalScore(set.score),
    kind: set.kind,
  });
}

function formatOptionalScore(score: Score | undefined): string | undefined {
  return score === undefined ? undefined : formatScore(score);
}

function formatBoolean(value: boolean | undefined): string | undefined {
  return value === undefined ? undefined : String(value);
}
