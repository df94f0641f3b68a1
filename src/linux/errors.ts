/** Handles the errors of system calls that are an expected outcome, such as ENOENT. Other errors are rethrown. */

/** Returns a handler for `catch` that turns these errors into undefined. */
export function ignoreCodes(...codes: readonly string[]): (error: unknown) => undefined {
  return (error) => {
    if (!codes.includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
  };
}

/** Returns the result of a synchronous operation, or undefined if it fails with one of these errors. */
export function unlessCode<T>(codes: readonly string[], operation: () => T): T | undefined {
  try {
    return operation();
  } catch (error) {
    return ignoreCodes(...codes)(error);
  }
}
