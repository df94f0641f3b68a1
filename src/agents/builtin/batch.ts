/** Does work once for all the actions that ask for it at the same time, such as the listings during a standby. */
import { setImmediate as endOfTurn } from "node:timers/promises";

/**
 * Returns a function that collects the requests of one turn of the event loop, and passes them to one call of `run` at
 * the end of that turn. All callers get the result or the error of that call, and pick out their own part.
 *
 * `run` always begins after the request, so a listing shows every change that its caller has made before. A batch
 * waits neither for a timer nor for an earlier batch.
 */
export function batched<Request, Result>(
  run: (requests: readonly Request[]) => Result | Promise<Result>,
): (request: Request) => Promise<Result> {
  let requests: Request[] = [];
  let result: Promise<Result> | undefined;
  return (request) => {
    requests.push(request);
    result ??= endOfTurn().then(() => {
      const batch = requests;
      requests = [];
      result = undefined;
      return run(batch);
    });
    return result;
  };
}

const MAX_REUSE_MS = 5;

/**
 * Returns a function that shares a result of `read` among the callers that one batch has resumed, for at most 5 ms. It is
 * for a reading that must directly precede its use: no timer, message or other event is handled in between.
 */
export function sharedWithinBatch<Result>(read: () => Result): () => Result {
  let last: { readonly result: Result; readonly at: number } | undefined;
  return () => {
    if (last && performance.now() - last.at < MAX_REUSE_MS) return last.result;
    last = { result: read(), at: performance.now() };
    process.nextTick(() => {
      last = undefined;
    });
    return last.result;
  };
}

/** Settles like `shared`, but rejects as soon as `signal` aborts. The work continues for the rest of the batch. */
export function unlessAborted<Result>(shared: Promise<Result>, signal: AbortSignal): Promise<Result> {
  return new Promise((resolve, reject) => {
    const abort = () => reject(signal.reason);
    if (signal.aborted) abort();
    signal.addEventListener("abort", abort);
    void shared.then(resolve, reject).finally(() => signal.removeEventListener("abort", abort));
  });
}
