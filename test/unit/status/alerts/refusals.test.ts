// Tags: full
import assert from "node:assert/strict";
import { test } from "node:test";
import { AlertedCluster, SERVICE } from "./alerted-cluster.js";

const levels = (messages: readonly string[]) => messages.map((each) => each.replace(/ \[web\] (\w+):.*/, " $1"));

test("a refused message is offered once by each node, and is skipped for the next one", () => {
  const cluster = new AlertedCluster("a b c", SERVICE);
  cluster.refuses = /WARNING/;
  assert.deepEqual(cluster.run("health lb-check fails c", "run for=24s"), []);
  assert.deepEqual(levels(cluster.run("health lb-check fails a b", "run for=14s")), ["a: CRITICAL"]);
  assert.deepEqual(levels(cluster.refused), ["a: WARNING", "b: WARNING", "c: WARNING"]);
  assert.match(cluster.health("b"), /failing alert: ops on a \(a refused message was skipped\)/);
  const skips = cluster.history("b").journal.filter(({ event }) => "isSkipped" in event);
  assert.equal(skips.length, 1);
});

test("another node delivers what the DC is refused, and the status names the DC", () => {
  const cluster = new AlertedCluster("a b c", SERVICE);
  cluster.refuses = /^a:/;
  assert.deepEqual(levels(cluster.run("health lb-check fails a b c", "run for=14s")), ["b: CRITICAL"]);
  assert.match(cluster.health("c"), /failing alert: ops on a\b(?! b| \()/);
});

test("after a time in which all messages were refused, a lasting outage is still reported", () => {
  const cluster = new AlertedCluster("a b c", SERVICE);
  cluster.refuses = /./;
  cluster.run("health lb-check fails a b c", "run for=14s", "crash c", "run for=25s");
  assert.match(cluster.health("b"), /failing alert: ops on a b \(a message is waiting\)/);
  cluster.refuses = undefined;
  const sent = cluster.run("run for=60s");
  assert.match(sent.join("\n"), /^a: \[web\] CRITICAL: lb is down.*\na: .*offline node: c.*$/);
  assert.doesNotMatch(cluster.health("b"), /failing alert/);
});
