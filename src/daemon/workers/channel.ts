/**
 * Typed calls between two processes. Calls and results arrive in order. The messages of one turn of the event loop are copied by
 * structured clone at its end and travel together, so their arguments must not be modified.
 */

/** A child process, or `process` in the child. */
interface Port {
  on(event: "message", listener: (messages: readonly Message[]) => void): unknown;
  send?(messages: readonly Message[], callback: () => void): unknown;
}

type Arguments<F> = F extends (...args: infer A) => unknown ? A : never;
type Result<F> = F extends (...args: never[]) => infer R ? Awaited<R> : never;

type Message =
  | { readonly kind: "call"; readonly id?: number; readonly method: string; readonly args: unknown[] }
  | { readonly kind: "result"; readonly id: number; readonly value: unknown }
  | { readonly kind: "error"; readonly id: number; readonly error: object };

/** `Remote` is the interface that the other process serves. */
export class Channel<Remote> {
  private readonly pending = new Map<number, { resolve(value: unknown): void; reject(error: Error): void }>();
  private unsent: Message[] = [];
  private lastId = 0;

  /** `served` holds the functions that the other process may call. */
  constructor(
    private readonly port: Port,
    private readonly served: object,
  ) {
    // Node.js emits all messages of one read before it runs any promise callback, so a notification would overtake the
    // result before it. With one callback per message, the caller has seen a result before the next message is handled.
    port.on("message", (messages) => {
      for (const message of messages)
        setImmediate(() => {
          this.receive(message);
          this.onMessage?.();
        });
    });
  }

  /** Rejects with an Error that has the name, message, code and stack of the original, but not its class. */
  call<K extends keyof Remote & string>(method: K, ...args: Arguments<Remote[K]>): Promise<Result<Remote[K]>> {
    const id = ++this.lastId;
    this.post({ kind: "call", id, method, args });
    return new Promise((resolve, reject) => {
      this.pending.set(id, { resolve, reject });
      this.onCall?.();
    });
  }

  /** Calls a method without waiting for a result. An exception is uncaught in the other process. */
  notify<K extends keyof Remote & string>(method: K, ...args: Arguments<Remote[K]>): void {
    this.post({ kind: "call", method, args });
  }

  /** Called when a call has been sent, and when a message has been handled. */
  protected onCall?(): void;
  protected onMessage?(): void;

  protected get pendingCalls(): number {
    return this.pending.size;
  }

  protected rejectPending(error: Error): void {
    for (const { reject } of this.pending.values()) reject(error);
    this.pending.clear();
  }

  private receive(message: Message): void {
    if (message.kind === "call") {
      const invoke = () => Reflect.apply(Reflect.get(this.served, message.method), this.served, message.args);
      if (message.id === undefined) invoke();
      else void this.answer(message.id, invoke);
      return;
    }
    const call = this.pending.get(message.id);
    this.pending.delete(message.id);
    if (message.kind === "result") call?.resolve(message.value);
    else call?.reject(Object.assign(new Error(), message.error));
  }

  private async answer(id: number, invoke: () => unknown): Promise<void> {
    try {
      this.post({ kind: "result", id, value: await invoke() });
    } catch (error) {
      const { name, message, code, stack } = error as NodeJS.ErrnoException;
      this.post({ kind: "error", id, error: { name, message, code, stack } });
    }
  }

  private post(message: Message): void {
    if (this.unsent.push(message) === 1) setImmediate(() => this.flush());
  }

  private flush(): void {
    const messages = this.unsent;
    this.unsent = [];
    // Sending fails only if the other process is gone, which is reported by its exit.
    this.port.send?.(messages, () => undefined);
  }
}
