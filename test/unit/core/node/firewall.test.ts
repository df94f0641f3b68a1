/** The suggestion to check the firewall. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { worldAfter } from "./simulated-cluster.js";

const BLOCK_GAMMA = ["loss 100% alpha->gamma only=udp", "loss 100% beta->gamma only=udp", "run for=7s"];

/** The mismatches that alpha and gamma report. */
function reportsAfter(...steps: readonly string[]): string[][] {
  const world = worldAfter(["primitive vip ocf:quorate:vip meta requires=lease"], steps);
  return ["alpha", "gamma"].map((self) =>
    (world.reportOf(self)?.mismatches ?? []).map(({ node, setting }) => `${setting} ${node}`),
  );
}

test("both sides suspect a firewall until the heartbeats arrive again", () => {
  assert.deepEqual(reportsAfter(...BLOCK_GAMMA), [["firewall gamma"], ["firewall alpha", "firewall beta"]]);
  assert.deepEqual(reportsAfter(...BLOCK_GAMMA, "loss 0%", "run for=2s"), [[], []]);
});

test("a machine that is off is not blamed on a firewall", () => {
  assert.deepEqual(reportsAfter("crash beta", "run for=7s"), [[], []]);
});

test("a node that has withdrawn because of its disk suspects no firewall", () => {
  assert.deepEqual(reportsAfter("crash gamma", "disk gamma full", "boot gamma", "run for=12s"), [[], []]);
});

test("a booting machine that answers one probe before its first heartbeat is not blamed on a firewall", () => {
  const boot = ["crash gamma", "run for=7s", "loss 100% gamma->alpha only=udp", "boot gamma"];
  assert.deepEqual(reportsAfter(...boot, "run for=2s")[0], []);
  assert.deepEqual(reportsAfter(...boot, "run for=5s")[0], ["firewall gamma"]);
});
