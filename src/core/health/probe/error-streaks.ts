/** Finds backends whose clients get nothing but errors. It reads HAProxy's counters, and so sends no request of its own. */

import { backendId } from "../../cib/health/backend-states.js";
import type { ProbeFailure } from "../../cib/health/probe-results.js";
import { publicText } from "../../model/public-text.js";
import type { ProbePlan } from "./plan.js";
import type { ReplyCounts } from "./tasks.js";

const MIN_ERRORS = 5;
/** Without requests, nothing shows that the servers have been repaired. */
const MAX_QUIET_ROUNDS = 5;

export interface ErrorStreak extends ReplyCounts {
  /** The errors since the last round that had any other reply. */
  readonly length: number;
  readonly quietRounds: number;
}

/** Returns the streaks after a round. A reload resets the counters, and so the streak. */
export function extendStreaks(streaks: readonly ErrorStreak[], replies: readonly ReplyCounts[]): ErrorStreak[] {
  return replies.map((counts) => {
    const last = streaks.find((each) => backendId(each) === backendId(counts));
    if (!last || counts.others !== last.others || counts.errors < last.errors)
      return { ...counts, length: 0, quietRounds: 0 };
    const added = counts.errors - last.errors;
    const quietRounds = added > 0 ? 0 : last.quietRounds + 1;
    return { ...counts, length: quietRounds < MAX_QUIET_ROUNDS ? last.length + added : 0, quietRounds };
  });
}

/** Returns a failure for the first required backend with a long streak. `since` is the present time. */
export function judgeStreaks(
  { optionalBackends }: ProbePlan,
  streaks: readonly ErrorStreak[],
  since: number,
): ProbeFailure[] {
  const streak = streaks.find((each) => each.length >= MIN_ERRORS && !optionalBackends.includes(backendId(each)));
  if (!streak) return [];
  const reason = publicText`backend ${streak.backend} answers every request with a 5xx status`;
  return [{ cause: "server-errors", resource: streak.resource, backendName: streak.backend, reason, since }];
}
