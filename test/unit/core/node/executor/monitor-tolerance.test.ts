import assert from "node:assert/strict";
import { test } from "node:test";
import type { Values } from "../../../../../src/core/cib/configuration.js";
import { NO_MONITOR_FAILURES, withTolerance } from "../../../../../src/core/node/executor/monitor-tolerance.js";
import type { OperationResult } from "../../../../../src/core/protocol/host-io.js";

const RESULT_DEFAULTS = { exitReason: "", execMs: 1, queueMs: 0 };
const OK: OperationResult = { kind: "exited", rc: 0, ...RESULT_DEFAULTS };
const ERROR: OperationResult = { kind: "exited", rc: 1, ...RESULT_DEFAULTS };
const TIMEOUT: OperationResult = { ...RESULT_DEFAULTS, kind: "timed-out", rc: 1, exitReason: "killed after 5000 ms" };
const NOT_RUNNING: OperationResult = { kind: "exited", rc: 7, ...RESULT_DEFAULTS };

/** Returns the reported result for each of a sequence of monitor results. */
function reportedResults(params: Values, results: readonly OperationResult[], expectedRc = 0): readonly string[] {
  let failures = NO_MONITOR_FAILURES;
  return results.map((input) => {
    const { result, failures: updatedFailures } = withTolerance(input, failures, params, expectedRc);
    failures = updatedFailures;
    return `${result.kind} ${result.rc}${result.exitReason && `: ${result.exitReason}`}`;
  });
}

test("by default the first failure counts", () => {
  assert.deepEqual(reportedResults({}, [ERROR, TIMEOUT]), ["exited 1", "timed-out 1: killed after 5000 ms"]);
});

test("errors and timeouts are tolerated up to separate limits and reported as degraded", () => {
  assert.deepEqual(
    reportedResults({ CRM_meta_fails: "2", CRM_meta_timeouts: "3" }, [ERROR, TIMEOUT, TIMEOUT, ERROR, TIMEOUT]),
    [
      "exited 190: tolerated error 1 (limit 2): exit code 1",
      "exited 190: tolerated timeout 1 (limit 3): killed after 5000 ms",
      "exited 190: tolerated timeout 2 (limit 3): killed after 5000 ms",
      "exited 1",
      "timed-out 1: killed after 5000 ms",
    ],
  );
});

test("a successful monitor resets the counts", () => {
  const codes = reportedResults({ CRM_meta_timeouts: "2" }, [TIMEOUT, OK, TIMEOUT, TIMEOUT]).map(
    (text) => text.split(":")[0],
  );
  assert.deepEqual(codes, ["exited 190", "exited 0", "exited 190", "timed-out 1"]);
});

test("a tolerated failure of a promoted instance is reported as degraded-promoted", () => {
  assert.match(
    reportedResults({ CRM_meta_fails: "2" }, [{ ...ERROR, rc: 9 }], 8)[0] ?? "",
    /^exited 191: .*exit code 9$/,
  );
});

test("the results not running and not installed are never tolerated", () => {
  assert.deepEqual(reportedResults({ CRM_meta_fails: "5", CRM_meta_timeouts: "5" }, [NOT_RUNNING]), ["exited 7"]);
  const notRun: OperationResult = { ...ERROR, kind: "not-run", rc: 5 };
  assert.deepEqual(reportedResults({ CRM_meta_fails: "5" }, [notRun]), ["not-run 5"]);
});
