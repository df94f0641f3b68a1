// Tags: full
/** The removal of absent nodes, what they may do when they return, and the changes that a returning node displaces. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { FaultInjector } from "../../../../../sim/faults/injector.js";
import { productionCore } from "../../../../../sim/node-core.js";
import { readConfiguration } from "../../../../../sim/scenario/configuration-text.js";
import { redeemJoinToken } from "../../../../../sim/world/joining.js";
import { World } from "../../../../../sim/world/world.js";
import { withPairQuorum } from "../../../../../src/cli/operations/pair-quorum.js";
import { DEFAULT_QUORUM, type QuorumOptions } from "../../../../../src/core/cib/membership/membership-config.js";
import { versionKey } from "../../../../../src/core/cib/revisions/revision.js";
import { unmergedVersions } from "../../../../../src/core/cib/revisions/unmerged-revisions.js";
import { memberNames } from "../../../../../src/core/cluster/membership/view.js";
import type { Request } from "../../../../../src/core/protocol/client-api.js";
import { buildStatusModel } from "../../../../../src/status/model.js";
import { findProblems } from "../../../../../src/status/problems/group.js";

const FENCED = ["primitive power stonith:fence_sim", "primitive db ocf:test:Dummy", "property dc-deadtime=1s"];
const ADDRESS = ["property two-node-mode=auto", "primitive vip ocf:quorate:vip params ip=198.18.0.100"];
const PAIR = { twoNode: true, waitForAll: true };
const WITNESS = {
  witness: { address: "198.18.9.9", port: 5403, algorithm: "ffsplit", tieBreaker: { kind: "lowest" } },
} as const;

/** Each letter is the name of a node, here and in the functions of the result. */
function startCluster(names: string, lines: readonly string[], options: Partial<QuorumOptions> = {}) {
  const quorum = { ...DEFAULT_QUORUM, ...options };
  const world = new World(productionCore, { seed: 1, nodes: [...names], tokenMs: 1000, quorum, bootMs: Infinity });
  const state = (node: string) => world.stateOf(node) ?? assert.fail(`${node} is down`);
  const request = (via: string, body: Request) => {
    world.request(via, body.kind, body);
    world.runFor(2000);
    return world.trace.findLast(({ name }) => name.startsWith("command."))?.text ?? "";
  };
  const runOnly = (nodes: string) => {
    for (const node of names) if (!nodes.includes(node) && world.machine(node).powered) world.crash(node);
    for (const node of nodes) if (!world.machine(node).powered) world.boot(node);
    world.runFor(4000);
  };
  runOnly(names);
  request("a", { kind: "replace-configuration", configuration: readConfiguration(lines, {}), comment: "" });
  return {
    world,
    state,
    request,
    runOnly,
    faults: new FaultInjector(world),
    active: (node: string) => [...world.machine(node).resources.active.keys()],
    problems: (node: string) => JSON.stringify(findProblems(buildStatusModel(state(node), 0))),
    change: (via: string, value: string) =>
      request(via, {
        kind: "edit",
        edit: { kind: "property", set: { "batch-limit": value }, remove: [] },
        comment: "",
      }),
    force(node: string) {
      runOnly(node);
      assert.match(request(node, { kind: "force-quorum", nodes: [...names.replace(node, "")], comment: "" }), /done/);
    },
    remove(via: string, nodes: string) {
      for (const node of nodes) request(via, { kind: "confirm-fenced", node });
      const removals = [...nodes].map((node) => ({ kind: "remove-node", node }) as const);
      const { edits } = withPairQuorum(state(via), removals);
      assert.match(request(via, { kind: "change-membership", edits, force: true, comment: "" }), /membership: done/);
    },
  };
}

/** `c` has forced quorum, and is off. `a` and `b` have then removed it. */
function removeSurvivor() {
  const cluster = startCluster("abc", FENCED);
  cluster.force("c");
  cluster.runOnly("ab");
  cluster.remove("a", "c");
  return cluster;
}

test("a removed survivor starts nothing and refuses changes, also after a restart, until it joins again", () => {
  const { world, state, runOnly, change, problems } = removeSurvivor();
  const bootedAt = world.trace.length;
  runOnly("abc");
  assert.match(problems("a"), /c is running, but was removed/);
  runOnly("");
  runOnly("c");
  assert.ok(!world.trace.slice(bootedAt).some(({ text }) => /dispatching start/.test(text)));
  assert.equal(state("c").quorate, false);
  assert.match(problems("c"), /was removed.*crm cluster join/);
  assert.match(change("c", "7"), /refused.*was removed/);
  runOnly("ab");
  redeemJoinToken(world, state("a"), { node: "c", addresses: world.addressesOf("c") });
  runOnly("abc");
  assert.deepEqual(memberNames(state("c").view), ["a", "b", "c"]);
});

test("a removed survivor stops its resources when it first hears a member", () => {
  const { state, runOnly, force, active } = removeSurvivor();
  runOnly("c");
  assert.deepEqual(active("c"), []);
  force("c");
  assert.ok(active("c").includes("db"));
  runOnly("abc");
  assert.deepEqual(active("c"), []);
  assert.ok(state("a").quorate);
});

