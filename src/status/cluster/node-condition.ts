/** Classifies a node for display. */
import type { NodeView } from "../../core/scheduler/current.js";

/** Returns `online` or `offline`, or undefined if there is more to say about the node, such as standby. */
export function plainPresence(node: NodeView): "online" | "offline" | undefined {
  if (node.unclean !== undefined || node.pending || node.standby || node.maintenance) return undefined;
  if (!node.online) return "offline";
  return node.standbyOnFail ? undefined : "online";
}

export function nodeTone(node: NodeView): "good" | "warning" | "bad" {
  if (plainPresence(node) === "online") return "good";
  return node.unclean === undefined && (node.online || node.pending) ? "warning" : "bad";
}
