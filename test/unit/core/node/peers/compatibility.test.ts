// Tags: full
import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { quorate } from "#messages";
import { type NodeCore, productionCore } from "../../../../../sim/node-core.js";
import { World } from "../../../../../sim/world/world.js";
import { DEFAULT_QUORUM } from "../../../../../src/core/cib/membership/membership-config.js";
import { effectiveValues, optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import { type Feature, newestFeatureUsed } from "../../../../../src/core/cib/revisions/feature-level.js";
import type { NodeState } from "../../../../../src/core/node/node.js";
import type { PeerMessage } from "../../../../../src/core/protocol/peer-messages.js";
import { peerMessageCodec } from "../../../../../src/wire/message-codecs.js";

const ZONES: Feature = {
  level: 2,
  name: "zones",
  path: ["configuration", "nodes", "*", "attributes", "*", "values", "zone"],
};
/** Field 1000, varint 1. */
const UNKNOWN_FIELD = Uint8Array.of(0xc0, 0x3e, 1);

/** Every node except `oldNode` has the feature. */
function withLowerFeatureLevel(oldNode: string, feature = ZONES): NodeCore<NodeState> {
  return {
    ...productionCore,
    create: (settings, disk, now) =>
      productionCore.create({ ...settings, features: settings.self === oldNode ? [] : [feature] }, disk, now),
  };
}

/** All nodes claim the same level, but `oldNode` receives every zone as a field that its codec does not know. */
function withOlderCodec(oldNode: string): NodeCore<NodeState> {
  return {
    ...productionCore,
    step: (state, input, now) => {
      const affected = input.kind === "message" && state.settings.self === oldNode;
      return productionCore.step(state, affected ? { ...input, message: withUnknownZones(input.message) } : input, now);
    },
  };
}

function withUnknownZones(message: PeerMessage): PeerMessage {
  const wire = quorate.PeerMessage.decode(peerMessageCodec.encode(message));
  const addUnknownField = (value: unknown): void => {
    if (typeof value !== "object" || value === null) return;
    if ("name" in value && value.name === "zone") Object.assign(value, { $unknowns: [UNKNOWN_FIELD] });
    else Object.values(value).forEach(addUnknownField);
  };
  addUnknownField(wire);
  const decoded = peerMessageCodec.decode(quorate.PeerMessage.encode(wire).finish());
  assert.ok(decoded.ok);
  return decoded.value.kind === message.kind ? message : decoded.value;
}

function startCluster(core: NodeCore<NodeState>) {
  const nodes = ["a", "b", "c"];
  const world = new World(core, { seed: 1, nodes, tokenMs: 1000, quorum: DEFAULT_QUORUM, bootMs: 5000 });
  /** Returns the trace of the action and of the following 30 s. */
  const run = (action: () => void) => {
    const traceStart = world.trace.length;
    action();
    world.runFor(30_000);
    return world.trace
      .slice(traceStart)
      .map(({ text }) => text)
      .join("\n");
  };
  const set = (name: string, from = "b") =>
    run(() => {
      const edit = { kind: "node-attribute", node: "a", set: { [name]: "1" }, remove: [] } as const;
      world.request(from, name, { kind: "edit", edit, comment: "" });
    });
  const attributesOn = (node: string) =>
    effectiveValues(world.stateOf(node)?.revision.configuration.nodes.a?.attributes);
  run(() => {
    for (const node of nodes) world.boot(node);
  });
  return { world, run, set, attributesOn };
}

for (const [title, mixedVersionCore] of [
  ["a node with a lower feature level", withLowerFeatureLevel],
  ["a node whose codec lacks a field", withOlderCodec],
] as const) {
  describe(title, () => {
    it("blocks only the changes that it cannot store", () => {
      const { set, attributesOn } = startCluster(mixedVersionCore("c"));
      assert.match(set("zone"), /^zone: .*upgrade Quorate on c/m);
      set("rack");
      for (const node of ["a", "b", "c"]) assert.deepEqual(attributesOn(node), { rack: "1" });
    });

    it("exits without needing to be fenced if it returns with an older version than the cluster requires", () => {
      const core = { ...mixedVersionCore("none") };
      const { world, run, set, attributesOn } = startCluster(core);
      set("rack");
      run(() => world.shutdown("c"));
      set("zone");
      Object.assign(core, mixedVersionCore("c"));
      assert.match(
        run(() => world.startDaemon("c")),
        /cannot store revision .*upgrade Quorate on c/,
      );
      assert.equal(world.machine("c").daemon, undefined);
      assert.equal(world.stateOf("a")?.status.nodes.c?.state, "left");
      assert.deepEqual(attributesOn("a"), { rack: "1", zone: "1" });
    });
  });
}

it("an older node blocks the first use of a feature while it is offline", () => {
  const { world, run, set, attributesOn } = startCluster(withLowerFeatureLevel("c"));
  set("rack");
  run(() => world.shutdown("c"));
  assert.match(set("zone"), /^zone: .*upgrade Quorate on c first; start c/m);
  assert.deepEqual(attributesOn("a"), { rack: "1" });
});

it("an offline node of unknown version blocks no feature that is in use", () => {
  const { world, run, set, attributesOn } = startCluster(withLowerFeatureLevel("none"));
  set("zone");
  for (const node of ["c", "b", "a"]) run(() => world.shutdown(node));
  for (const node of ["a", "b"]) run(() => world.startDaemon(node));
  set("rack");
  assert.deepEqual(attributesOn("a"), { rack: "1", zone: "1" });
});

it("an edit is not forwarded to a DC that would not recognize its new feature", () => {
  const { set, attributesOn } = startCluster(withLowerFeatureLevel("a"));
  assert.match(set("zone"), /^zone: .*does not support zones.*upgrade Quorate on a/m);
  assert.deepEqual(attributesOn("a"), {});
});

it("a new option that an older DC has stored blocks no change, and raises the level after the upgrade", () => {
  const core = { ...withLowerFeatureLevel("a") };
  const { world, run, set, attributesOn } = startCluster(core);
  const restartOldNode = () => {
    run(() => world.shutdown("a"));
    run(() => world.startDaemon("a"));
  };
  set("zone", "a");
  set("rack");
  restartOldNode();
  assert.equal(world.stateOf("a")?.dc, "b");
  set("row");
  assert.deepEqual(attributesOn("a"), { zone: "1", rack: "1", row: "1" });
  assert.equal(world.stateOf("a")?.revision.featureLevel, undefined);
  Object.assign(core, withLowerFeatureLevel("none"));
  restartOldNode();
  set("room");
  assert.equal(world.stateOf("a")?.revision.featureLevel, 2);
});

it("an older DC refuses a request that it cannot decode completely", () => {
  const { world, set, attributesOn } = startCluster(withOlderCodec("a"));
  assert.equal(world.stateOf("b")?.dc, "a");
  assert.match(set("zone"), /^zone: .*cannot decode this request.*upgrade Quorate on a/m);
  assert.deepEqual(attributesOn("b"), {});
});

it("a restore is not forwarded to a DC whose feature level is too low", () => {
  const feature = { level: 2, name: "restore-backup", path: ["request", "restore-backup"] };
  const { world, run } = startCluster(withLowerFeatureLevel("a", feature));
  const before = world.stateOf("b");
  assert.equal(before?.dc, "a");
  const { configuration, version } = before.revision;
  assert.match(
    run(() => world.request("b", "restore", { kind: "restore-backup", configuration, secrets: {}, comment: "" })),
    /^restore: .*does not support restore-backup.*upgrade Quorate on a/m,
  );
  assert.deepEqual(world.stateOf("b")?.revision.version, version);
});

it("a configuration is not forwarded to a DC that would not recognize its new feature", () => {
  const { world, run, attributesOn } = startCluster(withLowerFeatureLevel("a"));
  const before = world.stateOf("b");
  assert.equal(before?.dc, "a");
  const replace = (attributes: Record<string, string>) => {
    const { configuration: current } = before.revision;
    const configuration = { ...current, nodes: { a: { attributes: optionsOf(attributes), utilization: [] } } };
    return run(() => world.request("b", "replace", { kind: "replace-configuration", configuration, comment: "" }));
  };
  assert.match(replace({ zone: "1" }), /^replace: .*does not support zones.*upgrade Quorate on a/m);
  assert.deepEqual(attributesOn("a"), {});
  replace({ rack: "1" });
  assert.deepEqual(attributesOn("a"), { rack: "1" });
});

for (const force of [false, true]) {
  it(`a ${force ? "forced" : "tested"} membership change is refused if a member cannot store it`, () => {
    const { world, run } = startCluster(
      withLowerFeatureLevel("c", { level: 2, name: "etcd", path: ["membership", "etcd"] }),
    );
    const before = world.stateOf("b")?.revision.version;
    const options = { endpoints: ["http://etcd:2379"], prefix: "/quorate/", clusterId: "id" };
    const edits = [{ kind: "etcd", options }] as const;
    assert.match(
      run(() => world.request("b", "set", { kind: "change-membership", edits, force, comment: "" })),
      /^set: .*uses etcd \(feature level 2\): upgrade Quorate on c/m,
    );
    assert.deepEqual(world.stateOf("b")?.revision.version, before);
  });
}

it("a revision requires the highest level among the features that it uses", () => {
  const features = [ZONES, { level: 3, name: "files", path: ["files"] }];
  const configuration = { nodes: { a: {}, b: { attributes: optionsOf({ zone: "" }) } } };
  assert.equal(newestFeatureUsed({ configuration: { nodes: { a: {} } } }, features), undefined);
  assert.equal(newestFeatureUsed({ configuration }, features)?.level, 2);
  assert.equal(newestFeatureUsed({ configuration, files: [] }, features)?.level, 3);
});

it("a feature can be a new value of an option at any depth", () => {
  const features = [{ level: 2, name: "delay", path: ["configuration", "**", "delay"], except: /^0$/ }];
  const levelWith = (delay: string) => newestFeatureUsed({ configuration: { a: [{ delay }] } }, features)?.level;
  assert.deepEqual([levelWith("0"), levelWith("5")], [undefined, 2]);
});
