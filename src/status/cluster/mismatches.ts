/** The settings in which nodes differ, for display. */
import type { ClusterState, Mismatch } from "../../core/protocol/client-api.js";

/** Lists a problem that several nodes share only once. */
export function distinctMismatches({ mismatches = [] }: ClusterState): readonly Mismatch[] {
  return mismatches.filter((each) => mismatches.find(({ message }) => message === each.message) === each);
}
