/** Hashes the content of a managed file, and finds its private keys and certificates (RFC 7468). */

import { createHash, createPrivateKey, X509Certificate } from "node:crypto";
import { resolveLink } from "../../core/cib/files/links.js";
import type { FileData } from "../../core/cib/files/managed-files.js";
import { unlessThrown } from "../../core/model/invariant.js";
import { CHUNK_BYTES, type Chunk, type ChunkRef } from "../../core/protocol/content-chunks.js";
import type { NodeFile } from "../../core/protocol/file-tasks.js";

const PRIVATE_KEY_HEADER = /-----BEGIN [A-Z0-9 ]*PRIVATE KEY( BLOCK)?-----/;
const CERTIFICATE_BLOCK = /-----BEGIN (TRUSTED |X509 )?CERTIFICATE-----[^-]*-----END \1CERTIFICATE-----/g;
const PEM_END = /^-----END [A-Z0-9 ]*(CERTIFICATE|PRIVATE KEY|PARAMETERS|CRL)-----/;
/** Leaves room for comments after the last block. */
const PEM_TAIL_BYTES = 4096;
const DER_SEQUENCE = 0x30;

/** Returns the SHA-256 hash of the content, in hexadecimal. */
export function contentHash(content: Buffer): string {
  return createHash("sha256").update(content).digest("hex");
}

/** In milliseconds since 1970. */
export interface Validity {
  readonly validFrom: number;
  readonly validTo: number;
}

/**
 * Returns the validity of the first certificate in the content, or undefined if it has none. That is the server's
 * certificate. A chain may include an expired cross-signed root that no client needs.
 */
export function certificateValidity(content: Buffer): Validity | undefined {
  return [...content.toString("latin1").matchAll(CERTIFICATE_BLOCK)].flatMap(([pem]) => validityOf(pem) ?? [])[0];
}

export function toFileData(content: Buffer): FileData {
  const validity = certificateValidity(content);
  return { hash: contentHash(content), size: content.length, ...(validity && { expires: validity.validTo }) };
}

/**
 * Returns the content that stands for a symbolic link, so that links are hashed, compared and shown like files. A
 * relative and an absolute link to the same file have the same content.
 */
export function linkContent(path: string, target: string): Buffer {
  return Buffer.from(`symbolic link to ${resolveLink(path, target) ?? target}\n`);
}

export function chunkOf(content: Buffer, { hash, size, offset }: ChunkRef): Chunk {
  return { hash, size, offset, data: content.subarray(offset, offset + CHUNK_BYTES).toString("base64") };
}

export function toNodeFile(content: Buffer): NodeFile {
  return { hash: contentHash(content), ...(content.length <= CHUNK_BYTES && { content: content.toString("base64") }) };
}

/** Recognizes PEM anywhere in the content, and an unencrypted key in DER. */
export function containsPrivateKey(content: Buffer): boolean {
  if (PRIVATE_KEY_HEADER.test(content.toString("latin1"))) return true;
  return content[0] === DER_SEQUENCE && (["pkcs8", "pkcs1", "sec1"] as const).some((type) => isDerKey(content, type));
}

/**
 * Returns whether the content is a file of certificates, keys, key parameters or revocation lists in PEM. Explanatory text
 * may precede each block (RFC 7468, section 5.2), so the last line tells it from a configuration that embeds a block.
 */
export function isCertificateFile(content: Buffer): boolean {
  const lines = content.subarray(-PEM_TAIL_BYTES).toString("latin1").split("\n");
  return PEM_END.test(lines.findLast((line) => line.trim() !== "" && !line.startsWith("#")) ?? "");
}

function isDerKey(key: Buffer, type: "pkcs8" | "pkcs1" | "sec1"): boolean {
  return unlessThrown(() => createPrivateKey({ key, format: "der", type }).type === "private") ?? false;
}

function validityOf(pem: string): Validity | undefined {
  // The resource's validation reports a certificate that it cannot use.
  const certificate = unlessThrown(() => new X509Certificate(pem));
  if (!certificate) return undefined;
  const validTo = Date.parse(certificate.validTo);
  return Number.isFinite(validTo) ? { validFrom: Date.parse(certificate.validFrom) || 0, validTo } : undefined;
}
