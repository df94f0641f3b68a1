/**
 * Parses and prints alerts in crm syntax.
 *
 *     alert ID PATH [description=T] [attributes NAME=VALUE...] [meta NAME=VALUE...]
 *       [select nodes fencing resources attributes { NAME... }]
 *       [to RECIPIENT | to { RECIPIENT [description=T] [attributes NAME=VALUE...] [meta NAME=VALUE...] }]...
 *
 * The keyword `attributes` normally starts a section, but after `select` it is an event type.
 */
import { ALERT_SUBJECTS, type Alert, type AlertRecipient, type AlertSubject } from "../../core/cib/configuration.js";
import type { Path } from "../../core/cib/path.js";
import { nearestName } from "../../core/model/nearest-name.js";
import { defined } from "../common/defined.js";
import { quoted, type ReportProblem } from "../common/problem.js";
import type { RelativePosition } from "./builder.js";
import { quoteValue, type Word } from "./lexer.js";
import { pairPositions } from "./options.js";
import { expectWord, findSections, isWord, type Pair, readPairs, readSections, readValues } from "./pairs.js";
import { printPairs } from "./print-options.js";

export interface ParsedAlert {
  readonly alert: Alert;
  /** Source positions, with paths relative to the alert. */
  readonly positions: readonly RelativePosition[];
}

/** Parses the words after the keyword `first`. Reports a problem and returns undefined if the id or path is missing. */
export function readAlert(first: Word, words: readonly Word[], report: ReportProblem): ParsedAlert | undefined {
  const [id, program, ...rest] = words;
  if (!expectWord(id, first, "an id", report) || !expectWord(program, id, "the path of a program", report))
    return undefined;
  const [alertWords = [], ...others] = splitAt(rest, "to");
  const selection = readSelection(alertWords, report);
  const options = readAlertOptions(selection.others, [], report);
  const recipients = others.map((each, index) => readRecipient(first, each, ["recipients", String(index)], report));
  const alert = {
    id: id.text,
    path: program.text,
    ...options.parts,
    ...selection.parts,
    recipients: recipients.flatMap((each) => each?.recipient ?? []),
  };
  const positions = [{ path: ["path"], key: program.at, value: program.at }, ...options.positions];
  return { alert, positions: [...positions, ...recipients.flatMap((each) => each?.positions ?? [])] };
}

/** Splits the words at each occurrence of the keyword. */
function splitAt(words: readonly Word[], keyword: string): readonly Word[][] {
  const parts: Word[][] = [[]];
  for (const word of words) {
    if (isWord(word, keyword)) parts.push([]);
    else parts.at(-1)?.push(word);
  }
  return parts;
}

function readRecipient(first: Word, words: readonly Word[], path: Path, report: ReportProblem) {
  const braced = isWord(words[0], "{");
  const closed = braced && isWord(words.at(-1), "}");
  const [value, ...rest] = braced ? words.slice(1, closed ? -1 : undefined) : words;
  if (!expectWord(value, first, "a recipient after to", report)) return undefined;
  if (braced && !closed) report(value.at, `missing } after recipient ${quoted(value.text)}`);
  const { parts, positions } = readAlertOptions(rest, path, report);
  const recipient: AlertRecipient = { value: value.text, ...parts };
  return { recipient, positions: [{ path, key: value.at, value: value.at }, ...positions] };
}

function readSelection(words: readonly Word[], report: ReportProblem) {
  const start = words.findIndex((word) => isWord(word, "select"));
  if (start < 0) return { parts: {}, others: words };
  const select: AlertSubject[] = [];
  let names: readonly string[] | undefined;
  let at = start + 1;
  for (; at < words.length; at++) {
    const subject = ALERT_SUBJECTS.find((name) => isWord(words[at], name));
    if (!subject) break;
    select.push(subject);
    if (subject !== "attributes" || !isWord(words[at + 1], "{")) continue;
    const length = words.slice(at + 2).findIndex((word) => isWord(word, "}"));
    if (length < 0) report((words[at + 1] as Word).at, "this { is not closed");
    const end = length < 0 ? words.length : at + 2 + length;
    names = words.slice(at + 2, end).map(({ text }) => text);
    at = end;
  }
  const next = words[at];
  const before = words.slice(0, start);
  const parts = { select, ...defined({ selectAttributes: names }) };
  if (select.length > 0 && (!next || isWord(next, "meta"))) return { parts, others: [...before, ...words.slice(at)] };
  const { text, at: position } = next ?? (words[start] as Word);
  const message = `unexpected ${quoted(text)}: select must be followed by one or more of ${ALERT_SUBJECTS.join(", ")}`;
  report(position, message, nearestName(text, ALERT_SUBJECTS));
  return { parts, others: before };
}

function readAlertOptions(words: readonly Word[], path: Path, report: ReportProblem) {
  const sections = readSections(words, "description", ["attributes", "meta"]);
  const pairs = (keyword: string): readonly Pair[] =>
    findSections(sections, keyword).flatMap((section) => readPairs(section.words, report));
  const [attributes, meta, descriptionPairs] = [pairs("attributes"), pairs("meta"), pairs("description")];
  const other = descriptionPairs.find(({ name }) => name !== "description");
  if (other) report(other.at, `unexpected option ${other.name}: put it after attributes or meta`);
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

export function alertLines(alert: Alert): readonly string[] {
  const [description, ...options] = printAlertOptions(alert);
  return [
    ["alert", alert.id, quoteValue(alert.path), ...(description ?? [])].join(" "),
    ...options.map((words) => words.join(" ")).filter((line) => line !== ""),
    ...selectionLines(alert),
    ...alert.recipients.map(recipientLine),
  ];
}

function selectionLines({ select, selectAttributes }: Alert): string[] {
  if (!select) return [];
  const names = selectAttributes ? ["{", ...selectAttributes.map(quoteValue), "}"] : [];
  const words = select.flatMap((subject) => (subject === "attributes" ? [subject, ...names] : [subject]));
  return [["select", ...words].join(" ")];
}

function recipientLine(recipient: AlertRecipient): string {
  const { value } = recipient;
  const name = ["to", "attributes", "meta"].includes(value) ? `"${value}"` : quoteValue(value);
  const options = printAlertOptions(recipient).flat();
  return ["to", ...(options.length > 0 ? ["{", name, ...options, "}"] : [name])].join(" ");
}

function printAlertOptions({ description, attributes, meta }: Alert | AlertRecipient): readonly (readonly string[])[] {
  const section = (keyword: string, words: readonly string[]) => (words.length > 0 ? [keyword, ...words] : []);
  return [
    description === undefined ? [] : printPairs({ description }),
    section("attributes", printPairs(attributes)),
    section("meta", printPairs(meta)),
  ];
}
