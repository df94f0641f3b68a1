/** Checks that the graph can be executed, and that each instance follows the OCF life cycle. */
import {
  isRestoration,
  missingOrdering,
  nodeName,
  type Replay,
  type RoleChange,
  type Timeline,
  unsafeAction,
  type Violation,
} from "./replay.js";

export function* checkGraph({ precedence, undeliverable }: Replay): Iterable<Violation> {
  for (const action of precedence.unrunnable)
    yield unsafeAction(action, "can never run because of a cycle or an invalid action id");
  for (const action of undeliverable)
    yield unsafeAction(action, "is for an unknown resource or a node that is not online");
}

export function* checkLifeCycles(replay: Replay): Iterable<Violation> {
  for (const timeline of replay.changing) {
    for (const [position, change] of timeline.changes.entries()) {
      const previous = timeline.changes.slice(0, position).findLast(({ node }) => node === change.node);
      const prerequisites = [
        ...(previous ? [previous.action] : []),
        ...(change.effect === "start" ? timeline.probes : []),
      ];
      const first = replay.precedence.firstNotPreceding(prerequisites, change.action);
      if (first) yield missingOrdering(first, change.action);
      const problem = lifeCycleProblem(replay, timeline, change, previous);
      if (problem) yield unsafeAction(change.action, problem);
    }
  }
}

function lifeCycleProblem(
  replay: Replay,
  timeline: Timeline,
  { node, effect }: RoleChange,
  previous: RoleChange | undefined,
): string | undefined {
  const { kind, resource, blocked, active, danglingSources } = timeline.instance;
  const endsMove = effect === "stop" && danglingSources.includes(node);
  const isPaused = replay.model.observation.nodes[node]?.maintenance && !endsMove;
  const isUnmanaged = (!resource.managed && kind !== "orphan") || isPaused;
  if (blocked || (isUnmanaged && !isRestoration(replay, timeline)))
    return "changes a resource that is unmanaged, blocked or in maintenance";
  const isActive = previous ? previous.effect !== "stop" : active.some((activity) => activity.node === node);
  if ((effect === "promote" || effect === "demote") && !isActive) return "is for an instance that is not active there";
  const unprobedNode = effect === "start" ? missingProbe(replay, timeline) : undefined;
  return unprobedNode === undefined ? undefined : `has no probe on ${nodeName(replay, unprobedNode)}`;
}

/** Returns a node on which the instance could be running unnoticed. */
function missingProbe({ model }: Replay, { instance, probes }: Timeline): number | undefined {
  if (!model.settings.options["enable-startup-probes"]) return undefined;
  const probed = new Set(probes.map(({ node }) => node));
  return instance.unprobed.find((index) => {
    const node = model.observation.nodes[index];
    return node && !node.unclean && !probed.has(node.name) && !model.instances[instance.index]?.undiscovered.has(index);
  });
}
