/**
 * The file format of `crm cluster backup`. A backup is four lines of text:
 *
 *     quorate-backup 2
 *     {"encryption":"none"}    or    {"encryption":"scrypt-aes-256-gcm","salt":HEX,"nonce":HEX}
 *     the content as JSON            the ciphertext of that JSON and its tag, in base64
 *     sha256 HEX                     of the preceding lines
 *
 * The checksum tells damage from a wrong passphrase. Only encryption protects against deliberate changes, and only if
 * the reader insists on it: anyone who can replace the file can also write a header that says "none".
 *
 * Never: a backup is partly understood. Unknown fields and higher feature levels are refused.
 */
import { createCipheriv, createDecipheriv, createHash, randomBytes, scryptSync } from "node:crypto";
import * as z from "zod/mini";
import { allVersions, NO_FILES } from "../core/cib/files/managed-files.js";
import type { MembershipConfig } from "../core/cib/membership/membership-config.js";
import { withoutRemovedParameters } from "../core/cib/migrations/removed-parameters.js";
import { BASE_FEATURE_LEVEL, supportedLevel } from "../core/cib/revisions/feature-level.js";
import type { Revision } from "../core/cib/revisions/revision.js";
import { DecodeError } from "../wire/codec.js";
import { revision as revisionCodec } from "../wire/codecs/revision.js";

export interface Backup {
  /** Milliseconds since 1970. */
  readonly created: number;
  /** The version of Quorate, and the node, that wrote the backup. */
  readonly version: string;
  readonly node: string;
  /** The name in quorate.yaml, by which the nodes and the witness identify the cluster. */
  readonly cluster: string;
  /** A hash of the cluster key, to recognize the same cluster. The key itself is not saved. */
  readonly keyId: string;
  /** The text of the node's quorate.yaml. */
  readonly nodeConfig: string;
  /** Has secrets, but no credentials. */
  readonly revision: Revision & { readonly membership: MembershipConfig };
  /** The contents of the managed files, in base64, by hash. */
  readonly contents: Readonly<Record<string, string>>;
  /** The paths that a proxy reads, and that the backup lacks. Absent if none are known. */
  readonly unmanagedFiles?: readonly string[] | undefined;
}

/** The message completes a sentence that begins with the file's name. */
export class InvalidBackup extends Error {}

const MAGIC = "quorate-backup";
const FORMAT_VERSION = 2;
const ENCRYPTION = "scrypt-aes-256-gcm";
/** 64 MiB of memory. One of the settings that OWASP's Password Storage Cheat Sheet recommends. */
const SCRYPT_OPTIONS = { N: 2 ** 16, r: 8, p: 2, maxmem: 2 ** 27 };
const TAG_BYTES = 16;

const hexBytes = (bytes: number) => z.string().check(z.regex(new RegExp(`^[0-9a-f]{${2 * bytes}}$`)));

const headerSchema = z.union([
  z.strictObject({ encryption: z.literal("none") }),
  z.strictObject({ encryption: z.literal(ENCRYPTION), salt: hexBytes(16), nonce: hexBytes(12) }),
]);

type EncryptionHeader = Extract<z.infer<typeof headerSchema>, { salt: string }>;

const contentSchema = z.strictObject({
  created: z.number(),
  version: z.string(),
  node: z.string(),
  cluster: z.string(),
  keyId: z.string(),
  nodeConfig: z.string(),
  revision: z.looseObject({}),
  contents: z.record(z.string(), z.string()),
  unmanagedFiles: z.optional(z.array(z.string())),
});

export function formatBackup(backup: Backup, passphrase?: string): string {
  const content = JSON.stringify({ ...backup, revision: revisionCodec.toWire(backup.revision) });
  const [header, body] = passphrase === undefined ? [{ encryption: "none" }, content] : encrypt(content, passphrase);
  const text = `${MAGIC} ${FORMAT_VERSION}\n${JSON.stringify(header)}\n${body}\n`;
  return `${text}${checksumLine(text)}\n`;
}

/**
 * A `given` passphrase must authenticate the backup. With `ask`, the file decides: `ask` is called only for an intact,
 * encrypted backup, and `onUnauthenticated` for one that is not encrypted.
 */
export type PassphraseSource =
  | { readonly kind: "given"; readonly passphrase: string }
  | { readonly kind: "ask"; readonly ask: () => Promise<string>; readonly onUnauthenticated: () => void };

