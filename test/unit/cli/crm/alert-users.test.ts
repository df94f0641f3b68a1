/** An alert keeps its user through imports and later loads, and gains none. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type ReadOptions, readConfiguration } from "../../../../src/cli/crm/configure/reader.js";
import { updateRecord } from "../../../../src/core/cib/applied-file/record.js";
import { EMPTY_CONFIGURATION } from "../../../../src/core/cib/configuration.js";
import type { ClusterState } from "../../../../src/core/protocol/client-api.js";
import { exportForPacemaker } from "../../../../src/formats/cib-xml/pacemaker-export.js";
import { clusterState } from "../../status/cluster-states.js";

const ALERT = "alert page /srv/page";
const EMPTY = clusterState({ configuration: EMPTY_CONFIGURATION });
const IMPORT = { importPolicy: "refuse" } as const;

async function load(before: ClusterState, text: string, options: Partial<ReadOptions> = {}) {
  const { configuration, declared, warnings } = await readConfiguration(text, before, {
    file: "/alerts.crm",
    method: "replace",
    checkAgents: false,
    ...options,
  });
  const state = {
    ...before,
    revision: { ...before.revision, configuration, applied: updateRecord("/alerts.crm", undefined, declared, 0) },
  };
  return { state, warnings, users: configuration.alerts?.map(({ meta }) => meta.user) };
}

test("an import keeps Pacemaker's user, and so do later loads", async () => {
  const { state, warnings } = await load(EMPTY, ALERT, IMPORT);
  assert.match(warnings.join(), /page keeps running as hacluster/);
  for (const method of ["update", "replace", "push", "apply"] as const)
    assert.deepEqual((await load(state, `${ALERT}\nalert new /srv/new`, { method })).users, ["hacluster", undefined]);
  const exported = exportForPacemaker(state.revision.configuration, {});
  assert.doesNotMatch(exported.text + exported.warnings, /user/);
});

test("the file that has declared a user can remove it", async () => {
  const { state } = await load(EMPTY, `${ALERT} meta user=root`);
  assert.deepEqual((await load(state, ALERT, { method: "apply" })).users, [undefined]);
});

test("a file from Pacemaker gives no rights to the cluster's own alerts", async () => {
  const { state } = await load(EMPTY, ALERT);
  const { users } = await load(state, "property dc-version=2.1\nalert old /srv/old", { method: "update" });
  assert.deepEqual(users, [undefined, "hacluster"]);
});

test("a user that Pacemaker has ignored is refused", async () => {
  await assert.rejects(load(EMPTY, `${ALERT} meta user=root`, IMPORT), /Pacemaker ignores user=root/);
  await assert.rejects(load(EMPTY, `${ALERT} to { me meta user=root }`, IMPORT), /recipient cannot have a user/);
});
