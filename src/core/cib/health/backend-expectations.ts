/**
 * The meta-attribute `backend-expect` of a proxy: a list of `BACKEND=EXPECTATION`. It is not a parameter, because only the
 * cluster reads it, and a change must not reload the proxy.
 */

export const BACKEND_EXPECT = "backend-expect";

/** `all` servers are meant to be up, which is the default; at least `one` is; or the backend is `optional`. */
export const EXPECTATIONS = ["all", "one", "optional"] as const;
export type Expectation = (typeof EXPECTATIONS)[number];

/** By the name of the backend. */
export type Expectations = ReadonlyMap<string, Expectation>;

export const EXPECTATIONS_SYNTAX = "a list of BACKEND=all, BACKEND=one or BACKEND=optional that names no backend twice";

/** Returns whether the text has only the characters that HAProxy allows in names. */
export function isBackendName(text: string): boolean {
  return /^[\w.:-]+$/.test(text);
}

/** Returns the entries, which spaces or commas separate. Undefined if one is malformed, or repeats a backend. */
export function parseExpectations(text: string): Expectations | undefined {
  const expectations = new Map<string, Expectation>();
  for (const entry of text.split(/[\s,]+/).filter(Boolean)) {
    const [, backend = "", word] = /^([^=]*)=(.*)$/.exec(entry) ?? [];
    const expectation = EXPECTATIONS.find((each) => each === word);
    if (!expectation || !isBackendName(backend) || expectations.has(backend)) return undefined;
    expectations.set(backend, expectation);
  }
  return expectations;
}

/** Returns the value of the meta-attribute, sorted by backend. */
export function formatExpectations(expectations: Expectations): string {
  return [...expectations]
    .map(([backend, expectation]) => `${backend}=${expectation}`)
    .sort()
    .join(" ");
}
