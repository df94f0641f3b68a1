/** Reads and quotes text that another user's program has written. */

import { stripVTControlCharacters } from "node:util";
import { SEARCH_PATH } from "../../agents/agent-files.js";
import { runAgent } from "../../agents/agent-process.js";
import { valueMask } from "../../core/access/secret-masking.js";
import { OBSCURED } from "../../core/cib/secrets/passwords.js";
import type { Millis } from "../../core/model/duration.js";
import { errorSummary } from "../../core/model/invariant.js";
import type { Excerpt } from "../../core/protocol/diagnosis.js";
import { exitReason, oneLine } from "../executor/exit-reason.js";

export const MAX_LINES = 12;
/** Standard error has no priorities, so only the words suggest which line to quote. */
export const ERROR_WORDS =
  /error|exception|\b(?:alert|emerg|fatal|panic|fail|cannot|can't|unable|denied|invalid|unknown|no such|not found)/i;
const TIMEOUT_MS: Millis = 3000;
const MAX_OUTPUT_BYTES = 256 * 1024;
/** Bounds the work of the patterns below. Far less is shown. */
const MAX_EXAMINED_LENGTH = 2048;
const ASSIGNED_CREDENTIAL =
  /((?:passw|secret|token|api[_-]?key)[\w-]{0,32}(?:=|": ?)|password: |Bearer )(?:"[^"]*"|'[^']*'|\S+)/gi;

/** Returns one line of bounded length, without control characters, `secrets`, or what looks like a password. */
export function quoteLine(text: string, secrets: readonly string[] = []): string {
  const mask = valueMask(secrets);
  // An escape sequence within a secret hides it from the first mask.
  const plain = mask(stripVTControlCharacters(mask(text).slice(0, MAX_EXAMINED_LENGTH)));
  return oneLine(plain.replace(ASSIGNED_CREDENTIAL, `$1${OBSCURED}`));
}

/** Returns the standard output of a program, within limits of time and size. Throws an Error if the program fails. */
export async function readOutput(path: string, args: readonly string[]): Promise<string> {
  const environment = { PATH: SEARCH_PATH, LC_ALL: "C" };
  const result = await runAgent({
    path,
    args,
    environment,
    input: "",
    timeoutMs: TIMEOUT_MS,
    keptBytes: MAX_OUTPUT_BYTES,
  });
  if (result.kind === "exited" && result.rc === 0) return result.stdout;
  throw new Error(exitReason(result, TIMEOUT_MS) || `${path} has failed`);
}

/**
 * Returns an excerpt with the lines of `reading`. A source that cannot be read must not hide the others, so its error
 * takes the place of its lines.
 */
export async function excerptOf(
  source: string,
  command: string,
  reading: Promise<readonly string[]>,
): Promise<Excerpt> {
  const lines = await reading.catch((error) => [`cannot be read: ${errorSummary(error)}`]);
  return { source, lines, command };
}
