/** Parses constraints in crm syntax: location, colocation, order and rsc_ticket. */

import type {
  ColocationSetConstraint,
  Constraint,
  LocationSubject,
  OrderAction,
  OrderConstraint,
  ResourceDiscovery,
  ResourceSet,
  Rule,
} from "../../core/cib/configuration.js";
import type { Path } from "../../core/cib/path.js";
import { parseBoolean } from "../../core/model/boolean.js";
import { nearestName } from "../../core/model/nearest-name.js";
import { parseRole, type Role } from "../../core/model/role.js";
import { INFINITY, type Score } from "../../core/model/score.js";
import { DISCOVERY_MODES, LOSS_POLICIES, ORDER_ACTIONS, ORDER_KINDS } from "../common/choices.js";
import { defined } from "../common/defined.js";
import { toExpiringLocation } from "../common/expiring-location.js";
import { type Position, quoted, type ReportProblem } from "../common/problem.js";
import type { SourceMap } from "../common/source-map.js";
import { type Written, withSpelling } from "../common/spelling.js";
import type { CrmBuilder } from "./builder.js";
import type { Word } from "./lexer.js";
import {
  expectWord,
  isPair,
  isWord,
  keywordOf,
  labelOf,
  type Pair,
  parseScoreWord,
  readPair,
  writtenScore,
} from "./pairs.js";
import { detachBrackets, readSets, SET_MARKER, writtenIn } from "./resource-sets.js";
import { readRule } from "./rules.js";

export class ConstraintReader {
  constructor(
    private readonly builder: CrmBuilder,
    private readonly sourceMap: SourceMap,
    private readonly report: ReportProblem,
  ) {}

  /**
   * Reads a location constraint: `ID {RSC|/REGEX/|{ SET }} [role=ROLE] [resource-discovery=D] {SCORE: NODE | rule
   * RULE...} [lifetime RULE]`
   */
  readLocation(keyword: Word, words: readonly Word[]): void {
    const [id, resource] = words;
    if (!expectWord(id, keyword, "an id", this.report) || !expectWord(resource, keyword, "a resource", this.report))
      return;
    const path = ["constraints", id.text];
    const { of: subject, rest } = this.readSubject(words.slice(1), path);
    const optionsEnd = rest.findIndex((word) => !isPair(word));
    const targetWords = optionsEnd < 0 ? [] : rest.slice(optionsEnd);
    // Options may also follow `SCORE: NODE`.
    const trailingOptions = targetWords.slice(2).every(isPair) ? targetWords.slice(2) : [];
    const optionWords = [...rest.slice(0, rest.length - targetWords.length), ...trailingOptions];
    const options = this.readLocationOptions(optionWords, path);
    const target = this.readLocationTarget(
      resource,
      targetWords.slice(0, targetWords.length - trailingOptions.length),
      path,
    );
    if (!target) return;
    this.recordPositions(path, id.at, subject.kind === "resource" ? { location: resource.at } : {});
    const { node, score, rules, lifetime } = target;
    const isPlainLocation =
      subject.kind === "resource" && node !== undefined && score !== undefined && rules.length === 0 && !lifetime;
    const written = { ...writtenIn(optionWords), score: writtenScore(targetWords[0]) };
    if (isPlainLocation)
      this.add({ kind: "location", id: id.text, resource: subject.id, node, score, ...options }, id, written);
    else {
      const fields = { ...defined({ node, score, lifetime }), ...options };
      const spelled = withSpelling({ kind: "location-rule", id: id.text, of: subject, rules, ...fields }, written);
      this.builder.addConstraint(toExpiringLocation(spelled) ?? spelled, id.at);
    }
  }

  private add(constraint: Constraint, id: Word, written: Written): void {
    this.builder.addConstraint(withSpelling(constraint, written), id.at);
  }

