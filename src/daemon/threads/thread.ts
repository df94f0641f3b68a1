/** Worker threads of the daemon. They run at normal priority (priority.ts) and log through the main thread. */
import { join } from "node:path";
import { type MessagePort, parentPort, Worker } from "node:worker_threads";
import { PACKAGE } from "../../agents/agent-files.js";
import type { ThreadLogger } from "../log.js";
import { Channel } from "./channel.js";

/** V8 would let each thread's young generation grow to 48 MiB. */
const YOUNG_GENERATION_MB = 6;

interface LogSink {
  log(level: keyof ThreadLogger, args: unknown[]): void;
}

/** The main thread's handle on a worker that serves `Remote`. */
export class Thread<Remote> extends Channel<Remote> {
  private readonly worker: Worker;

  /** `program` is a name in bin/command.js. If the worker dies, `onDeath` is called and pending calls are rejected. */
  constructor(program: string, served: object, logger: ThreadLogger, onDeath: (error: Error) => void) {
    const worker = new Worker(join(PACKAGE, "bin/tool.js"), {
      argv: [program],
      resourceLimits: { maxYoungGenerationSizeMb: YOUNG_GENERATION_MB },
    });
    const sink: LogSink = { log: (level, args) => Reflect.apply(logger[level], logger, args) };
    super(worker, { ...served, ...sink });
    this.worker = worker;
    worker.once("error", (error) => {
      this.rejectPending(error);
      onDeath(error);
    });
  }

  /** Pending calls are never answered. */
  async terminate(): Promise<void> {
    await this.worker.terminate();
  }
}

/** In a worker: serves `served` to the main thread, which serves `Main`. */
export function connectToMain<Main>(served: object): { main: Channel<Main>; logger: ThreadLogger } {
  const channel = new Channel<LogSink>(parentPort as MessagePort, served);
  const at =
    (level: keyof ThreadLogger) =>
    (...args: unknown[]) =>
      channel.notify("log", level, args);
  const logger = { debug: at("debug"), info: at("info"), warn: at("warn"), error: at("error") };
  return { main: channel as unknown as Channel<Main>, logger };
}
