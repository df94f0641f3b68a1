import { OBSCURED } from "../../core/cib/passwords.js";

/** Shorter runs occur in ordinary text. */
const MIN_MASKED_LENGTH = 8;
const WORD = new RegExp(`[\\w+/=$.-]{${MIN_MASKED_LENGTH},}`, "g");

/**
 * Removes quotations of secret files from a validator's message. A parser quotes the word at which it stopped, and may
 * shorten it, so every long word that begins with a part of a secret file is masked. Managed paths are kept.
 */
export function maskSecretContent(message: string, paths: readonly string[], secrets: readonly Buffer[]): string {
  const isSecret = (word: string) =>
    !paths.some((path) => word.startsWith(path)) &&
    secrets.some((content) => content.includes(word.slice(0, MIN_MASKED_LENGTH)));
  return message.replace(WORD, (word) => (isSecret(word) ? OBSCURED : word));
}