  private readSubject(
    words: readonly Word[],
    path: Path,
  ): { readonly of: LocationSubject; readonly rest: readonly Word[] } {
    const [first, ...rest] = words as readonly [Word, ...Word[]];
    const pattern = /^\/(.*)\/$/s.exec(first.text)?.[1];
    if (pattern !== undefined) return { of: { kind: "pattern", pattern }, rest };
    if (first.quoted || !/^[({[]$/.test(first.text)) return { of: { kind: "resource", id: first.text }, rest };
    const end = endOfSets(words);
    const setWords = words.slice(0, end).flatMap(detachBrackets);
    // One pair of braces encloses all sets.
    const isEnclosed = setWords.findIndex((word) => isWord(word, "}")) === setWords.length - 1 && isWord(first, "{");
    const sets = this.readResourceSets(isEnclosed ? setWords.slice(1, -1) : setWords, "role", [...path, "location"]);
    return { of: { kind: "sets", sets }, rest: words.slice(end) };
  }

  private readLocationOptions(words: readonly Word[], path: Path): { role?: Role; discovery?: ResourceDiscovery } {
    const options: { role?: Role; discovery?: ResourceDiscovery } = {};
    for (const pair of this.readOptions(words, ["role", "resource-discovery"])) {
      this.sourceMap.record([...path, pair.name === "role" ? "role" : "discovery"], pair.at);
      const role = pair.name === "role" ? this.readRole(pair.value, pair.at) : undefined;
      const discovery = pair.name === "role" ? undefined : this.readChoice(pair, DISCOVERY_MODES);
      if (role) options.role = role;
      if (discovery) options.discovery = discovery;
    }
    return options;
  }

  private readLocationTarget(resource: Word, words: readonly Word[], path: Path) {
    const [scoreWord, nodeWord] = words;
    if (!expectWord(scoreWord, resource, "SCORE: NODE", this.report)) return undefined;
    const target: { node?: string; score?: Score; rules: Rule[]; lifetime?: Rule } = { rules: [] };
    let next = 0;
    if (!isWord(scoreWord, "rule") && !isWord(scoreWord, "lifetime")) {
      const score = this.readScore(scoreWord);
      if (!nodeWord) this.report(scoreWord.at, `a node is missing after ${scoreWord.text}`);
      if (score === undefined || !nodeWord) return undefined;
      this.recordPositions(path, undefined, { node: nodeWord.at, score: scoreWord.at });
      Object.assign(target, { node: nodeWord.text, score });
      next = 2;
    }
    for (let word = words[next]; word; word = words[next]) {
      if (!isWord(word, "rule") && !isWord(word, "lifetime")) {
        this.report(word.at, `unexpected ${quoted(word.text)} after the end of the constraint`);
        return undefined;
      }
      const parsed = readRule(words, next + 1, word, this.report);
      if (!parsed) return undefined;
      const isLocationRule = isWord(word, "rule");
      this.sourceMap.record(
        [...path, ...(isLocationRule ? ["rules", String(target.rules.length)] : ["lifetime"])],
        word.at,
      );
      if (isLocationRule) target.rules.push(withDefaultScore(parsed.rule));
      else target.lifetime = parsed.rule;
      next = parsed.next;
    }
    return target;
  }

  /**
   * Reads a colocation: `ID SCORE: RSC[:ROLE] WITH[:ROLE]` or `ID SCORE: SET...`, with `node-attribute=`, `influence=`
   * and a lifetime.
   */
  readColocation(keyword: Word, words: readonly Word[]): void {
    const [id, scoreWord, ...rest] = words;
    if (!expectWord(id, keyword, "an id", this.report) || !expectWord(scoreWord, keyword, "a score", this.report))
      return;
    const score = this.readScore(scoreWord);
    const { members, options: optionWords, lifetime } = this.splitClauses(rest, { lifetimeOfPair: true });
    const [dependentWord, primaryWord] = members;
    if (!expectWord(dependentWord, keyword, "a resource", this.report)) return;
    if (!expectWord(primaryWord, keyword, "the second resource", this.report)) return;
    const options = this.readColocationOptions(optionWords);
    const path = ["constraints", id.text];
    if (score === undefined) return;
    const written = { ...writtenIn([...members, ...optionWords]), score: writtenScore(scoreWord) };
    if (hasResourceSets(members)) {
      this.recordPositions(path, id.at, { score: scoreWord.at });
      const sets = this.readResourceSets(members, "role", [...path, "colocation"]);
      this.add({ kind: "colocation-set", id: id.text, score, sets, ...options }, id, written);
      return;
    }
    const resource = this.readResourceAndRole(dependentWord);
    const primary = this.readResourceAndRole(primaryWord);
    const positions = {
      colocation: dependentWord.at,
      with: primaryWord.at,
      score: scoreWord.at,
      role: dependentWord.at,
      "with-role": primaryWord.at,
    };
    this.recordPositions(path, id.at, positions);
    const resourceIds = { resource: resource.id, with: primary.id };
    const optionalFields = { ...defined({ role: resource.role, withRole: primary.role, lifetime }), ...options };
    this.add({ kind: "colocation", id: id.text, score, ...resourceIds, ...optionalFields }, id, written);
  }

  private readColocationOptions(words: readonly Word[]): Pick<ColocationSetConstraint, "nodeAttribute" | "influence"> {
    const pairs = this.readOptions(words, ["node-attribute", "influence"]);
    const influence = pairs.find(({ name }) => name === "influence");
    const nodeAttribute = pairs.find(({ name }) => name === "node-attribute")?.value;
    return defined({ nodeAttribute, influence: influence && this.readFlag(influence) });
  }

  /**
   * Reads an order constraint: `ID [KIND:] FIRST[:ACTION] THEN[:ACTION]` or `ID [KIND:] SET...`, with `symmetrical=`.
   */
  readOrder(keyword: Word, words: readonly Word[]): void {
    const [id, ...afterId] = words;
    if (!expectWord(id, keyword, "an id", this.report)) return;
    const kindWord = afterId[0]?.text.endsWith(":") ? afterId[0] : undefined;
    const orderKind = kindWord ? this.readOrderKind(kindWord) : "Mandatory";
    const { members, options: optionWords } = this.splitClauses(afterId.slice(kindWord ? 1 : 0));
    const [firstWord, thenWord] = members;
    if (!expectWord(firstWord, keyword, "a resource", this.report)) return;
    if (!expectWord(thenWord, keyword, "the second resource", this.report)) return;
    const [symmetricalPair] = this.readOptions(optionWords, ["symmetrical"]);
    const symmetrical = (symmetricalPair && this.readFlag(symmetricalPair)) ?? orderKind !== "Serialize";
    const path = ["constraints", id.text];
    this.recordPositions(path, id.at, { kind: kindWord?.at ?? id.at, symmetrical: symmetricalPair?.at ?? id.at });
    if (orderKind === undefined) return;
    if (hasResourceSets(members)) {
      const sets = this.readResourceSets(members, "action", [...path, "order"]);
      this.add({ kind: "order-set", id: id.text, orderKind, symmetrical, sets }, id, writtenIn(optionWords));
      return;
    }
    const firstAndThen = this.readFirstAndThen(firstWord, thenWord, path);
    if (firstAndThen)
      this.add({ kind: "order", id: id.text, orderKind, ...firstAndThen, symmetrical }, id, writtenIn(optionWords));
  }

  private readFirstAndThen(firstWord: Word, thenWord: Word, path: Path) {
    const first = this.readResourceAction(firstWord, "start");
    // The second action defaults to the first (Pacemaker Explained, "Ordering Properties").
    const then = this.readResourceAction(thenWord, first?.action ?? "start");
    this.sourceMap.record([...path, "order", "0"], firstWord.at);
    this.sourceMap.record([...path, "order", "1"], thenWord.at);
    return first && then && { first: first.id, firstAction: first.action, then: then.id, thenAction: then.action };
  }

  /** Reads a ticket constraint: `ID TICKET: RSC[:ROLE]... [loss-policy=stop|demote|fence|freeze]` */
  readTicket(keyword: Word, words: readonly Word[]): void {
    const [id, ticketWord, ...rest] = words;
    if (!expectWord(id, keyword, "an id", this.report) || !expectWord(ticketWord, keyword, "a ticket", this.report))
      return;
    const ticket = labelOf(ticketWord);
    if (ticket === undefined) {
      this.report(ticketWord.at, `${quoted(ticketWord.text)} must be a ticket name followed by a colon`);
      return;
    }
    const { members, options } = this.splitClauses(rest);
    const [member] = members;
    if (!expectWord(member, keyword, "a resource", this.report)) return;
    const policy = this.readOptions(options, ["loss-policy"])[0];
    const lossPolicy = policy && this.readChoice(policy, LOSS_POLICIES);
    const path = ["constraints", id.text];
    this.recordPositions(path, id.at, { resource: member.at, role: member.at });
    const { id: resource, role } = this.readResourceAndRole(member);
    const isSingleResource = members.length === 1;
    const subject = isSingleResource
      ? defined({ resource, role })
      : { sets: this.readResourceSets(members, "role", path) };
    this.add({ kind: "ticket", id: id.text, ticket, ...subject, ...defined({ lossPolicy }) }, id, writtenIn(members));
  }

  // ---- shared by several constraint types ----

  /** Splits the rest of a constraint into its resources, its options and its lifetime rule. */
  private splitClauses(words: readonly Word[], { lifetimeOfPair = false } = {}) {
    const lifetimeIndex = words.findIndex((word) => isWord(word, "lifetime"));
    const leadingWords = (lifetimeIndex < 0 ? words : words.slice(0, lifetimeIndex)).flatMap(detachBrackets);
    const keyword = words[lifetimeIndex];
    const parsed = keyword && readRule(words, lifetimeIndex + 1, keyword, this.report);
    const extraWord = parsed && words[parsed.next];
    if (extraWord) this.report(extraWord.at, `unexpected ${quoted(extraWord.text)} after the end of the rule`);
    const firstOption = firstOptionIndex(leadingWords);
    const members = leadingWords.slice(0, firstOption);
    if (keyword && (!lifetimeOfPair || hasResourceSets(members)))
      this.report(
        keyword.at,
        "lifetime is supported only on a location, or on a colocation of two resources; remove it",
      );
    return { members, options: leadingWords.slice(firstOption), lifetime: parsed?.rule };
  }

  private readOptions(words: readonly Word[], validNames: readonly string[]): readonly Pair[] {
    return words.flatMap((word) => {
      const pair = readPair(word, this.report);
      if (pair && !validNames.includes(pair.name))
        this.report(pair.at, `unknown option ${quoted(pair.name)} of a constraint`, nearestName(pair.name, validNames));
      return pair && validNames.includes(pair.name) ? [pair] : [];
    });
  }

  private readResourceSets(words: readonly Word[], suffix: "role" | "action", path: Path): readonly ResourceSet[] {
    const { sets, positions } = readSets(words, suffix, this.report);
    for (const [index, members] of positions.entries()) {
      if (members[0]) this.sourceMap.recordList([...path, "sets", String(index)], members[0], members);
    }
    return sets;
  }

  private readFlag({ name, value, at }: Pair): boolean | undefined {
    const flag = parseBoolean(value);
    if (flag === undefined) this.report(at, `${name} is ${quoted(value)}, but must be true or false`);
    return flag;
  }

  private readChoice<T extends string>({ name, value, at }: Pair, choices: readonly T[]): T | undefined {
    const choice = choices.find((candidate) => candidate === value);
    if (!choice)
      this.report(
        at,
        `${name} is ${quoted(value)}, but must be one of ${choices.join(", ")}`,
        nearestName(value, choices),
      );
    return choice;
  }

  /**
   * Returns the kind that `KIND:` names, or reports an error and returns undefined. Older configurations use a score
   * instead of a kind: zero for Optional, any other for Mandatory.
   */
  private readOrderKind(word: Word): OrderConstraint["orderKind"] | undefined {
    const text = word.text.slice(0, -1);
    const kind = ORDER_KINDS.find((name) => name.toLowerCase() === text.toLowerCase());
    const score = parseScoreWord(word);
    if (kind) return kind;
    if (score !== undefined) return score === 0 ? "Optional" : "Mandatory";
    const message = `the kind of an order is ${quoted(text)}, but must be one of ${ORDER_KINDS.join(", ")}`;
    this.report(word.at, message, nearestName(text, ORDER_KINDS));
    return undefined;
  }

  private readResourceAction(word: Word, defaultAction: OrderAction) {
    const [id = "", name, ...extraSuffixes] = word.text.split(":");
    const action =
      name === undefined ? defaultAction : ORDER_ACTIONS.find((candidate) => candidate === name.toLowerCase());
    if (action && extraSuffixes.length === 0) return { id, action };
    const message = `${quoted(word.text)} must be RESOURCE or RESOURCE:ACTION, where ACTION is one of ${ORDER_ACTIONS.join(", ")}`;
    this.report(word.at, message, nearestName(name ?? "", ORDER_ACTIONS));
    return undefined;
  }

  private readResourceAndRole(word: Word): { id: string; role?: Role } {
    const [id = "", ...rest] = word.text.split(":");
    if (rest.length === 0) return { id };
    const role = this.readRole(rest.join(":"), word.at);
    return role === undefined ? { id } : { id, role };
  }

  private readRole(text: string, at: Position): Role | undefined {
    const role = parseRole(text);
    const roles = ["Started", "Stopped", "Promoted", "Unpromoted"];
    if (!role)
      this.report(at, `role is ${quoted(text)}, but must be one of ${roles.join(", ")}`, nearestName(text, roles));
    return role;
  }

  private readScore(word: Word): Score | undefined {
    const score = parseScoreWord(word);
    if (score === undefined)
      this.report(word.at, `${quoted(word.text)} must be a score followed by a colon, such as 100: or -inf:`);
    return score;
  }

  private recordPositions(
    path: Path,
    at: Position | undefined,
    positionsByKey: Readonly<Record<string, Position>>,
  ): void {
    if (at) this.sourceMap.record(path, at);
    for (const [key, position] of Object.entries(positionsByKey)) this.sourceMap.record([...path, key], position);
  }
}

/**
 * Returns the rule with a score of INFINITY if it has neither a score nor a score attribute. crmsh omits the score of a
 * location rule if it is infinite.
 */
function withDefaultScore(rule: Rule): Rule {
  return rule.score === undefined && rule.scoreAttribute === undefined ? { ...rule, score: INFINITY } : rule;
}

/** Returns true unless the words are exactly two resources without brackets. */
function hasResourceSets(members: readonly Word[]): boolean {
  return (
    members.length !== 2 ||
    members.some((word) => /^[()[\]{}]$/.test(keywordOf(word)) || isPair(word) || isWord(word, SET_MARKER))
  );
}

/** Returns the index of the first word after the leading bracketed sets. */
function endOfSets(words: readonly Word[]): number {
  let depth = 0;
  for (const [index, word] of words.entries()) {
    if (!word.quoted && /^[([{]$/.test(word.text)) depth++;
    else if (depth === 0) return index;
    else if (!word.quoted && /^[)\]}]$/.test(word.text)) depth--;
  }
  return words.length;
}

/** Returns the index of the constraint's first option: the first pair outside brackets that is not a set option. */
function firstOptionIndex(words: readonly Word[]): number {
  let depth = 0;
  for (const [index, word] of words.entries()) {
    if (!word.quoted && /^[([{]$/.test(word.text)) depth++;
    else if (!word.quoted && /^[)\]}]$/.test(word.text)) depth--;
    else if (depth <= 0 && isPair(word) && !/^(sequential|require-all)=/.test(word.text)) return index;
  }
  return words.length;
}
