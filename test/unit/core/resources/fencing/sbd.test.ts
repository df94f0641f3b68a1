// Tags: long
import assert from "node:assert/strict";
import { test } from "node:test";
import { NO_CONDITIONS } from "../../../../../src/core/cib/health/conditions.js";
import { NEW_NODE_STATUS } from "../../../../../src/core/cib/status.js";
import { sbdProblem } from "../../../../../src/core/resources/fencing/sbd.js";

/** `watched` has one word per disk, with `=` between its paths. */
function problem(agent: string, params: Record<string, string>, watched: string, hasWatchdog = true) {
  const sbd = { disks: watched.split(" ").map((disk) => ({ paths: disk.split("=") })), hasWatchdog };
  const conditions = { ...NO_CONDITIONS, machine: { sbd } };
  return sbdProblem({ agent, params }, { ...NEW_NODE_STATUS, conditions });
}

test("the disks that get the message must include one that sbd can still read", () => {
  for (const [devices, watched, expected] of [
    ["a", "a", undefined],
    ["link", "a=link", undefined],
    ["a", "b", "sbd-other-disks"],
    ["a,b,c", "c b a", undefined],
    ["a,b,c", "a b", undefined],
    ["a,b,c", "a", "sbd-other-disks"],
    ["a", "a b c", "sbd-other-disks"],
  ] as const) {
    assert.equal(problem("fence_sbd", { devices }, watched), expected, `${devices} and ${watched}`);
  }
});

test("external/sbd has a parameter of its own, and defaults to sbd's disks", () => {
  assert.equal(problem("external/sbd", { sbd_device: "a;b" }, "a b"), undefined);
  assert.equal(problem("external/sbd", { sbd_device: "a" }, "b"), "sbd-other-disks");
  assert.equal(problem("external/sbd", {}, "b"), undefined);
});

test("sbd needs a watchdog, and other agents need no sbd", () => {
  assert.equal(problem("fence_sbd", { devices: "a" }, "a", false), "sbd-no-watchdog");
  assert.equal(problem("fence_ipmilan", { devices: "a" }, "b", false), undefined);
});
