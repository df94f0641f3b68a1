/**
 * In a standby or a requested stop of its node, a proxy keeps listening while its stop waits for a drain. A start then ends that stop, and keeps the
 * proxy. See "Resuming a proxy" in docs/internals/handover.md.
 */
import type { Values } from "../../cib/configuration.js";
import type { ResourceId } from "../../model/names.js";

/** The parameter with which a node allows the agent to make its stop resumable. */
export const MAY_RESUME = "CRM_meta_may_resume";

/** Returns the name of the node attribute that exists while the stop of a proxy's primitive is resumable. */
export const resumableStopAttribute = (proxy: ResourceId): string => `resumable-stop.${proxy}`;

export function hasResumableStop(attributes: Values, proxy: ResourceId): boolean {
  return attributes[resumableStopAttribute(proxy)] !== undefined;
}
