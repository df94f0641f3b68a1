/**
 * A token as it is printed and typed: one word that a double click selects, with a sum by which a word that was not
 * copied whole is told from one that is refused.
 */
import { createHash } from "node:crypto";
import type { JoinToken } from "./codecs/join.js";
import { joinTokenCodec } from "./message-codecs.js";

const SUM_BYTES = 3;

export function printJoinToken(token: JoinToken): string {
  const content = joinTokenCodec.encode(token);
  // The sum last: content never begins with what would make a dash of the first letter, and an option of the word.
  return Buffer.concat([content, sumOf(content)]).toString("base64url");
}

/** Undefined when it is none, or not all of one. */
export function readJoinToken(text: string): JoinToken | undefined {
  if (!/^[\w-]+$/.test(text)) return undefined;
  const whole = Buffer.from(text, "base64url");
  const content = whole.subarray(0, -SUM_BYTES);
  if (!sumOf(content).equals(whole.subarray(-SUM_BYTES))) return undefined;
  const token = joinTokenCodec.decode(content);
  return token.ok && token.value.addresses.length > 0 ? token.value : undefined;
}

function sumOf(content: Uint8Array): Buffer {
  return createHash("sha256").update(content).digest().subarray(0, SUM_BYTES);
}
