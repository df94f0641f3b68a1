/**
 * Shows the last known state of a node, so that the administrator can review it before confirming that the node is off.
 */
import type { NodeName } from "../../../core/model/names.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { DEFAULT_DISPLAY, withFencingLevel } from "../../../status/display-options.js";
import { buildStatusModel } from "../../../status/model.js";
import { fencingLines } from "../../../status/text/fencing-lines.js";
import { plainText } from "../../../status/text/lines.js";
import { nodeLines } from "../../../status/text/node-lines.js";
import { nodeResourceLines } from "../../../status/text/resource-lines.js";

/**
 * Returns lines with a node's state, the resources that may still be active there, and its fencing history. `now` is in
 * milliseconds since the epoch.
 */
export function formatLastKnownState(node: NodeName, state: ClusterState, now: number): string[] {
  const model = buildStatusModel(state, now);
  const options = { ...withFencingLevel(DEFAULT_DISPLAY, 3), onlyNode: node };
  const activeResourceLines = nodeResourceLines(node, model, options);
  return [
    ...nodeLines(model, options),
    ...(activeResourceLines.length > 0
      ? [[{ text: "Resources that may still be active there:" }], ...activeResourceLines]
      : []),
    ...fencingLines(model, options),
  ].map(plainText);
}