/** Rejects with InvalidBackup. */
export async function parseBackup(text: string, source: PassphraseSource): Promise<Backup> {
  const [magic = "", headerLine = "", body = "", checksum = "", ...rest] = text.split("\n");
  const version = new RegExp(`^${MAGIC} (\\d{1,9})\\r?$`).exec(magic)?.[1];
  if (version === undefined)
    throw new InvalidBackup(text === "" ? "is empty" : "is not a backup written by `crm cluster backup`");
  if (Number(version) > FORMAT_VERSION) throw tooNew(`format ${version}`);
  if (Number(version) < FORMAT_VERSION) throw new InvalidBackup(`has the unknown format ${version}`);
  if (rest.length === 0 && checksum.length < checksumLine("").length)
    throw new InvalidBackup("is truncated: its checksum is missing; use another copy");
  if (checksum !== checksumLine(`${magic}\n${headerLine}\n${body}\n`) || rest.join("") !== "")
    throw new InvalidBackup("is damaged: its checksum does not match; use another copy");
  const header = parseJson(headerSchema, headerLine);
  if (header.encryption !== "none")
    return parseContent(decrypt(header, body, source.kind === "given" ? source.passphrase : await source.ask()));
  if (source.kind === "given")
    throw new InvalidBackup(
      "is not encrypted, so the passphrase does not authenticate it: it may have been replaced; " +
        "omit the passphrase only if you trust this file",
    );
  source.onUnauthenticated();
  return parseContent(body);
}

function parseContent(json: string): Backup {
  const content = parseJson(contentSchema, json);
  try {
    const { membership, ...revision } = revisionCodec.fromWire(content.revision);
    if ((revision.featureLevel ?? BASE_FEATURE_LEVEL) > supportedLevel()) throw tooNew(content.version);
    if (!membership) throw new InvalidBackup("is damaged: it lists no nodes");
    for (const { path, hash } of allVersions(revision.files ?? NO_FILES))
      if (
        createHash("sha256")
          .update(content.contents[hash] ?? "", "base64")
          .digest("hex") !== hash
      )
        throw new InvalidBackup(`is damaged: the content of ${path} does not match its hash`);
    const configuration = withoutRemovedParameters(revision.configuration);
    return { ...content, revision: { ...revision, configuration, membership } };
  } catch (error) {
    throw error instanceof DecodeError ? tooNew(`${content.version}; ${error.message}`) : error;
  }
}

/**
 * Returns the validated JSON, or throws that the backup is too new. The checksum was right, so content that cannot be
 * parsed was written that way.
 */
function parseJson<T>(schema: z.ZodMiniType<T>, json: string): T {
  try {
    return schema.parse(JSON.parse(json));
  } catch {
    throw tooNew("unknown content");
  }
}

function tooNew(detail: string): InvalidBackup {
  return new InvalidBackup(`was written by a newer version of Quorate (${detail}); upgrade this machine first`);
}

function checksumLine(text: string): string {
  return `sha256 ${createHash("sha256").update(text).digest("hex")}`;
}

function encrypt(content: string, passphrase: string): readonly [EncryptionHeader, string] {
  const salt = randomBytes(16);
  const nonce = randomBytes(12);
  const cipher = createCipheriv("aes-256-gcm", deriveKey(passphrase, salt), nonce);
  const body = Buffer.concat([cipher.update(content, "utf8"), cipher.final(), cipher.getAuthTag()]);
  return [
    { encryption: ENCRYPTION, salt: salt.toString("hex"), nonce: nonce.toString("hex") },
    body.toString("base64"),
  ];
}

function decrypt({ salt, nonce }: EncryptionHeader, body: string, passphrase: string): string {
  const bytes = Buffer.from(body, "base64");
  const key = deriveKey(passphrase, Buffer.from(salt, "hex"));
  const decipher = createDecipheriv("aes-256-gcm", key, Buffer.from(nonce, "hex"), { authTagLength: TAG_BYTES });
  try {
    decipher.setAuthTag(bytes.subarray(-TAG_BYTES));
    return Buffer.concat([decipher.update(bytes.subarray(0, -TAG_BYTES)), decipher.final()]).toString("utf8");
  } catch {
    throw new InvalidBackup("cannot be decrypted: the passphrase is wrong, or the file has been altered");
  }
}

function deriveKey(passphrase: string, salt: Buffer): Buffer {
  return scryptSync(passphrase.normalize("NFC"), salt, 32, SCRYPT_OPTIONS);
}
