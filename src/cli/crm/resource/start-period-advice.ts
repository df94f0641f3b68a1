/** The advice of `crm why` for a resource that may merely be slow to start. */
import { MAX_DEFAULT_START_PERIOD_MS } from "../../../core/cib/health/check-settings.js";
import { findCheck } from "../../../core/cib/health/checks.js";
import { setupOf } from "../../../core/cib/setups/setups.js";
import { formatDuration } from "../../../core/model/duration.js";
import { primitiveId, type ResourceId } from "../../../core/model/names.js";
import { shellQuote } from "../../../core/model/shell.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { definitionOf } from "../../operations/object-names.js";

/** Returns how to lengthen the start period. Undefined unless the primitive has failed because that period ended. */
export function adviseOnStartPeriod(state: ClusterState, resource: ResourceId): string | undefined {
  const periods = Object.values(state.status.nodes)
    .flatMap(({ operations }) => Object.values(operations))
    .filter((record) => primitiveId(record.resource) === resource)
    .flatMap(({ expiredStartPeriodMs }) => expiredStartPeriodMs ?? []);
  const check = findCheck(state.revision.configuration, resource);
  if (periods.length === 0 || !check) return undefined;
  const expiredMs = Math.max(...periods);
  const longer = formatDuration(2 * Math.max(expiredMs, MAX_DEFAULT_START_PERIOD_MS));
  const growth = check.params.start_period
    ? ""
    : ` The default doubles at each attempt, up to ${formatDuration(MAX_DEFAULT_START_PERIOD_MS)}.`;
  const definition = definitionOf(state, resource);
  const inFile =
    definition && setupOf(definition)
      ? `\`check: "TARGET start_period=${longer}"\` in the set-up`
      : `\`check-start-period: ${longer}\` under the resource's \`meta\``;
  return (
    `The check of ${resource} did not pass within its start period of ${formatDuration(expiredMs)}.${growth} ` +
    `If it needs longer, run \`crm resource meta ${shellQuote(resource)} set check-start-period ${shellQuote(longer)}\`. ` +
    `In a configuration file, write ${inFile}.`
  );
}
