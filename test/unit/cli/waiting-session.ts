import { Interruption } from "../../../src/cli/common/interruption.js";
import { plannedActivity } from "../../../src/core/protocol/activity.js";
import type { ClusterState } from "../../../src/core/protocol/client-api.js";

/** Returns the members that a stub of a session needs in order to wait. The state stays the same, and sleeping takes no time. */
export function waitingIn(state: ClusterState) {
  let time = 0;
  const sleep = async (ms: number) => {
    time += ms;
  };
  return {
    options: {},
    terminal: {},
    clock: { now: () => time, sleep },
    interruption: new Interruption(),
    refuseFile: () => undefined,
    liveState: async () => state,
    activity: async () => plannedActivity(state.status, undefined, []),
  };
}
