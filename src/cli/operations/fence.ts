/** Requests a fencing action and waits for its result, printing its progress. */
import type { FencingAction, FencingRecord } from "../../core/cib/status.js";
import type { Millis } from "../../core/model/duration.js";
import type { NodeName } from "../../core/model/names.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { CommandError } from "../common/command-error.js";
import { ExitCode } from "../common/exit-codes.js";
import type { Session } from "./session.js";
import { within } from "./wait-idle.js";

export interface Shot {
  readonly node: NodeName;
  /** Defaults to the `stonith-action` property. */
  readonly action?: FencingAction;
  readonly limitMs: Millis;
  /** The requester to record in the journal. */
  readonly tag?: string;
}

/** Returns the record of the finished action. Throws CommandError (exit code 124) after `limitMs`. */
export async function shoot(session: Session, { node, action, limitMs, tag }: Shot): Promise<FencingRecord> {
  const before = (await session.state()).status.fencing.filter(({ state }) => state !== "pending").map(({ id }) => id);
  const states = session.states();
  await session.request({ kind: "fence", node, ...(action && { action }), ...(tag && { tag }) });
  let said = "";
  const record = await firstOf(states, limitMs, `${node} is not fenced yet`, ({ status, dc }) => {
    const mine = status.fencing.findLast(({ id, target }) => target === node && !before.includes(id));
    if (mine?.progress && mine.progress !== said && mine.state === "pending") session.info(`${node}: ${mine.progress}`);
    said = mine?.progress ?? said;
    return mine && !goesOn(mine, dc) ? mine : undefined;
  });
  return record;
}

/** Also true if the action failed under a former DC, which may have been the target: the new DC retries it. */
function goesOn({ state, origin }: FencingRecord, dc: NodeName | undefined): boolean {
  const ofFormerDc = origin.startsWith("quorated@") && origin !== `quorated@${dc}`;
  return state === "pending" || (state === "failed" && ofFormerDc);
}

/** Returns the first result of `find` that is not undefined. After `limitMs`, throws an error that ends with `what`. */
export async function firstOf<T>(
  states: AsyncIterable<ClusterState>,
  limitMs: Millis,
  what: string,
  find: (state: ClusterState) => T | undefined,
): Promise<T> {
  const deadline = performance.now() + limitMs;
  const iterator = states[Symbol.asyncIterator]();
  for (;;) {
    const next = await within(iterator.next(), deadline - performance.now());
    if (next === "late") throw new CommandError(ExitCode.timeout, `gave up waiting after ${limitMs / 1000}s: ${what}`);
    if (next.done) throw new CommandError(ExitCode.disconnected, "the connection to the daemon ended while waiting");
    const found = find(next.value);
    if (found !== undefined) return found;
  }
}
