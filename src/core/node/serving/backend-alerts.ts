/** Raises an alert when a proxy on this node loses or regains a backend. No operation fails then, so nothing else would. */

import { reportedBackends } from "../../cib/health/backend-states.js";
import { nodeFaults } from "../../cib/health/node-faults.js";
import type { NodeStatus } from "../../cib/status.js";
import { textOf } from "../../health/forecast/fault-texts.js";
import { deepEqual } from "../../model/deep-equal.js";
import { getOwn } from "../../model/records.js";
import { newestRevision } from "../context/queries.js";
import { sendAlerts } from "../journal/alerts.js";
import type { StepContext } from "./state.js";
import { setServingState } from "./writer.js";

const MAX_NAMED = 10;

/**
 * Sends an alert for each local proxy whose backend failures have changed. A proxy that has stopped reports no
 * backends, and so raises no alert.
 */
export function alertOnBackends(context: StepContext, status: NodeStatus): void {
  const { state, self: node } = context;
  const { configuration } = newestRevision(state);
  if (!configuration.alerts?.length) return;
  for (const resource of new Set(reportedBackends(configuration, status.attributes).map((each) => each.resource))) {
    const failures = nodeFaults(configuration, status)
      .filter((fault) => fault.resource === resource && fault.effect !== "warning")
      .map((fault) => ({ ...fault, node }))
      .flatMap((fault) => ("backend" in fault ? textOf(fault).statement(fault.backend, "", fault) : []))
      .slice(0, MAX_NAMED);
    if (deepEqual(failures, getOwn(state.serving.alertedBackends, resource) ?? [])) continue;
    setServingState(context, { alertedBackends: { ...state.serving.alertedBackends, [resource]: failures } });
    sendAlerts(context, { kind: "backends", node, resource, failures });
  }
}
