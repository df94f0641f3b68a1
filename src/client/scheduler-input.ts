/** Builds the scheduler's input from a fetched cluster state, including the values of secrets. */
import { withSecretValues } from "../core/cib/secrets/secret-values.js";
import { extractSchedulerInput } from "../core/client/scheduler-input.js";
import type { ClusterState } from "../core/protocol/client-api.js";
import type { ScheduleInput } from "../core/scheduler/input.js";

/** `now` is wall-clock time in milliseconds since 1970. */
export function buildSchedulerInput(state: ClusterState, now: number): ScheduleInput {
  const { revision, dc } = state;
  return {
    ...extractSchedulerInput(state, now),
    configuration: withSecretValues(revision),
    ...(dc ? { dc } : {}),
  };
}
