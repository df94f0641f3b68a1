// Tags: full
/** Exit codes of commands whose requests the cluster refuses or leaves unanswered. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { RefusalCode } from "../../src/core/model/refusal.js";
import { BASE_STATE } from "./support/base-configuration.js";
import { cannedDaemon, doneResponse } from "./support/canned-daemon.js";
import { runTool } from "./support/run-tool.js";

const NO_CHANGE = "property batch-limit=";
const CHANGE = "property batch-limit=7";

const CASES: readonly [
  title: string,
  line: string,
  answers: (RefusalCode | "done")[],
  exitCode: number,
  input?: string,
][] = [
  ["a rejection after an attempt with unknown outcome", "node standby lb1", ["outcome-unknown", "invalid"], 112],
  ["a conflict after a commit with unknown outcome", `configure ${CHANGE}`, ["outcome-unknown", "conflict"], 112],
  ["the second of two writes is refused", "node standby lb1 lb2", ["done", "no-quorum"], 112],
  ["the first of two writes is refused", "node standby lb1 lb2", ["no-quorum"], 106],
  ["no quorum, although the node is already online", "node online lb1", ["no-quorum"], 106],
  ["no quorum, although the value is already deleted", "resource meta d delete priority", ["no-quorum"], 106],
  ["no quorum, although the command changes nothing", `configure ${NO_CHANGE}`, ["no-quorum"], 106],
  ["no quorum, although the script changes nothing", "-f -", ["no-quorum"], 106, `configure\n${NO_CHANGE}\n`],
  [
    "a forced script retries a failed commit, and the outcome is unknown",
    "-F -f -",
    ["failed", "outcome-unknown", "failed"],
    112,
    `configure\n${CHANGE}\ncommit\n`,
  ],
];

for (const [title, line, responses, exitCode, input = ""] of CASES) {
  test(`${title}: exit code ${exitCode}`, async (context) => {
    const daemon = await cannedDaemon(BASE_STATE, () => {
      const code = responses.shift() ?? "done";
      return code === "done" ? doneResponse("") : { kind: "refused", code, message: code };
    });
    context.after(() => daemon.close());
    const result = await runTool("crm", line.split(" "), daemon.socket, input);
    assert.deepEqual([result.exitCode, responses], [exitCode, []], result.stderr);
  });
}
