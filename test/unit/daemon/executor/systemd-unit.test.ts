/** The results of operations on a unit, by what systemd reports. The integration test of this name uses a real bus. */

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { BusFailure } from "../../../../src/agents/systemd/systemd-bus.js";
import { parseRelations } from "../../../../src/agents/systemd/unit-relations.js";
import { SystemdUnits, type UnitState } from "../../../../src/agents/systemd/units.js";
import type { Values } from "../../../../src/core/cib/configuration.js";
import { OcfRc } from "../../../../src/core/model/ocf.js";
import { SystemdExecutor } from "../../../../src/daemon/executor/systemd-unit.js";
import { temporaryDirectory } from "../temporary-directory.js";

interface Situation {
  /** The default is a unit that is loaded, disabled and inactive. */
  readonly state?: Partial<UnitState>;
  /** The ActiveState after a job, if it is not the intended one. */
  readonly afterJob?: string;
  readonly jobResult?: string;
  readonly reloadError?: Error;
  readonly isUnfinished?: boolean;
  readonly survivors?: readonly number[];
  readonly params?: Values;
}

function unitIn(context: TestContext, situation: Situation) {
  const { afterJob, jobResult = "done", isUnfinished, survivors = [], params = {} } = situation;
  const directory = temporaryDirectory(context);
  process.env.QUORATE_SYSTEMD_RUN = directory;
  let state: Partial<UnitState> = {
    load: "loaded",
    fileState: "disabled",
    active: "inactive",
    before: [],
    relations: parseRelations({}),
    ...situation.state,
  };
  const outcome = async () => ({ state, finished: !isUnfinished, result: jobResult });
  const job = (intended: string) => () => {
    state = { ...state, active: afterJob ?? intended };
    return outcome();
  };
  const { mock } = context;
  const units = SystemdUnits.prototype;
  mock.method(units, "state", async () => state);
  mock.method(units, "settle", outcome);
  mock.method(units, "start", job("active"));
  mock.method(units, "reload", situation.reloadError ? () => Promise.reject(situation.reloadError) : job("active"));
  mock.method(units, "stop", job("inactive"));
  const service = { mainPid: process.pid, result: "success", leavesProcesses: false };
  mock.method(units, "service", async () => service);
  mock.method(units, "stateAndService", async () => ({ state, service }));
  mock.method(units, "processes", async () => survivors);
  mock.method(units, "isAfterDaemon", async () => false);
  const reloads = mock.method(units, "reloadIfNeeded", async () => undefined).mock;
  const executor = new SystemdExecutor();
  const agent = { class: "systemd", type: "web" } as const;
  // Only the wait for surviving processes uses the timeout.
  const run = (operation: string) =>
    executor.run({ resource: "web", agent, operation, interval: 0, timeoutMs: 1, params });
  return { run, directory, reloads };
}

const ACTIVE = { active: "active" };
const MISSING = { load: "not-found" };
const ENABLED = { fileState: "enabled" };
const PROPOSED = { CRM_meta_proposed: "true" };

/** The first word of the title is the operation. */
const CASES: readonly (readonly [title: string, Situation, expected: number | "timed-out" | "not-run"])[] = [
  ["monitor of an active unit", { state: ACTIVE }, OcfRc.ok],
  ["monitor during a reload", { state: { active: "reloading" } }, OcfRc.ok],
  ["monitor of a failed unit", { state: { active: "failed" } }, OcfRc.notRunning],
  ["monitor of a missing unit", { state: MISSING }, "not-run"],
  ["start that fails", { afterJob: "failed" }, OcfRc.error],
  ["start that leaves nothing running", { afterJob: "inactive" }, OcfRc.error],
  ["start that does not finish", { isUnfinished: true }, "timed-out"],
  ["stop of a missing unit", { state: MISSING }, OcfRc.ok],
  ["stop that leaves the unit active", { state: ACTIVE, afterJob: "active" }, OcfRc.error],
  ["stop that has to kill", { state: ACTIVE, afterJob: "failed" }, OcfRc.ok],
  ["stop that a process survives", { state: ACTIVE, afterJob: "failed", survivors: [7] }, "timed-out"],
  ["reload that succeeds", { state: ACTIVE }, OcfRc.ok],
  ["reload that fails", { state: ACTIVE, jobResult: "failed" }, OcfRc.error],
  ["reload of an inactive unit", {}, OcfRc.notRunning],
  ["ready on the active node", { state: ACTIVE }, OcfRc.ok],
  ["ready on a standby that runs the unit", { state: ACTIVE, params: { CRM_meta_standby: "true" } }, OcfRc.degraded],
  ["ready for a masked unit", { state: { load: "masked" } }, OcfRc.notInstalled],
  ["ready for an enabled unit", { state: ENABLED }, OcfRc.degraded],
  ["ready for a proposed unit that is enabled", { state: ENABLED, params: PROPOSED }, OcfRc.error],
  ["ready for a proposed unit that runs", { state: ACTIVE, params: PROPOSED }, OcfRc.error],
];

for (const [title, situation, expected] of CASES) {
  test(title, async (context) => {
    const { result } = await unitIn(context, situation).run(title.split(" ")[0] ?? "");
    assert.equal(result.kind === "exited" ? result.rc : result.kind, expected);
  });
}

test("from the start to the stop, the cluster watches the unit and systemd does not restart it", async (context) => {
  const { run, directory, reloads } = unitIn(context, {});
  const dropIn = (name: string) => readFileSync(join(directory, "web.service.d", name), "utf8");
  assert.deepEqual((await run("start")).pids, [process.pid]);
  assert.match(dropIn("~quorate-restart.conf"), /^Restart=no$/m);
  assert.match(dropIn("50-quorate-shutdown.conf"), /^Before=quorate-resources.target$/m);
  assert.equal(reloads.callCount(), 1);
  await run("stop");
  assert.deepEqual(readdirSync(directory), []);
  assert.equal(reloads.callCount(), 2);
});

test("a unit that does not support a reload gets advice", async (context) => {
  const reloadError = new BusFailure("refused", "not applicable", "org.freedesktop.systemd1.JobTypeNotApplicable");
  const { result } = await unitIn(context, { state: ACTIVE, reloadError }).run("reload");
  assert.match(JSON.stringify(result), /web.service: the unit has no ExecReload=; add one.*without --resource/);
});
