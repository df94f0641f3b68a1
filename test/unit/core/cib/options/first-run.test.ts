import assert from "node:assert/strict";
import { test } from "node:test";
import type { Values } from "../../../../../src/core/cib/configuration.js";
import { firstRunDelayMs } from "../../../../../src/core/cib/options/first-run.js";
import { HOUR } from "../../../../../src/core/model/iso8601.js";

function dailyDelayAtNoon(params: Values): number {
  const agent = { class: "lsb", type: "db" } as const;
  const spec = { resource: "db", agent, operation: "monitor", interval: 24 * HOUR, timeoutMs: 1000, params };
  return firstRunDelayMs(spec, Date.UTC(2025, 5, 1, 12));
}

test("interval-origin aligns the first run, whether it is in the past or the future", () => {
  assert.equal(dailyDelayAtNoon({}), 0);
  assert.equal(dailyDelayAtNoon({ CRM_meta_interval_origin: "2020-01-01T02:00:00Z" }), 14 * HOUR);
  assert.equal(dailyDelayAtNoon({ CRM_meta_interval_origin: "2030-01-01T02:00:00Z" }), 14 * HOUR);
});

test("start-delay takes precedence over interval-origin", () => {
  assert.equal(dailyDelayAtNoon({ CRM_meta_start_delay: "5", CRM_meta_interval_origin: "2020-01-01" }), 5000);
});
