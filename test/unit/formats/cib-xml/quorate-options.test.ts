/** An option that is missing from quorate-options.ts would take effect after an import without being shown. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as registry from "../../../../src/core/cib/options/registry.js";
import { findQuorateOption } from "../../../../src/formats/cib-xml/quorate-options.js";

/** Add a name only if Pacemaker gives it the same meaning. */
const PACEMAKER_OPTIONS = `
  stonith-enabled stonith-action stonith-timeout stonith-max-attempts stonith-watchdog-timeout no-quorum-policy
  symmetric-cluster maintenance-mode cluster-recheck-interval start-failure-is-fatal startup-fencing
  enable-startup-probes stop-all-resources stop-orphan-resources stop-orphan-actions remove-after-stop cluster-delay
  node-pending-timeout concurrent-fencing priority-fencing-delay fence-reaction batch-limit node-action-limit
  migration-limit cluster-name dc-deadtime shutdown-lock shutdown-lock-limit enable-acl placement-strategy
  node-health-strategy node-health-base node-health-green node-health-yellow node-health-red

  target-role is-managed maintenance resource-stickiness priority critical migration-threshold failure-timeout
  multiple-active requires allow-migrate allow-unhealthy-nodes provides remote-node container restart-type
  ordered collocated clone-max clone-node-max clone-min promotable promoted-max promoted-node-max notify interleave
  globally-unique

  timeout on-fail enabled role start-delay record-pending can_fail role_after_failure interval-origin description
  OCF_CHECK_LEVEL timestamp-format standby`.split(/\s+/);

test("every option is either Pacemaker's, or reported by an import", () => {
  const entries = Object.values<unknown>(registry).filter(Array.isArray).flat();
  const names: string[] = entries.flatMap((entry) => entry.name ?? []);
  assert.ok(names.includes("check"));
  const isPacemakers = (name: string) => PACEMAKER_OPTIONS.includes(name) || name.startsWith("pcmk_");
  const isReported = (name: string) => findQuorateOption(name, "", "alert") !== undefined;
  assert.deepEqual(
    names.filter((name) => isPacemakers(name) === isReported(name)),
    [],
  );
});
