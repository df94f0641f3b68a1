/** Ends the drains of a service that has failed. See docs/internals/handover.md. */

import { FAILED_FLAG, reportAttribute } from "../../addresses/handover/reports.js";
import { HELD_CONNECTIONS_ATTRIBUTE } from "../../addresses/handover/settings.js";
import type { Drain } from "../../resources/scheduler/diff/service-faults.js";
import { changeStatus } from "../replication/broadcast.js";
import type { StepContext } from "./state.js";

/**
 * Sets the flag that ends each of these drains, whose service has failed. The drain process replaces the flag with its
 * next report. That runs the scheduler, so a lost flag is set again.
 */
export function endFailedDrains(context: StepContext, drains: readonly Drain[]): void {
  for (const { resource, node } of drains) {
    const attributes = context.state.status.nodes[node]?.attributes ?? {};
    const name = reportAttribute(resource);
    const flags = attributes[name]?.split(",") ?? [];
    if (flags.includes(FAILED_FLAG) || attributes[HELD_CONNECTIONS_ATTRIBUTE + resource] === undefined) continue;
    const message = `ending the drain of ${resource} on ${node}, because the service has failed`;
    context.trace("warn", "transition.drain-ended", { resource, node }, message);
    const set = { [name]: [...flags, FAILED_FLAG].join(",") };
    changeStatus(context, [{ kind: "attributes", node, set, remove: [] }], { kind: "nothing" });
  }
}
