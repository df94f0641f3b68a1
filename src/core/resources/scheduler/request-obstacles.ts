/** The reasons for which the DC refuses to fence or restart. The screens ask the same before they offer a command. */

import type { NodeName, ResourceId } from "../../model/names.js";
import type { Refusal } from "../../model/refusal.js";
import { shellQuote } from "../../model/shell.js";
import { tryView } from "./checked-view.js";
import { compile } from "./compile/compile.js";
import { belongsTo } from "./compile/policy.js";
import type { ClusterView } from "./current.js";
import type { ScheduleInput } from "./input.js";
import { describeGap, nodeFencing } from "./protection.js";
import { CLUSTER_MAINTENANCE, describeSuspension } from "./suspension.js";

/**
 * Returns why the node cannot be fenced, or undefined if it can. A request that cannot succeed would keep its node
 * unclean for ever, and one that the scheduler may not carry out (`canFence`) would be dropped.
 */
export function findFencingObstacle(
  input: ScheduleInput,
  node: NodeName,
  members: readonly NodeName[],
): Refusal | undefined {
  const view = tryView(input);
  const fencing = view && nodeFencing(view, node);
  if (fencing?.kind === "nothing" && fencing.cause !== "startup-fencing-disabled")
    return {
      code: "failed",
      message: `${describeGap(fencing.cause)}; if the node is off, run \`crm node clearstate ${shellQuote(node)}\``,
    };
  if (Object.keys(input.nodeIds).length === 1)
    return { code: "failed", message: "it is the only node, and a node never fences itself" };
  if (!view) return undefined;
  const { options } = view.settings;
  if (options["maintenance-mode"]) return { code: "unsafe", message: CLUSTER_MAINTENANCE };
  if (view.input.quorate || options["no-quorum-policy"] === "ignore") return undefined;
  return members.includes(node) && members.length > 1
    ? undefined
    : { code: "no-quorum", message: "this partition has no quorum; see `crm status`" };
}

/** Returns a refusal if the scheduler would skip an instance, or could not start it again. */
export function findRestartObstacle(view: ClusterView, id: ResourceId): Refusal | undefined {
  const suspension = describeSuspension(view, id);
  if (suspension) return { code: "unsafe", message: `cannot restart ${id}: ${suspension}` };
  if (view.input.quorate) return undefined;
  const { instances } = compile(view.input, view.settings, view.observation);
  return view.observation.instances.some(
    (each) => belongsTo(each, id) && instances[each.index]?.startBlocked?.kind === "no-quorum",
  )
    ? { code: "no-quorum", message: `cannot restart ${id}: this partition has no quorum; see \`crm status\`` }
    : undefined;
}
