import assert from "node:assert/strict";
import { test } from "node:test";
import { DowntimeTracker } from "../../../../../src/cli/crm/cluster/downtime.js";

test("reports the longest outage of each service, and the services that are still down", () => {
  const downtime = new DowntimeTracker(["vip", "proxy", "web"], new Set(["vip", "proxy", "web"]), 1000);
  downtime.observe(new Set(["web"]), 1100);
  downtime.observe(new Set(["web", "vip"]), 1200);
  downtime.observe(new Set(["web"]), 1300);
  downtime.observe(new Set(["web", "vip"]), 1350);
  assert.deepEqual(downtime.outages, [{ service: "vip", downtimeMs: 100 }]);
  assert.deepEqual(downtime.stillDown, ["proxy"]);
});
