/** Prints constraints in crm syntax. */
import type {
  Constraint,
  LocationConstraint,
  LocationRuleConstraint,
  LocationSubject,
  OrderAction,
  OrderConstraint,
  ResourceSet,
  Rule,
} from "../../core/cib/configuration.js";
import { assertNever } from "../../core/model/invariant.js";
import { quoteValue } from "./lexer.js";
import { printRule, printScore } from "./print-options.js";

export function constraintLine(constraint: Constraint): string {
  switch (constraint.kind) {
    case "location":
      return printLocation(constraint).join(" ");
    case "location-rule":
      return printRuleLocation(constraint).join(" ");
    case "colocation": {
      const { id, score, resource, role, withRole, lifetime } = constraint;
      const resources = [withSuffix(resource, role), withSuffix(constraint.with, withRole)];
      const options = [...colocationOptions(constraint), ...printLifetime(lifetime)];
      return ["colocation", id, `${printScore(score)}:`, ...resources, ...options].join(" ");
    }
    case "colocation-set": {
      const { id, score, sets } = constraint;
      return [
        "colocation",
        id,
        `${printScore(score)}:`,
        ...printResourceSets(sets),
        ...colocationOptions(constraint),
      ].join(" ");
    }
    case "order":
      return printOrder(constraint).join(" ");
    case "order-set": {
      const { id, orderKind, sets } = constraint;
      return ["order", id, `${orderKind}:`, ...printResourceSets(sets), ...printSymmetrical(constraint)].join(" ");
    }
    case "ticket": {
      const { id, ticket, resource, role, sets, lossPolicy } = constraint;
      const subject = sets ? printResourceSets(sets) : [withSuffix(resource ?? "", role)];
      const policy = lossPolicy ? [`loss-policy=${lossPolicy}`] : [];
      return ["rsc_ticket", id, `${ticket}:`, ...subject, ...policy].join(" ");
    }
    default:
      return assertNever(constraint);
  }
}

/** A constraint with an expiry time is printed as a date rule, as Pacemaker's tools do. */
function printLocation({ id, resource, node, score, role, until, discovery }: LocationConstraint): string[] {
  const leadingWords = ["location", id, resource, ...locationOptions(role, discovery)];
  if (until === undefined) return [...leadingWords, `${printScore(score)}:`, node];
  return [
    ...leadingWords,
    "rule",
    `${printScore(score)}:`,
    "#uname",
    "eq",
    node,
    "and",
    "date",
    "lt",
    quoteValue(until),
  ];
}

function printRuleLocation({
  id,
  of: subject,
  role,
  discovery,
  node,
  score,
  rules,
  lifetime,
}: LocationRuleConstraint): string[] {
  return [
    ...["location", id, ...printSubject(subject), ...locationOptions(role, discovery)],
    ...(node === undefined ? [] : [`${printScore(score ?? 0)}:`, node]),
    ...rules.flatMap((rule) => ["rule", ...printRule(rule)]),
    ...printLifetime(lifetime),
  ];
}

function printSubject(subject: LocationSubject): string[] {
  switch (subject.kind) {
    case "resource":
      return [subject.id];
    case "pattern":
      return [/^[^\s"'\\=]*$/.test(subject.pattern) ? `/${subject.pattern}/` : quoteValue(`/${subject.pattern}/`)];
    case "sets":
      return subject.sets.flatMap((set) => printResourceSet(set, "{", "}"));
  }
}

function locationOptions(role: string | undefined, discovery: string | undefined): string[] {
  return [...(role ? [`role=${role}`] : []), ...(discovery ? [`resource-discovery=${discovery}`] : [])];
}

function printLifetime(rule: Rule | undefined): string[] {
  return rule ? ["lifetime", ...printRule(rule)] : [];
}

interface ColocationOptions {
  readonly nodeAttribute?: string;
  readonly influence?: boolean;
}

function colocationOptions({ nodeAttribute, influence }: ColocationOptions): string[] {
  return [
    ...(nodeAttribute === undefined ? [] : [`node-attribute=${quoteValue(nodeAttribute)}`]),
    ...(influence === undefined ? [] : [`influence=${influence}`]),
  ];
}

function printOrder(order: OrderConstraint): string[] {
  const { id, orderKind, first, firstAction, then, thenAction, requireAll } = order;
  const areDefaultActions = firstAction === "start" && thenAction === "start";
  const formatResourceAction = (resource: string, action: OrderAction) =>
    areDefaultActions ? resource : `${resource}:${action}`;
  const requireAllOption = requireAll === undefined ? [] : [`require-all=${requireAll}`];
  return [
    "order",
    id,
    `${orderKind}:`,
    formatResourceAction(first, firstAction),
    formatResourceAction(then, thenAction),
    ...printSymmetrical(order),
    ...requireAllOption,
  ];
}

function printSymmetrical({ orderKind, symmetrical }: Pick<OrderConstraint, "orderKind" | "symmetrical">): string[] {
  const defaultSymmetrical = orderKind !== "Serialize";
  return symmetrical === defaultSymmetrical ? [] : [`symmetrical=${symmetrical}`];
}

function withSuffix(id: string, suffix: string | undefined): string {
  return suffix === undefined ? id : `${id}:${suffix}`;
}

// ---- sets ----

/** Omits the brackets only for a single set without options that is too long to be mistaken for a pair. */
function printResourceSets(sets: readonly ResourceSet[]): string[] {
  const [firstSet] = sets;
  if (firstSet && sets.length === 1 && firstSet.members.length > 2 && printSetOptions(firstSet, []).length === 0)
    return [...firstSet.members];
  return sets.flatMap((set) => {
    const unordered = set.sequential === false;
    if (unordered && set.requireAll === false) return printResourceSet(set, "[", "]", ["sequential", "require-all"]);
    return unordered ? printResourceSet(set, "(", ")", ["sequential"]) : printResourceSet(set, "{", "}");
  });
}

/** `implied` lists the options that the bracket type already expresses. */
function printResourceSet(set: ResourceSet, open: string, close: string, implied: readonly string[] = []): string[] {
  return [open, ...set.members, ...printSetOptions(set, implied), close];
}

function printSetOptions(set: ResourceSet, implied: readonly string[]): string[] {
  const options = {
    sequential: set.sequential,
    "require-all": set.requireAll,
    ordering: set.ordering,
    action: set.action,
    role: set.role,
    score: set.score === undefined ? undefined : printScore(set.score),
    kind: set.kind,
  };
  return Object.entries(options).flatMap(([name, value]) =>
    value === undefined || implied.includes(name) ? [] : [`${name}=${value}`],
  );
}
