/**
 * User-supplied regular expressions: POSIX extended syntax, matched by RE2 in time linear in the subject.
 *
 * Never pass such a pattern to `RegExp`, whose backtracking can take exponential time. RE2 has no backreferences or
 * lookaround, and neither has POSIX extended syntax.
 */
import { RE2JS } from "re2js";

/** Compiling and matching also take time linear in `patternSize`. */
const MAX_PATTERN_SIZE = 2000;

export interface Pattern {
  readonly source: string;
  /** Returns whether the pattern matches anywhere in `text`. */
  test(text: string): boolean;
  /** Returns the first match followed by its groups, or null. */
  exec(text: string): readonly (string | undefined)[] | null;
}

/** Returns the compiled pattern, or undefined if it is invalid; `patternError` gives the reason. */
export function compilePattern(source: string): Pattern | undefined {
  const result = compile(source);
  return typeof result === "string" ? undefined : result;
}

/** Returns why a pattern cannot be used, or undefined if it can. */
export function patternError(source: string): string | undefined {
  const result = compile(source);
  return typeof result === "string" ? result : undefined;
}

function compile(source: string): Pattern | string {
  if (patternSize(source) > MAX_PATTERN_SIZE)
    return `it is longer than ${MAX_PATTERN_SIZE} characters, counting repetitions; use * or + instead of large counts`;
  try {
    const compiled = RE2JS.compile(source);
    return { source, test: (text) => compiled.test(text), exec: (text) => compiled.exec(text) };
  } catch (error) {
    return (error as Error).message.replace("error parsing regexp: ", "");
  }
}

/** A counted repetition, quoted text, an escape, a bracket expression, or a single character. */
const TOKEN = /\{(\d+)(?:,(\d*))?\}|\\Q.*?(?:\\E|$)|\\.|\[\^?\]?(?:\[:\^?\w+:\]|\\.|[^\]])*\]?|./gs;

/**
 * Returns the length of a pattern with counted repetitions written out: `(ab){100}` is about 300. Does not compile it.
 */
export function patternSize(source: string): number {
  if (source.length > MAX_PATTERN_SIZE) return source.length;
  const groupStarts: number[] = [];
  let size = 0;
  let atomStart = 0;
  for (const [token, min, max] of source.matchAll(TOKEN)) {
    if (token === "(") groupStarts.push(size++);
    else if (token === ")") atomStart = groupStarts.pop() ?? 0;
    else if (min !== undefined) size += Math.max(1, size - atomStart) * Math.max(0, Number(max || min) - 1);
    else {
      atomStart = size;
      size = size + (token.startsWith("\\Q") ? token.length : 1);
    }
    if (size > MAX_PATTERN_SIZE) break;
  }
  return size;
}
