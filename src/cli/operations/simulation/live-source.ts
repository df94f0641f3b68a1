/** Reads the scheduler input from the local daemon. */

import { buildSchedulerInput } from "../../../client/scheduler-input.js";
import type { ScheduleInput } from "../../../core/scheduler/input.js";
import { processTerminal } from "../../common/terminal.js";
import { Session } from "../session.js";

/** `now` is in milliseconds since the epoch. */
export async function readLiveCluster(now: number): Promise<ScheduleInput> {
  const nonInteractive = { force: false, yes: false, no: true, wait: false, colour: false };
  const session = new Session(processTerminal(), nonInteractive);
  try {
    return buildSchedulerInput(await session.state(), now);
  } finally {
    session.close();
  }
}
