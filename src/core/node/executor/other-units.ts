/** Tells an operation on a unit which units belong to other resources, so that it neither stops nor starts them. */
import { mayBeUnit } from "../../cib/agent-traits.js";
import { type Primitive, primitivesOf } from "../../cib/configuration.js";
import type { OperationSpec } from "../../cib/operations/operation-spec.js";
import { separatePrimitives } from "../../cib/separate-primitives.js";
import { unmanagedPrimitives } from "../../cib/unmanaged.js";
import { primitiveId } from "../../model/names.js";
import { newestRevision } from "../context/queries.js";
import type { NodeState } from "./state.js";

/**
 * Returns `spec` with `CRM_meta_other_units`, a list of agent types separated by spaces. A stop spares only the resources
 * that are active here or unmanaged: in a group, a socket may have started its service again after the cluster stopped that.
 *
 * A start and a readiness test also get `CRM_meta_separate_units`: those of the list that may run on another node.
 */
export function withOtherUnits(state: Pick<NodeState, "revisions" | "executor">, spec: OperationSpec): OperationSpec {
  if (!mayBeUnit(spec.agent)) return spec;
  const { configuration } = newestRevision(state);
  let others = configuration.resources
    .flatMap(primitivesOf)
    .filter(({ id, agent }) => mayBeUnit(agent) && id !== primitiveId(spec.resource));
  if (spec.operation === "stop") {
    const { active, calls } = state.executor.execution;
    const starting = Object.values(calls).flatMap((call) =>
      call.spec.operation === "start" ? call.spec.resource : [],
    );
    const running = [...Object.keys(active), ...starting].map(primitiveId);
    const spared = new Set([...running, ...unmanagedPrimitives(configuration)]);
    others = others.filter(({ id }) => spared.has(id));
  }
  if (others.length === 0) return spec;
  const params = { ...spec.params, CRM_meta_other_units: listTypes(others) };
  if (spec.operation !== "start" && spec.operation !== "ready") return { ...spec, params };
  const separate = separatePrimitives(configuration, primitiveId(spec.resource)).filter(({ agent }) =>
    mayBeUnit(agent),
  );
  return {
    ...spec,
    params: { ...params, ...(separate.length > 0 && { CRM_meta_separate_units: listTypes(separate) }) },
  };
}

function listTypes(primitives: readonly Primitive[]): string {
  return primitives.map(({ agent }) => agent.type).join(" ");
}
