/** Decides which stops may become resumable (core/handover/resumable-stop.ts). */

import { isDrainingStop } from "../../cib/agent-traits.js";
import type { OperationSpec } from "../../cib/operations/operation-spec.js";
import { MAY_RESUME } from "../../handover/resumable-stop.js";
import { isInStandby } from "../context/queries.js";
import type { StepContext } from "./state.js";

/** Returns `spec`, marked if it stops a proxy on a node in standby. The end of the standby would start that proxy again. */
export function withResumption({ state, self }: StepContext, spec: OperationSpec): OperationSpec {
  if (!isDrainingStop(spec) || !isInStandby(state, self)) return spec;
  return { ...spec, params: { ...spec.params, [MAY_RESUME]: "true" } };
}
