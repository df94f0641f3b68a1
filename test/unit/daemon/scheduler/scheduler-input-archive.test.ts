/** Saving scheduler inputs and finding them again by time. */
import assert from "node:assert/strict";
import { mkdirSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { decidedOn } from "../../../../src/client/decided-on.js";
import { EMPTY_CONFIGURATION } from "../../../../src/core/cib/configuration.js";
import { runSchedulerJob, type SchedulerJob } from "../../../../src/core/planner/scheduler-job.js";
import { SchedulerInputArchive } from "../../../../src/daemon/scheduler/scheduler-input-archive.js";
import { temporaryDirectory } from "../temporary-directory.js";

const BEGAN = 1_800_000_000_000;
const agent = { class: "ocf", provider: "heartbeat", type: "Dummy" } as const;
const vip = { kind: "primitive", id: "vip", agent, params: {}, meta: {}, operations: [] } as const;

/** A resource makes the scheduler produce an action: its probe. */
function question(now: number, resources: readonly (typeof vip)[] = [vip]): SchedulerJob {
  const row = { state: "member", incarnation: 1, epoch: 1, attributes: {}, operations: {} } as const;
  const configuration = { ...EMPTY_CONFIGURATION, resources };
  const status = { nodes: { lb1: row }, fencing: [], wishes: [] };
  return { kind: "decide", input: { configuration, status, nodeIds: { lb1: 1 }, quorate: true, dc: "lb1", now } };
}

test("saves the last 100 inputs that led to actions", async (context) => {
  const directory = temporaryDirectory(context);
  const files = SchedulerInputArchive.open(join(directory, "state"), directory, assert.fail);
  const note = (asked: SchedulerJob) => files.record(asked, runSchedulerJob(asked));
  for (let index = 0; index < 102; index++) note(question(BEGAN + 10 * index));
  note(question(BEGAN + 5000, []));
  await files.write();

  process.env.QUORATE_SOCKET = join(directory, "quorated.sock");
  assert.equal(readdirSync(join(directory, "decisions")).length, 100);
  assert.equal(await decidedOn(0, BEGAN + 10), undefined);
  assert.deepEqual(await decidedOn(BEGAN, BEGAN + 39), question(BEGAN + 30).input);
  assert.equal((await decidedOn(BEGAN, BEGAN + 9000))?.now, BEGAN + 1010);
  assert.equal(statSync(join(directory, "decisions", `${BEGAN + 30}.json`)).mode & 0o777, 0o600);
});

test("the input of a run that failed verification is saved even if no action remains", async (context) => {
  const directory = temporaryDirectory(context);
  const files = SchedulerInputArchive.open(join(directory, "state"), directory, assert.fail);
  const decision = { graph: { actions: [] }, summary: [], warnings: [], recheckAt: undefined, error: "unsafe start" };
  files.record(question(BEGAN), { kind: "decided", decision });
  await files.write();
  assert.deepEqual(readdirSync(join(directory, "decisions")), [`${BEGAN}.json`]);
});

test("a write error is reported once", async (context) => {
  const directory = temporaryDirectory(context);
  mkdirSync(join(directory, "state"));
  writeFileSync(join(directory, "state", "decisions"), "a file where the folder should be");
  const said: string[] = [];
  const files = SchedulerInputArchive.open(join(directory, "state"), directory, (why) => said.push(why));
  for (const now of [BEGAN, BEGAN + 1]) {
    files.record(question(now), runSchedulerJob(question(now)));
    await files.write();
  }
  assert.equal(said.length, 1);
  assert.match(said[0] ?? "", /^what the cluster decides on is not kept: EEXIST/);
});
