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
