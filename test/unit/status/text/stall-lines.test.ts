/** How the status reports a daemon stall. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { DEFAULT_DISPLAY } from "../../../../src/status/display-options.js";
import { statusJson } from "../../../../src/status/json/json.js";
import { buildStatusModel } from "../../../../src/status/model.js";
import { checkHealth } from "../../../../src/status/problems/summary.js";
import { plainText } from "../../../../src/status/text/lines.js";
import { statusText } from "../../../../src/status/text/status-text.js";
import { clusterState, FAILED_AT, NOW } from "../cluster-states.js";

const STALL = { node: "lb2", lateMs: 700, time: FAILED_AT, tokenMs: 1000, suggestedTokenMs: 3500 };
const MODEL = buildStatusModel(clusterState({ state: { stalls: [STALL] } }), NOW);

test("the summary warns of a stall and suggests a token timeout", () => {
  const lines = statusText(MODEL, DEFAULT_DISPLAY).map(plainText);
  const warning =
    "  * quorated on lb2 stalled for 700 ms at Sat Nov 21 09:20:30 2026: consider raising the token timeout from 1000 ms (crm cluster timing 3500ms)";
  assert.ok(lines.includes(warning), lines.join("\n"));
});

test("a stall is a warning in crm_mon -s", () => {
  assert.deepEqual(checkHealth(MODEL), {
    exitCode: 1,
    text: "CLUSTER WARN: stalled node: lb2 (700 ms, token timeout 1000 ms)",
  });
});

test("the JSON status includes stalls", () => {
  assert.deepEqual(statusJson(MODEL).stalls, [{ ...STALL, time: "2026-11-21T09:20:30.000Z" }]);
});
