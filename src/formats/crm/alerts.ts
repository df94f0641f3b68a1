/**
 * Parses and prints alerts in crm syntax.
 *
 *     alert ID PATH [description=T] [attributes NAME=VALUE...] [meta NAME=VALUE...]
 *       [select verdict nodes fencing resources attributes { NAME... }]
 *       [to RECIPIENT | to { RECIPIENT [description=T] [attributes NAME=VALUE...] [meta NAME=VALUE...] }]...
 *
 * The keyword `attributes` normally starts a section, but after `select` it is an event type, unless a pair follows.
 */

import { ALERT_SUBJECTS, type Alert, type AlertRecipient, type AlertSubject } from "../../core/cib/configuration.js";
import type { Path } from "../../core/cib/path.js";
import { obscureWebhooks } from "../../core/cib/secrets/url-secrets.js";
import { nearestName } from "../../core/model/nearest-name.js";
import { defined } from "../common/defined.js";
import { quoted, type ReportProblem } from "../common/problem.js";
import type { RelativePosition } from "../common/source-map.js";
import type { Word } from "./lexer.js";
import { pairPositions } from "./options.js";
import {
  expectWord,
  findSections,
  isWord,
  type Pair,
  type Reporter,
  readPairs,
  readSections,
  readValues,
} from "./pairs.js";
import { printPairs } from "./print-options.js";
import { type Line, type Token, word as wordToken } from "./tokens.js";

export interface ParsedAlert {
  readonly alert: Alert;
  /** Source positions, with paths relative to the alert. */
  readonly positions: readonly RelativePosition[];
}

/** Parses the words after the keyword. Reports a problem and returns undefined if the id or path is missing. */
export function readAlert(
  alertKeyword: Word,
  words: readonly Word[],
  reportProblem: Reporter,
): ParsedAlert | undefined {
  const report = withoutWebhooks(reportProblem);
  const [id, program, ...rest] = words;
  if (!expectWord(id, alertKeyword, "an id", report) || !expectWord(program, id, "the path of a program", report))
    return undefined;
  const { alertWords, recipientClauses } = splitRecipients(rest);
  const selection = readSelection(alertWords, report);
  const options = readAlertOptions(selection.others, [], report);
  const recipients = recipientClauses.map((clause, index) =>
    readRecipient(alertKeyword, clause, ["recipients", String(index)], report),
  );
  const alert = {
    id: id.text,
    path: program.text,
    ...options.parts,
    ...selection.parts,
    recipients: recipients.flatMap((clause) => clause?.recipient ?? []),
  };
  const positions = [{ path: ["path"], at: program.at }, ...options.positions];
  return { alert, positions: [...positions, ...recipients.flatMap((clause) => clause?.positions ?? [])] };
}

/** Returns a reporter whose errors quote no webhook, because a misplaced word can be a recipient. */
function withoutWebhooks(report: Reporter): Reporter {
  const reportError: ReportProblem = (at, message, hint) => report(at, obscureWebhooks(message), hint);
  return Object.assign(reportError, { warning: report.warning });
}

/**
 * Returns the words of the alert itself, and those of each recipient. Each `to` starts a recipient. The words after a
 * recipient's closing brace belong to the alert again.
 */
function splitRecipients(words: readonly Word[]) {
  const alertWords: Word[] = [];
  const recipientClauses: Word[][] = [];
  let clause = alertWords;
  for (const word of words) {
    if (isWord(word, "to")) {
      clause = [];
      recipientClauses.push(clause);
    } else clause.push(word);
    if (isWord(word, "}")) clause = alertWords;
  }
  return { alertWords, recipientClauses };
}

function readRecipient(alertKeyword: Word, words: readonly Word[], path: Path, report: Reporter) {
  const hasOpeningBrace = isWord(words[0], "{");
  const hasClosingBrace = hasOpeningBrace && isWord(words.at(-1), "}");
  const [value, ...rest] = hasOpeningBrace ? words.slice(1, hasClosingBrace ? -1 : undefined) : words;
  if (!expectWord(value, alertKeyword, "a recipient after to", report)) return undefined;
  if (hasOpeningBrace && !hasClosingBrace) report(value.at, "missing } after the recipient");
  const { parts: fields, positions } = readAlertOptions(rest, path, report);
  const recipient: AlertRecipient = { value: value.text, ...fields };
  return { recipient, positions: [{ path, at: value.at }, ...positions] };
}

