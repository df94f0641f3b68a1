/** Decides which stops may become resumable (core/addresses/handover/resumable-stop.ts). */

import { MAY_RESUME } from "../../addresses/handover/resumable-stop.js";
import { isDrainingStop } from "../../cib/agent-traits.js";
import { isWithdrawable } from "../../cib/node-stops.js";
import type { OperationSpec } from "../../cib/operations/operation-spec.js";
import { isInStandby } from "../context/queries.js";
import type { StepContext } from "./state.js";

/** Returns `spec`, marked if it stops a proxy that the end of a standby, or the withdrawal of a stop, would start again. */
export function withResumption({ state, self }: StepContext, spec: OperationSpec): OperationSpec {
  if (!isDrainingStop(spec) || !(isInStandby(state, self) || isWithdrawable(state.status, self))) return spec;
  return { ...spec, params: { ...spec.params, [MAY_RESUME]: "true" } };
}
