// Tags: full
/** Removed, reinstalled and new nodes in a simulated cluster, and what the status says about them. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { productionCore } from "../../../../../sim/node-core.js";
import { readConfiguration } from "../../../../../sim/scenario/configuration-text.js";
import { installNode, redeemJoinToken } from "../../../../../sim/world/joining.js";
import { membershipConfig } from "../../../../../sim/world/options.js";
import { World } from "../../../../../sim/world/world.js";
import { renderStatus } from "../../../../../src/cli/operations/render-status.js";
import { EMPTY_CONFIGURATION } from "../../../../../src/core/cib/configuration.js";
import { DEFAULT_QUORUM } from "../../../../../src/core/cib/membership/membership-config.js";
import { hasJoined } from "../../../../../src/core/client/join-progress.js";
import { memberNames } from "../../../../../src/core/cluster/membership/view.js";
import type { MembershipEdit } from "../../../../../src/core/cluster/quorum/membership-edits.js";
import { stepNode } from "../../../../../src/core/node/node.js";
import { mismatchReports } from "../../../../../src/core/node/peers/mismatches.js";
import type { Announcement } from "../../../../../src/core/protocol/announcement.js";
import { DEFAULT_DISPLAY } from "../../../../../src/status/display-options.js";
import { buildStatusModel } from "../../../../../src/status/model.js";
import { findProblems } from "../../../../../src/status/problems/group.js";

const NODES = ["a", "b", "c"];
const FILE = { configuration: EMPTY_CONFIGURATION, digest: "file" };

function createCluster(initialNodes = NODES) {
  const isPair = initialNodes.length === 2;
  const quorum = { ...DEFAULT_QUORUM, twoNode: isPair, waitForAll: isPair };
  const world = new World(productionCore, { seed: 1, nodes: NODES, initialNodes, tokenMs: 1000, quorum, bootMs: 5000 });
  for (const node of initialNodes) installNode(world, node, world.membership, FILE);
  const state = (node: string) => world.stateOf(node) ?? assert.fail(`${node} is down`);
  return {
    world,
    state,
    boot(...nodes: string[]) {
      for (const node of nodes) world.boot(node);
      world.runFor(3000);
    },
    problems: (node: string) => JSON.stringify(findProblems(buildStatusModel(state(node), 0))),
    edit(edit: MembershipEdit) {
      world.request("a", edit.kind, { kind: "change-membership", edits: [edit], force: false, comment: "" });
      world.runFor(1000);
    },
    redeem(node: string) {
      redeemJoinToken(world, state("a"), { node, addresses: world.addressesOf(node) });
      world.runFor(100);
    },
  };
}

test("a new cluster says which node it waits for, and nothing of fencing", () => {
  const { boot, problems, state } = createCluster();
  boot("a", "b");
  assert.match(problems("a"), /node: c.*start c with the same file/);
  const { lines } = renderStatus(state("a"), 0, {
    display: DEFAULT_DISPLAY,
    form: "text",
    colour: false,
    withVerdict: true,
  });
  assert.deepEqual(lines.join("\n").match(/start c |crm cluster start/g), ["start c "]);
  assert.doesNotMatch(problems("a"), /fenc|unclean/);
});

test("a pair keeps its quorum options until a third daemon runs, and gets them back if that does not join", () => {
  const { world, state, boot, redeem } = createCluster(["a", "b"]);
  boot("a", "b");
  const configuration = readConfiguration(['primitive power stonith:fence_sim params pcmk_host_list="a b c"'], {});
  world.request("a", "load", { kind: "replace-configuration", configuration, comment: "" });
  world.runFor(100);
  const before = state("a").membership;
  redeem("c");
  assert.deepEqual(state("a").membership, before);
  world.machine("c").disk.full = true;
  boot("c");
  assert.equal(state("a").membership.quorum.twoNode, false);
  world.runFor(13_000);
  assert.deepEqual(state("a").membership, before);
  assert.match(JSON.stringify(state("a").revision.configuration), /"a b c"/);
  assert.equal(hasJoined(state("c")), false);
});

for (const canJoin of [true, false]) {
  test(`a pair adds only a node that it hears, and ${canJoin ? "keeps it if it joins" : "drops it if it does not join"}`, () => {
    const { world, state, boot, edit } = createCluster(["a", "b"]);
    boot("a", "b");
    const before = state("a").membership;
    const addition = { kind: "add-node", node: "c", addresses: world.addressesOf("c") } as const;
    edit(addition);
    assert.match(world.trace.findLast(({ name }) => name === "command.refused")?.text ?? "", /does not hear c/);
    assert.deepEqual(state("a").membership, before);
    installNode(world, "c", membershipConfig({ ...world.options, quorum: DEFAULT_QUORUM }, NODES), FILE);
    boot("c");
    if (!canJoin) world.crash("c");
    edit(addition);
    assert.equal(state("a").membership.quorum.twoNode, false);
    world.runFor(16_000);
    if (canJoin) assert.ok(hasJoined(state("c")));
    else assert.deepEqual(state("a").membership, before);
  });
}

test("a majority that was removed after forced quorum has no quorum while it hears the survivor", () => {
  const { world, state, boot, edit } = createCluster();
  boot(...NODES);
  world.crash("b");
  world.crash("c");
  world.runFor(3000);
  world.request("a", "force", { kind: "force-quorum", nodes: ["b", "c"], comment: "" });
  world.runFor(3000);
  edit({ kind: "remove-node", node: "b" });
  edit({ kind: "remove-node", node: "c" });
  assert.deepEqual(Object.keys(state("a").membership.nodes), ["a"]);
  const bootedAt = world.trace.length;
  boot("b", "c");
  assert.deepEqual(memberNames(state("b").view), ["b"]);
  assert.ok(!world.trace.slice(bootedAt).some(({ name }) => name === "quorum.quorate"));
  assert.ok(state("a").quorate);
});

test("both sides report a removed node that is running, and it can join again", () => {
  const { world, state, boot, problems, redeem } = createCluster();
  boot(...NODES);
  world.crash("b");
  world.runFor(2000);
  world.request("a", "remove", {
    kind: "change-membership",
    edits: [{ kind: "remove-node", node: "b" }],
    force: true,
    comment: "",
  });
  world.runFor(1000);
  boot("b");
  for (const node of NODES) {
    assert.match(problems(node), /b is running, but was removed.*crm cluster join/);
    assert.doesNotMatch(problems(node), /power/);
  }
  world.request("b", "force", { kind: "force-quorum", nodes: ["a", "c"], comment: "" });
  world.runFor(100);
  assert.match(
    world.trace.findLast(({ name }) => name === "command.refused")?.text ?? "",
    /b is running, but was removed/,
  );
  assert.equal(hasJoined(state("b")), false);
  world.crash("b");
  redeem("b");
  boot("b");
  assert.ok(hasJoined(state("b")));
  assert.equal(state("a").mismatches, undefined);
});

test("a node that is reinstalled with a file of one node joins, even if it stalls while it listens", () => {
  const { world, state, boot } = createCluster();
  boot(...NODES);
  const { revision } = state("b");
  world.crash("a");
  installNode(world, "a", membershipConfig(world.options, ["a"]), FILE);
  world.boot("a");
  world.runFor(150);
  world.freeze("a");
  world.runFor(3000);
  world.thaw("a");
  world.runFor(3000);
  assert.deepEqual(memberNames(state("a").view), NODES);
  assert.deepEqual(state("a").revision, revision);
});

test("nothing but a rejection is sent under a retired key", () => {
  const { world, state, boot } = createCluster();
  boot(...NODES);
  const { revision, membership } = state("a");
  const announcement: Announcement = {
    from: "d",
    revision: revision.version,
    content: { kind: "node-list", membership },
  };
  const input = { kind: "announcement", link: 0, address: "198.18.0.4", announcement, retiredKey: "old" } as const;
  const { effects } = stepNode(world.daemon("a").state, input, world.machine("a").clocks());
  assert.deepEqual(
    effects.flatMap((each) => (each.kind === "announce" ? [each.retiredKey, each.announcement.content] : [])),
    ["old", { kind: "rejection", node: "d", reason: "not-listed" }],
  );
});

test("a retired key neither makes a dead member look alive nor prevents forced quorum", () => {
  const { world, state, boot } = createCluster();
  boot(...NODES);
  world.crash("b");
  world.crash("c");
  world.runFor(3000);
  const { revision, membership } = state("a");
  const announceFrom = (address: string) => {
    const announcement = { from: "b", revision: revision.version, content: { kind: "node-list", membership } } as const;
    const input = { kind: "announcement", link: 0, address, announcement, retiredKey: "old" } as const;
    const daemon = world.daemon("a");
    daemon.state = stepNode(daemon.state, input, world.machine("a").clocks()).state;
    return mismatchReports(daemon.state).map(({ node, setting }) => [node, setting]);
  };
  assert.deepEqual(announceFrom("198.18.0.4"), []);
  assert.deepEqual(announceFrom("198.18.0.2"), [["b", "key"]]);
  world.request("a", "force", { kind: "force-quorum", nodes: ["b", "c"], comment: "" });
  world.runFor(1000);
  assert.ok(state("a").quorate);
});

test("a node that may not rejoin names its key file and the fault", () => {
  const { world, boot } = createCluster();
  boot(...NODES);
  const input = { kind: "key-file", path: "/srv/key", content: { kind: "exposed" } } as const;
  const { state } = stepNode(world.daemon("a").state, input, world.machine("a").clocks());
  assert.match(mismatchReports(state)[0]?.message ?? "", /\/srv\/key is accessible to other users; run `chmod 600`/);
});
