/** Reads the certificates, the key and the password for etcd. */

import { createPrivateKey, X509Certificate } from "node:crypto";
import { constants, open, readlink } from "node:fs/promises";
import { resolve } from "node:path";
import { buffer } from "node:stream/consumers";
import { requireTrustedPath } from "../../agents/trusted-path.js";
import type { EtcdOptions } from "../../core/cib/membership/membership-config.js";
import { unlessThrown } from "../../core/model/invariant.js";
import { decodeText, findEncodingProblem, firstLine } from "../../core/model/text.js";

const MAX_FILE_BYTES = 1024 * 1024;

export interface EtcdCredentials {
  readonly ca: Buffer | undefined;
  readonly cert: Buffer | undefined;
  readonly key: Buffer | undefined;
  readonly password: string | undefined;
}

/** Rejects with an error that names the file if one cannot be read. */
export async function readCredentials(options: EtcdOptions): Promise<EtcdCredentials> {
  return {
    ca: await readFile(options.caFile),
    cert: await readFile(options.certFile),
    key: await readFile(options.keyFile),
    password: await readPassword(options.passwordFile),
  };
}

async function readPassword(file: string | undefined): Promise<string | undefined> {
  const content = await readFile(file, { isSent: true });
  if (content === undefined) return undefined;
  const password = firstLine(decodeText(content));
  const problem = findEncodingProblem(password);
  if (problem) throw new Error(`${file}: ${problem}`);
  return password;
}

async function readFile(file: string | undefined, { isSent = false } = {}): Promise<Buffer | undefined> {
  if (file === undefined) return undefined;
  try {
    return await readContent(file, isSent);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    throw new Error(`cannot read ${file} (${code ?? message}); etcd's credentials must be on every node`);
  }
}

/**
 * Returns the content of a credentials file. The files often belong to etcd's user, who must not make root wait, or
 * send one of root's files as the password.
 */
async function readContent(path: string, isSent: boolean): Promise<Buffer> {
  await using file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOCTTY);
  const stats = await file.stat();
  if (!stats.isFile() || stats.size > MAX_FILE_BYTES) throw new Error("not a regular file of at most 1 MiB");
  const isLinked = (await readlink(`/proc/self/fd/${file.fd}`)) !== resolve(path);
  if (isSent && isLinked) await requireTrustedPath(path);
  return await buffer(file.createReadStream({ end: MAX_FILE_BYTES }));
}

/** Throws an error that names the file if one does not contain what it should. */
export function validateCredentials({ ca, cert, key }: EtcdCredentials, options: EtcdOptions): void {
  const { caFile, certFile, keyFile } = options;
  if (ca) parse(() => new X509Certificate(ca), `${caFile} contains no certificate`);
  if (!cert || !key) return;
  const certificate = parse(() => new X509Certificate(cert), `${certFile} contains no certificate`);
  const privateKey = parse(() => createPrivateKey(key), `${keyFile} contains no unencrypted private key`);
  if (!certificate.checkPrivateKey(privateKey)) throw new Error(`${keyFile} is not the key of ${certFile}`);
}

function parse<T>(parser: () => T, problem: string): T {
  const parsed = unlessThrown(parser);
  if (parsed === undefined) throw new Error(`${problem} in PEM format`);
  return parsed;
}
