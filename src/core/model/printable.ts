/** Characters that must not reach a terminal, a log or a line-based format as they are. */

/**
 * Control characters except tab (C0, DEL and C1), line and paragraph separators, the characters that override the
 * direction of text (Unicode Standard Annex #9), and code points that UTF-8 or XML cannot carry.
 */
const UNPRINTABLE = /[^\P{Cc}\t]|[\u2028-\u202e\u2066-\u2069\ufffe\uffff\p{Cs}]/gu;

/** Replaces each unprintable character with the result of `escapeCode`, which receives its UTF-16 code unit. */
export function replaceUnprintable(text: string, escapeCode: (code: number) => string): string {
  return /^[ -~]*$/.test(text) ? text : text.replace(UNPRINTABLE, (character) => escapeCode(character.charCodeAt(0)));
}

/** Writes unprintable characters as `\n` or `\u001b`. Inside a JSON string, or one of YAML, this keeps the value. */
export function printable(text: string): string {
  return replaceUnprintable(text, (code) => (code === 0x0a ? "\\n" : `\\u${code.toString(16).padStart(4, "0")}`));
}

export function isPrintable(text: string): boolean {
  return printable(text) === text;
}
