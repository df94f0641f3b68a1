import assert from "node:assert/strict";
import { test } from "node:test";
import { DowntimeTracker } from "../../../../../src/cli/crm/cluster/downtime.js";

test("the longest absence of each service counts, and who is still away is missing", () => {
  const downtime = new DowntimeTracker(["vip", "proxy", "web"], new Set(["vip", "proxy", "web"]), 1000);
  downtime.observe(new Set(["web"]), 1100);
  downtime.observe(new Set(["web", "vip"]), 1200);
  downtime.observe(new Set(["web"]), 1300);
  downtime.observe(new Set(["web", "vip"]), 1350);
  assert.deepEqual(downtime.outages, [{ service: "vip", awayMs: 100 }]);
  assert.deepEqual(downtime.stillDown, ["proxy"]);
});
