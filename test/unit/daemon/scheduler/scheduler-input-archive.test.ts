/** Saving scheduler inputs and finding them again by name. */
import assert from "node:assert/strict";
import { mkdirSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { readSavedSchedulerInput } from "../../../../src/client/saved-scheduler-input.js";
import { EMPTY_CONFIGURATION } from "../../../../src/core/cib/configuration.js";
import { runSchedulerJob, type SchedulerJob } from "../../../../src/core/resources/planner/scheduler-job.js";
import { SchedulerInputArchive } from "../../../../src/daemon/scheduler/scheduler-input-archive.js";
import { temporaryDirectory } from "../temporary-directory.js";

const START = 1_800_000_000_000;
const agent = { class: "ocf", provider: "heartbeat", type: "Dummy" } as const;
const vip = { kind: "primitive", id: "vip", agent, params: [], meta: [], operations: [] } as const;

/** A resource makes the scheduler produce an action: its probe. */
function job(now: number, resources: readonly (typeof vip)[] = [vip]): SchedulerJob {
  const row = { state: "member", incarnation: 1, epoch: 1, attributes: {}, operations: {} } as const;
  const configuration = { ...EMPTY_CONFIGURATION, resources };
  const status = { nodes: { lb1: row }, fencing: [], oneShotRequests: [] };
  return {
    kind: "decide",
    input: { configuration, status, nodeIds: { lb1: 1 }, quorate: true, dc: "lb1", now },
    saveAs: `${now}-1`,
  };
}

test("saves the last 100 inputs that led to actions", async (context) => {
  const directory = temporaryDirectory(context);
  const archive = SchedulerInputArchive.open(join(directory, "state"), directory, assert.fail);
  const record = (request: SchedulerJob) => archive.record(request, runSchedulerJob(request));
  for (let index = 0; index < 102; index++) record(job(START + 10 * index));
  record(job(START + 5000, []));
  // A revalidation has the time of the original run, but other attributes.
  record({ kind: "decide", input: { ...job(START + 30).input, quorate: false } });
  await archive.write();

  process.env.QUORATE_SOCKET = join(directory, "quorated.sock");
  assert.equal(readdirSync(join(directory, "decisions")).length, 100);
  assert.equal(await readSavedSchedulerInput(`${START + 10}-1`), undefined);
  assert.equal(await readSavedSchedulerInput(`${START + 5000}-1`), undefined);
  assert.deepEqual(await readSavedSchedulerInput(`${START + 30}-1`), job(START + 30).input);
  assert.equal(statSync(join(directory, "decisions", `${START + 30}-1.json`)).mode & 0o777, 0o600);
});

test("the input of a run that failed verification is saved even if no action remains", async (context) => {
  const directory = temporaryDirectory(context);
  const archive = SchedulerInputArchive.open(join(directory, "state"), directory, assert.fail);
  const decision = {
    graph: { actions: [] },
    summary: [],
    warnings: [],
    retries: [],
    failedDrains: [],
    repairableFailures: [],
    addressHolders: [],
    changedProxies: [],
    recheckAt: undefined,
    error: "unsafe start",
  };
  archive.record(job(START), { kind: "decided", decision });
  await archive.write();
  assert.deepEqual(readdirSync(join(directory, "decisions")), [`${START}-1.json`]);
});

test("a write error is reported once", async (context) => {
  const directory = temporaryDirectory(context);
  mkdirSync(join(directory, "state"));
  writeFileSync(join(directory, "state", "decisions"), "a file where the folder should be");
  const errors: string[] = [];
  const archive = SchedulerInputArchive.open(join(directory, "state"), directory, (reason) => errors.push(reason));
  for (const now of [START, START + 1]) {
    archive.record(job(now), runSchedulerJob(job(now)));
    await archive.write();
  }
  assert.equal(errors.length, 1);
  assert.match(errors[0] ?? "", /^cannot save scheduler inputs: EEXIST/);
});
