/**
 * The words from which crm syntax is printed. A line consists of tokens, and a `string` is not a token, so the compiler
 * refuses a printer that emits stored text without one of the functions below. Each of them returns exactly one word,
 * whatever its input.
 */
import { printable } from "../../core/model/printable.js";
import type { XmlElement } from "../xml/element.js";
import { printXmlFlat } from "../xml/printer.js";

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
  | ("lt" | "gt" | "eq" | "in" | "spec" | "nodes" | "fencing" | "resources" | "(" | ")" | "[" | "]" | "{" | "}");

declare const ESCAPED: unique symbol;
export type Token = Keyword | (string & { readonly [ESCAPED]: true });
export type Line = readonly Token[];

export function formatLine(line: Line): string {
  return line.join(" ");
}

const PLAIN = /^[\w.-]+$/;

/** The syntax has no escapes for unprintable characters, so these do not parse back. Validation refuses them. */
function quote(text: string): string {
  return `"${printable(text.replace(/["\\]/g, "\\$&"))}"`;
}

function quoteUnless(plain: RegExp, text: string): string {
  return plain.test(text) ? text : quote(text);
}

function isOneOf(words: readonly string[], text: string): boolean {
  return words.includes(text.toLowerCase());
}

/** Escapes the `=` too, because crmsh takes `"name=value"` for a pair. */
function quoteWord(text: string): Token {
  const [, name, rest = ""] = /^([\w$][\w.-]*)=(.*)$/s.exec(text) ?? [];
  return (name === undefined ? quote(text) : `${quote(name)}\\=${quote(rest)}`) as Token;
}

/** A word that is never read as a keyword, a pair, a label or an option of the shell. */
export function word(text: string): Token {
  return PLAIN.test(text) && !/^-\D/.test(text) && !isOneOf(SECTION_WORDS, text) ? (text as Token) : quoteWord(text);
}

/** Like `word`, for text whose punctuation needs no quotes, such as `ocf:quorate:vip`, `db:Promoted` or `/^web.*$/`. */
export function compound(text: string): Token {
  const isPlain = /^[\w/][!#-&(-[\]-~]*$/.test(text) && !/^[\w.-]*(=|$)/.test(text) && !/[:)\]]$/.test(text);
  return isPlain ? (text as Token) : word(text);
}

/** The name of a node attribute in a rule. */
export function attributeName(text: string): Token {
  const isPlain = /^[#A-Za-z_][\w#.:-]*$/.test(text) && !text.endsWith(":");
  return isPlain && !isOneOf([...RULE_WORDS, ...SECTION_WORDS], text) ? (text as Token) : quoteWord(text);
}

/** `NAME=VALUE`. A name that starts with `#` is quoted, because it would turn a line into a comment. */
export function pair(name: string, value: string): Token {
  return `${quoteUnless(/^(\$id|\$role|\w[\w.:#-]*)$/, name)}=${quoteUnless(PLAIN, value)}` as Token;
}

/** `TEXT:`. The parser does not look for a score in a label that is quoted. */
export function label(text: string, { isQuoted = false } = {}): Token {
  return `${isQuoted || !/^[\w%+-][\w.#%:+-]*$/.test(text) ? quoteWord(text) : text}:` as Token;
}

/** Text after a fixed prefix, as in `@template` or `xpath:"//nvpair"`. */
export function prefixed(prefix: "@" | "xpath:", text: string): Token {
  return `${prefix}${quoteUnless(PLAIN, text)}` as Token;
}

/** `param{NAME}` or `meta{NAME}`. Undefined if the name would need quotes, which this form does not allow. */
export function valueReference(source: "literal" | "param" | "meta", name: string): Token | undefined {
  return PLAIN.test(name) ? (`${source}{${name}}` as Token) : undefined;
}

/** The rest of an `xml` statement, which the lexer takes as it is. */
export function xmlToken(element: XmlElement): Token {
  return printXmlFlat(element) as Token;
}
