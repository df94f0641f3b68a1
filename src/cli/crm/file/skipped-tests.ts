/** The words for the tests that a rollout has skipped. */
import type { NodeSkippedTest, SkippedTest } from "../../../core/cib/files/skipped-tests.js";
import { at } from "../../../core/model/collections.js";

const VALIDATION = "the validation";
const BACKEND_TEST = "the test of the backends";

const TEXTS: Readonly<Record<SkippedTest["cause"], readonly [test: string, reason: string]>> = {
  "exposed-path": [VALIDATION, "another user can change a path that it reads or writes; see `crm status`"],
  "no-sandbox": [
    VALIDATION,
    "the sandbox of its unit cannot be copied; check that the unit is not masked, and that `systemd-run` works there",
  ],
  "unknown-code": [VALIDATION, "its configuration loads scripts, or files whose paths are not known"],
  "hidden-files": [VALIDATION, "its unit creates or mounts files that a validation would not see"],
  "unit-user": [VALIDATION, "its unit does not run as root"],
  "unit-script": [VALIDATION, "its unit starts it through a script"],
  "no-statistics": [BACKEND_TEST, "it did not report them; check its stats sockets"],
  "no-survey": ["the canary test", "the node could not list what it serves; see the log of quorated there"],
  "pending-checks": [BACKEND_TEST, "it had not checked their servers after a minute; see `crm backend list`"],
};

/** Returns one sentence for each resource and cause, which names the nodes. */
export function describeSkippedTests(skipped: readonly NodeSkippedTest[]): string[] {
  return [...Map.groupBy(skipped, ({ resource, cause }) => `${resource} ${cause}`).values()].map((group) => {
    const { resource, cause } = at(group, 0);
    const [test, reason] = TEXTS[cause];
    return `${test} of ${resource} was skipped on ${group.map(({ node }) => node).join(" ")}: ${reason}`;
  });
}