for (const [mode, names, lines, quorum] of [
  ["no-quorum-policy=ignore", "abc", [...FENCED, "property no-quorum-policy=ignore"], {}],
  ["two_node", "ab", FENCED, { twoNode: true }],
  ["availability mode", "ab", [...ADDRESS, "primitive app ocf:test:Dummy meta requires=quorum"], PAIR],
  ["the tie breaker", "ab", FENCED, { autoTieBreaker: { kind: "lowest" } }],
  ["a witness", "ab", FENCED, WITNESS],
] as const) {
  test(`a removed node runs and fences nothing with ${mode}`, () => {
    const { world, state, runOnly, force, remove, active } = startCluster(names, lines, quorum);
    runOnly(names.slice(1));
    if (!state("b").quorate) force("b");
    remove("b", "a");
    runOnly(names);
    // Outlasts the delay with which a minority fences.
    world.runFor(mode === "no-quorum-policy=ignore" ? 12_000 : 2000);
    assert.deepEqual(active("a"), []);
    assert.deepEqual([state("a").quorate, state("b").quorate], [false, true]);
    runOnly("");
    runOnly("a");
    assert.deepEqual([state("a").quorate, active("a")], [false, []]);
    assert.notEqual(state("a").witness?.contact, "answers");
  });
}

test("a removed survivor that has removed the others does not stop them, even one that missed its removal", () => {
  const { world, state, runOnly, force, remove } = startCluster("abcde", FENCED);
  force("e");
  remove("e", "abcd");
  runOnly("abc");
  remove("a", "e");
  runOnly("de");
  assert.ok(world.machine("d").disk.state.removalNotice);
  runOnly("abcde");
  assert.deepEqual(memberNames(state("d").view), ["a", "b", "c", "d"]);
  assert.ok(state("d").quorate);
  assert.equal(world.machine("d").disk.state.removalNotice, undefined);
});

test("a member that has heard a removed survivor does not take quorum from the others", () => {
  const { world, state, faults, runOnly, force, remove } = startCluster("abcde", FENCED);
  force("e");
  runOnly("abc");
  remove("a", "e");
  const partition = { kind: "partition", groups: [["d", "e"]] } as const;
  faults.begin(partition);
  world.boot("d");
  world.boot("e");
  world.runFor(500);
  world.crash("e");
  // `d` joins before it has stored the removal.
  world.machine("d").disk.syncMs = 800;
  faults.end(partition);
  const healedAt = world.trace.length;
  world.runFor(4000);
  assert.deepEqual(memberNames(state("a").view), ["a", "b", "c", "d"]);
  assert.ok(!world.trace.slice(healedAt).some(({ node, name }) => node === "a" && name === "quorum.inquorate"));
});

test("a node that has joined again ignores a member that knows only of its removal", () => {
  const { world, state, runOnly, remove } = startCluster("abcd", FENCED);
  runOnly("abc");
  remove("a", "d");
  runOnly("ab");
  redeemJoinToken(world, state("a"), { node: "d", addresses: world.addressesOf("d") });
  runOnly("abd");
  runOnly("cd");
  assert.match(state("d").mismatches?.[0]?.message ?? "", /c is running apart/);
  assert.equal(world.machine("d").disk.state.removalNotice, undefined);
});

for (const [layout, names, dead, lines, quorum] of [
  ["three fenced nodes", "abc", "c", FENCED, {}],
  ["three nodes without fencing", "abc", "c", ADDRESS, {}],
  ["five nodes", "abcde", "de", ADDRESS, {}],
  ["a pair with a witness", "ab", "b", ADDRESS, WITNESS],
  ["a fenced pair", "ab", "b", FENCED, PAIR],
  ["a pair in availability mode", "ab", "b", ADDRESS, PAIR],
] as const) {
  test(`a dead node can be removed after a power failure of ${layout}`, () => {
    const { world, state, runOnly, force, remove, active } = startCluster(names, lines, quorum);
    const remaining = names.replace(dead, "");
    world.runFor(quorum === WITNESS ? 20_000 : 0);
    runOnly("");
    runOnly(remaining);
    if (quorum === PAIR) force("a");
    remove("a", dead);
    assert.deepEqual(Object.keys(state("a").membership.nodes), [...remaining]);
    assert.ok(state("a").quorate);
    assert.ok([...remaining].flatMap(active).includes(lines === FENCED ? "db" : "vip"));
  });
}

test("the status names the changes that a returning survivor has displaced, until that is dismissed", () => {
  const { state, request, runOnly, force, change, problems } = startCluster("abc", FENCED);
  force("c");
  runOnly("ab");
  change("a", "7");
  change("a", "8");
  const displaced = versionKey(state("a").revision.version);
  runOnly("abc");
  assert.deepEqual(unmergedVersions(state("a").revision.configuration), [displaced]);
  assert.ok(problems("c").includes(`crm configure rollback ${displaced}`));
  request("a", { kind: "edit", edit: { kind: "property", set: {}, remove: ["unmerged-revisions"] }, comment: "" });
  runOnly("bc");
  assert.doesNotMatch(problems("c"), /rollback/);
});

test("a write that a crash has interrupted is not reported as displaced", () => {
  const { world, state, runOnly, change } = startCluster("abc", FENCED);
  world.crash("b");
  world.crash("c");
  change("a", "7");
  runOnly("bc");
  change("b", "8");
  runOnly("abc");
  assert.ok(world.trace.some(({ name }) => name === "config.orphaned"));
  assert.deepEqual(unmergedVersions(state("a").revision.configuration), []);
});

test("the status names the changes that are displaced when the nodes of a pair have run in turn", () => {
  const { state, runOnly, change } = startCluster("ab", FENCED, { twoNode: true });
  runOnly("a");
  assert.match(change("a", "7"), /done/);
  const displaced = versionKey(state("a").revision.version);
  runOnly("b");
  assert.match(change("b", "8"), /done/);
  runOnly("ab");
  assert.deepEqual(unmergedVersions(state("a").revision.configuration), [displaced]);
});
