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
import { printConstraint } from "../cib-xml/print-constraints.js";
import { printXmlFlat } from "../xml/printer.js";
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
        ...printResourceSets(sets, "role"),
        ...colocationOptions(constraint),
      ].join(" ");
    }
    case "order":
      // `require-all` after two resources would make them a set, so crmsh prints this constraint as XML too.
      if (constraint.requireAll !== undefined) return `xml ${printXmlFlat(printConstraint(constraint))}`;
      return printOrder(constraint).join(" ");
    case "order-set": {
      const { id, orderKind, sets } = constraint;
      return ["order", id, `${orderKind}:`, ...printResourceSets(sets, "action"), ...printSymmetrical(constraint)].join(
        " ",
      );
    }
    case "ticket": {
      const { id, ticket, resource, role, sets, lossPolicy } = constraint;
      const subject = sets ? printResourceSets(sets, "role") : [withSuffix(resource ?? "", role)];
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
      return ["{", ...printSetList(subject.sets, "role"), "}"];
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
  const { id, orderKind, first, firstAction, then, thenAction } = order;
  const areDefaultActions = firstAction === "start" && thenAction === "start";
  const formatResourceAction = (resource: string, action: OrderAction) =>
    areDefaultActions ? resource : `${resource}:${action}`;
  return [
    "order",
    id,
    `${orderKind}:`,
    formatResourceAction(first, firstAction),
    formatResourceAction(then, thenAction),
    ...printSymmetrical(order),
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

type SuffixKind = "role" | "action";

/** One or two bare resources would not be read as sets, so those get brackets. */
function printResourceSets(sets: readonly ResourceSet[], suffixKind: SuffixKind): string[] {
  const words = printSetList(sets, suffixKind);
  return words.length > 2 ? words : sets.flatMap((set) => printBracketedSet(set, suffixKind));
}

/** A set needs no brackets if it has no options and would not merge with the set before it. */
function printSetList(sets: readonly ResourceSet[], suffixKind: SuffixKind): string[] {
  let previousBareSet: ResourceSet | undefined;
  return sets.flatMap((set) => {
    const isPlain = set.sequential !== false && set.requireAll !== false && rareOptions(set, suffixKind).length === 0;
    const isBare = isPlain && (!previousBareSet || previousBareSet[suffixKind] !== set[suffixKind]);
    previousBareSet = isBare ? set : undefined;
    return isBare ? printMembers(set, suffixKind) : printBracketedSet(set, suffixKind);
  });
}

function printBracketedSet(set: ResourceSet, suffixKind: SuffixKind): string[] {
  const sequential = set.sequential === false ? [] : ["sequential=true"];
  const words = [...printMembers(set, suffixKind), ...sequential, ...rareOptions(set, suffixKind)];
  return set.requireAll === false ? ["[", ...words, "]"] : ["(", ...words, ")"];
}

function printMembers(set: ResourceSet, suffixKind: SuffixKind): string[] {
  return set.members.map((member) => withSuffix(member, set[suffixKind]));
}

/** The options that crmsh has no syntax for. */
function rareOptions({ ordering, action, role, score, kind }: ResourceSet, suffixKind: SuffixKind): string[] {
  const options = { ordering, action, role, score: score === undefined ? undefined : printScore(score), kind };
  return Object.entries(options).flatMap(([name, value]) =>
    value === undefined || name === suffixKind ? [] : [`${name}=${value}`],
  );
}
