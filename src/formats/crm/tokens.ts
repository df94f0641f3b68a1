/**
 * The words from which crm syntax is printed. A line consists of tokens, and a `string` is not a token, so the compiler
 * refuses a printer that emits stored text without one of the functions below. Each of them returns exactly one word,
 * whatever its input.
 */
import { printable } from "../../core/model/printable.js";
import { UNDECODABLE } from "../../core/model/text.js";
import type { XmlElement } from "../xml/element.js";
import { printXmlFlat } from "../xml/printer.js";
import { UNDECODABLE_ESCAPE } from "./lexer.js";

/** Words that end a list of names or values, wherever they appear. */
const SECTION_WORDS = [
  ...(["params", "meta", "utilization", "attributes", "operations", "op", "op_params", "op_meta"] as const),
  ...(["rule", "lifetime", "to", "select", "_rsc_set_"] as const),
];

/** Further words that crmsh or Quorate would misread where a rule expects the name of an attribute. */
const RULE_WORDS = [
  ...(["date", "defined", "not_defined", "resource", "operation", "and", "or"] as const),
  ...(["docker", "podman", "rkt", "network", "port-mapping", "storage", "storage-mapping", "primitive"] as const),
];

type Keyword =
  | (typeof SECTION_WORDS | typeof RULE_WORDS)[number]
  | ("node" | "rsc_template" | "group" | "clone" | "tag" | "fencing_topology" | "role" | "acl_target" | "alert" | "xml")
  | ("location" | "colocation" | "order" | "rsc_ticket" | "property" | "rsc_defaults" | "op_defaults")
  | (
      | "lt"
      | "gt"
      | "eq"
      | "in"
      | "spec"
      | "nodes"
      | "fencing"
      | "resources"
      | "verdict"
      | "("
      | ")"
      | "["
      | "]"
      | "{"
      | "}"
    );

declare const ESCAPED: unique symbol;
export type Token = Keyword | (string & { readonly [ESCAPED]: true });
export type Line = readonly Token[];

export function formatLine(line: Line): string {
  return line.join(" ");
}

/** One or more ASCII letters, digits, `_`, `.` or `-`. Matches `web-1` and `192.0.2.1`, but not `a b` or `a:b`. */
const PLAIN = /^[\w.-]+$/;

/**
 * Text that the lexer reads as one word without changing it. The first character, `[\w/]`, is a letter, a digit, `_`,
 * or the `/` that starts a path or a pattern. The others are printable ASCII except the space, the quotes and the
 * backslash. Their class lists the ranges around those four characters:
 *
 *     !       the character between the space and "
 *     #-&     # $ % &, which lie between " and '
 *     (-[     from ( to [, between ' and \, including the digits and capital letters
 *     \]-~    from ] to ~, after \, including the small letters
 *
 * Matches `ocf:quorate:vip` and `/^web[0-9]+$/`, but not `a b`, `it's`, `/a\.b/` or `#uname`.
 */
const COMPOUND = /^[\w/][!#-&(-[\]-~]*$/;

/**
 * Any number of `PLAIN` characters, followed by `=` or the end of the text. Matches `meta`, which may be a keyword, and
 * `a=b:c`, which is a pair, but not `db:Promoted` or `attr:rack=1`.
 */
const NAME_OR_PAIR = /^[\w.-]*(=|$)/;

/** A final `:`, `)` or `]`. `web:` would be read as a label, and `web)` or `web]` as the end of a resource set. */
const ENDS_LABEL_OR_SET = /[:)\]]$/;

/**
 * Returns the text in double quotes, with a backslash before each `"` and `\`. The syntax has no escapes for
 * unprintable characters, so these do not parse back. Validation refuses them.
 */
function quote(text: string): string {
  return `"${printable(text.replace(/["\\]/g, "\\$&")).replaceAll(UNDECODABLE, UNDECODABLE_ESCAPE)}"`;
}

