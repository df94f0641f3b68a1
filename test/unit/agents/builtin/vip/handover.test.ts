// Tags: computation
/** The routes and rules of a planned move (docs/internals/handover.md). */
import assert from "node:assert/strict";
import { test } from "node:test";
import { addRoutes, findNextHop, removeRoutes } from "../../../../../src/agents/builtin/vip/handover/routes.js";
import { forwardRules, relayRules, waitRules } from "../../../../../src/agents/builtin/vip/handover/rules.js";
import { Network } from "../../../../../src/agents/builtin/vip/network.js";
import { fakeKernel } from "./fake-kernel.js";

const DRAIN = { id: "d1", address: "198.18.0.100", nic: "q-front", deadline: 30_500 };
const HOLD = { ...DRAIN, since: 0, round: 0, baseline: 0 };

for (const [held, others, expected] of [
  ["198.18.0.100/24", ["198.19.0.1/24 q-front", "198.18.0.1/24 q-front"], "198.18.0.1"],
  ["198.18.0.100/24", ["198.19.0.1/24 q-front", "198.18.0.1/24 q-back"], undefined],
  ["198.18.0.100/32", ["2001:2::1/64 q-front", "198.19.0.1/24 q-front"], "198.19.0.1"],
  ["2001:2::100/64", ["2001:2::1/64 q-front", "fe80::1/64 q-front"], "fe80::1"],
] as const) {
  test(`the next hop for ${held} among ${others.join(", ")} is ${expected}`, (context) => {
    fakeKernel(context, [`${held} q-front`, ...others]);
    const network = new Network();
    const [virtual] = network.addresses;
    assert.ok(virtual);
    assert.equal(findNextHop(virtual, new Set([virtual.address]), network), expected);
  });
}

test("only a held IPv4 address goes to lo, where it expires shortly after the drain", (context) => {
  const { changes } = fakeKernel(context);
  const holds = [HOLD, { ...HOLD, address: "2001:2::100" }];
  addRoutes(holds, new Network(), 1000);
  removeRoutes(holds);
  assert.deepEqual(changes, ["add 198.18.0.100/32 lo 35s", "remove 198.18.0.100/32 lo"]);
});

test("the old holder relays new connections and UDP", () => {
  const rules = relayRules(HOLD, 2).script;
  assert.match(rules, / relay-d1 tcp flags & \(syn \| ack\) == syn fwd ip to 198.18.0.100 device "0{15}2"$/m);
  assert.match(rules, / relay-d1 meta l4proto udp fwd ip to 198.18.0.100 /m);
  assert.match(
    relayRules({ ...HOLD, address: "2001:2::100" }, 2).script,
    /ip6 hoplimit 14-15 .* counter name received/,
  );
});

test("the name of an interface reaches only its hook, and no script", () => {
  const nic = 'lan"0*';
  const forward = { ...DRAIN, nic, node: "lb1", nextHop: "198.18.0.1", connections: [], keepUntil: 0 };
  for (const { ingress, script } of [relayRules({ ...HOLD, nic }, 2), forwardRules(forward, 2, 0)]) {
    assert.equal(ingress?.device, nic);
    assert.doesNotMatch(script, /lan/);
  }
});

test("the new holder forwards the offered connections until the deadline", () => {
  const forward = {
    ...DRAIN,
    node: "lb1",
    nextHop: "198.18.0.1",
    connections: ["198.18.0.100 80 198.18.0.9 4000"],
    keepUntil: 0,
  };
  const rules = forwardRules(forward, 2, 1000).script;
  assert.match(rules, /timeout 30s; size 2; elements = { 198.18.0.100 \. 80 \. 198.18.0.9 \. 4000 }/);
  assert.match(rules, /ip daddr \. tcp dport \. ip saddr \. tcp sport @held-d1 jump/);
  assert.match(rules, /ip ttl > 16 ip ttl set 16\n.* counter name sent-d1 fwd ip to 198.18.0.1 device "0{15}2"/);
  assert.match(forwardRules(forward, 2, 40_000).script, /timeout 1s;/, "a timeout of 0 would never end");
});

test("the new holder waits for the listeners of both families", () => {
  const rules = waitRules({ ...DRAIN, listeners: ["198.18.0.100 80", "2001:2::100 443"] }, 1000).script;
  assert.match(rules, /awaited_ip-d1 { type ipv4_addr .*timeout 30s.*{ 198.18.0.100 \. 80 }/);
  assert.match(rules, /awaited_ip6-d1 { type ipv6_addr .*{ 2001:2::100 \. 443 }/);
  assert.match(rules, /accept\n.*@awaited_ip6-d1 drop/);
});
