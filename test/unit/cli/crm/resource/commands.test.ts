/** The argument parsing, requests and output of `crm resource`. */

import assert from "node:assert/strict";
import { test } from "node:test";
import {
  clearHistoryRequests,
  conflictingChildren,
  metaAttributeRequest,
  parseBan,
  parseMove,
} from "../../../../../src/cli/crm/resource/commands.js";
import { lifetimeExpiry } from "../../../../../src/cli/crm/resource/placement-arguments.js";
import { RestartProgress } from "../../../../../src/cli/crm/resource/restart.js";
import { locationLines } from "../../../../../src/cli/operations/resource-location.js";
import { optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import { buildStatusModel } from "../../../../../src/status/model.js";
import { findResource } from "../../../../../src/status/resources/resources.js";
import {
  CONFIGURATION,
  clusterState,
  FENCE,
  member,
  NOW,
  record,
  running,
  stopped,
  VIP,
  WEB,
} from "../../../status/cluster-states.js";

const STATE = clusterState();

function move(words: string, options: Readonly<Record<string, unknown>> = {}, forced = false) {
  return parseMove(words.split(" "), options, STATE, forced, NOW);
}

test("a plain move is a one-shot request, not a configuration change", () => {
  assert.deepEqual(move("g-web lb2"), { kind: "move", resource: "g-web", to: "lb2" });
  assert.deepEqual(move("g-web force"), { kind: "move", resource: "g-web", from: "lb1" });
  assert.deepEqual(move("g-web", {}, true), { kind: "move", resource: "g-web", from: "lb1" });
});

test("--pin or a lifetime turns a move into a location constraint", () => {
  const preferLb2 = { kind: "add-location", resource: "g-web", node: "lb2", score: 1_000_000 };
  assert.deepEqual(move("g-web lb2", { pin: true }), preferLb2);
  const until = "2026-11-21T09:38:33Z";
  assert.deepEqual(move("g-web lb2 PT10M"), { ...preferLb2, until });
  assert.deepEqual(move("g-web lb2", { for: "10min" }), { ...preferLb2, until });
  const banLb1 = { ...preferLb2, node: "lb1", score: -1_000_000 };
  assert.deepEqual(move("g-web force", { pin: true }), banLb1);
});

test("invalid moves are rejected", () => {
  const invalidCases: readonly (readonly [string, number, RegExp])[] = [
    ["g-web", 64, /^Move requires either a target node or 'force'$/],
    ["g-wep lb2", 105, /^Resource 'g-wep' not found \(did you mean "g-web"\?\)$/],
    ["g-web lb9", 105, /^Node "lb9" is not a cluster node/],
    ["g-web lb2 lb3", 64, /^unexpected argument 'lb3'/],
    ["g-web lb2 P0D", 64, /lifetime 'P0D' is invalid or in the past/],
    ["cl-api force", 64, /is running on lb1 lb2; specify one of these nodes/],
  ];
  for (const [words, exitCode, message] of invalidCases) assert.throws(() => move(words), { exitCode, message }, words);
});

test("a ban applies to the given node, or else to the current one", () => {
  const edit = { kind: "add-location", resource: "g-web", node: "lb1", score: -1_000_000 };
  assert.deepEqual(parseBan(["g-web"], {}, STATE, NOW), edit);
  assert.deepEqual(parseBan(["g-web", "lb3"], {}, STATE, NOW), { ...edit, node: "lb3" });
});

test("a lifetime is converted to an expiry time", () => {
  const ends: readonly (readonly [string, string | undefined])[] = [
    ["PT10M", "2026-11-21T09:38:33Z"],
    ["P1D", "2026-11-22T09:28:33Z"],
    ["P1M", "2026-12-21T09:28:33Z"],
    ["P1Y2W", "2027-12-05T09:28:33Z"],
    ["1h", "2026-11-21T10:28:33Z"],
    ["2026-12-24T18:00:00Z", "2026-12-24T18:00:00Z"],
    ["2026-12-24", "2026-12-24T00:00:00Z"],
    ["2026-12-24 18:00", "2026-12-24T18:00:00Z"],
    ["2020-01-01", undefined],
    ["P", undefined],
    ["PT", undefined],
    ["P99999999Y", undefined],
    ["0", undefined],
    ["tomorrow", undefined],
  ];
  for (const [word, end] of ends) assert.equal(lifetimeExpiry(word, NOW), end, word);
});

test("locate lists the nodes on which a resource is running", () => {
  const lines = (id: string, state = STATE) => {
    const resource = findResource(buildStatusModel(state, NOW).view.resources, id);
    assert.ok(resource);
    return locationLines(id, resource);
  };
  assert.deepEqual(lines("vip"), ["resource vip is running on: lb1 "]);
  assert.deepEqual(lines("g-web"), ["resource g-web is running on: lb1 "]);
  assert.deepEqual(lines("api"), ["resource api is running on: lb1 ", "resource api is running on: lb2 "]);
  assert.deepEqual(lines("vip", clusterState({ nodes: { lb1: member(stopped(VIP)) } })), [
    "resource vip is NOT running",
  ]);
});

test("start and stop find children with a conflicting target-role", () => {
  assert.deepEqual(metaAttributeRequest("vip", "target-role", "Stopped", "x"), {
    kind: "edit",
    edit: { kind: "resource-meta", resource: "vip", set: { "target-role": "Stopped" }, remove: [] },
    comment: "x",
  });
  const vip = { ...VIP, meta: optionsOf({ "target-role": "Stopped" }) };
  const state = clusterState({ configuration: { ...CONFIGURATION, resources: [{ ...WEB, members: [vip] }] } });
  assert.deepEqual(conflictingChildren(state, "g-web", "target-role", "Started"), ["vip"]);
  assert.deepEqual(conflictingChildren(state, "g-web", "target-role", "Stopped"), []);
  assert.deepEqual(conflictingChildren(state, "vip", "target-role", "Started"), []);
});

test("a child's is-managed is compared as a boolean", () => {
  const vip = { ...VIP, meta: optionsOf({ "is-managed": "no" }) };
  const state = clusterState({ configuration: { ...CONFIGURATION, resources: [{ ...WEB, members: [vip] }] } });
  assert.deepEqual(conflictingChildren(state, "g-web", "is-managed", "true"), ["vip"]);
  assert.deepEqual(conflictingChildren(state, "g-web", "is-managed", "false"), []);
});

test("cleanup and refresh accept an optional resource and node", () => {
  assert.deepEqual(clearHistoryRequests("cleanup", [], STATE), [{ kind: "cleanup" }]);
  assert.deepEqual(clearHistoryRequests("cleanup", ["force"], STATE), [{ kind: "cleanup" }]);
  assert.deepEqual(clearHistoryRequests("refresh", ["vip", "lb2", "force"], STATE), [
    {
      kind: "refresh",
      resource: "vip",
      node: "lb2",
    },
  ]);
  assert.throws(
    () => clearHistoryRequests("cleanup", ["vpi"], STATE),
    /Resource 'vpi' not found \(did you mean "vip"\?\)/,
  );
  const orphaned = clusterState({ configuration: { ...CONFIGURATION, resources: [FENCE] } });
  assert.deepEqual(clearHistoryRequests("cleanup", ["vip"], orphaned), [{ kind: "cleanup", resource: "vip" }]);
});

test("restart reports each start and stop of the resource once", () => {
  const before = running(VIP, FENCE);
  const progress = new RestartProgress("g-web", clusterState({ nodes: { lb1: member(before) } }));
  assert.deepEqual(progress.newSteps(clusterState({ nodes: { lb1: member(before) } })), []);
  const stop = record(VIP, "stop", { callId: 50, outcome: "pending" });
  const stopping = clusterState({ nodes: { lb1: member([...before, stop]) } });
  assert.deepEqual(progress.newSteps(stopping), ["stopping vip on lb1"]);
  const fence = record(FENCE, "start", { callId: 52 });
  const started = clusterState({
    nodes: { lb1: member([{ ...stop, outcome: "complete" }, { ...record(VIP, "start"), callId: 51 }, fence]) },
  });
  assert.deepEqual(progress.newSteps(started), ["starting vip on lb1"]);
  assert.deepEqual(progress.newSteps(started), []);
});

test("a lifetime in months or years ends on the last day of a shorter month", () => {
  assert.equal(lifetimeExpiry("P1M", Date.UTC(2027, 0, 31, 12)), "2027-02-28T12:00:00Z");
  assert.equal(lifetimeExpiry("P1Y", Date.UTC(2028, 1, 29)), "2029-02-28T00:00:00Z");
});
