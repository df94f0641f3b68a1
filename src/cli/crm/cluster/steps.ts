/**
 * A command that sets up a machine goes step by step: it says what it does, and leaves alone what is there already. So one that was
 * interrupted is simply typed again.
 */
export interface Step {
  /** As in `write /etc/quorate/key: the key of the cluster`. */
  readonly what: string;
  readonly isDone: () => boolean | Promise<boolean>;
  readonly run: () => Promise<void>;
}

export type Say = (text: string) => void;

export async function takeSteps(say: Say, steps: readonly Step[], dryRun: boolean): Promise<void> {
  for (const { what, isDone, run } of steps) {
    if (await isDone()) say(`done already: ${what}`);
    else if (dryRun) say(`would ${what}`);
    else {
      say(what);
      await run();
    }
  }
}
