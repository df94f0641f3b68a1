/** A worker process that is replaced when it dies or hangs. */
import { setTimeout as delay } from "node:timers/promises";
import type { Logger } from "../log.js";
import { WorkerProcess } from "./worker-process.js";

const RETRY_MS = 1000;
/** After this many failed restarts the daemon exits, so that other nodes take over its resources. */
const MAX_ATTEMPTS = 30;

export interface RestartSettings<Remote> {
  /** The arguments of `WorkerProcess`: the program to run, and the functions that it may call. */
  readonly program: string;
  readonly served: object;
  /** Prepares a replacement before it gets other calls. `hasHung` tells whether its predecessor stopped responding. */
  readonly reopen: (worker: WorkerProcess<Remote>, hasHung: boolean) => Promise<unknown>;
  /** Called when no worker responds, because it hangs or is being replaced, and when one responds again. */
  readonly onSilence?: (isSilent: boolean) => void;
  /** Called if no replacement could be started. */
  readonly onFatal: (error: unknown) => void;
}

export class RestartingWorker<Remote> {
  private worker: WorkerProcess<Remote>;
  /** Set while the worker is being replaced. */
  private restarting: Promise<void> | undefined;
  private terminated = false;
  /** Resolves when the latest action may run. */
  private turn: Promise<void> = Promise.resolve();

  constructor(
    private readonly settings: RestartSettings<Remote>,
    private readonly logger: Logger,
  ) {
    this.worker = this.spawn();
  }

  /** Returns the worker for the first call, which fails if the worker cannot start. */
  get first(): WorkerProcess<Remote> {
    return this.worker;
  }

  /**
   * Runs actions in order, as soon as a worker has shown that it is alive. Calls that are pending when it dies are
   * rejected. The ping keeps a call from a frozen worker, where its outcome would be unknown; the replacement gets it.
   * A call that is harmless to repeat needs no ping.
   */
  use<T>(action: (worker: WorkerProcess<Remote>) => T | Promise<T>, needsPing = true): Promise<T> {
    const calledAt = performance.now();
    this.turn = this.turn.then(async () => {
      while (this.restarting) await this.restarting;
      if (needsPing && !this.worker.wasHeardSince(calledAt)) await this.worker.ping().catch(() => undefined);
      while (this.restarting) await this.restarting;
    });
    return this.turn.then(() => action(this.worker));
  }

  readonly call: WorkerProcess<Remote>["call"] = (method, ...args) =>
    this.use((worker) => worker.call(method, ...args));

  readonly notify: WorkerProcess<Remote>["notify"] = (method, ...args) =>
    void this.use((worker) => worker.notify(method, ...args));

  terminate(): Promise<void> {
    this.terminated = true;
    return this.worker.terminate();
  }

  private spawn(): WorkerProcess<Remote> {
    const { program, served, onSilence } = this.settings;
    const worker = new WorkerProcess<Remote>(program, served, this.logger, (error) => {
      this.logger.error(`${error.message} and will be restarted`);
      onSilence?.(true);
      this.restarting ??= this.restart();
    });
    worker.onSilence = (isSilent) => onSilence?.(isSilent || this.restarting !== undefined);
    return worker;
  }

  private async restart(): Promise<void> {
    for (let attempt = 1; !this.terminated; attempt++) {
      try {
        const hasHung = this.worker.isUnresponsive;
        this.worker = this.spawn();
        await this.settings.reopen(this.worker, hasHung);
        break;
      } catch (error) {
        this.logger.error({ err: error }, `could not restart ${this.settings.program}`);
        await this.worker.terminate();
        if (attempt === MAX_ATTEMPTS) this.settings.onFatal(error);
        await delay(RETRY_MS);
      }
    }
    this.restarting = undefined;
    this.settings.onSilence?.(false);
  }
}
