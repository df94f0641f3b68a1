import assert from "node:assert/strict";
import { test } from "node:test";
import type { Values } from "../../../../../src/core/cib/configuration.js";
import {
  applyAttempt,
  applyInterruption,
  type CheckProgress,
} from "../../../../../src/core/cib/health/check-results.js";
import { type CheckOwner, parseCheck } from "../../../../../src/core/cib/health/check-settings.js";
import { publicText } from "../../../../../src/core/model/public-text.js";

/**
 * Attempts are a second apart: `+` passes, `-` fails, and `!` is interrupted. After each, the check is passing (P), failing
 * (F) or without a result (.). `since` is the second from which the last result counts.
 */
type Row = readonly [name: string, owner: CheckOwner, params: Values, attempts: string, states: string, since: number];

const ROWS: readonly Row[] = [
  ["by default, every attempt decides", "check", {}, "+-++", "PFPP", 2],
  ["the first failure decides in spite of fall", "check", { fall: "3" }, "--", "FF", 0],
  ["fall counts failures in a row", "check", { fall: "3", rise: "2" }, "+--+----", "PPPPPPFF", 4],
  ["rise counts passes in a row", "check", { fall: "3", rise: "2" }, "-+-++-", "FFFFPP", 3],
  ["init_fail applies rise to the first result", "check", { init_fail: "true", rise: "3" }, "+++", "FFP", 0],
  ["init_fail without rise passes at once", "check", { init_fail: "true" }, "+", "P", 0],
  ["a resource cannot fail in its start period", "resource", { start_period: "4s" }, "-----", "....F", 0],
  ["fall applies after the start period", "resource", { start_period: "1s" }, "---", "..F", 0],
  ["a pass ends the start period", "resource", {}, "-+---", ".PPPF", 2],
  ["an interruption fails in spite of fall", "check", { fall: "5" }, "+-!", "PPF", 1],
  ["an interruption ends a streak of passes", "check", { rise: "2" }, "-+!+", "FFFF", 0],
];

for (const [name, owner, params, attempts, states, since] of ROWS) {
  test(name, () => {
    const parsed = parseCheck(owner, "app", { command: "true", ...params });
    assert.ok(parsed.ok);
    let progress: CheckProgress = { startedAt: 0 };
    let seen = "";
    for (const [second, symbol] of [...attempts].entries()) {
      const attempt = { hasPassed: symbol === "+", reason: publicText`a reason` };
      progress =
        symbol === "!"
          ? applyInterruption(progress, 1000 * second, parsed.settings)
          : applyAttempt(progress, attempt, 1000 * second, parsed.settings);
      seen += progress.result?.state.charAt(0).toUpperCase() ?? ".";
    }
    assert.equal(seen, states);
    assert.equal(progress.result?.since, 1000 * since);
    assert.equal(progress.result?.attribute?.value, owner === "check" ? Number(states.endsWith("P")) : undefined);
  });
}
