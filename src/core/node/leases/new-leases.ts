/** Refuses to lease an address that a lost node may hold without a lease. */

import type { Configuration } from "../../cib/configuration.js";
import { tryView } from "../../scheduler/checked-view.js";
import type { ScheduleInput } from "../../scheduler/input.js";
import { needsFencing } from "../../scheduler/resolve/settings.js";

/** A lost node does not learn of the change, so its address would never expire. Returns the error, or undefined. */
export function newLeaseError(input: ScheduleInput, configuration: Configuration): string | undefined {
  if (!Object.values(input.status.nodes).some(({ state }) => state === "lost" || state === "left")) return undefined;
  const leased = tryView({ ...input, configuration })?.settings.primitives.filter(
    ({ requires }) => requires === "lease",
  );
  const before = leased?.length ? tryView(input)?.observation : undefined;
  for (const { resource, active } of before?.instances ?? []) {
    if (resource.orphan || !needsFencing(resource) || !leased?.some(({ id }) => id === resource.id)) continue;
    const holder = active.map(({ node }) => before?.nodes[node]).find((node) => node?.presence !== "online")?.name;
    if (holder === undefined) continue;
    return (
      `cannot set requires=lease on ${resource.id}: ${holder} is offline and may hold it without a lease; ` +
      `wait until it is fenced or rejoins, or confirm that it is off with \`crm node clearstate ${holder}\``
    );
  }
  return undefined;
}