function readSelection(words: readonly Word[], report: Reporter) {
  const start = words.findIndex((word) => isWord(word, "select"));
  if (start < 0) return { parts: {}, others: words };
  const select: AlertSubject[] = [];
  let attributeNames: readonly string[] | undefined;
  let index = start + 1;
  for (; index < words.length; index++) {
    const subject = ALERT_SUBJECTS.find((name) => isWord(words[index], name));
    if (!subject || (subject === "attributes" && (words[index + 1]?.equals ?? -1) > 0)) break;
    select.push(subject);
    if (subject !== "attributes" || !isWord(words[index + 1], "{")) continue;
    const length = words.slice(index + 2).findIndex((word) => isWord(word, "}"));
    if (length < 0) report((words[index + 1] as Word).at, "this { is not closed");
    const end = length < 0 ? words.length : index + 2 + length;
    attributeNames = words.slice(index + 2, end).map(({ text }) => text);
    index = end;
  }
  const next = words[index];
  const wordsBeforeSelect = words.slice(0, start);
  const fields = { select, ...defined({ selectAttributes: attributeNames }) };
  if (select.length > 0 && (!next || isWord(next, "meta") || isWord(next, "attributes")))
    return { parts: fields, others: [...wordsBeforeSelect, ...words.slice(index)] };
  const { text, at: position } = next ?? (words[start] as Word);
  const message = `unexpected ${quoted(text)}: select must be followed by one or more of ${ALERT_SUBJECTS.join(", ")}`;
  report(position, message, nearestName(text, ALERT_SUBJECTS));
  return { parts: fields, others: wordsBeforeSelect };
}

function readAlertOptions(words: readonly Word[], path: Path, report: Reporter) {
  const sections = readSections(words, "description", ["attributes", "meta"]);
  const pairsUnder = (keyword: string): readonly Pair[] =>
    findSections(sections, keyword).flatMap((section) =>
      readPairs(section.words, report).filter(({ name }) => name !== "$id"),
    );
  const attributes = pairsUnder("attributes");
  const meta = pairsUnder("meta");
  const descriptionPairs = pairsUnder("description");
  const strayPair = descriptionPairs.find(({ name }) => name !== "description");
  if (strayPair) report(strayPair.at, `unexpected option ${strayPair.name}: put it after attributes or meta`);
  return {
    parts: {
      attributes: readValues(attributes, report),
      meta: readValues(meta, report),
      ...defined({ description: readValues(descriptionPairs, report).description }),
    },
    positions: [...pairPositions([...path, "attributes"], attributes), ...pairPositions([...path, "meta"], meta)],
  };
}

// ---- printing ----

export function alertLines(alert: Alert): readonly Line[] {
  const [description = [], ...options] = printAlertOptions(alert);
  return [
    ["alert", wordToken(alert.id), wordToken(alert.path), ...description],
    ...options.filter((line) => line.length > 0),
    ...selectionLines(alert),
    ...alert.recipients.map(recipientLine),
  ];
}

function selectionLines({ select, selectAttributes }: Alert): Line[] {
  if (!select) return [];
  const names: Line = selectAttributes ? ["{", ...selectAttributes.map(wordToken), "}"] : [];
  return [["select", ...select.flatMap((subject) => (subject === "attributes" ? [subject, ...names] : [subject]))]];
}

function recipientLine(recipient: AlertRecipient): Line {
  const name = wordToken(recipient.value);
  const options = printAlertOptions(recipient).flat();
  return options.length > 0 ? ["to", "{", name, ...options, "}"] : ["to", name];
}

function printAlertOptions({ description, attributes, meta }: Alert | AlertRecipient): readonly Line[] {
  const section = (keyword: Token, pairs: Line) => (pairs.length > 0 ? [keyword, ...pairs] : []);
  return [
    printPairs({ description }),
    section("attributes", printPairs(attributes)),
    section("meta", printPairs(meta)),
  ];
}
