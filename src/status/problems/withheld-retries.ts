/** Explains the bans that are not retried because of core/cib/promotion-guard.ts. */
import { guardedClones } from "../../core/cib/promotion-guard.js";
import { primitiveId, type ResourceId } from "../../core/model/names.js";
import { shellQuote } from "../../core/model/shell.js";
import type { StatusModel } from "../model.js";
import { failureBans } from "../resources/history.js";

/**
 * Returns why a banned primitive is not retried, with the commands that end the ban. Undefined unless retries are enabled
 * and a clone that needs the primitive has no promoted instance.
 */
export function describeWithheldRetry(model: StatusModel, resource: ResourceId): string | undefined {
  const { settings, observation } = model.view;
  if (settings.options["failure-retry-max-delay"] === 0) return undefined;
  const hasPrimary = (id: ResourceId) =>
    observation.instances
      .filter((instance) => instance.resource.clone?.id === id)
      .some(({ active }) => active.some(({ role }) => role === "Promoted"));
  const clone = guardedClones(model.state.revision.configuration, resource).find((id) => !hasPrimary(id));
  if (!clone) return undefined;
  const [ban, ...others] = failureBans(model).filter((each) => primitiveId(each.resource) === resource);
  if (!ban || ban.isConflict) return undefined;
  const [condition, node] = others.length > 0 ? ["For the node that", "NODE"] : [`If ${ban.node}`, ban.node];
  return (
    `${resource} is not retried, because that could promote an instance of ${clone} that has missed writes. ` +
    `${condition} has the newest data, run \`crm resource cleanup ${shellQuote(resource)} ${shellQuote(node)}\` after the repair. ` +
    `To accept that risk from now on, run \`crm resource meta ${shellQuote(clone)} set failure-retry-promote true\``
  );
}
