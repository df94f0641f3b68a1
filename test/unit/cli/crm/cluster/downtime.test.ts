import assert from "node:assert/strict";
import { test } from "node:test";
import { Absences } from "../../../../../src/cli/crm/cluster/downtime.js";

test("the longest absence of each service counts, and who is still away is missing", () => {
  const absences = new Absences(["vip", "proxy", "web"], new Set(["vip", "proxy", "web"]), 1000);
  absences.note(new Set(["web"]), 1100);
  absences.note(new Set(["web", "vip"]), 1200);
  absences.note(new Set(["web"]), 1300);
  absences.note(new Set(["web", "vip"]), 1350);
  assert.deepEqual(absences.over, [{ service: "vip", awayMs: 100 }]);
  assert.deepEqual(absences.missing, ["proxy"]);
});
