/** Derives the scheduler's input from the cluster state that a client has fetched. */

import { nodeIdsByName } from "../cib/membership/membership-config.js";
import { withSecretValues } from "../cib/secrets/secret-values.js";
import { stopsEndQuorum } from "../cluster/quorum/stranded-members.js";
import type { ClusterState } from "../protocol/client-api.js";
import { leaseInput, type ScheduleInput } from "../resources/scheduler/input.js";

/** Returns an input that may be shown or saved. `now` is in milliseconds since 1970. */
export function inputWithoutSecrets(
  { revision, status, membership, quorate, witness, deletions }: ClusterState,
  now: number,
): ScheduleInput {
  const { configuration } = revision;
  return {
    configuration,
    status,
    ...(deletions && { deletions }),
    nodeIds: nodeIdsByName(membership),
    quorate,
    ...(stopsEndQuorum(status, membership, witness?.contact === "silent") && { losesQuorum: true }),
    ...leaseInput(status, membership, revision.previousMembership),
    now,
  };
}

/** Returns the input as the DC has it: with the values of secrets, and with the name of the DC. */
export function inputWithSecrets(state: ClusterState, now: number): ScheduleInput {
  const { revision, dc } = state;
  return { ...inputWithoutSecrets(state, now), configuration: withSecretValues(revision), ...(dc && { dc }) };
}
