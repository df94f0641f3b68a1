// Tags: full
/** Join tokens and key rotation in a simulated cluster. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type NodeCore, productionCore } from "../../../../../sim/node-core.js";
import { commandRequest } from "../../../../../sim/scenario/commands.js";
import { World } from "../../../../../sim/world/world.js";
import { EMPTY_CONFIGURATION } from "../../../../../src/core/cib/configuration.js";
import { type Keyring, resolveKeyring } from "../../../../../src/core/cib/membership/credentials.js";
import { DEFAULT_QUORUM } from "../../../../../src/core/cib/membership/membership-config.js";
import { type NodeState, stepNode } from "../../../../../src/core/node/node.js";
import type { CredentialChange, Request } from "../../../../../src/core/protocol/client-api.js";

const OLD_KEY = "a".repeat(64);
const TOKEN_ID = "1".repeat(12);
const TOKEN_SECRET = "5ec2e7".repeat(6).slice(0, 32);
const INITIAL_NODES = ["a", "b", "c"];
const ROTATE = commandRequest(["cluster", "rotate-key"]);

/** `rings` has each node's last keyring, also while the node is down. The key files are never updated. */
function startCluster(onKeyring: (rings: ReadonlyMap<string, Keyring>) => void = () => undefined) {
  const rings = new Map<string, Keyring>();
  const core: NodeCore<NodeState> = {
    ...productionCore,
    create: (settings, disk, now) => productionCore.create({ ...settings, clusterKey: OLD_KEY }, disk, now),
    step: (state, input, now) => {
      const step = productionCore.step(state, input, now);
      const { keys } = step.state.config;
      const { settings } = step.state;
      if (rings.get(settings.self) !== keys.ring) onKeyring(rings.set(settings.self, keys.ring));
      return step;
    },
  };
  const nodes = [...INITIAL_NODES, "d", "e"];
  const world = new World(core, {
    seed: 1,
    nodes,
    initialNodes: INITIAL_NODES,
    tokenMs: 1000,
    quorum: DEFAULT_QUORUM,
    bootMs: 5000,
  });
  const run = (action: () => void) => {
    action();
    world.runFor(5000);
  };
  const send = (request: Request) => {
    const label = `request ${world.now}`;
    run(() => world.request("b", label, request));
    return world.trace.find(({ text }) => text.startsWith(label))?.text.slice(label.length + 2) ?? "no answer";
  };
  const change = (credentialChange: CredentialChange) =>
    send({ kind: "change-credentials", change: credentialChange, comment: "" });
  const createToken = (maxUses: number, ttlMs = 600_000) =>
    change({ kind: "create-token", id: TOKEN_ID, secret: TOKEN_SECRET, maxUses, ttlMs });
  const join = (node: string) =>
    change({ kind: "redeem-token", id: TOKEN_ID, node, addresses: world.addressesOf(node) });
  const assertRotated = (...names: string[]) => {
    const current = rings.get("b")?.current;
    assert.notEqual(current, OLD_KEY);
    for (const name of names) assert.deepEqual(rings.get(name), { current }, name);
    assert.equal(world.stateOf("b")?.keyRotation, undefined);
  };
  run(() => INITIAL_NODES.map((node) => world.boot(node)));
  return { world, rings, run, ask: send, change, createToken, join, assertRotated };
}

test("a join token admits a limited number of nodes, and a node can reuse it only until it has joined", () => {
  const { world, run, createToken, join } = startCluster();
  assert.equal(createToken(1), "done");
  assert.match(join("c"), /already a running member/);
  assert.match(join("d"), /^done/);
  run(() => world.shutdown("a"));
  assert.match(join("d"), /^done/, "an interrupted join can be repeated, also with another DC");
  assert.match(join("e"), /already been used by d/);
  run(() => [world.startDaemon("a"), world.boot("d")]);
  run(() => world.shutdown("d"));
  assert.match(join("d"), /already been used by d/);
});

