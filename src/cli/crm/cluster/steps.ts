/** Setup commands consist of idempotent steps, so an interrupted command can be run again. */
export interface SetupStep {
  /** An imperative phrase, such as `write the cluster key to /etc/quorate/key`. */
  readonly description: string;
  readonly isDone: () => boolean | Promise<boolean>;
  readonly run: () => Promise<void>;
}

export type ProgressLog = (text: string) => void;

/** Runs the steps that are not done yet, in order. With `dryRun`, only logs them. */
export async function runSteps(log: ProgressLog, steps: readonly SetupStep[], dryRun: boolean): Promise<void> {
  for (const { description, isDone, run } of steps) {
    if (await isDone()) log(`already done: ${description}`);
    else if (dryRun) log(`would ${description}`);
    else {
      log(description);
      await run();
    }
  }
}
