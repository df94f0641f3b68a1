import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { ignoring, RequestError } from "../../../../src/cli/common/command-error.js";
import { ExitCode } from "../../../../src/cli/common/exit-codes.js";
import { readState, waitFor } from "../../../../src/cli/operations/changes/wait.js";
import { findOutage } from "../../../../src/cli/operations/changes/watch.js";
import { Session } from "../../../../src/cli/operations/session.js";
import { NO_OPTIONS } from "../../../../src/cli/operations/session-services.js";
import {
  DRAIN_DEADLINE_ATTRIBUTE,
  HELD_CONNECTIONS_ATTRIBUTE,
} from "../../../../src/core/addresses/handover/settings.js";
import type { ClusterState } from "../../../../src/core/protocol/client-api.js";
import { useVirtualTime } from "../../../virtual-time.js";
import { ban, stateOf, watchOfAll } from "../../core/change/watch-states.js";
import { clusterState, member, primitive, record, VIP } from "../../status/cluster-states.js";

const TEXT = "primitive app systemd:shop op monitor interval=10s";
const APP = primitive("app", "systemd:shop");
const UP = stateOf(TEXT, { lb1: { runs: ["app"] } });
const DOWN = stateOf(TEXT + ban("app"));
const FAILED = stateOf(TEXT, { lb1: { records: [record(APP, "start", { rc: 1 })] } });
const PENDING = { ...UP, dc: undefined };
const IDLE = { text: "", operations: [] };
/** Ends a test whose wait would never give up. */
const LONGEST_WATCH_MS = 3_600_000;

/** `stateAt` returns the state at a number of seconds after the start. */
function sessionOf(context: TestContext, stateAt: (seconds: number) => ClusterState) {
  const clock = useVirtualTime(context, () => assert.ok(clock.elapsedMs < LONGEST_WATCH_MS));
  const seconds = () => Math.floor(clock.elapsedMs / 1000);
  const notices: string[] = [];
  const print = (text: unknown) => void notices.push(String(text));
  const session = new Session({ isTty: false, print, printError: print, prompt: async () => undefined }, NO_OPTIONS);
  session.liveState = async () => stateAt(seconds());
  session.activity = async () => IDLE;
  return { session, seconds, notices };
}

/** The hold is 2 s. Each state lasts for a second, and the last one stays. */
const OUTAGES: readonly (readonly [title: string, readonly ClusterState[], isOutage: boolean, seconds: number])[] = [
  ["services must stay up for the hold", [UP], false, 2],
  ["the hold starts again after an interruption of the service", [UP, DOWN, UP], false, 4],
  ["a failure during the hold is an outage at once", [UP, FAILED, UP], true, 1],
  ["a service that stays down for 5 s is an outage", [UP, DOWN], true, 6],
  ["work in progress is no outage", [...Array(100).fill(PENDING), UP], false, 102],
];

for (const [title, states, isOutage, expectedSeconds] of OUTAGES) {
  test(title, async (context) => {
    const { session, seconds } = sessionOf(context, (second) => states[second] ?? states.at(-1) ?? UP);
    const outage = await findOutage(session, { ...watchOfAll(UP), holdMs: 2000 });
    assert.deepEqual([outage !== undefined, seconds()], [isOutage, expectedSeconds]);
  });
}

/** Returns after how many seconds a wait for endless work times out. */
async function secondsUntilTimeout(context: TestContext, stateAt: (seconds: number) => ClusterState) {
  const { session, seconds, notices } = sessionOf(context, stateAt);
  await assert.rejects(
    waitFor(session, () => "busy", { announces: true }),
    { exitCode: ExitCode.timeout, message: /^timed out after .*s: busy$/ },
  );
  assert.deepEqual(notices, ["INFO: waiting: busy"]);
  return seconds();
}

test("a wait for an agent times out after five minutes", async (context) => {
  const starting = stateOf(TEXT, { lb1: { records: [record(VIP, "start", { outcome: "pending" })] } });
  assert.equal(await secondsUntilTimeout(context, () => starting), 300);
});

test("the time that a unit takes does not count", async (context) => {
  const starting = stateOf(TEXT, { lb1: { records: [record(APP, "start", { outcome: "pending" })] } });
  assert.equal(await secondsUntilTimeout(context, (seconds) => (seconds < 400 ? starting : UP)), 699);
});

test("the time until the deadline of a drain does not count", async (context) => {
  const drainingAt = (seconds: number) => {
    const deadline = Date.now() / 1000 + (seconds < 100 ? 1 : -1);
    const attributes = {
      [`${HELD_CONNECTIONS_ATTRIBUTE}vip`]: "1",
      [`${DRAIN_DEADLINE_ATTRIBUTE}vip`]: String(deadline),
    };
    return clusterState({ nodes: { lb1: member([record(VIP, "stop", { outcome: "pending" })], { attributes }) } });
  };
  assert.equal(await secondsUntilTimeout(context, drainingAt), 399);
});

for (const [code, expectedSeconds] of [
  ["not-connected", 30],
  ["unsafe", 0],
] as const) {
  test(`a read that fails with ${code} is retried for ${expectedSeconds} s`, async (context) => {
    const { session, seconds } = sessionOf(context, () => {
      throw new RequestError(code, "refused");
    });
    await assert.rejects(readState(session), /refused/);
    assert.equal(seconds(), expectedSeconds);
  });
}

test("a wait outlasts a restart of the daemon, and judges nothing until that has rejoined", async (context) => {
  const rejoined = { ...UP, dc: "lb2" };
  const replies = [UP, undefined, { ...UP, quorate: false }, PENDING, rejoined];
  const { session } = sessionOf(context, () => replies.shift() ?? refuseConnection());
  const judged: ClusterState[] = [];
  await waitFor(session, (state) => (judged.push(state) === 1 ? "busy" : undefined));
  assert.deepEqual(judged, [
    { ...UP, work: IDLE },
    { ...rejoined, work: IDLE },
  ]);
});

test("a wait fails at once if the daemon has never answered", async (context) => {
  const { session, seconds } = sessionOf(context, refuseConnection);
  await assert.rejects(
    waitFor(session, () => "busy"),
    /refused/,
  );
  assert.equal(seconds(), 0);
});

test("Ctrl-C ends a wait for a daemon that hangs, even if the caller ignores errors", async (context) => {
  const { session } = sessionOf(context, () => UP);
  session.liveState = () => new Promise(() => process.emit("SIGINT"));
  const command = () => waitFor(session, () => "busy").catch(ignoring());
  await assert.rejects(session.runCommand(command), /interrupted; nothing was changed/);
});

function refuseConnection(): never {
  throw new RequestError("not-connected", "connection refused");
}

test("a wait spends a tenth of its time on slow polls", async (context) => {
  const { session, seconds } = sessionOf(context, () => UP);
  let polls = 0;
  await waitFor(session, async () => {
    polls++;
    await session.clock.sleep(50);
    return seconds() < 10 ? "busy" : undefined;
  });
  assert.equal(polls, 21);
});
