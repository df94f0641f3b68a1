/**
 * Turns the bytes of a file or a pipe into text. All text that people write is read through `decodeText`.
 *
 * The encoding is always UTF-8, because a wrong guess would silently change a password. An undecodable byte becomes
 * `UNDECODABLE`. Each parser ignores that character in a comment and refuses it elsewhere.
 */

/** U+FFFD, the replacement character. The printers write it as an escape, so that a stored one loads again. */
export const UNDECODABLE = "\ufffd";

/** Returns the text without its byte-order mark. */
export function decodeText(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes);
}

/** The line end of any system. A file that was converted twice has two carriage returns. */
export const LINE_END = /\r{0,2}\n|\r/g;

/** Returns the first line without its line end. A secret in a file or a pipe is that line. */
export function firstLine(text: string): string {
  return text.split(/\r*\n|\r+$/, 1)[0] ?? "";
}

export const UTF16_MESSAGE = "the text has NUL bytes, as UTF-16 does: save it as UTF-8";
export const UNDECODABLE_MESSAGE = "a byte is not valid UTF-8: save the text as UTF-8";

/** Returns whether the text begins as UTF-16 does after `decodeText`. This only selects an error message. */
export function resemblesUtf16(text: string): boolean {
  return (text.startsWith(UNDECODABLE.repeat(2)) ? text : text.slice(0, 2)).includes("\0");
}

/** Returns the reason why the text was not valid UTF-8, or undefined. For text that has no comments. */
export function findEncodingProblem(text: string): string | undefined {
  if (resemblesUtf16(text)) return UTF16_MESSAGE;
  return text.includes(UNDECODABLE) ? UNDECODABLE_MESSAGE : undefined;
}
