type WorkKind = "operation" | "other";

/** A component of a daemon that can hang: work that reaches it waits until it is released. */
export class Hangable {
  #held: { readonly work: () => void; readonly kind: WorkKind }[] | undefined;

  get isHanging(): boolean {
    return this.#held !== undefined;
  }

  holds(kind: WorkKind): boolean {
    return this.#held?.some((each) => each.kind === kind) ?? false;
  }

  hang(): void {
    this.#held ??= [];
  }

  release(): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const { work } of held) work();
  }

  runWhenReleased(work: () => void, kind: WorkKind = "other"): void {
    if (this.#held) this.#held.push({ work, kind });
    else work();
  }
}

/** The components that can hang. With `messages`, connections stay open but the daemon processes no message. */
export const HANGING_COMPONENTS = ["disk", "executor", "messages"] as const;
export type HangingComponent = (typeof HANGING_COMPONENTS)[number];
