/** Setup commands consist of idempotent steps, so an interrupted command can be run again. */
export interface Step {
  /** An imperative phrase, such as `write the cluster key to /etc/quorate/key`. */
  readonly what: string;
  readonly isDone: () => boolean | Promise<boolean>;
  readonly run: () => Promise<void>;
}

export type Say = (text: string) => void;

export async function takeSteps(say: Say, steps: readonly Step[], dryRun: boolean): Promise<void> {
  for (const { what, isDone, run } of steps) {
    if (await isDone()) say(`already done: ${what}`);
    else if (dryRun) say(`would ${what}`);
    else {
      say(what);
      await run();
    }
  }
}
