import assert from "node:assert/strict";
import { test } from "node:test";
import { AlertedCluster, SERVICE } from "./alerted-cluster.js";

test("an outage is one message with its cure, which another node delivers if the DC cannot", () => {
  const cluster = new AlertedCluster("a b c", SERVICE);
  cluster.unreachableFrom.add("a");
  const sent = cluster.run("health lb-check fails a b c", "run for=14s");
  assert.match(sent.join("\n"), /^b: \[web\] CRITICAL: lb is down: .*check lb-check fails on a, b, c.*$/);
  assert.match(cluster.lastText, /repair what lb-check tests/);
  assert.doesNotMatch(cluster.health("c"), /failing alert/);
});

test("another node reports that the executor of the DC hangs", () => {
  const cluster = new AlertedCluster("a b c", SERVICE.slice(0, 2));
  const sent = cluster.run("crash c", "hang a executor", "run for=30s");
  assert.match(sent.join("\n"), /^b: \[web\] WARNING: /);
  assert.match(cluster.lastText, /the executor on a does not respond/);
});
