/** Finds undecodable bytes and lookalikes (lookalikes.ts) in YAML, for which they are ordinary letters. */
import { type Document, isPair, isScalar, type Scalar, visit } from "yaml";
import { UNDECODABLE } from "../../core/model/text.js";
import {
  type CharacterProblem,
  findLookalike,
  findUndecodable,
  hasLookalike,
  lookalikeAt,
  QUOTES,
  SPACES,
} from "./lookalikes.js";

/** `skippedKeys` are top-level keys whose values another reader checks. */
export function findCharacterProblems(
  text: string,
  document: Document.Parsed,
  skippedKeys: readonly string[],
): readonly CharacterProblem[] {
  if (!text.includes(UNDECODABLE) && !hasLookalike(text)) return [];
  const problems: CharacterProblem[] = [];
  visit(document, {
    Pair: (_, { key }, path) =>
      path.length === 2 && isScalar(key) && skippedKeys.includes(String(key.value)) ? visit.SKIP : undefined,
    Scalar: (role, scalar, path) => {
      const parent = path.at(-1);
      const name = isPair(parent) && isScalar(parent.key) ? String(parent.key.value) : "";
      const problem = checkScalar(text, scalar, role === "key" ? undefined : name);
      if (problem) problems.push(problem);
    },
  });
  return problems;
}

/** Reads the source instead of the value, so that an escape such as `"\ufffd"` is data. */
function checkScalar(text: string, { range, type }: Scalar, name: string | undefined): CharacterProblem | undefined {
  const [start = 0, end = 0] = range ?? [];
  // The first line of a block scalar is its header, which can have a comment.
  const first = type?.startsWith("BLOCK") ? text.indexOf("\n", start) : start;
  const source = first < 0 ? "" : text.slice(first, end);
  const problem = findUndecodable(source) ?? (type === "PLAIN" ? findLookalike(source, name) : undefined);
  return problem && { ...problem, offset: first + problem.offset };
}

/** Matches a comment, a quoted text within one line, or else a lookalike of a space or a quote. */
const TOKEN = new RegExp(`(?<!\\S)#.*|"(?:\\\\.|[^"\\\\\\n])*"|'[^'\\n]*'|([${SPACES}]|[${QUOTES}](?!\\p{L}))`, "gu");

/** Finds a lookalike that belongs to no plain scalar, as in `"text”`. */
export function findCauseOfError(text: string): CharacterProblem | undefined {
  const match = text.matchAll(TOKEN).find(([, character]) => character !== undefined);
  return match && lookalikeAt(text, match.index);
}
