import { idleStatus } from "../../cib/status.js";
import { tryView } from "../../resources/scheduler/checked-view.js";
import { newestRevision } from "./queries.js";
import type { Context } from "./step-context.js";

/** Returns the scheduler's view of the configuration with nothing running, or undefined if it cannot be read. */
export function idleView({ state, now }: Context) {
  const { configuration } = newestRevision(state);
  const { nodeIds } = state;
  const input = { configuration, status: idleStatus(Object.keys(nodeIds)), nodeIds, quorate: true, now: now.wall };
  const view = tryView(input);
  return view && { ...view, input };
}
