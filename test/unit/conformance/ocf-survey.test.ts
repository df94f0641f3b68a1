/** Which results of `validate-all` pass the agent survey: only the exit codes that the OCF standard defines for it. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { AgentMetadata } from "../../../src/agents/metadata.js";
import { classifyResult, type Verdict } from "../../conformance/ocf/survey.js";

function metadata(...actions: readonly string[]): AgentMetadata {
  const named = actions.map((name) => ({ name }));
  return { name: "agent", shortDescription: "", longDescription: "", parameters: [], actions: named };
}

const CASES: readonly (readonly [kind: "exited" | "timed-out" | "not-run", rc: number, verdict: Verdict])[] = [
  ["exited", 0, "valid"],
  ["exited", 2, "rejected"],
  ["exited", 4, "rejected"],
  ["exited", 5, "rejected"],
  ["exited", 6, "rejected"],
  ["exited", 1, "failed"],
  ["exited", 3, "failed"],
  ["exited", 7, "failed"],
  ["exited", 255, "failed"],
  ["timed-out", 1, "failed"],
  ["not-run", 5, "failed"],
];

for (const [kind, rc, verdict] of CASES) {
  test(`validate-all ${kind} with ${rc}: ${verdict}`, () => {
    assert.equal(classifyResult({ kind, rc }, metadata("validate-all")), verdict);
  });
}

test("an agent that does not advertise validate-all may report it as unimplemented", () => {
  assert.equal(classifyResult({ kind: "exited", rc: 3 }, metadata("start")), "rejected");
});
