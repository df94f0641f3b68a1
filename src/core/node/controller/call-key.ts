/** The key under which the DC awaits the result of an operation. */

import { operationKey } from "../../cib/status.js";
import type { NodeName } from "../../model/names.js";

/**
 * Identifies a dispatched operation. The call ID alone is not unique: a previous DC may have assigned the same ID to a
 * monitor that is still running.
 */
export function callKey(
  node: NodeName,
  callId: number,
  spec: { resource: string; operation: string; interval: number },
): string {
  return `${node}:${callId}:${operationKey(spec.resource, spec.operation, spec.interval)}`;
}
