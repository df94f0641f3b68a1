/** Everything that a takeover uses besides its session, which carries the host tasks. Tests replace both with a model. */
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../../core/model/duration.js";
import { isPacemakerInstalled, runPacemakerTool, simulateWithPacemaker } from "../../operations/pacemaker.js";

export interface PacemakerTools {
  readonly isInstalled: typeof isPacemakerInstalled;
  readonly run: typeof runPacemakerTool;
  readonly simulate: typeof simulateWithPacemaker;
}

export interface Surroundings {
  readonly pacemaker: PacemakerTools;
  /** Emits the signals of the process. */
  readonly signals: NodeJS.EventEmitter;
  /** Reads a monotonic clock. */
  readonly now: () => Millis;
  readonly sleep: (ms: Millis) => Promise<void>;
}

export const THIS_MACHINE: Surroundings = {
  pacemaker: { isInstalled: isPacemakerInstalled, run: runPacemakerTool, simulate: simulateWithPacemaker },
  signals: process,
  now: () => performance.now(),
  sleep: delay,
};
