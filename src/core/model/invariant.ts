/**
 * Assertions about internal state. They stay enabled in production, because stopping is safer than acting on corrupt
 * state. External input is validated and refused, never asserted.
 */
export class InvariantViolation extends Error {
  constructor(
    readonly rule: string,
    readonly details: Readonly<Record<string, unknown>>,
  ) {
    super(`invariant violated: ${rule} ${JSON.stringify(details)}`);
    this.name = "InvariantViolation";
  }
}

export function invariant(
  condition: unknown,
  rule: string,
  details: Readonly<Record<string, unknown>> = {},
): asserts condition {
  if (!condition) throw new InvariantViolation(rule, details);
}

/**
 * Always throws an `InvariantViolation`. Use it as the `default` of an exhaustive switch over one of our own unions.
 */
export function assertNever(value: never): never {
  throw new InvariantViolation("every case of a union must be handled", { value });
}

/** Returns the first line of an exception's message, short enough for status and journal. */
export function errorSummary(error: unknown): string {
  return errorMessage(error).slice(0, 300).split("\n")[0] || "unknown error";
}

/** Returns the whole message of an exception. */
export function errorMessage(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Returns the result of an operation, or undefined if it throws. For failures whose reason does not matter. */
export function unlessThrown<T>(operation: () => T): T | undefined {
  try {
    return operation();
  } catch {
    return undefined;
  }
}
