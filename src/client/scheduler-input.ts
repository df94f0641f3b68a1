/** Builds the scheduler's input from a fetched cluster state, including the values of secrets. */
import { withSecretValues } from "../core/cib/secret-values.js";
import { factsOf } from "../core/client/table-facts.js";
import type { ClusterState } from "../core/protocol/client-api.js";
import type { ScheduleInput } from "../core/scheduler/input.js";
import { tableInput } from "../core/scheduler/table-input.js";

export function schedulerInput(state: ClusterState, now: number): ScheduleInput {
  const { revision, dc } = state;
  return tableInput({ ...factsOf(state, now), configuration: withSecretValues(revision), ...(dc ? { dc } : {}) });
}
