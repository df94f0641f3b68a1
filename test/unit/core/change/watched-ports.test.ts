import assert from "node:assert/strict";
import { test } from "node:test";
import { portGrace, portsToKeep } from "../../../../src/core/change/watched-ports.js";
import { planAddressProbes } from "../../../../src/core/health/probe/plan.js";
import { at } from "../../../../src/core/model/collections.js";
import { stateOf } from "./watch-states.js";

const TEXT = `primitive vip ocf:quorate:vip params ip=198.18.0.1
primitive app systemd:shop meta check=tcp://127.0.0.1:80 op monitor interval=10s`;
const REACHED = [80, 443].map((port) => ({ address: "198.18.0.1", port, method: "handshake" }) as const);

function planOf(text: string) {
  const parts = ["vip", "app"].map((id) => ({ id, mustBePromoted: false }));
  return at(planAddressProbes(stateOf(text).revision.configuration, [{ id: "vip", kind: "main", parts }]), 0);
}

for (const [title, old, replacement, kept] of [
  ["another unit", "shop", "store", "198.18.0.1:80 198.18.0.1:443"],
  ["another address", "18.0.1", "18.0.2", "198.18.0.2:80 198.18.0.2:443"],
  ["a second address", "198.18.0.1", '"198.18.0.1 198.18.0.2"', "198.18.0.1:80 198.18.0.1:443"],
  ["stated ports", "18.0.1", "18.0.1 meta client-ports=443,8080", "198.18.0.1:443"],
  ["a check of another port", ":80", ":8080", "198.18.0.1:443"],
] as const) {
  test(`the ports that must answer after a change to ${title}`, () => {
    const ports = portsToKeep(planOf(TEXT), planOf(TEXT.replace(old, replacement)), REACHED);
    assert.equal(ports.map(({ address, port }) => `${address}:${port}`).join(" "), kept);
  });
}

test("a unit gets more time to listen than a proxy", () => {
  assert.equal(portGrace(planOf(TEXT)), 30_000);
  assert.equal(portGrace(planOf(TEXT.replace("systemd:shop", "ocf:quorate:haproxy"))), 3000);
});
