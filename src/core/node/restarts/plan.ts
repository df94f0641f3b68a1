/** Decides whether a restart is tested, and what each node measures. */

import { allResources, type Configuration, descendantsOf, primitivesOf } from "../../cib/configuration.js";
import { latestRecords, showsRunning } from "../../cib/operations/latest-records.js";
import type { RestartRequest } from "../../cib/status.js";
import { planRestartTest } from "../../health/canary/restart-test.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { cause } from "../../model/trace.js";
import { findServices } from "../../resources/scheduler/services.js";
import { idleView } from "../context/idle-view.js";
import { newestRevision } from "../context/queries.js";
import type { Context } from "../context/step-context.js";
import { changeStatus } from "../replication/broadcast.js";
import type { StepContext } from "./state.js";

/** Returns the ID of the clone that is or contains the resource, or undefined if there is none. */
export function findClone({ resources }: Configuration, id: ResourceId): ResourceId | undefined {
  return resources.find(
    (each) => each.kind === "clone" && (each.id === id || descendantsOf(each).some((child) => child.id === id)),
  )?.id;
}

/** Returns the plan of a node, or undefined if nothing can be measured there. */
export function planOn(context: Context, node: NodeName, resources: readonly ResourceId[]) {
  const view = idleView(context);
  if (!view) return undefined;
  const { configuration } = view.input;
  return planRestartTest(
    { configuration, status: context.state.status, services: findServices(view) },
    node,
    resources,
  );
}

/** Returns the test for a new request to restart the resource, or undefined if it is no clone or cannot be measured. */
export function planRequestTest(context: Context, id: ResourceId): RestartRequest["test"] {
  const { configuration } = newestRevision(context.state);
  const clone = findClone(configuration, id);
  if (clone === undefined) return undefined;
  const resources = allResources(configuration)
    .filter((each) => each.id === id)
    .flatMap(primitivesOf)
    .map((each) => each.id);
  const tested = Object.entries(context.state.status.nodes).filter(([node, status]) => {
    const runs = [...latestRecords(status)].some(
      ([each, last]) => resources.includes(each) && showsRunning(last, false),
    );
    return status.state === "member" && runs && planOn(context, node, resources) !== undefined;
  });
  if (tested.length === 0) return undefined;
  const incarnations = Object.fromEntries(tested.map(([node, { incarnation }]) => [node, incarnation]));
  return { id: context.now.wall, clone, resources, incarnations };
}

/**
 * Adds the tests to the requests that the controller has stored for changed parameters. Such a test goes on without a node
 * that has left, because the remaining nodes must still get the configuration.
 */
export function updateTests(context: StepContext): void {
  const { nodes, oneShotRequests: requests } = context.state.status;
  const oneShotRequests = requests.map((request) => {
    if (request.kind !== "restart" || request.change !== "running") return request;
    const test = request.test ?? planRequestTest(context, request.resource);
    if (!test) return request;
    const tested = Object.entries(test.incarnations);
    const remaining = tested.filter(([node, id]) => nodes[node]?.state === "member" && nodes[node].incarnation === id);
    if (request.test && remaining.length === tested.length) return request;
    return { ...request, test: { ...test, incarnations: Object.fromEntries(remaining) } };
  });
  if (oneShotRequests.every((request, index) => request === requests[index])) return;
  changeStatus(context, [{ kind: "one-shot-requests", oneShotRequests }], { kind: "nothing" });
  context.abortTransition(cause("restart-test", [], "the test of a restart has changed"));
}
