/**
 * Parses and prints access control lists in crm syntax.
 *
 *     role operator write meta:vip:target-role read cib
 *     acl_target joe operator
 */
import { PERMISSION_KINDS } from "../../core/cib/acl/permission.js";
import type { AclRole, AclTarget } from "../../core/cib/configuration.js";
import type { Position, ReportProblem } from "../common/problem.js";
import { quoteValue, type Word } from "./lexer.js";
import { expectWord, isWord } from "./pairs.js";

/** Parses `ID PERMISSION...` after the keyword. Also returns the source position of each permission. */
export function readRole(
  keyword: Word,
  words: readonly Word[],
  report: ReportProblem,
): { readonly role: AclRole; readonly positions: readonly Position[] } | undefined {
  const [id, ...rest] = words;
  if (!expectWord(id, keyword, "an id", report) || !expectWord(rest[0], id, "read, write or deny", report))
    return undefined;
  const permissions: { at: Position; words: string[] }[] = [];
  for (const word of rest) {
    const startsPermission = PERMISSION_KINDS.some((kind) => isWord(word, kind));
    if (startsPermission || permissions.length === 0) permissions.push({ at: word.at, words: [] });
    permissions.at(-1)?.words.push(word.text);
  }
  const role = { id: id.text, permissions: permissions.map((permission) => permission.words.join(" ")) };
  return { role, positions: permissions.map(({ at }) => at) };
}

/** Parses `USER ROLE...` after the keyword. Reports a problem and returns undefined if USER is missing. */
export function readTarget(
  keyword: Word,
  [id, ...roles]: readonly Word[],
  report: ReportProblem,
): AclTarget | undefined {
  if (!expectWord(id, keyword, "the name of a user", report)) return undefined;
  return { id: id.text, roles: roles.map(({ text }) => text) };
}

export function roleLines({ id, permissions }: AclRole): readonly string[] {
  return [`role ${id}`, ...permissions.map(formatPermission)];
}

export function targetLines({ id, roles }: AclTarget): readonly string[] {
  return [["acl_target", id, ...roles].join(" ")];
}

/** Quotes an XPath that contains special characters. */
function formatPermission(text: string): string {
  const [, prefix = "", xpath] = /^(.*? xpath:)(.*)$/s.exec(text) ?? [];
  return xpath === undefined ? text : `${prefix}${quoteValue(xpath)}`;
}
