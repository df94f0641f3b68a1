/** The last step of a change with `--wait`: compares the idle cluster with what the change asked for. */

import type { Change } from "../../../core/change/change.js";
import type { Consequence } from "../../../core/change/consequence.js";
import { isStateless } from "../../../core/cib/agent-traits.js";
import { inputWithSecrets } from "../../../core/client/scheduler-input.js";
import { at, groupBy } from "../../../core/model/collections.js";
import { type NodeName, primitiveId } from "../../../core/model/names.js";
import { INFINITY } from "../../../core/model/score.js";
import { tryView } from "../../../core/scheduler/checked-view.js";
import { belongsTo } from "../../../core/scheduler/compile/policy.js";
import { isAttributeSet } from "../../../core/scheduler/observe/nodes.js";
import type { Observation, ObservedInstance } from "../../../core/scheduler/observe/observation.js";
import { commandFailed } from "../../common/command-error.js";
import type { Session } from "../session.js";

/** The state of one primitive. `active` includes the nodes where it has failed, and `running` does not. */
interface Outcome {
  readonly instance: ObservedInstance;
  readonly active: readonly NodeName[];
  readonly running: readonly NodeName[];
  readonly promoted: readonly NodeName[];
}

/** Throws CommandError (exit code 1) if a resource is not as the command asked, or has not started as predicted. */
export async function requireResult(session: Session): Promise<void> {
  const view = tryView(inputWithSecrets(await session.liveState(), Date.now()));
  const problems = [...(view ? outcomes(view.observation) : [])].flatMap(([id, outcome]) => {
    const predicted = session.impact.filter((each) => "resource" in each && each.resource === id);
    const problem = [
      ...session.changes.map((change) => unmetRequest(change, outcome)),
      ...predicted.map((consequence) => unmetPrediction(consequence, outcome)),
    ].find(Boolean);
    return problem ? `the change was made, but ${id} ${problem}; for the reason, run: crm why ${id}` : [];
  });
  if (problems.length > 0) throw commandFailed(problems.join("\n"));
}

function outcomes({ instances, nodes }: Observation): (readonly [string, Outcome])[] {
  return [...groupBy(instances, ({ resource }) => primitiveId(resource.id))].map(([id, all]) => {
    const active = all.flatMap((each) => each.active).map((each) => ({ ...each, name: at(nodes, each.node).name }));
    const running = active.filter(({ failure }) => !failure);
    const names = (some: typeof active) => some.map(({ name }) => name);
    const promoted = names(running.filter(({ role }) => role === "Promoted"));
    return [id, { instance: at(all, 0), active: names(active), running: names(running), promoted }];
  });
}

/** Completes "RESOURCE ...". Undefined if the resource is as requested, or the change asks nothing of it. */
function unmetRequest(change: Change, { instance, active, running, promoted }: Outcome): string | undefined {
  const request = change.kind === "edit" ? change.edit : change;
  const { targetRole, group, agent } = instance.resource;
  const leaves = (node = "", nodes = active) => (nodes.includes(node) ? `is still active on ${node}` : undefined);
  const arrives = (node: NodeName, nodes = running) =>
    nodes.includes(node) || targetRole === "Stopped" ? undefined : `is not running on ${node}`;
  switch (request.kind) {
    case "move":
      if (!belongsTo(instance, request.resource)) return undefined;
      return request.to === undefined ? leaves(request.from) : arrives(request.to);
    case "add-location":
      if (!belongsTo(instance, request.resource) || Math.abs(request.score) < INFINITY) return undefined;
      return (request.score > 0 ? arrives : leaves)(request.node, request.role === "Promoted" ? promoted : undefined);
    case "node-attribute":
    case "set-status-attributes":
      // A health check stays until the node's drains have ended.
      return isAttributeSet(request.set.standby) && !isStateless(agent) ? leaves(request.node) : undefined;
    case "resource-meta": {
      const role = belongsTo(instance, request.resource) ? request.set["target-role"]?.toLowerCase() : undefined;
      if (role === undefined) return undefined;
      if (role === "stopped") return leaves(active[0]);
      // A member that was stopped by name stays stopped when its group is started, and so do the later members.
      if (group?.id === request.resource && group.members.some((each) => each.targetRole === "Stopped"))
        return undefined;
      if (running.length === 0) return "is not running";
      if (role === "promoted" && promoted.length === 0) return "is not promoted";
      return role === "unpromoted" && promoted.length > 0 ? `is still promoted on ${promoted[0]}` : undefined;
    }
    default:
      return undefined;
  }
}

/**
 * Returns how a resource falls short of the prediction, or undefined if it does not. It may run on another node than
 * the predicted one.
 */
function unmetPrediction(consequence: Consequence, { instance, active, running, promoted }: Outcome) {
  const { orphan, clone } = instance.resource;
  if (orphan) return consequence.kind === "stop" ? `is still active on ${active.join(", ")}` : undefined;
  if (!["start", "restart", "move", "reload", "promote"].includes(consequence.kind)) return undefined;
  if (running.length === 0) return "is not running";
  if (consequence.kind === "start") {
    const missing = consequence.nodes.filter((node) => !running.includes(node));
    const isComplete = missing.length === 0 || running.length >= (clone?.cloneMax ?? 1);
    return isComplete ? undefined : `is not running on ${missing.join(", ")}`;
  }
  return clone?.promotable && consequence.kind !== "reload" && promoted.length === 0 ? "is not promoted" : undefined;
}
