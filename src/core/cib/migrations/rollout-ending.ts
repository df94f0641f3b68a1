/**
 * Commit 4ff90db33 added the results of the tests to the end of a rollout, without a feature level. A node of commit
 * 84332516 has the same version and level, and shows itself only by refusing that revision.
 */
import type { RolloutResult } from "../files/managed-files.js";

/** Returns the result in the form that every release can store. */
export function withoutTestResults({
  report: _report,
  skippedTests: _skipped,
  ...result
}: RolloutResult): RolloutResult {
  return result;
}
