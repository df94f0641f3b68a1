/** The arguments of one resource agent invocation. */

import type { Millis } from "../model/duration.js";
import type { ResourceId } from "../model/names.js";
import type { AgentName, Values } from "./configuration.js";

export interface OperationSpec {
  /** The instance as the node knows it: OCF_RESOURCE_INSTANCE. */
  readonly resource: ResourceId;
  readonly agent: AgentName;
  readonly operation: string;
  readonly interval: Millis;
  readonly timeoutMs: Millis;
  /** OCF_RESKEY_ is put before each name. For class `stonith` the parameters of its fence agent. */
  readonly params: Values;
}
