/** Describes an unfinished rotation of the cluster key. */
import type { ClusterState } from "../../core/protocol/client-api.js";

export function keyRotationWarnings({ keyRotation }: ClusterState): readonly string[] {
  if (!keyRotation) return [];
  const warning = "the old cluster key is still valid: key rotation";
  if (keyRotation.waitingFor.length === 0) return [`${warning} is in progress`];
  const advice = "to finish it now, run: crm cluster rotate-key --exclude-offline";
  return [`${warning} is waiting for ${keyRotation.waitingFor.join(", ")} to come online; ${advice}`];
}
