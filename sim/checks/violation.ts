/** A violated invariant, or an exception in a core. It ends the run. */
export class Violation extends Error {
  constructor(
    readonly rule: string,
    readonly details: Readonly<Record<string, unknown>>,
  ) {
    super(`${rule} ${JSON.stringify(details)}`);
    this.name = "Violation";
  }
}

/** Calls `run` and returns the Violation that it throws, if any. Other errors propagate. */
export function catchViolation(run: () => void): Violation | undefined {
  try {
    run();
    return undefined;
  } catch (error) {
    if (error instanceof Violation) return error;
    throw error;
  }
}
