/**
 * The cluster key: 256 random bits that authenticate a machine as a node of this cluster. The key file holds 64
 * hexadecimal digits and must have a trusted path and be accessible only to its owner.
 */

import { hkdfSync } from "node:crypto";
import type { Stats } from "node:fs";
import { readFile, stat } from "node:fs/promises";
import { shortageOf } from "../../agents/shortage.js";
import { describeUntrusted, examinePath } from "../../agents/trusted-path.js";
import type { Keyring } from "../../core/cib/membership/credentials.js";
import { deepEqual } from "../../core/model/deep-equal.js";
import { shellQuote } from "../../core/model/shell.js";
import { describeShortage, type Shortage } from "../../core/model/shortage.js";
import { decodeText, resemblesUtf16, UTF16_MESSAGE } from "../../core/model/text.js";
import type { KeyFileContent, KeyFileFault } from "../../core/protocol/host-io.js";
import type { Logger } from "../log.js";
import { replaceFile } from "../store/durable-file.js";
import { resolveForWriting } from "./trusted-file.js";

const DIGITS = 64;
const CHECK_INTERVAL_MS = 5000;

/** A keyring in binary form. */
export interface LinkKeys {
  readonly clusterKey: Buffer;
  /** Accepted too, during a key rotation. */
  readonly alternateKey?: Buffer | undefined;
}

export function toLinkKeys({ current, alternate }: Keyring): LinkKeys {
  return {
    clusterKey: Buffer.from(current, "hex"),
    alternateKey: alternate ? Buffer.from(alternate, "hex") : undefined,
  };
}

export function acceptedKeys({ clusterKey, alternateKey }: LinkKeys): readonly Buffer[] {
  return alternateKey ? [clusterKey, alternateKey] : [clusterKey];
}

/** Returns a 32-byte key for one purpose (HKDF-SHA256). It does not reveal the cluster key. */
export function deriveKey(clusterKey: Buffer, ...purpose: readonly (string | number)[]): Buffer {
  return Buffer.from(hkdfSync("sha256", clusterKey, "", JSON.stringify(purpose), 32));
}

/**
 * Keeps the key file up to date. A failure is only logged: the state directory has the key too, and the next start
 * tries again.
 */
export class KeyFile {
  private writing: Promise<void> = Promise.resolve();
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly path: string,
    private written: Buffer,
    private readonly logger: Logger,
  ) {}

  update(key: Buffer): void {
    this.writing = this.writing.then(() => this.write(key));
  }

  /** Calls `onChange` whenever the file's key or its fault changes, and `onShortage` if a shortage hides the file. */
  watch(onChange: (content: KeyFileContent) => void, onShortage: (shortage: Shortage) => void): void {
    let last: KeyFileContent = { kind: "key", key: this.written.toString("hex") };
    const check = async () => {
      const result = await readClusterKey(this.path);
      this.timer?.refresh();
      if (!result.ok && result.shortage) return onShortage(result.shortage);
      const content: KeyFileContent = result.ok
        ? { kind: "key", key: result.key.toString("hex") }
        : { kind: result.fault };
      if (!deepEqual(content, last)) {
        if (!result.ok) this.logger.warn(result.reason);
        onChange(content);
      }
      last = content;
    };
    this.timer = setTimeout(() => void check(), CHECK_INTERVAL_MS).unref();
  }

  close(): Promise<void> {
    clearTimeout(this.timer);
    this.timer = undefined;
    return this.writing;
  }

  private async write(key: Buffer): Promise<void> {
    if (key.equals(this.written)) return;
    try {
      await replaceFile(await resolveForWriting(this.path), `${key.toString("hex")}\n`);
      this.written = key;
      this.logger.info(`wrote the current cluster key to ${this.path}`);
    } catch (error) {
      const advice = "this node now depends on its state directory; make the file writable and restart quorated";
      this.logger.error(`cannot write the new cluster key to ${this.path} (${(error as Error).message}): ${advice}`);
    }
  }
}

export type KeyResult =
  | { readonly ok: true; readonly key: Buffer }
  | { readonly ok: false; readonly reason: string; readonly fault: KeyFileFault; readonly shortage?: Shortage };

/**
 * Reads and validates a key file. `hint` tells the user how to obtain one, and `accessHint` what to do if this user may
 * not read it.
 */
export async function readClusterKey(
  path: string,
  hint = `copy it from another node, or create one for a new cluster with: (umask 077; openssl rand -hex 32 >${shellQuote(path)})`,
  accessHint = "run the command as root",
): Promise<KeyResult> {
  try {
    const { untrusted } = await examinePath(path);
    if (untrusted)
      return {
        ok: false,
        fault: "untrusted",
        reason: `the key file ${path} is refused: ${describeUntrusted(untrusted)}`,
      };
    return validateKeyFile(path, await stat(path), decodeText(await readFile(path)), hint);
  } catch (error) {
    const shortage = shortageOf(error);
    if (shortage) {
      const reason = `this process lacks ${describeShortage(shortage)}; check its limits, and what else runs on the machine`;
      return { ok: false, fault: "unreadable", reason, shortage };
    }
    const { code, message } = error as NodeJS.ErrnoException;
    const problem =
      code === "ENOENT" ? `the key file ${path} does not exist` : `the key file cannot be read: ${message}`;
    const cure = code === "EACCES" ? accessHint : hint;
    return { ok: false, fault: code === "ENOENT" ? "missing" : "unreadable", reason: `${problem}; ${cure}` };
  }
}

function validateKeyFile(path: string, file: Stats, text: string, hint: string): KeyResult {
  const isAccessibleToOthers = file.mode & 0o077;
  const digits = text.trim();
  if (isAccessibleToOthers)
    return {
      ok: false,
      fault: "exposed",
      reason: `the key file ${path} is accessible to other users (mode ${octal(file.mode)}); run: chmod 600 ${shellQuote(path)}`,
    };
  const malformed = (reason: string) => ({ ok: false, fault: "malformed", reason }) as const;
  if (resemblesUtf16(text)) return malformed(`the key file ${path}: ${UTF16_MESSAGE}`);
  if (!/^[0-9a-fA-F]*$/.test(digits))
    return malformed(`the key file ${path} contains characters other than hexadecimal digits; ${hint}`);
  if (digits.length !== DIGITS)
    return malformed(`the key file ${path} has ${digits.length} hexadecimal digits instead of ${DIGITS}; ${hint}`);
  return { ok: true, key: Buffer.from(digits, "hex") };
}

function octal(mode: number): string {
  return (mode & 0o777).toString(8).padStart(4, "0");
}
