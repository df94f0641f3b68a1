/**
 * Parses and prints access control lists in crm syntax.
 *
 *     role operator write meta:vip:target-role read cib
 *     acl_target joe operator
 */
import { PERMISSION_KINDS } from "../../core/cib/acl/permission.js";
import type { AclRole, AclTarget } from "../../core/cib/configuration.js";
import type { Position } from "../common/problem.js";
import type { Word } from "./lexer.js";
import { expectWord, type Reporter, readSections, type Section, skipDescription } from "./pairs.js";
import { compound, type Line, prefixed, word } from "./tokens.js";

export interface ParsedRole {
  readonly role: AclRole;
  /** The source position of each permission. */
  readonly positions: readonly Position[];
}

/** Parses `ID [description=T] PERMISSION...` after the keyword. */
export function readRole(keyword: Word, words: readonly Word[], report: Reporter): ParsedRole | undefined {
  const [id, ...afterId] = words;
  const rest = skipDescription(afterId, report);
  if (!expectWord(id, keyword, "an id", report) || !expectWord(rest[0], id, "read, write or deny", report))
    return undefined;
  const permissions = readSections(rest, "", PERMISSION_KINDS).flatMap((section) =>
    readPermissions(section, report).map((text) => ({ text, at: section.at })),
  );
  const role = { id: id.text, permissions: permissions.map(({ text }) => text) };
  return { role, positions: permissions.map(({ at }) => at) };
}

/**
 * Returns the permissions in one clause of a role, in their stored form. As in crmsh, each subject becomes a permission
 * of its own. `attribute:` narrows the `type:` among them.
 */
function readPermissions({ keyword, words }: Section, report: Reporter): readonly string[] {
  const specs = skipDescription(words, report).map(({ text }) =>
    text
      .replace(/^attr:/, "attribute:")
      .replace(/^reference:/, "ref:")
      .replace(/^(tag|object-type):/, "type:"),
  );
  const attributes = specs.filter((spec) => spec.startsWith("attribute:"));
  const subjects = specs.filter((spec) => !attributes.includes(spec));
  // Validation explains what is wrong with any other combination.
  const isValid = keyword !== "" && subjects.length > 1 && attributes.length === 0;
  const permissions = isValid ? subjects.map((subject) => [subject]) : [[...subjects, ...attributes]];
  return permissions.map((parts) => [keyword, ...parts].join(" ").trim());
}

/**
 * Parses `USER role:ROLE...` or `USER PERMISSION...`, the form before `acl_target`. Permissions become a role named
 * `auto-USER`, as they do when Pacemaker upgrades a CIB.
 */
export function readUser(
  keyword: Word,
  [id, ...rest]: readonly Word[],
  report: Reporter,
): { readonly target: AclTarget; readonly ownRole?: ParsedRole } | undefined {
  if (!expectWord(id, keyword, "the name of a user", report)) return undefined;
  const roles = rest.flatMap(({ text }) => /^role:(.+)$/.exec(text)?.[1] ?? []);
  if (roles.length === rest.length) return { target: { id: id.text, roles } };
  const ownRole = readRole(keyword, [{ ...id, text: `auto-${id.text}` }, ...rest], report);
  return ownRole && { target: { id: id.text, roles: [ownRole.role.id] }, ownRole };
}

/** Parses `USER ROLE...` after the keyword. Reports a problem and returns undefined if USER is missing. */
export function readTarget(keyword: Word, [id, ...roles]: readonly Word[], report: Reporter): AclTarget | undefined {
  if (!expectWord(id, keyword, "the name of a user", report)) return undefined;
  return { id: id.text, roles: roles.map(({ text }) => text) };
}

export function roleLines({ id, permissions }: AclRole): readonly Line[] {
  return [["role", word(id)], ...permissions.map(permissionLine)];
}

export function targetLines({ id, roles }: AclTarget): readonly Line[] {
  return [["acl_target", word(id), ...roles.map(word)]];
}

/** Returns the tokens of a stored permission. An XPath may contain spaces. Elsewhere they separate words. */
function permissionLine(text: string): Line {
  const [, words = text, xpath] = /^(.*?) xpath:(.*)$/s.exec(text) ?? [];
  return [...words.split(" ").map(compound), ...(xpath === undefined ? [] : [prefixed("xpath:", xpath)])];
}