function quoteUnless(plain: RegExp, text: string): string {
  return plain.test(text) ? text : quote(text);
}

function isOneOf(words: readonly string[], text: string): boolean {
  return words.includes(text.toLowerCase());
}

/** Returns the text as a quoted word. Escapes the `=` too, because crmsh takes `"name=value"` for a pair. */
function quoteWord(text: string): Token {
  // A name that starts with a letter, a digit, `_` or `$`, then the first `=`, then anything, including line breaks.
  // For example, `a=b=c` becomes `"a"\="b=c"`.
  const [, name, rest = ""] = /^([\w$][\w.-]*)=(.*)$/s.exec(text) ?? [];
  return (name === undefined ? quote(text) : `${quote(name)}\\=${quote(rest)}`) as Token;
}

/** Returns the text as a word that is never read as a keyword, a pair, a label or an option of the shell. */
export function word(text: string): Token {
  // A dash before anything but a digit looks like an option: `-f` is quoted, and `-100` is not.
  return PLAIN.test(text) && !/^-\D/.test(text) && !isOneOf(SECTION_WORDS, text) ? (text as Token) : quoteWord(text);
}

/**
 * Returns the text as one word. Unlike `word`, leaves harmless punctuation unquoted, as in `ocf:quorate:vip`,
 * `db:Promoted` or `/^web.*$/`.
 */
export function compound(text: string): Token {
  const isPlain = COMPOUND.test(text) && !NAME_OR_PAIR.test(text) && !ENDS_LABEL_OR_SET.test(text);
  return isPlain ? (text as Token) : word(text);
}

/** Returns the name of a node attribute as a rule needs it: quoted if it is a keyword or has unusual characters. */
export function attributeName(text: string): Token {
  // A letter, `_` or `#`, then `PLAIN` characters, `#` or `:`. Matches `#uname` and `master-db:0`, but not `1st`.
  const isPlain = /^[#A-Za-z_][\w#.:-]*$/.test(text) && !text.endsWith(":");
  return isPlain && !isOneOf([...RULE_WORDS, ...SECTION_WORDS], text) ? (text as Token) : quoteWord(text);
}

/** Returns `NAME=VALUE`. A name that starts with `#` is quoted, because it would turn a line into a comment. */
export function pair(name: string, value: string): Token {
  // A name needs no quotes if it is `$id` or `$role`, or if it is a letter, a digit or `_` followed by `PLAIN`
  // characters, `:` or `#`. So `fail-count-db:0#start_0` stays as it is, and `#health` and `$other` are quoted.
  return `${quoteUnless(/^(\$id|\$role|\w[\w.:#-]*)$/, name)}=${quoteUnless(PLAIN, value)}` as Token;
}

/** Returns `TEXT:`. The parser does not look for a score in a label that is quoted. */
export function label(text: string, { isQuoted = false } = {}): Token {
  // A letter, a digit, `_`, `%` or a sign, then any of these, `.`, `#` or `:`. Matches the scores `-inf` and `+100`
  // and the attribute `score-%1`, but not `#health` or `a b`.
  return `${isQuoted || !/^[\w%+-][\w.#%:+-]*$/.test(text) ? quoteWord(text) : text}:` as Token;
}

/** Returns the text after a fixed prefix, as in `@template` or `xpath:"//nvpair"`. */
export function prefixed(prefix: "@" | "xpath:", text: string): Token {
  return `${prefix}${quoteUnless(PLAIN, text)}` as Token;
}

/** Returns `param{NAME}` or `meta{NAME}`. Undefined if the name would need quotes, which this form does not allow. */
export function valueReference(source: "literal" | "param" | "meta", name: string): Token | undefined {
  return PLAIN.test(name) ? (`${source}{${name}}` as Token) : undefined;
}

/** Returns the element on one line, as the rest of an `xml` statement, which the lexer takes as it is. */
export function xmlToken(element: XmlElement): Token {
  return printXmlFlat(element) as Token;
}
