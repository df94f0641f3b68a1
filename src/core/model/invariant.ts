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

/** For the `default` of an exhaustive switch over one of our own unions. */
export function assertNever(value: never): never {
  throw new InvariantViolation("every case of a union must be handled", { value });
}

/** The first line of an exception's message, short enough for status and journal. */
export function errorSummary(error: unknown): string {
  const message = error instanceof Error ? error.message : String(error);
  return message.slice(0, 300).split("\n")[0] || "unknown error";
}
