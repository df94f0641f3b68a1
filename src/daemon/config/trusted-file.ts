/** Reads and rewrites quorate.yaml and the key. A user who can change either can run commands as root on every node. */

import { readFile, realpath } from "node:fs/promises";
import { dirname } from "node:path";
import { examinePath, requireTrustedPath } from "../../agents/trusted-path.js";
import type { Configuration } from "../../core/cib/configuration.js";
import type { SecretValues } from "../../core/cib/revisions/revision.js";
import { containsPassword } from "../../core/cib/secrets/secret-values.js";
import type { Name } from "../../core/model/names.js";
import { type PublicText, publicText } from "../../core/model/public-text.js";
import { memoize } from "../../core/model/records.js";
import { shellQuote } from "../../core/model/shell.js";
import { decodeText } from "../../core/model/text.js";
import { parsePassword, parseToken, type TokenFile, tokenSecrets } from "../../formats/common/token-file.js";

/**
 * Returns whether the configuration contains a password. The permissions are checked after every revision, but a large
 * file is searched only once.
 */
const searchForPassword = memoize((configuration: Configuration) => ({ isFound: containsPassword(configuration) }));

/** Returns the content of a file, or "" if it is missing, unreadable or untrusted. */
export function readIfTrusted(path: string): Promise<string> {
  return requireTrustedPath(path)
    .then(() => readFile(path))
    .then(decodeText)
    .catch(() => "");
}

/**
 * Returns the path with its links resolved. Rejects if another user could redirect a write to it, or to a temporary
 * file beside it.
 */
export async function resolveForWriting(path: string): Promise<string> {
  await requireTrustedPath(path);
  const target = await realpath(path).catch(() => path);
  await requireTrustedPath(dirname(target));
  return target;
}

/** Completes "quorate.yaml ...", if other users can read a password in it. Root's group does not count. */
export async function describeExposedPassword(
  path: Name,
  configuration: Configuration | undefined,
): Promise<PublicText | undefined> {
  if (!configuration || !searchForPassword(configuration).isFound) return undefined;
  const { entries } = await examinePath(path);
  const isReadable = entries.every(({ stats }) => {
    const others = stats.gid === process.getegid?.() ? 0o007 : 0o077;
    const needed = stats.isDirectory() ? 0o111 : 0o444;
    return (stats.mode & others & needed) !== 0;
  });
  return isReadable
    ? publicText`has a password or a webhook that other users can read; run \`chmod 600 ${shellQuote(path)}\`, and replace that secret`
    : undefined;
}

/** `problem` completes "quorate.yaml ...". Both are absent if the file names no token file. */
export interface Tokens {
  readonly secrets?: SecretValues;
  readonly problem?: PublicText;
}

/** Returns the tokens and passwords in these files, or the problem of the first that has none. */
export async function readTokens(files: readonly TokenFile[]): Promise<Tokens> {
  let secrets: SecretValues | undefined;
  for (const { path, resources, position, passwordParameter } of files) {
    const text = await readIfTrusted(path);
    const token = passwordParameter ? parsePassword(text) : parseToken(text);
    const kind = passwordParameter ? publicText`password` : publicText`token`;
    if (token === undefined)
      return {
        problem: publicText`is not loaded, because its ${kind}-file in line ${position.line} is unusable; create that file with the ${kind} as its only line, in UTF-8, and let only root change it`,
      };
    secrets = { ...secrets, ...tokenSecrets(resources, token, passwordParameter) };
  }
  return secrets ? { secrets } : {};
}
