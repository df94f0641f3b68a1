import assert from "node:assert/strict";
import { test } from "node:test";
import { heldUpBy, proofOfStop, waitingForDevice, writtenPrimitives } from "../../../../sim/checks/documented-rules.js";
import { readConfiguration } from "../../../../sim/scenario/configuration-text.js";
import { DEFAULT_QUORUM } from "../../../../src/core/cib/membership/membership-config.js";

const RESOURCES = [
  "primitive vip ocf:quorate:vip params ip=198.18.0.100",
  "primitive routed ocf:quorate:routed-vip params ip=198.18.1.100",
  "primitive proxy ocf:quorate:haproxy",
  "primitive db ocf:test:Dummy",
];

function cluster(twoNode: boolean, ...lines: readonly string[]) {
  const nodes = { a: { id: 1, addresses: [], votes: 1 }, b: { id: 2, addresses: [], votes: 1 } };
  const configuration = readConfiguration([...RESOURCES, ...lines], { a: 1, b: 2 });
  return { configuration, membership: { nodes, quorum: { ...DEFAULT_QUORUM, twoNode } } };
}

/** In the order of `RESOURCES`. */
function proofs(twoNode: boolean, ...lines: readonly string[]): string {
  const written = cluster(twoNode, ...lines);
  const primitives = writtenPrimitives(written.configuration);
  return ["vip", "routed", "proxy", "db"]
    .flatMap((id) => primitives.filter((each) => each.id === id))
    .map((each) => proofOfStop(written, each))
    .join(" ");
}

test("the agent decides by default what may run twice", () => {
  assert.equal(proofs(false), "lease lease none fencing");
  assert.equal(proofs(false, "property stonith-enabled=false"), "lease lease none none");
});

test("an inherited value overrides the agent's default", () => {
  assert.equal(proofs(false, "group both vip db meta requires=quorum"), "none lease none none");
  assert.equal(proofs(false, "rsc_defaults requires=fencing"), "fencing fencing fencing fencing");
});

test("a pair gives up only its local addresses, and with auto only if a node has no device", () => {
  const auto = "property two-node-mode=auto";
  assert.equal(proofs(true), "fencing fencing none fencing");
  assert.equal(proofs(true, auto), "none fencing none fencing");
  assert.equal(proofs(true, auto, "primitive power stonith:fence_sim"), "fencing fencing none fencing");
  assert.equal(proofs(true, auto, "primitive power stonith:fence_sim pcmk_host_list=a"), "none fencing none fencing");
});

test("without a device, only what needs fencing waits, except on a pair", () => {
  assert.deepEqual(waitingForDevice(cluster(false)), ["db"]);
  assert.equal(waitingForDevice(cluster(true)).length, RESOURCES.length);
});

test("a stuck resource holds up its dependents, and while it is active also what must stop after it", () => {
  const { configuration } = cluster(false, "order first Mandatory: proxy db", "colocation follows inf: vip db");
  assert.deepEqual([...heldUpBy(configuration, ["db"], () => false)].sort(), ["db", "vip"]);
  assert.deepEqual([...heldUpBy(configuration, ["db"], () => true)].sort(), ["db", "proxy", "vip"]);
});
