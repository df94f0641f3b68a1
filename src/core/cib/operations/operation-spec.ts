/** The arguments of one resource agent invocation. */

import type { Millis } from "../../model/duration.js";
import type { ResourceId } from "../../model/names.js";
import type { AgentName, Values } from "../configuration.js";

export interface OperationSpec {
  /** The value of OCF_RESOURCE_INSTANCE. */
  readonly resource: ResourceId;
  readonly agent: AgentName;
  readonly operation: string;
  readonly interval: Millis;
  readonly timeoutMs: Millis;
  /** Exported with the prefix OCF_RESKEY_. For class `stonith`, the parameters of the fence agent. */
  readonly params: Values;
}
