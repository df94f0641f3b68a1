/** A component of a daemon that can hang: work that reaches it waits until it is released. */
export class Hangable {
  #held: (() => void)[] | undefined;

  get holdsWork(): boolean {
    return (this.#held?.length ?? 0) > 0;
  }

  hang(): void {
    this.#held ??= [];
  }

  release(): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const work of held) work();
  }

  runWhenReleased(work: () => void): void {
    if (this.#held) this.#held.push(work);
    else work();
  }
}

/** The components that can hang. With `messages`, connections stay open but the daemon processes no message. */
export const HANGING_COMPONENTS = ["disk", "executor", "messages"] as const;
export type HangingComponent = (typeof HANGING_COMPONENTS)[number];
