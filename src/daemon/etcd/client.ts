/**
 * A client for etcd's JSON gateway. It stays with the member that responded last.
 *
 * A request that changes nothing goes to the next member as well if the first fails or is slow, and the first response
 * counts. A write goes to another member only if it certainly had no effect: a repeated compare-and-swap would report a
 * conflict with itself. A silently lost member therefore costs at most one write.
 */
import { isDeepStrictEqual } from "node:util";
import type { EtcdOptions } from "../../core/cib/membership/membership-config.js";
import type { EtcdFailureCause, EtcdRequest, EtcdResult } from "../../core/cluster/etcd/messages.js";
import type { Millis } from "../../core/model/duration.js";
import { type EtcdCredentials, readCredentials, validateCredentials } from "./credentials.js";
import { Endpoint } from "./endpoint.js";
import { EtcdError } from "./failures.js";

const REREAD_INTERVAL_MS = 1000;
/** The longest wait for one member before the next is tried. */
const MAX_HEDGE_DELAY_MS = 500;

/** All members would give the same answer. */
const FINAL_CAUSES: readonly EtcdFailureCause[] = ["authentication", "permission", "no-space", "lease-not-found"];
/** If the members fail in different ways, the first of these causes is reported. */
const CAUSE_PRIORITY: readonly EtcdFailureCause[] = ["certificate", "no-leader", "other", "timeout", "unreachable"];

export class EtcdClient {
  private credentials: EtcdCredentials | undefined;
  private readAt = Number.NEGATIVE_INFINITY;
  private endpoints: readonly Endpoint[] = [];
  private preferred = 0;
  private refreshing: Promise<void> | undefined;
  private closed = false;

  constructor(
    readonly options: EtcdOptions,
    private readonly read = readCredentials,
  ) {}

  /** Resolves within `timeoutMs`, unless reading the credentials takes longer. Never rejects. */
  async request(request: EtcdRequest, timeoutMs: Millis): Promise<EtcdResult> {
    const deadline = performance.now() + timeoutMs;
    try {
      this.refreshing ??= this.refreshCredentials().finally(() => {
        this.refreshing = undefined;
      });
      await this.refreshing;
    } catch (error) {
      const { message: reason } = error as Error;
      const { passwordFile } = this.options;
      return {
        kind: "failed",
        cause: passwordFile && reason.includes(passwordFile) ? "authentication" : "certificate",
        reason,
      };
    }
    const result = this.tryEndpoints(request, Math.max(1, Math.ceil(deadline - performance.now())));
    if (this.closed) this.close();
    return result;
  }

  /** Closes the client. Requests in flight are completed. */
  close(): void {
    this.closed = true;
    for (const endpoint of this.endpoints) endpoint.close();
  }

  /** Rejects while the files are unusable, so that the problem shows now and not after the next restart. */
  private async refreshCredentials(): Promise<void> {
    if (performance.now() < this.readAt + REREAD_INTERVAL_MS) return;
    const credentials = await this.read(this.options);
    if (!isDeepStrictEqual(credentials, this.credentials)) this.useCredentials(credentials);
    this.readAt = performance.now();
  }

  private useCredentials(credentials: EtcdCredentials): void {
    validateCredentials(credentials, this.options);
    const endpoints = this.options.endpoints.map((url) => new Endpoint(url, this.options, credentials));
    for (const endpoint of this.endpoints) endpoint.close();
    this.endpoints = endpoints;
    this.credentials = credentials;
  }

  private tryEndpoints(request: EtcdRequest, timeoutMs: Millis): Promise<EtcdResult> {
    const { endpoints, preferred: first } = this;
    const deadline = performance.now() + timeoutMs;
    const hedgeDelayMs = Math.min(timeoutMs / Math.max(2, endpoints.length), MAX_HEDGE_DELAY_MS);
    const canRepeat = isIdempotent(request);
    /** By endpoint. An attempt that is in flight counts as timed out. */
    const errors: (EtcdError | undefined)[] = endpoints.map(() => undefined);
    let started = 0;
    let inFlight = 0;
    let isDone = false;
    let hedge: NodeJS.Timeout | undefined;

    return new Promise((resolve) => {
      const finish = (result: EtcdResult) => {
        isDone = true;
        clearTimeout(timeout);
        clearTimeout(hedge);
        resolve(result);
      };
      const fail = () => finish(mostSpecific(errors).toFailure());
      const timeout = setTimeout(fail, timeoutMs);
      const startNext = () => {
        const index = (first + started) % endpoints.length;
        const endpoint = endpoints[index];
        if (!endpoint || started === endpoints.length) return;
        started++;
        inFlight++;
        errors[index] = endpoint.timeoutError();
        clearTimeout(hedge);
        hedge = setTimeout(() => {
          this.avoid(index);
          if (canRepeat) startNext();
        }, hedgeDelayMs);
        endpoint.send(request, deadline).then(
          (result) => {
            if (isDone) return;
            this.preferred = index;
            finish(result);
          },
          (thrown: Error) => {
            if (isDone) return;
            inFlight--;
            const error = thrown instanceof EtcdError ? thrown : new EtcdError("other", thrown.message, true);
            if (FINAL_CAUSES.includes(error.failureCause)) return finish(error.toFailure());
            errors[index] = error;
            this.avoid(index);
            if (canRepeat || !error.mayBeApplied) startNext();
            if (inFlight === 0) fail();
          },
        );
      };
      startNext();
    });
  }

  private avoid(index: number): void {
    if (this.preferred === index) this.preferred = (index + 1) % this.endpoints.length;
  }
}

function isIdempotent(request: EtcdRequest): boolean {
  if (request.kind !== "txn") return request.kind === "lease-keepalive";
  return [...request.success, ...request.failure].every(({ kind }) => kind === "get");
}

/** Prefers the first endpoint among equals, so that the message does not change from one request to the next. */
function mostSpecific(errors: readonly (EtcdError | undefined)[]): EtcdError {
  const rank = ({ failureCause }: EtcdError) => CAUSE_PRIORITY.indexOf(failureCause);
  const [error] = errors.filter((each) => each !== undefined).sort((a, b) => rank(a) - rank(b));
  return error ?? new EtcdError("other", "no etcd endpoint is configured");
}
