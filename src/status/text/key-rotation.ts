/** Describes an unfinished rotation of the cluster key. */
import { WITNESS } from "../../core/cib/membership/credentials.js";
import type { ClusterState } from "../../core/protocol/client-api.js";

export function keyRotationWarnings({ keyRotation, quorate }: ClusterState): readonly string[] {
  if (!keyRotation) return [];
  const warning = "the old cluster key is still valid: key rotation";
  // Without quorum, `rotate-key --exclude-offline` would be refused.
  if (!quorate) {
    const remedy = keyRotation.waitingFor.includes(WITNESS)
      ? "the witness is offline; if it is gone for good, run: crm --force cluster remove --qdevice"
      : "see: crm cluster quorum";
    return [`${warning} is waiting for quorum; ${remedy}`];
  }
  if (keyRotation.waitingFor.length === 0) return [`${warning} is in progress`];
  const advice = "to finish it now, run: crm cluster rotate-key --exclude-offline";
  return [`${warning} is waiting for ${keyRotation.waitingFor.join(", ")} to come online; ${advice}`];
}
