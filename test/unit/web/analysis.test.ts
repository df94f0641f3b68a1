import assert from "node:assert/strict";
import { test } from "node:test";
import { Analyst } from "../../../src/web/analysis.js";
import { Snapshot } from "../../../src/web/snapshot.js";
import { clusterState, NOW } from "../status/cluster-states.js";

test("equal jobs share one result, the queue is bounded, and a failed job does not affect the next", async (context) => {
  const analyst = new Analyst();
  context.after(() => analyst.stop());
  const explain = (snapshot = new Snapshot(clusterState(), [], NOW)) => analyst.analyse(snapshot, "explanation", "vip");
  const broken = explain(new Snapshot({ ...clusterState(), status: undefined as never }, [], NOW));
  const snapshot = new Snapshot(clusterState(), [], NOW);
  const results = [explain(snapshot), ...Array.from({ length: 6 }, () => explain())];
  assert.equal(explain(snapshot), results[0]);
  assert.throws(explain, { statusCode: 429 });
  await assert.rejects(broken, { statusCode: 503 });
  for (const result of await Promise.all(results)) assert.match(result, /vip is running on lb1/);
  assert.match(await explain(), /vip is running on lb1/);
});
