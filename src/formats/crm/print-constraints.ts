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
import { printPairs, printRule, printScore } from "./print-options.js";
import { attributeName, compound, label, pair, type Token, word, xmlToken } from "./tokens.js";

export function constraintLine(constraint: Constraint): Token[] {
  switch (constraint.kind) {
    case "location":
      return printLocation(constraint);
    case "location-rule":
      return printRuleLocation(constraint);
    case "colocation": {
      const { id, score, resource, role, withRole, lifetime } = constraint;
      const resources = [withSuffix(resource, role), withSuffix(constraint.with, withRole)];
      const options = [...colocationOptions(constraint), ...printLifetime(lifetime)];
      return ["colocation", word(id), label(printScore(score)), ...resources, ...options];
    }
    case "colocation-set": {
      const { id, score, sets } = constraint;
      return [
        "colocation",
        word(id),
        label(printScore(score)),
        ...printResourceSets(sets, "role"),
        ...colocationOptions(constraint),
      ];
    }
    case "order":
      // `require-all` after two resources would make them a set, so crmsh prints this constraint as XML too.
      if (constraint.requireAll !== undefined) return ["xml", xmlToken(printConstraint(constraint))];
      return printOrder(constraint);
    case "order-set": {
      const { id, orderKind, sets } = constraint;
      return [
        "order",
        word(id),
        label(orderKind),
        ...printResourceSets(sets, "action"),
        ...printSymmetrical(constraint),
      ];
    }
    case "ticket": {
      const { id, ticket, resource, role, sets, lossPolicy } = constraint;
      const subject = sets ? printResourceSets(sets, "role") : [withSuffix(resource ?? "", role)];
      const policy = printPairs({ "loss-policy": lossPolicy });
      return ["rsc_ticket", word(id), label(ticket), ...subject, ...policy];
    }
    default:
      return assertNever(constraint);
  }
}

/** A constraint with an expiry time is printed as a date rule, as Pacemaker's tools do. */
function printLocation({ id, resource, node, score, role, until, discovery }: LocationConstraint): Token[] {
  const leadingWords: Token[] = ["location", word(id), word(resource), ...locationOptions(role, discovery)];
  if (until === undefined) return [...leadingWords, label(printScore(score)), word(node)];
  return [
    ...leadingWords,
    "rule",
    label(printScore(score)),
    attributeName("#uname"),
    "eq",
    word(node),
    "and",
    "date",
    "lt",
    word(until),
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
}: LocationRuleConstraint): Token[] {
  return [
    "location",
    word(id),
    ...printSubject(subject),
    ...locationOptions(role, discovery),
    ...(node === undefined ? [] : [label(printScore(score ?? 0)), word(node)]),
    ...rules.flatMap((rule): Token[] => ["rule", ...printRule(rule)]),
    ...printLifetime(lifetime),
  ];
}

function printSubject(subject: LocationSubject): Token[] {
  switch (subject.kind) {
    case "resource":
      return [word(subject.id)];
    case "pattern":
      return [compound(`/${subject.pattern}/`)];
    case "sets":
      return ["{", ...printSetList(subject.sets, "role"), "}"];
  }
}

function locationOptions(role: string | undefined, discovery: string | undefined): Token[] {
  return printPairs({ role, "resource-discovery": discovery });
}

function printLifetime(rule: Rule | undefined): Token[] {
  return rule ? ["lifetime", ...printRule(rule)] : [];
}

interface ColocationOptions {
  readonly nodeAttribute?: string;
  readonly influence?: boolean;
}

function colocationOptions({ nodeAttribute, influence }: ColocationOptions): Token[] {
  return printPairs({ "node-attribute": nodeAttribute, influence: influence?.toString() });
}

function printOrder(order: OrderConstraint): Token[] {
  const { id, orderKind, first, firstAction, then, thenAction } = order;
  const areDefaultActions = firstAction === "start" && thenAction === "start";
  const formatResourceAction = (resource: string, action: OrderAction) =>
    withSuffix(resource, areDefaultActions ? undefined : action);
  return [
    "order",
    word(id),
    label(orderKind),
    formatResourceAction(first, firstAction),
    formatResourceAction(then, thenAction),
    ...printSymmetrical(order),
  ];
}

function printSymmetrical({ orderKind, symmetrical }: Pick<OrderConstraint, "orderKind" | "symmetrical">): Token[] {
  const defaultSymmetrical = orderKind !== "Serialize";
  return symmetrical === defaultSymmetrical ? [] : [pair("symmetrical", String(symmetrical))];
}

function withSuffix(id: string, suffix: string | undefined): Token {
  return suffix === undefined ? word(id) : compound(`${id}:${suffix}`);
}

// ---- sets ----

type SuffixKind = "role" | "action";

/** One or two bare resources would not be read as sets, so those get brackets. */
function printResourceSets(sets: readonly ResourceSet[], suffixKind: SuffixKind): Token[] {
  const words = printSetList(sets, suffixKind);
  return words.length > 2 ? words : sets.flatMap((set) => printBracketedSet(set, suffixKind));
}

/** A set needs no brackets if it has no options and would not merge with the set before it. */
function printSetList(sets: readonly ResourceSet[], suffixKind: SuffixKind): Token[] {
  let previousBareSet: ResourceSet | undefined;
  return sets.flatMap((set) => {
    const isPlain = set.sequential !== false && set.requireAll !== false && rareOptions(set, suffixKind).length === 0;
    const isBare = isPlain && (!previousBareSet || previousBareSet[suffixKind] !== set[suffixKind]);
    previousBareSet = isBare ? set : undefined;
    return isBare ? printMembers(set, suffixKind) : printBracketedSet(set, suffixKind);
  });
}

function printBracketedSet(set: ResourceSet, suffixKind: SuffixKind): Token[] {
  const sequential = set.sequential === false ? [] : [pair("sequential", "true")];
  const words = [...printMembers(set, suffixKind), ...sequential, ...rareOptions(set, suffixKind)];
  return set.requireAll === false ? ["[", ...words, "]"] : ["(", ...words, ")"];
}

function printMembers(set: ResourceSet, suffixKind: SuffixKind): Token[] {
  return set.members.map((member) => withSuffix(member, set[suffixKind]));
}

/** The options that crmsh has no syntax for. */
function rareOptions({ ordering, action, role, score, kind }: ResourceSet, suffixKind: SuffixKind): Token[] {
  const options = { ordering, action, role, score: score === undefined ? undefined : printScore(score), kind };
  return printPairs({ ...options, [suffixKind]: undefined });
}
