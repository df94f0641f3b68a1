/** The main process's side of the etcd client. The first request starts the worker, as does the first after its death. */
import type { EtcdOptions } from "../../core/cib/membership/membership-config.js";
import type { EtcdRequest, EtcdResult } from "../../core/cluster/etcd/messages.js";
import type { Millis } from "../../core/model/duration.js";
import type { Logger } from "../log.js";
import { WorkerProcess } from "../workers/worker-process.js";
import { readCredentials } from "./credentials.js";
import type { CredentialService, EtcdService } from "./etcd-worker.js";

const RESTART_DELAY_MS = 1000;
/** A node that uses etcd sends a request at least every 10 s, so only a worker that is no longer needed is stopped. */
export const IDLE_TIMEOUT_MS = 60_000;
/** The worker times out a little earlier, so that its more specific reason arrives in time. */
const WORKER_TIMEOUT_SHARE = 0.9;

export class EtcdProxy {
  private worker: WorkerProcess<EtcdService> | undefined;
  private startAllowedAt = Number.NEGATIVE_INFINITY;
  private idleTimer: NodeJS.Timeout | undefined;
  /** The options that were sent to the worker, as JSON. Root reads only their files for it. */
  private readonly sentOptions = new Set<string>();

  constructor(private readonly logger: Logger) {}

  /** Resolves within `timeoutMs`, even if the worker hangs. Never rejects. */
  request(options: EtcdOptions, request: EtcdRequest, timeoutMs: Millis): Promise<EtcdResult> {
    return this.call("request", options, request, timeoutMs);
  }

  /** Sends the request to every endpoint, over new connections. */
  requestEach(options: EtcdOptions, request: EtcdRequest, timeoutMs: Millis): Promise<EtcdResult[]> {
    const send = (url: string) => this.call("requestOnce", { ...options, endpoints: [url] }, request, timeoutMs);
    return Promise.all(options.endpoints.map(send));
  }

  async close(): Promise<void> {
    this.startAllowedAt = Number.POSITIVE_INFINITY;
    await this.stopWorker();
  }

  private async stopWorker(): Promise<void> {
    const { worker } = this;
    this.worker = undefined;
    await worker?.terminate();
  }

  private call(method: "request" | "requestOnce", options: EtcdOptions, request: EtcdRequest, timeoutMs: Millis) {
    clearTimeout(this.idleTimer);
    this.idleTimer = setTimeout(() => void this.stopWorker(), IDLE_TIMEOUT_MS).unref();
    const callWorker = async () => {
      this.worker ??= this.start();
      this.sentOptions.add(JSON.stringify(options));
      return this.worker.call(method, options, request, timeoutMs * WORKER_TIMEOUT_SHARE);
    };
    return new Promise<EtcdResult>((resolve) => {
      const reason = `etcd at ${options.endpoints.join(", ")} did not respond in time`;
      const timer = setTimeout(() => resolve({ kind: "failed", cause: "timeout", reason }), timeoutMs).unref();
      callWorker()
        .then(resolve, ({ message }: Error) => resolve({ kind: "failed", cause: "other", reason: message }))
        .finally(() => clearTimeout(timer));
    });
  }

  private start(): WorkerProcess<EtcdService> {
    if (performance.now() < this.startAllowedAt) throw new Error("etcd-worker is not running; see the log");
    this.startAllowedAt = performance.now() + RESTART_DELAY_MS;
    const service: CredentialService = {
      readCredentials: async (options) => {
        if (!this.sentOptions.has(JSON.stringify(options))) throw new Error("etcd-worker asked for unknown files");
        return readCredentials(options);
      },
    };
    const worker = new WorkerProcess<EtcdService>("etcd-worker", service, this.logger, (error) => {
      this.logger.error(`${error.message} and will be restarted`);
      this.worker = undefined;
    });
    return worker;
  }
}