test("expiry, revocation or rotation invalidates a token, even if an old configuration is restored", () => {
  const { ask: send, change, createToken, join } = startCluster();
  createToken(1, 1000);
  assert.match(join("d"), /expired or was revoked/);
  for (const invalidate of [() => change({ kind: "revoke-token", id: TOKEN_ID }), () => send(ROTATE)]) {
    assert.deepEqual([createToken(1), invalidate()], ["done", "done"]);
    assert.equal(send({ kind: "replace-configuration", configuration: EMPTY_CONFIGURATION, comment: "" }), "done");
    assert.match(join("d"), /expired or was revoked/);
  }
});

test("a rotation keeps the view, and no response or log contains a key or a token's secret", () => {
  const { world, ask: send, createToken, assertRotated } = startCluster();
  const view = world.stateOf("a")?.view;
  assert.deepEqual([send(ROTATE), createToken(1)], ["done", "done"]);
  assertRotated(...INITIAL_NODES);
  assert.deepEqual(world.stateOf("a")?.view, view);
  const machine = world.machine("a");
  const state = machine.daemon?.state as NodeState;
  const replies = (["get-state", "get-history", "get-journal", "get-join-tokens"] as const).map(
    (kind) => stepNode(state, { kind: "request", id: 1, author: "root", request: { kind } }, machine.clocks()).effects,
  );
  const visibleText = JSON.stringify([replies, world.trace]);
  assert.ok(visibleText.includes(TOKEN_ID));
  for (const secret of [TOKEN_SECRET, OLD_KEY, state.config.keys.ring.current])
    assert.ok(!visibleText.includes(secret), secret);
});

for (const [fault, faultyNodes] of [
  ["crash", ["a"]],
  ["crash", ["c"]],
  ["crash", INITIAL_NODES],
  ["full disk", ["c"]],
] as const) {
  test(`all nodes accept each other's key through a ${fault} of ${faultyNodes.join(" ")} at any step of a rotation`, () => {
    // Each of three nodes changes its keyring three times.
    for (let step = 1; step <= 9; step++) {
      let countdown = Number.POSITIVE_INFINITY;
      const setFault = (active: boolean) => {
        for (const node of faultyNodes) {
          if (fault === "full disk") world.machine(node).disk.full = active;
          else if (active) world.crash(node);
          else world.boot(node);
        }
      };
      const {
        world,
        ask: send,
        assertRotated,
      } = startCluster((rings) => {
        for (const sender of rings.values()) {
          for (const { current, alternate } of rings.values()) assert.ok([current, alternate].includes(sender.current));
        }
        if (--countdown === 0) world.queue.after(0, () => setFault(true));
      });
      countdown = step;
      send(ROTATE);
      setFault(false);
      world.runFor(15_000);
      assertRotated(...INITIAL_NODES);
    }
  });
}

test("a rotation skips an offline node only on request", () => {
  const { world, run, ask: send, change, assertRotated } = startCluster();
  run(() => world.shutdown("c"));
  assert.match(send(ROTATE), /^refused \(unsafe\).* c \(offline\)/);
  assert.equal(change({ kind: "rotate-key", excludeOffline: true }), "done");
  assertRotated("a", "b");
});

test("removing a node revokes the join tokens at once, and rotates the key when all remaining nodes are online", () => {
  const { world, rings, run, ask: send, createToken, join, assertRotated } = startCluster();
  createToken(2);
  join("d");
  send(commandRequest(["cluster", "add", "d", "198.18.0.4"]));
  run(() => world.shutdown("c"));
  assert.match(send(commandRequest(["node", "delete", "d"])), /^done/);
  assert.match(join("d"), /expired or was revoked/);
  assert.deepEqual([world.stateOf("b")?.keyRotation, rings.get("b")], [{ waitingFor: ["c"] }, { current: OLD_KEY }]);
  run(() => world.startDaemon("c"));
  assertRotated(...INITIAL_NODES);
});

test("the stored keys override an outdated key file, but not a newer one", () => {
  const keys = { retired: ["1"], current: "2", next: "3" };
  assert.deepEqual(resolveKeyring(keys, "1"), { current: "2", alternate: "3" });
  assert.deepEqual(resolveKeyring(keys, "3"), { current: "3", alternate: "2" });
  assert.deepEqual(resolveKeyring(keys, "4"), { current: "4" });
});
