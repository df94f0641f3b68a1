/** Lets CI run a sample of an expensive test. `test:nightly` runs all of it if the file has the tag `sampled`. */

/** The environment variable that the runner sets for a whole run of `npm test` or `test:full`. */
export const SAMPLE_ONLY = "QUORATE_TEST_SAMPLE";
const SAMPLE_SHARE = 0.1;

export function isSampleRun(): boolean {
  return Boolean(process.env[SAMPLE_ONLY]);
}

/** Returns the number of examples to draw, out of `count`. */
export function sampled(count: number): number {
  return isSampleRun() ? Math.ceil(count * SAMPLE_SHARE) : count;
}
