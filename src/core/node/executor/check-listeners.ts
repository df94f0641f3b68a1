/** Tells a node's checks what the other nodes and the configuration know about the service that may answer. */

import { mayBeUnit } from "../../cib/agent-traits.js";
import type { Listener } from "../../cib/health/check-listeners.js";
import type { CheckRun } from "../../cib/health/check-settings.js";
import type { ConfiguredCheck } from "../../cib/health/checks.js";
import type { OperationSpec } from "../../cib/operations/operation-spec.js";
import { type ResourceId, sortedKeys } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import type { StepContext } from "./state.js";

const PORT_KINDS: readonly string[] = ["http", "tcp", "dns"];

/**
 * Returns the listeners that the other nodes have recorded, by check. The last ones are kept, because the check of a
 * resource has no result anywhere while that resource moves here.
 */
export function peerListeners(
  { state, self }: StepContext,
  checks: readonly ConfiguredCheck[],
): Record<ResourceId, readonly Listener[]> {
  const { nodes } = state.status;
  const results = sortedKeys(nodes).flatMap((node) => (node === self ? [] : [nodes[node]?.conditions?.checks]));
  return Object.fromEntries(
    checks.flatMap(({ id }) => {
      const current = results.flatMap((each) => getOwn(each, id)?.listener ?? []);
      const known = current.length > 0 ? current : getOwn(state.executor.checks.listeners, id);
      return known ? [[id, known]] : [];
    }),
  );
}

/** `spec` is the operation with which the check's resource runs on this node. */
export function withListenerHints(
  run: CheckRun,
  { owner }: ConfiguredCheck,
  { agent, params }: OperationSpec,
  peers: readonly Listener[] = [],
): CheckRun {
  if (!PORT_KINDS.includes(run.settings.target.kind)) return run;
  if (owner !== "resource") return { ...run, listeners: { peers } };
  const resource = mayBeUnit(agent) ? { unit: agent.type } : { user: params.user?.split(":")[0] || undefined };
  return { ...run, listeners: { peers, resource } };
}
