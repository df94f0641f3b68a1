/**
 * The text form of a join token: base64url, so that a double click selects it. A checksum distinguishes a token that
 * was copied incompletely from one that the cluster rejects.
 */
import { createHash } from "node:crypto";
import type { JoinToken } from "./codecs/join.js";
import { joinTokenCodec } from "./message-codecs.js";

const CHECKSUM_BYTES = 3;

export function formatJoinToken(token: JoinToken): string {
  const content = joinTokenCodec.encode(token);
  // The checksum goes last. At the front it could encode as a leading "-", which would be parsed as an option.
  return Buffer.concat([content, checksum(content)]).toString("base64url");
}

/** Returns undefined if the text is not a complete token. */
export function parseJoinToken(text: string): JoinToken | undefined {
  if (!/^[\w-]+$/.test(text)) return undefined;
  const decoded = Buffer.from(text, "base64url");
  const content = decoded.subarray(0, -CHECKSUM_BYTES);
  if (!checksum(content).equals(decoded.subarray(-CHECKSUM_BYTES))) return undefined;
  const token = joinTokenCodec.decode(content);
  return token.ok && token.value.addresses.length > 0 ? token.value : undefined;
}

function checksum(content: Uint8Array): Buffer {
  return createHash("sha256").update(content).digest().subarray(0, CHECKSUM_BYTES);
}
