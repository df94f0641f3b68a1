/** Prints constraints in crm syntax. */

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
  Rule,
} from "../../core/cib/configuration.js";
import { printConstraint } from "../cib-xml/print-constraints.js";
import { spell, spellSymmetrical } from "../common/spelling.js";
import { printPairs, printRule, printScore } from "./print-options.js";
import { attributeName, compound, label, pair, type Token, word, xmlToken } from "./tokens.js";

export function constraintLine(constraint: Constraint): Token[] {
  switch (constraint.kind) {
    case "location":
      return printLocation(constraint);
    case "location-rule":
      return printRuleLocation(constraint);
    case "colocation": {
      const dependent = withSuffix(constraint.resource, spell(constraint, "role"));
      const primary = withSuffix(constraint.with, spell(constraint, "withRole"));
      return [...printColocation(constraint, [dependent, primary]), ...printLifetime(constraint.lifetime)];
    }
    case "colocation-set":
      return printColocation(constraint, printResourceSets(constraint.sets, "role"));
    case "order":
      // `require-all` after two resources would make them a set, so crmsh prints this constraint as XML too.
      if (constraint.requireAll !== undefined) return ["xml", xmlToken(printConstraint(constraint))];
      return printOrder(constraint, printFirstAndThen(constraint));
    case "order-set":
      return printOrder(constraint, printResourceSets(constraint.sets, "action"));
    case "ticket": {
      const { id, ticket, resource, sets, lossPolicy } = constraint;
      const subject = sets ? printResourceSets(sets, "role") : [withSuffix(resource ?? "", spell(constraint, "role"))];
      const policy = printPairs({ "loss-policy": lossPolicy });
      return ["rsc_ticket", word(id), label(ticket), ...subject, ...policy];
    }
  }
}

/**
 * Returns the tokens of a `location` statement. A constraint with an expiry time is printed as a date rule, as
 * Pacemaker's tools do.
 */
function printLocation(constraint: LocationConstraint): Token[] {
  const { id, resource, node, until } = constraint;
  const leadingWords: Token[] = ["location", word(id), word(resource), ...locationOptions(constraint)];
  if (until === undefined) return [...leadingWords, label(printScore(constraint)), word(node)];
  const conditions: Token[] = [attributeName("#uname"), "eq", word(node), "and", "date", "lt", word(until)];
  return [...leadingWords, "rule", label(printScore(constraint)), ...conditions];
}

function printRuleLocation(constraint: LocationRuleConstraint): Token[] {
  const { id, of: subject, node, rules, lifetime } = constraint;
  return [
    "location",
    word(id),
    ...printSubject(subject),
    ...locationOptions(constraint),
    ...(node === undefined ? [] : [label(printScore(constraint)), word(node)]),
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

function locationOptions(constraint: LocationConstraint | LocationRuleConstraint): Token[] {
  return printPairs({ role: spell(constraint, "role"), "resource-discovery": constraint.discovery });
}

function printLifetime(rule: Rule | undefined): Token[] {
  return rule ? ["lifetime", ...printRule(rule)] : [];
}

function printColocation(constraint: ColocationConstraint | ColocationSetConstraint, resources: Token[]): Token[] {
  const options = printPairs({ "node-attribute": constraint.nodeAttribute, influence: spell(constraint, "influence") });
  return ["colocation", word(constraint.id), label(printScore(constraint)), ...resources, ...options];
}

function printOrder(order: OrderConstraint | OrderSetConstraint, resources: Token[]): Token[] {
  const options = printPairs({ symmetrical: spellSymmetrical(order) });
  return ["order", word(order.id), label(order.orderKind), ...resources, ...options];
}

function printFirstAndThen({ first, firstAction, then, thenAction }: OrderConstraint): Token[] {
  if (firstAction === "start" && thenAction === "start") return [word(first), word(then)];
  return [withSuffix(first, firstAction), withSuffix(then, thenAction)];
}

function withSuffix(id: string, suffix: string | undefined): Token {
  return suffix === undefined ? word(id) : compound(`${id}:${suffix}`);
}

// ---- sets ----

type SuffixKind = "role" | "action";

/**
 * Returns the tokens of a constraint's resource sets. One or two bare resources would not be read as sets, so those get
 * brackets.
 */
function printResourceSets(sets: readonly ResourceSet[], suffixKind: SuffixKind): Token[] {
  const words = printSetList(sets, suffixKind);
  return words.length > 2 ? words : sets.flatMap((set) => printBracketedSet(set, suffixKind));
}

/**
 * Returns the tokens of the sets, with brackets only where needed. A set needs no brackets if it has no options and
 * would not merge with the set before it.
 */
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
  return set.members.map((member) => withSuffix(member, suffixKind === "role" ? spell(set, "role") : set.action));
}

/** Returns the options that crmsh has no syntax for. */
function rareOptions(set: ResourceSet, suffixKind: SuffixKind): Token[] {
  const { ordering, action, score, kind } = set;
  const options = {
    ordering,
    action,
    role: spell(set, "role"),
    score: score === undefined ? undefined : printScore(set),
    kind,
  };
  return printPairs({ ...options, [suffixKind]: undefined });
}
