/**
 * Quotes in the option of a check. Quotes that enclose a whole value are syntax, as in `expect="all good"`, and a quote of
 * the same kind is doubled inside them. All other quotes are text, as in `expect="status":"ok"`.
 */

/** The source of a pattern for a value in quotes. */
export const QUOTED_VALUE = `'(?:[^']|'')*'|"(?:[^"]|"")*"`;

const WHOLE_VALUE = new RegExp(`^(?:${QUOTED_VALUE})$`);
/** The value follows `NAME=`, or the kind of a target, or stands alone. */
const WORD = new RegExp(String.raw`(\w+[=:])?(${QUOTED_VALUE}|\S+)(?!\S)`, "g");
const TYPOGRAPHIC_QUOTES = /^[‘’‚“”„«»]/;

export interface CheckWord {
  /** Without enclosing quotes. */
  readonly text: string;
  /** True if the value begins with a typographic quote, which an editor has probably made from a plain one. */
  readonly hasTypographicQuote: boolean;
}

/** Splits the option at the spaces outside quotes. */
export function splitWords(option: string): CheckWord[] {
  return [...option.matchAll(WORD)].map(([, prefix = "", value = ""]) => ({
    text: prefix + unquote(value),
    hasTypographicQuote: TYPOGRAPHIC_QUOTES.test(value),
  }));
}

export function unquote(value: string): string {
  if (!WHOLE_VALUE.test(value)) return value;
  const mark = value.charAt(0);
  return value.slice(1, -1).replaceAll(mark + mark, mark);
}

export function quote(value: string): string {
  const mark = value.includes("'") && !value.includes('"') ? '"' : "'";
  return mark + value.replaceAll(mark, mark + mark) + mark;
}

/** Returns the value with quotes if `splitWords` would otherwise change or refuse it. */
export function quoteIfNeeded(value: string): string {
  // A later value could close a quote that this one leaves open.
  const opensQuote = WHOLE_VALUE.test(value + value.charAt(0));
  return /\s/.test(value) || WHOLE_VALUE.test(value) || opensQuote || TYPOGRAPHIC_QUOTES.test(value)
    ? quote(value)
    : value;
}
