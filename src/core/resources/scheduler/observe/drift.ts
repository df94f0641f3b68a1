/**
 * Detects that a resource's definition has changed since an operation ran (Pacemaker Explained, "Reloading an Agent
 * After a Definition Change" and "Action History").
 */

import type { Values } from "../../../cib/configuration.js";
import { OBSCURED } from "../../../cib/secrets/passwords.js";
import { SECRET_PLACEHOLDER } from "../../../cib/secrets/secret-values.js";
import { ExecutionStatus } from "../../../cib/status.js";
import type { OperationHistory } from "../node-reports.js";
import { computeDigest, computeNamedDigest, operationDigest } from "../resolve/digest.js";
import type { NodeSettings, PrimitiveSettings } from "../resolve/settings.js";
import type { Activity } from "./observation.js";

/** The parameters that count as sensitive if a record does not list its own. */
const DEFAULT_SENSITIVE_NAMES: readonly string[] = ["user", "password", "passwd"];

/**
 * Returns how to apply the current parameters of a recorded operation. Undefined if they are unchanged or were not
 * recorded.
 */
export function detectDrift(
  record: OperationHistory,
  resource: PrimitiveSettings,
  node: NodeSettings,
): Activity["drift"] {
  if (record.digest === "" || resource.orphan) return undefined;
  const operation = resource.operation(record.operation, record.interval);
  if (operationDigest(operation, node) === record.digest) return undefined;
  const parameters = operation.parametersOn(node);
  // Only saved CIBs have this digest, and their sensitive values may have been masked.
  const { secureDigest, secureNames } = record.imported ?? {};
  if (secureDigest && secureDigest === publicDigest(parameters, secureNames)) return undefined;
  // A resource that has not finished starting cannot be reloaded.
  if (record.status === ExecutionStatus.pending && record.operation === "start") return "restart";
  // Parameters that were added to the operation itself, such as tracing, take effect only if it runs again.
  if (computeDigest(resource.parametersOn(node)) === record.digest) return "restart";
  const { restartDigest, restartNames = [] } = record;
  return restartDigest === computeNamedDigest(parameters, restartNames) ? "reload" : "restart";
}

/**
 * Returns whether the value of a parameter is masked. Status displays do not get the values of secrets, so there a
 * different digest does not prove a change.
 */
export function hasHiddenValues(parameters: Values): boolean {
  return Object.values(parameters).some((value) => value === SECRET_PLACEHOLDER || value === OBSCURED);
}

/** Returns the digest of the parameters that are not sensitive. */
export function publicDigest(parameters: Values, sensitive = DEFAULT_SENSITIVE_NAMES): string {
  return computeDigest(Object.fromEntries(Object.entries(parameters).filter(([name]) => !sensitive.includes(name))));
}
