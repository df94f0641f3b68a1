/**
 * Of two nodes that have lost each other and may both act (`two_node`, or `no-quorum-policy=ignore`), which one shoots first.
 *
 * In: what both knew when they still heard each other.   Out: how long this one waits, and why; never both equally long.
 * Never: a delay that an administrator has configured is added to, but for the last rule.
 *
 * - The one that runs more goes first: by the sum of the priorities of what it runs, then by the number of its resources.
 * - A step is as long as one may notice later than the other and the other's shot may take to fall: twice what a shot took last, as far as
 *   one was seen, and two seconds at most. Should each take itself, or the other, for the one that runs more (something was being moved), their waits differ by a
 *   step all the same.
 * - One whose own links have no carrier cannot tell whether the other is gone. It waits as long as the other's shot may take
 *   (`stonith-timeout`), whatever is configured: if the other is well, it has shot by then.
 */
import type { Millis } from "../model/duration.js";

export interface Racer {
  readonly id: number;
  /** Sum over what it runs. */
  readonly priority: number;
  /** Resources, without fence devices. */
  readonly running: number;
}

export interface RaceFacts {
  readonly own: Racer;
  readonly other: Racer;
  /** None of this node's own links has a carrier. */
  readonly blind: boolean;
  /** Devices or `priority-fencing-delay` say who waits. */
  readonly configured: boolean;
  readonly tokenMs: Millis;
  /** What the longest of the last shots took; undefined: none was seen. */
  readonly shotMs: Millis | undefined;
  /** What a whole fencing may take. */
  readonly timeoutMs: Millis;
}

export interface Delay {
  readonly ms: Millis;
  /** The cause code for trace events. */
  readonly code: string;
  readonly why: string;
}

/** What the shot of a usual device takes to fall; what it takes to switch the node on again counts for nobody. */
const USUAL_SHOT_MS = 2000;

/** Steps to wait, by whether one is behind, and has the higher id. No two that meet are equal, whatever each believes. */
const STEPS = { ahead: [0, 1], behind: [2, 1] } as const;

export function raceDelay({ own, other, blind, configured, tokenMs, shotMs, timeoutMs }: RaceFacts): readonly Delay[] {
  const later = own.id > other.id ? 1 : 0;
  const behind = runsMore(other, own) || (!runsMore(own, other) && later === 1);
  const steps = STEPS[behind ? "behind" : "ahead"][later];
  const step = tokenMs + Math.ceil(Math.min(USUAL_SHOT_MS, 2 * (shotMs ?? USUAL_SHOT_MS)));
  return [
    ...(blind ? [{ ms: timeoutMs, code: "no-carrier", why: "no own link has a carrier" }] : []),
    ...(steps > 0 && !configured
      ? [
          {
            ms: steps * step,
            code: behind ? "peer-preferred" : "tie-break",
            why: behind ? "the other may shoot first" : "so that only one shoots",
          },
        ]
      : []),
  ];
}

function runsMore(one: Racer, other: Racer): boolean {
  return one.priority === other.priority ? one.running > other.running : one.priority > other.priority;
}
