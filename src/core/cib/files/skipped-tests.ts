/** The tests of a rollout that a node could not run. A skipped test does not fail the rollout, but has not passed either. */
import type { NodeName, ResourceId } from "../../model/names.js";

/** Why an agent has not run its server's own test (docs/how-to/load-balancer.md#validation). */
export const VALIDATION_SKIP_CAUSES = [
  "exposed-path",
  "no-sandbox",
  "unknown-code",
  "hidden-files",
  "unit-user",
  "unit-script",
] as const;
export type ValidationSkipCause = (typeof VALIDATION_SKIP_CAUSES)[number];

export const SKIP_CAUSES = [...VALIDATION_SKIP_CAUSES, "no-statistics", "pending-checks", "no-survey"] as const;

/** Has no free text, so every reader may see it. */
export interface SkippedTest {
  readonly resource: ResourceId;
  /** Implies the test. */
  readonly cause: (typeof SKIP_CAUSES)[number];
}

export interface NodeSkippedTest extends SkippedTest {
  readonly node: NodeName;
}
