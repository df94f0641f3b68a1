/** Polls the cluster until core/change/watch.ts has a lasting verdict. */
import { setTimeout as delay } from "node:timers/promises";
import { judgeServices, type Verdict, type Watch } from "../../../core/change/watch.js";
import type { Millis } from "../../../core/model/duration.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { asCommandError, CommandError, commandFailed } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { awaitedDrains } from "../drain-progress.js";
import type { SessionServices } from "../session-services.js";
import { awaitsUnit } from "../wait-idle.js";

const POLL_MS: Millis = 200;
const TIMEOUT_MS: Millis = 300_000;
/** A service may be waiting for something that the scheduler does not show, such as the `rise` of a check. */
const DOWN_GRACE_MS: Millis = 5000;
/** Long enough for the local daemon to restart and rejoin. */
const RECONNECT_MS: Millis = 30_000;
/** After this long, the user is told what the command is waiting for. */
const NOTICE_MS: Millis = 10_000;

export class Watcher {
  constructor(
    private readonly session: Pick<SessionServices, "liveState" | "info">,
    private readonly interruption: AbortSignal,
  ) {}

  /** Waits until `describeWork` returns undefined. Throws CommandError after the time limit or an interruption. */
  async waitFor(describeWork: (state: ClusterState) => string | undefined): Promise<void> {
    const startedAt = performance.now();
    let deadline = startedAt + TIMEOUT_MS;
    let hasNotified = false;
    while (!this.interruption.aborted) {
      const state = await this.readState();
      const work = describeWork(state);
      if (work === undefined) return;
      // A drain or a unit has a deadline of its own.
      if (awaitsUnit(state) || awaitedDrains(state).some((drain) => drain.deadline > Date.now()))
        deadline = performance.now() + TIMEOUT_MS;
      if (performance.now() > deadline) throw new CommandError(ExitCode.timeout, `timed out: ${work}`);
      if (performance.now() - startedAt > NOTICE_MS && !hasNotified) {
        this.session.info(`waiting: ${work}`);
        hasNotified = true;
      }
      await delay(POLL_MS);
    }
    throw commandFailed("interrupted");
  }

  /** Outlasts a restart of the local daemon, which knows nothing of the services until it has rejoined. */
  async readState(): Promise<ClusterState> {
    const deadline = performance.now() + RECONNECT_MS;
    let isRejoining = false;
    for (;;) {
      const mayRetry = performance.now() < deadline && !this.interruption.aborted;
      try {
        const state = await this.session.liveState();
        if (!isRejoining || !mayRetry || (state.quorate && state.dc !== undefined)) return state;
      } catch (error) {
        if (!mayRetry || asCommandError(error).exitCode !== ExitCode.disconnected) throw error;
        isRejoining = true;
      }
      await delay(POLL_MS);
    }
  }

  /** Returns why a service is down, or undefined once all are certainly up. Throws like `waitFor`. */
  async findOutage(watch: Watch): Promise<string | undefined> {
    const certainAfterMs = { up: watch.holdMs, failed: 0, down: DOWN_GRACE_MS, pending: Number.POSITIVE_INFINITY };
    let streak: { readonly kind: Verdict["kind"]; readonly since: number } | undefined;
    let reason: string | undefined;
    await this.waitFor((state) => {
      const verdict = judgeServices(watch, state, Date.now());
      if (streak?.kind !== verdict.kind) streak = { kind: verdict.kind, since: performance.now() };
      reason = verdict.kind === "up" ? undefined : verdict.reason;
      const isCertain = performance.now() - streak.since >= certainAfterMs[verdict.kind];
      return isCertain ? undefined : (reason ?? "the services are up, but their checks may still fail");
    });
    return reason;
  }
}
