/** The last step of a change with `--wait`: has the cluster carried it out, and are the clients served? */

import type { Change } from "../../../core/change/change.js";
import { type Consequence, subjectsOf } from "../../../core/change/consequence.js";
import type { JudgedService } from "../../../core/change/verdict.js";
import { changesDefinitions, planResult } from "../../../core/change/watch.js";
import { isStateless } from "../../../core/cib/agent-traits.js";
import { inputWithSecrets } from "../../../core/client/scheduler-input.js";
import { at, groupBy } from "../../../core/model/collections.js";
import { unlessThrown } from "../../../core/model/invariant.js";
import { type NodeName, primitiveId } from "../../../core/model/names.js";
import { INFINITY } from "../../../core/model/score.js";
import { shellQuote } from "../../../core/model/shell.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { tryView } from "../../../core/scheduler/checked-view.js";
import { belongsTo } from "../../../core/scheduler/compile/policy.js";
import { isAttributeSet } from "../../../core/scheduler/observe/nodes.js";
import type { Observation, ObservedInstance } from "../../../core/scheduler/observe/observation.js";
import { commandFailed } from "../../common/command-error.js";
import { describeActivity } from "../activity.js";
import type { Session } from "../session.js";
import { waitUntilQuiet } from "./wait.js";
import { requireServed } from "./watch.js";

const PREFIX = "the change was made, but";
const ARRIVALS: readonly Consequence["kind"][] = ["start", "restart", "move", "reload", "promote"];

/** The state of one primitive. `active` includes the nodes where it has failed, and `running` does not. */
interface Outcome {
  readonly instance: ObservedInstance;
  readonly active: readonly NodeName[];
  readonly running: readonly NodeName[];
  readonly promoted: readonly NodeName[];
}

/**
 * Waits until the cluster is idle. Throws CommandError (exit code 1) if a resource is not as the command asked, has not
 * started as predicted, or belongs to a service that does not serve its clients.
 */
export async function requireResult(session: Session): Promise<void> {
  const after = await waitUntilQuiet(session, describeActivity);
  requireCarriedOut(session, after);
  const { before, impact, options } = session;
  if (!before) return;
  const ids = subjectsOf(impact, ...ARRIVALS, "stop-instances", "unsound");
  const watch = unlessThrown(() => planResult(before, after, { ids, impact }, Date.now()));
  if (!watch) return session.warn("cannot tell whether clients are served: check `crm status`");
  if (watch.services.length === 0) return;

  const isRedefinition = changesDefinitions(before.revision.configuration, after.revision.configuration);
  // Automation may define a service before it installs the servers.
  const placed = isRedefinition ? [] : subjectsOf(impact, "start", "move", "promote");
  // Any other command may be meant to degrade a backend, as a drain is, and does not claim to end an older outage.
  const mustServe = ({ previous, parts, state }: JudgedService) =>
    placed.includes(at(parts, 0).id) || (state !== "degraded" && previous !== undefined && previous.state !== "down");
  // Without these options, the watch of the change has waited for late failures.
  const holdMs = isRedefinition && (options.force || options.noUndo) ? watch.holdMs : 0;
  await requireServed(session, { ...watch, holdMs }, PREFIX, { mustServe });
}

function requireCarriedOut(session: Session, state: ClusterState): void {
  const view = tryView(inputWithSecrets(state, Date.now()));
  const problems = [...(view ? outcomes(view.observation) : [])].flatMap(([id, outcome]) => {
    const predicted = session.impact.filter((each) => "resource" in each && each.resource === id);
    const problem = [
      ...session.changes.map((change) => unmetRequest(change, outcome)),
      ...predicted.map((consequence) => unmetPrediction(consequence, outcome)),
    ].find(Boolean);
    return problem ? `${PREFIX} ${id} ${problem}; for the reason, run: crm why ${shellQuote(id)}` : [];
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
  if (!ARRIVALS.includes(consequence.kind)) return undefined;
  if (running.length === 0) return "is not running";
  if (consequence.kind === "start") {
    const missing = consequence.nodes.filter((node) => !running.includes(node));
    const isComplete = missing.length === 0 || running.length >= (clone?.cloneMax ?? 1);
    return isComplete ? undefined : `is not running on ${missing.join(", ")}`;
  }
  return clone?.promotable && consequence.kind !== "reload" && promoted.length === 0 ? "is not promoted" : undefined;
}
