/** Setup commands consist of idempotent steps, so an interrupted command can be run again. */
import type { Session } from "../../operations/session.js";

export interface SetupStep {
  /** An imperative phrase, such as `write the cluster key to /etc/quorate/key`. */
  readonly description: string;
  readonly isDone: () => boolean | Promise<boolean>;
  readonly run: () => Promise<void>;
}

export type ProgressLog = (text: string) => void;

/** Runs the steps that are not done yet, in order. A dry run lists them, and ends the command. */
export async function runSteps(session: Session, log: ProgressLog, steps: readonly SetupStep[]): Promise<void> {
  if (session.options.dryRun) {
    for (const { description, isDone } of steps)
      log((await isDone()) ? `already done: ${description}` : `would ${description}`);
  }
  await session.approve([]);
  for (const { description, isDone, run } of steps) {
    if (await isDone()) log(`already done: ${description}`);
    else {
      log(description);
      await run();
    }
  }
}
