/** Predicts what the loss of each node would do, by running the scheduler on the state that would follow. */

import { preventsStart, readinessProblem } from "../../core/cib/readiness.js";
import { extractSchedulerInput } from "../../core/client/scheduler-input.js";
import { hasQuorumAfter } from "../../core/impact/node-events.js";
import type { NodeName, ResourceId } from "../../core/model/names.js";
import { StatusEditor } from "../../core/planner/status-editor.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { runScheduler } from "../../core/scheduler/pipeline.js";
import { allowsFailover, protectionOf } from "../../core/scheduler/protection.js";
import type { PrimitiveSettings } from "../../core/scheduler/resolve/settings.js";
import { failureBans } from "../history.js";
import type { StatusModel } from "../model.js";
import { takeoverProblems } from "../readiness.js";

/** The nodes that would run a resource, or the reason why none would. */
type Takeover = { readonly nodes: readonly NodeName[] } | { readonly reason: string };

/** By lost node, the outcome for each primitive that is active on it. Fence devices are left out. */
export type NodeLosses = ReadonlyMap<NodeName, ReadonlyMap<ResourceId, Takeover>>;

/** Date rules and failure timeouts change the result although the state is the same. */
const MAX_AGE_MS = 60_000;
const cache = new WeakMap<ClusterState, { readonly time: number; readonly losses: NodeLosses }>();

export function simulateNodeLosses(model: StatusModel): NodeLosses {
  const cached = cache.get(model.state);
  if (cached && Math.abs(model.now - cached.time) < MAX_AGE_MS) return cached.losses;
  const online = model.view.nodes.filter((node) => node.online);
  const losses = new Map(online.map(({ name }) => [name, simulateLoss(name, model)]));
  cache.set(model.state, { time: model.now, losses });
  return losses;
}

function simulateLoss(lost: NodeName, model: StatusModel): Map<ResourceId, Takeover> {
  const { settings, observation } = model.view;
  const lostIndex = settings.nodesByName.get(lost)?.index;
  const affected = settings.primitives.filter(
    ({ id, isFenceDevice }) =>
      !isFenceDevice && observation.instancesOf.get(id)?.some(({ active }) => active.some((a) => a.node === lostIndex)),
  );
  if (affected.length === 0) return new Map();
  const quorate = hasQuorumAfter(model.state, { fail: [lost] });
  const isAlone = model.view.nodes.every(({ name, online }) => name === lost || !online);
  const placement = placeWithout(lost, quorate, model);
  const explain = obstacleFinder(lost, model);
  const takeover = (primitive: PrimitiveSettings): Takeover => {
    if (!placement) return { reason: "the scheduler fails" };
    const placed = placement(primitive.id);
    const nodes = placed.filter((node) => !unreadyReason(node, primitive.id, model));
    if (nodes.length === 0) return { reason: quorate || isAlone ? explain(primitive) : "quorum would be lost" };
    if (!primitive.clone && !allowsFailover(protectionOf(model.view, primitive, lost)))
      return { reason: `${lost} cannot be fenced` };
    return { nodes };
  };
  return new Map(affected.map((primitive) => [primitive.id, takeover(primitive)]));
}

/** Returns a function that lists the nodes of a primitive after the loss, or undefined if the scheduler throws. */
function placeWithout(lost: NodeName, quorate: boolean, { state, now }: StatusModel) {
  const editor = new StatusEditor(extractSchedulerInput(state, now));
  editor.setState(lost, "lost");
  const input = editor.result();
  try {
    const { observation, solution } = runScheduler({ ...input, quorate, ...(input.leases && { leases: "over" }) });
    return (id: ResourceId): NodeName[] =>
      (observation.instancesOf.get(id) ?? []).flatMap(({ index }) => {
        const target = observation.nodes[solution.placement[index]?.node ?? -1];
        return target?.presence === "online" ? [target.name] : [];
      });
  } catch {
    return undefined;
  }
}

/** The scheduler uses an unready node as a last resort, but the start is expected to fail. */
function unreadyReason(node: NodeName, id: ResourceId, { view }: StatusModel): string | undefined {
  const problem = readinessProblem(view.settings.nodesByName.get(node)?.conditions, id);
  return preventsStart(problem) ? problem.reason : undefined;
}

/** Returns a function that names the likeliest reason why no other node would run a primitive. */
function obstacleFinder(lost: NodeName, model: StatusModel): (primitive: PrimitiveSettings) => string {
  const { observation } = model.view;
  const others = observation.nodes.filter(({ name, available }) => name !== lost && available).map(({ name }) => name);
  const problems = takeoverProblems(model.view).filter((each) => others.includes(each.node) && preventsStart(each));
  const bans = failureBans(model).filter(({ node }) => others.includes(node));
  return (primitive) => {
    if (!primitive.managed) return "it is not managed";
    if (others.length === 0) return "no other node is available";
    if (!allowsFailover(protectionOf(model.view, primitive, lost))) return `${lost} cannot be fenced`;
    const related = (primitive.group?.members ?? [primitive]).map(({ id }) => id);
    const problem = problems.find(({ resource }) => related.includes(resource));
    if (problem) return `${problem.node} is not ready: ${problem.reason}`;
    const ban = bans.find(({ resource }) => related.includes(resource));
    return ban ? `${ban.resource} has failed on ${ban.node}` : "constraints allow no other node";
  };
}
