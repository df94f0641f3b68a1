/**
 * Resolves abbreviated words as crmsh does: an exact match, else a unique prefix, else a unique subsequence (`crm cf`
 * is `crm configure`). An ambiguous word yields the candidates, and an unknown word the nearest spelling.
 */
import { nearestName } from "../../../core/model/nearest-name.js";

export type WordMatch<T> =
  | { readonly kind: "found"; readonly value: T }
  | { readonly kind: "ambiguous"; readonly candidates: readonly string[] }
  | { readonly kind: "unknown"; readonly nearest?: string };

/**
 * Returns the value that a word names or abbreviates, or why there is none. `spellings` maps every spelling, including
 * aliases, to its value.
 */
export function matchWord<T>(word: string, spellings: ReadonlyMap<string, T>): WordMatch<T> {
  const exact = spellings.get(word);
  if (exact !== undefined) return { kind: "found", value: exact };
  for (const abbreviates of [isPrefix, isSubsequence]) {
    const match = uniqueMatch([...spellings].filter(([spelling]) => word !== "" && abbreviates(word, spelling)));
    if (match) return match;
  }
  const nearest = nearestName(word, spellings.keys());
  return nearest === undefined ? { kind: "unknown" } : { kind: "unknown", nearest };
}

/** Matches that are aliases of the same value are not ambiguous. */
function uniqueMatch<T>(matches: readonly (readonly [string, T])[]): WordMatch<T> | undefined {
  const [first] = matches;
  if (!first) return undefined;
  if (matches.every(([, value]) => value === first[1])) return { kind: "found", value: first[1] };
  return { kind: "ambiguous", candidates: matches.map(([spelling]) => spelling) };
}

function isPrefix(word: string, spelling: string): boolean {
  return spelling.startsWith(word);
}

function isSubsequence(word: string, spelling: string): boolean {
  let matchedLength = 0;
  for (const letter of spelling) if (letter === word[matchedLength]) matchedLength += 1;
  return word[0] === spelling[0] && matchedLength === word.length;
}
