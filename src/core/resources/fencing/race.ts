/**
 * Decides which node fences first when two nodes lose contact and both may act (`two_node`, or
 * `no-quorum-policy=ignore`).
 *
 * In: the state that both nodes knew before they lost contact. Out: this node's delay, which always differs from the
 * peer's.
 * Never: a delay is added to one that an administrator configured, except by the last rule below.
 *
 * - The busier node goes first: compare the sum of resource priorities, then the number of resources.
 * - Delays are multiples of a step. A step is one token timeout, by which the nodes may differ in detecting the split,
 *   plus the time for the peer's fencing to take effect: twice the last measured duration, at most 2 s. If the nodes
 *   disagree on which is busier (a resource was moving), their delays still differ by at least one step.
 * - A node with no carrier on any link cannot tell whether the peer is down. Regardless of configured delays it waits
 *   for `stonith-timeout`, by which time a healthy peer has fenced it.
 */
import type { Millis } from "../../model/duration.js";

export interface RaceNode {
  readonly id: number;
  /** The sum of the priorities of the resources that the node runs. */
  readonly priority: number;
  /** The number of resources that the node runs, excluding fence devices. */
  readonly running: number;
}

export interface RaceInput {
  readonly self: RaceNode;
  readonly other: RaceNode;
  /** None of this node's links has a carrier. */
  readonly noCarrier: boolean;
  /** A device delay or `priority-fencing-delay` is configured. */
  readonly delayConfigured: boolean;
  readonly tokenMs: Millis;
  /** The longest duration among recent fencing actions; undefined if there were none. */
  readonly lastFencingMs: Millis | undefined;
  /** `stonith-timeout`. */
  readonly timeoutMs: Millis;
}

export interface FencingDelay {
  readonly ms: Millis;
  /** The cause code for trace events. */
  readonly code: string;
  readonly reason: string;
}

/** The time that a typical device needs to power a node off. Powering it on again is not included. */
const TYPICAL_FENCING_MS = 2000;

/** Steps to wait, indexed by [lower id, higher id]. Two nodes never get the same value, even if they disagree. */
const DELAY_STEPS = { ahead: [0, 1], behind: [2, 1] } as const;

/**
 * Returns the delays that this node must add up and wait for before it fences the peer. Empty if it may fence at once.
 */
export function raceDelay({
  self,
  other,
  noCarrier,
  delayConfigured,
  tokenMs,
  lastFencingMs,
  timeoutMs,
}: RaceInput): readonly FencingDelay[] {
  const higherId = self.id > other.id ? 1 : 0;
  const peerGoesFirst = isBusier(other, self) || (!isBusier(self, other) && higherId === 1);
  const stepCount = DELAY_STEPS[peerGoesFirst ? "behind" : "ahead"][higherId];
  const stepMs = tokenMs + Math.ceil(Math.min(TYPICAL_FENCING_MS, 2 * (lastFencingMs ?? TYPICAL_FENCING_MS)));
  return [
    ...(noCarrier ? [{ ms: timeoutMs, code: "no-carrier", reason: "this node's links have no carrier" }] : []),
    ...(stepCount > 0 && !delayConfigured
      ? [
          {
            ms: stepCount * stepMs,
            code: peerGoesFirst ? "peer-preferred" : "tie-break",
            reason: peerGoesFirst ? "the peer has precedence" : "tie-break against mutual fencing",
          },
        ]
      : []),
  ];
}

function isBusier(node: RaceNode, other: RaceNode): boolean {
  return node.priority === other.priority ? node.running > other.running : node.priority > other.priority;
}
