/** Quotes a word for a POSIX shell, unless it needs no quotes. */
export function shellQuote(word: string): string {
  return /^[\w./:@%+=,-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}

/** Joins words into a command line that a POSIX shell splits into the same words. */
export function shellLine(words: readonly string[]): string {
  return words.map(shellQuote).join(" ");
}
