import assert from "node:assert/strict";
import { test } from "node:test";
import { CommandError, RequestError } from "../../../../src/cli/common/command-error.js";
import { ExitCode } from "../../../../src/cli/common/exit-codes.js";
import { describeActivity, withActivity } from "../../../../src/cli/operations/activity.js";
import type { SessionServices } from "../../../../src/cli/operations/session-services.js";
import type { JournalEntry } from "../../../../src/core/journal/entry.js";
import type { JournalEvent } from "../../../../src/core/journal/event.js";
import { publicText } from "../../../../src/core/model/public-text.js";
import { type Activity, plannedActivity } from "../../../../src/core/protocol/activity.js";
import type { ClusterState } from "../../../../src/core/protocol/client-api.js";
import { clusterState, member, NOW, record, running, VIP } from "../../status/cluster-states.js";

const VIEW = { epoch: 3, node: "lb1", incarnation: 1 };
const QUORUM = { view: VIEW, quorate: true, votes: 3, expected: 3, requiredVotes: 2, note: publicText`3 of 3 votes` };
const MEMBER = clusterState({ state: { self: "lb2", view: { id: VIEW, members: [] } }, status: { quorum: QUORUM } });

const textOf = ({ status }: ClusterState) => plannedActivity(status, undefined, []).text;

async function describe(state: ClusterState, answer: Activity | Error, entries: readonly JournalEntry[] = []) {
  const activity = () => (answer instanceof Error ? Promise.reject(answer) : Promise.resolve(answer));
  const session = { activity, journal: async () => entries } as Partial<SessionServices> as SessionServices;
  return describeActivity(await withActivity(session, state));
}

test("the work that the status records is described", () => {
  assert.equal(textOf(clusterState()), "");
  const request = { kind: "move" as const, resource: "vip", from: "lb1" };
  assert.equal(textOf(clusterState({ status: { oneShotRequests: [request] } })), "move vip away from lb1");
  const starting = member([record(VIP, "start", { outcome: "pending" })]);
  assert.equal(textOf(clusterState({ nodes: { lb2: starting } })), "start of vip on lb2");
  const fencing = {
    id: "1",
    target: "lb3",
    action: "reboot" as const,
    origin: "quorated@lb1",
    delegate: "",
    device: "",
    state: "pending" as const,
    reason: "",
    progress: "",
    time: NOW,
  };
  assert.equal(textOf(clusterState({ status: { fencing: [fencing] } })), "reboot of lb3");
  const leases = { expired: false, until: NOW + 1000 };
  assert.match(textOf(clusterState({ status: { leases, quorum: QUORUM } })), /leases/);
});

test("pending operations on a lost node are ignored", () => {
  const lost = { ...member([...running(VIP), record(VIP, "stop", { outcome: "pending" })]), state: "lost" as const };
  assert.equal(textOf(clusterState({ nodes: { lb1: lost } })), "");
});

test("the cluster is idle only if a DC with quorum says so", async () => {
  assert.equal(await describe(MEMBER, { text: "" }), undefined);
  assert.equal(await describe(MEMBER, { text: "transition 7" }), "transition 7");
  assert.equal(await describe({ ...MEMBER, quorate: false }, { text: "" }), "this partition has no quorum");
  assert.equal(await describe(clusterState({ state: { dc: undefined } }), { text: "" }), "the cluster has no DC");
  assert.match(
    (await describe(MEMBER, new RequestError("try-again", "the view has ended"))) ?? "",
    /^cannot ask the DC/,
  );
});

test("a DC that lacks the request is followed through its journal", async () => {
  const entry = (event: JournalEvent, view = VIEW): JournalEntry => ({
    id: { view, number: 1 },
    time: NOW,
    node: "lb1",
    event,
  });
  const begun = { kind: "decided", transition: 1, why: "", summary: [], more: 0, savedInput: "" } as const;
  const ended = { kind: "transition-ended", transition: 1, how: "complete", why: "", uneventfulMonitors: 0 } as const;
  for (const refusal of [
    new RequestError("invalid", "too old"),
    new CommandError(ExitCode.disconnected, "invalid frame"),
  ]) {
    assert.equal(await describe(MEMBER, refusal, [entry(begun)]), "a transition is running");
    assert.equal(await describe(MEMBER, refusal, [entry(begun), entry(ended)]), undefined);
    assert.equal(await describe(MEMBER, refusal, [entry(begun, { ...VIEW, epoch: 2 })]), undefined);
  }
});
