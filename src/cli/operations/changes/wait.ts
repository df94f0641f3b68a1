/** The loop in which commands wait for a state of the cluster. See docs/internals/changes.md. */
import type { Millis } from "../../../core/model/duration.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { listDrains } from "../../../status/resources/drains.js";
import { asCommandError, CommandError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { awaitsUnit, describeActivity, type PolledState, withActivity } from "../activity.js";
import { reportDrains } from "../drain-progress.js";
import type { SessionServices } from "../session-services.js";

const POLL_MS: Millis = 100;
/** A pause is this many times as long as the poll before it, which leaves the CPU to the work that is awaited. */
const PAUSE_FACTOR = 9;
const SOFT_TIMEOUT_MS: Millis = 300_000;
/** A resource that has just started can still cause more work, for example with the first result of its check. */
const QUIET_MS: Millis = 1000;
/** Long enough for the local daemon to restart and rejoin. */
const RECONNECT_MS: Millis = 30_000;
const ANNOUNCE_MS: Millis = 10_000;

/** Returns what is still missing, or undefined if nothing is. It is called once for each state, in order. */
export type DescribeWork = (state: PolledState) => string | undefined | Promise<string | undefined>;

interface WaitOptions {
  /** For how long nothing must be missing. */
  readonly holdMs?: Millis;
  /** Returns whether nothing more can follow a state in which nothing is missing. That ends `holdMs` early. */
  readonly isFinal?: ((state: ClusterState) => boolean) | undefined;
  /** A limit that starts again during a drain or a job of a unit, which have limits of their own. Five minutes by default. */
  readonly softTimeoutMs?: Millis;
  /** A fixed limit, which replaces the soft one. */
  readonly timeoutMs?: Millis | undefined;
  /** Whether to tell the user what is missing after ten seconds. */
  readonly announces?: boolean;
  /** Whether to wait for a local daemon that has gone away. True by default. */
  readonly reconnects?: boolean;
}

export class TimedOut extends CommandError {
  constructor(
    elapsedMs: Millis,
    readonly work: string,
  ) {
    super(ExitCode.timeout, `timed out after ${elapsedMs / 1000}s: ${work}`);
  }
}

/** Returns the state with which the work is done. Throws TimedOut, Interrupted, or the error of `readState`. */
export function waitFor(
  session: SessionServices,
  describeWork: DescribeWork,
  options: WaitOptions = {},
): Promise<PolledState> {
  const wait = () => poll(session, describeWork, options).finally(() => session.terminal.progress?.describe(undefined));
  // A tool may run in the tool server, whose signals are not meant for it.
  return session.options.isTool ? wait() : session.interruption.catching(wait);
}

async function poll(session: SessionServices, describeWork: DescribeWork, options: WaitOptions): Promise<PolledState> {
  const { holdMs = 0, softTimeoutMs = SOFT_TIMEOUT_MS, timeoutMs, reconnects = true } = options;
  const { now, sleep } = session.clock;
  const startedAt = now();
  let limitMs = timeoutMs ?? softTimeoutMs;
  let mustAnnounce = options.announces;
  let doneSince: Millis | undefined;
  session.refuseFile();
  // A daemon that has never answered is not restarting.
  for (let hasAnswered = session.hasChanged; ; hasAnswered = true) {
    const readAt = now();
    const reconnectMs = hasAnswered && reconnects ? Math.min(RECONNECT_MS, startedAt + limitMs - readAt) : 0;
    const state = await pollState(session, reconnectMs);
    const work = await describeWork(state);
    session.terminal.progress?.describe(work ?? "confirming the result");
    const elapsedMs = now() - startedAt;
    if (timeoutMs === undefined && hasOwnLimit(state)) limitMs = Math.ceil(elapsedMs) + softTimeoutMs;
    doneSince = work ? undefined : (doneSince ?? elapsedMs);
    if (doneSince !== undefined && (elapsedMs - doneSince >= holdMs || options.isFinal?.(state))) return state;
    if (work && elapsedMs >= limitMs) throw new TimedOut(limitMs, work);
    if (work && mustAnnounce && elapsedMs > ANNOUNCE_MS) {
      session.info(`waiting: ${work}`);
      mustAnnounce = false;
    }
    const pauseMs = Math.min(QUIET_MS, PAUSE_FACTOR * (now() - readAt));
    const restOfHoldMs = doneSince === undefined ? Number.POSITIVE_INFINITY : doneSince + holdMs - elapsedMs;
    await sleep(Math.max(POLL_MS, Math.min(pauseMs, restOfHoldMs)));
  }
}

function hasOwnLimit(state: ClusterState): boolean {
  return awaitsUnit(state) || listDrains(state).some(({ deadline }) => deadline > Date.now());
}

/**
 * Returns the live state. If the local daemon restarts, this waits until it has rejoined, because it knows nothing of the
 * services before that. Throws Interrupted, or CommandError if the daemon refuses or stays away.
 */
export async function readState(session: SessionServices, reconnectMs = RECONNECT_MS): Promise<ClusterState> {
  const { now, sleep } = session.clock;
  const deadline = now() + reconnectMs;
  let isRejoining = false;
  for (;;) {
    const mayRetry = now() < deadline;
    try {
      const state = await session.interruption.race(() => session.liveState());
      if (!isRejoining || !mayRetry || (state.quorate && state.dc !== undefined)) return state;
    } catch (error) {
      if (!mayRetry || asCommandError(error).exitCode !== ExitCode.disconnected) throw error;
      isRejoining = true;
    }
    await sleep(POLL_MS);
  }
}

/** Returns the result of `readState` with the DC's activity. */
export async function pollState(session: SessionServices, reconnectMs?: Millis): Promise<PolledState> {
  const state = await readState(session, reconnectMs);
  return session.interruption.race(() => withActivity(session, state));
}

/** Returns the state once the work has stayed done for a second (see `waitFor`). Reports the drains that delay it. */
export function waitUntilQuiet(
  session: SessionServices,
  describeWork: DescribeWork,
  timeoutMs?: Millis,
  isFinal?: WaitOptions["isFinal"],
): Promise<PolledState> {
  const describeAndReport = async (state: PolledState) => {
    const work = await describeWork(state);
    if (work) reportDrains(session, state);
    return work;
  };
  return waitFor(session, describeAndReport, { holdMs: QUIET_MS, timeoutMs, isFinal });
}

export async function waitUntilIdle(session: SessionServices, timeoutMs?: Millis): Promise<void> {
  await waitUntilQuiet(session, describeActivity, timeoutMs);
}

/** Returns the first result of `find` that is not undefined. Throws like `waitFor`; a timeout ends with `timeoutReason`. */
export async function waitForState<T>(
  session: SessionServices,
  timeoutMs: Millis,
  timeoutReason: string,
  find: (state: ClusterState) => T | undefined,
): Promise<T> {
  let result: T | undefined;
  const describeWork = (state: ClusterState) => {
    result = find(state);
    return result === undefined ? timeoutReason : undefined;
  };
  await waitFor(session, describeWork, { timeoutMs });
  return result as T;
}
