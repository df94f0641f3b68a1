/** What status and health say about `two-node-mode=availability`. */
import { claimAttribute, gatewayAttribute, isAvailabilityMode } from "../core/cib/two-node.js";
import type { StatusModel } from "./model.js";

const CAVEAT =
  "two-node-mode=availability: both nodes may hold an address during a network split; " +
  "to rule that out, add a witness: crm cluster init qdevice --qnetd-hostname HOST";

export function usesAvailabilityMode({ state }: StatusModel): boolean {
  return isAvailabilityMode(state.revision.configuration, state.layout);
}

/** Empty unless the mode is in effect. */
export function twoNodeWarnings(model: StatusModel): string[] {
  if (!usesAvailabilityMode(model)) return [];
  const members = Object.entries(model.state.status.nodes).filter(([, { state }]) => state === "member");
  const findings = members.flatMap(([node, { attributes }]) =>
    model.view.settings.primitives.flatMap(({ id }) => [
      ...(attributes[gatewayAttribute(id)] === "unreachable" ? [`${node} cannot ping the gateway of ${id}`] : []),
      ...(attributes[claimAttribute(id)] === "in-use" ? [`${node} sees another host answer for ${id}`] : []),
    ]),
  );
  return [...findings, CAVEAT];
}
