import { inspect } from "node:util";

/** Long enough for a busy machine. The timeout only detects a hang; it is not a performance check. */
const TIMEOUT_MS = 120_000;
const REPORTED_ITEMS = 10;

/** Queues the values passed to a callback, so that tests can await them instead of sleeping. */
export class Inbox<T> {
  private readonly items: T[] = [];
  private readonly waiting: ((item: T) => void)[] = [];

  readonly put = (item: T): void => {
    const receive = this.waiting.shift();
    if (receive) receive(item);
    else this.items.push(item);
  };

  /** Resolves with the next item. Rejects if none arrives in time. */
  take(): Promise<T> {
    return this.takeBefore(performance.now() + TIMEOUT_MS, () => "the next item");
  }

  /** Discards items until one matches, and returns it. On timeout, rejects with the condition and the last items. */
  async until(matches: (item: T) => boolean): Promise<T> {
    const deadline = performance.now() + TIMEOUT_MS;
    const discarded: T[] = [];
    const describe = () => `${matches}\nlast discarded items: ${inspect(discarded.slice(-REPORTED_ITEMS))}`;
    for (;;) {
      const item = await this.takeBefore(deadline, describe);
      if (matches(item)) return item;
      discarded.push(item);
    }
  }

  async takeMany(count: number): Promise<T[]> {
    const taken: T[] = [];
    while (taken.length < count) taken.push(await this.take());
    return taken;
  }

  get size(): number {
    return this.items.length;
  }

  private takeBefore(deadline: number, describeAwaited: () => string): Promise<T> {
    const item = this.items.shift();
    if (item !== undefined) return Promise.resolve(item);
    return new Promise((resolve, reject) => {
      const receive = (received: T) => {
        clearTimeout(timer);
        resolve(received);
      };
      const expire = () => {
        this.waiting.splice(this.waiting.indexOf(receive), 1);
        reject(new Error(`timed out after ${TIMEOUT_MS} ms waiting for: ${describeAwaited()}`));
      };
      const timer = setTimeout(expire, Math.max(0, deadline - performance.now()));
      this.waiting.push(receive);
    });
  }
}
