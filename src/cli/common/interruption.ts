/** Turns Ctrl-C and SIGTERM into an error, so that a command can undo its steps or say what it leaves behind. */
import { Interrupted } from "./command-error.js";

export class Interruption {
  /** Whether any phase has received a signal. */
  hasOccurred = false;
  private isPending = false;
  private phases = 0;
  private deferrals = 0;
  private readonly waiters = new Set<() => void>();

  constructor(private readonly signals: NodeJS.EventEmitter = process) {}

  /** Runs a phase in which a signal makes `race` throw, instead of ending the process. Phases may be nested. */
  async catching<T>(phase: () => Promise<T>): Promise<T> {
    if (this.phases++ === 0) this.signals.on("SIGINT", this.interrupt).on("SIGTERM", this.interrupt);
    try {
      return await phase();
    } finally {
      if (--this.phases === 0) {
        this.signals.off("SIGINT", this.interrupt).off("SIGTERM", this.interrupt);
        this.isPending = false;
      }
    }
  }

  /** Runs a phase that must finish. A signal takes effect afterwards, and only in an enclosing phase. */
  async deferring<T>(phase: () => Promise<T>): Promise<T> {
    this.deferrals++;
    try {
      return await this.catching(phase);
    } finally {
      this.deferrals--;
    }
  }

  /** Runs a phase that may take down the very address that the administrator's connection uses. */
  async ignoringHangup<T>(phase: () => Promise<T>): Promise<T> {
    const ignore = () => undefined;
    this.signals.on("SIGHUP", ignore);
    try {
      return await phase();
    } finally {
      this.signals.off("SIGHUP", ignore);
    }
  }

  /** Returns the result of `read`. Throws Interrupted as soon as the current phase has received a signal. */
  async race<T>(read: () => Promise<T>): Promise<T> {
    if (this.deferrals > 0) return read();
    if (this.isPending) throw new Interrupted();
    return new Promise((resolve, reject) => {
      const waiter = () => reject(new Interrupted());
      this.waiters.add(waiter);
      void read()
        .then(resolve, reject)
        .finally(() => this.waiters.delete(waiter));
    });
  }

  private readonly interrupt = (): void => {
    this.hasOccurred = true;
    this.isPending = true;
    for (const waiter of this.waiters) waiter();
  };
}
