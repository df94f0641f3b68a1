// Tags: full
/** The log of gamma, which holds the address and is not the DC. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { worldAfter } from "./simulated-cluster.js";

const CONFIGURATION = [
  "primitive vip ocf:quorate:vip params ip=192.0.2.10 meta requires=lease",
  "primitive app ocf:quorate:check params target=http://127.0.0.1:8080/ interval=1s",
  "clone apps app",
  "primitive proxy ocf:test:Dummy meta requires=nothing op monitor interval=1s",
  "clone proxies proxy",
  "colocation vip-with-proxy inf: vip proxies",
  "location needs-app vip rule -inf: not_defined app or app eq 0",
  "location l vip 100: gamma",
];

function logAfter(level: string, ...steps: readonly string[]): string[] {
  return worldAfter(CONFIGURATION, [...steps, "run for=6s"])
    .trace.filter((line) => line.node === "gamma" && line.level === level && line.name.startsWith("local."))
    .map(({ text }) => text);
}

test("a failed check and the loss of the address are warnings, and their return is logged", () => {
  const steps = ["health app fails gamma", "run for=6s", "health app passes gamma"];
  assert.deepEqual(logAfter("warn", ...steps), [
    "check app fails on this node: simulated failure",
    "service vip is down on this node: check app failed",
    "address 192.0.2.10 (vip) was removed from this node: check app fails",
  ]);
  assert.deepEqual(logAfter("info", ...steps).slice(-3), [
    "check app passes on this node",
    "address 192.0.2.10 (vip) is now on this node",
    "service vip is up on this node",
  ]);
});

test("a failed resource is a warning", () => {
  assert.deepEqual(logAfter("warn", "kill-resource proxy on gamma"), [
    "monitor of proxy failed on this node: not running",
    "service vip is down on this node: proxy failed",
  ]);
});

test("a node that is cut off says why it gives up the address", () => {
  assert.deepEqual(logAfter("warn", "partition gamma | alpha beta").sort(), [
    "address 192.0.2.10 (vip) was removed from this node: the node has no quorum",
    "this node has lost contact with alpha",
    "this node has lost contact with beta",
  ]);
});

test("planned work causes no warning", () => {
  const steps = ["upgrade beta down=2s", "run for=6s", "crm node standby gamma", "run until=idle", "shutdown alpha"];
  assert.deepEqual(logAfter("warn", ...steps), []);
});

test("the log does not quote the comment of a revision", () => {
  const revisions = worldAfter(CONFIGURATION, ["crm node standby gamma", "run until=idle"]).trace.filter(
    ({ name }) => name === "config.revision",
  );
  assert.notEqual(revisions.length, 0);
  for (const { text } of revisions) assert.match(text, /^revision \S+ by \w+$/);
});
