/** Writes the operation history that Pacemaker would keep after executing a transition graph. */
import type { ResourceAction, TransitionGraph } from "../../../src/core/resources/scheduler/graph.js";

const TRANSITION_OWNER = "5f0c7a52-3b1e-4d8a-9c64-0e2d7b9a1f36";

/** Returns the `<lrm_resource>` elements of a node: per resource its last operation and its recurring monitors. */
export function historyXml(graph: TransitionGraph, node: string): string[] {
  const byResource = new Map<string, ResourceAction[]>();
  for (const action of graph.actions) {
    if (action.kind !== "resource" || action.node !== node) continue;
    byResource.set(action.resource, [...(byResource.get(action.resource) ?? []), action]);
  }
  let callId = 0;
  return [...byResource].flatMap(([resource, actions]) => {
    const last = actions.find(({ operation }) => operation === "start") ?? actions[0];
    if (!last) return [];
    const provider = last.agent.provider ? ` provider="${last.agent.provider}"` : "";
    return [
      `<lrm_resource id="${resource}" class="${last.agent.class}"${provider} type="${last.agent.type}">`,
      ...[last, ...actions.filter(({ interval }) => interval > 0)].map((action) => operationXml(action, ++callId)),
      "</lrm_resource>",
    ];
  });
}

function operationXml(action: ResourceAction, callId: number): string {
  const { resource, operation, interval, expectedRc } = action;
  const operationKey = `${resource}_${operation}_${interval}`;
  const transitionKey = `${action.id}:1:${expectedRc}:${TRANSITION_OWNER}`;
  const attributes = Object.entries({
    id: interval === 0 ? `${resource}_last_0` : operationKey,
    operation_key: operationKey,
    operation,
    "crm-debug-origin": "benchmark",
    crm_feature_set: "3.16.1",
    "transition-key": transitionKey,
    "transition-magic": `0:${expectedRc};${transitionKey}`,
    "exit-reason": "",
    on_node: action.node,
    "call-id": callId,
    "rc-code": expectedRc,
    "op-status": 0,
    interval,
    "last-rc-change": 1_700_000_000 + callId,
    "exec-time": 12,
    "queue-time": 0,
    "op-digest": action.digest,
  });
  return `<lrm_rsc_op ${attributes.map(([name, value]) => `${name}="${value}"`).join(" ")}/>`;
}
