/**
 * Finds "did you mean" suggestions by case-insensitive edit distance. At most a third of the characters may differ; a
 * more distant suggestion would only confuse.
 */
const MAX_NAME_LENGTH = 80;

/** Returns the closest candidate (the first one on a tie), or undefined if none is close enough. */
export function nearestName(word: string, candidates: Iterable<string>): string | undefined {
  if (word === "" || word.length > MAX_NAME_LENGTH) return undefined;
  let nearest: string | undefined;
  let bestDistance = Math.max(1, Math.floor(word.length / 3)) + 1;
  for (const candidate of candidates) {
    if (Math.abs(candidate.length - word.length) >= bestDistance || candidate.length > MAX_NAME_LENGTH) continue;
    const distance = editDistance(word.toLowerCase(), candidate.toLowerCase());
    if (distance >= bestDistance) continue;
    bestDistance = distance;
    nearest = candidate;
  }
  return nearest;
}

/** Returns ` (did you mean "NAME"?)` for the closest candidate, or `otherwise` if none is close enough. */
export function suggestName(word: string, candidates: Iterable<string>, otherwise = ""): string {
  const name = nearestName(word, candidates);
  return name === undefined ? otherwise : ` (did you mean "${name}"?)`;
}

/** Returns the restricted Damerau-Levenshtein distance. Keeps only three rows of its table at a time. */
function editDistance(from: string, to: string): number {
  let twoRowsBack: number[] = [];
  let previousRow = Array.from({ length: to.length + 1 }, (_, column) => column);
  for (let row = 1; row <= from.length; row++) {
    const currentRow = [row];
    for (let column = 1; column <= to.length; column++) {
      const same = from[row - 1] === to[column - 1];
      const swapped = row > 1 && column > 1 && from[row - 1] === to[column - 2] && from[row - 2] === to[column - 1];
      currentRow[column] = Math.min(
        (previousRow[column] ?? 0) + 1,
        (currentRow[column - 1] ?? 0) + 1,
        (previousRow[column - 1] ?? 0) + (same ? 0 : 1),
        swapped ? (twoRowsBack[column - 2] ?? 0) + 1 : Number.POSITIVE_INFINITY,
      );
    }
    twoRowsBack = previousRow;
    previousRow = currentRow;
  }
  return previousRow[to.length] ?? 0;
}
