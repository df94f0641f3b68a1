/**
 * Decides from ARP or NDP probes whether a node without its peer may have an address (cib/health/two-node.ts).
 *
 * The two nodes cannot talk, so each decides alone, and the counts below order their decisions.
 */
import type { GatewayState } from "../../cib/health/two-node.js";
import type { Millis } from "../../model/duration.js";
import type { UseTracker } from "./state.js";

/** The first probe is part of every outage. Later ones wait longer, because a holder is known to exist. */
const FIRST_WAIT_MS: Millis = 30;
const WAIT_MS: Millis = 100;
/** Pauses between probes while another host answers, and while none does. */
const CONTESTED_PAUSE_MS: Millis = 150;
const QUIET_PAUSE_MS: Millis = 1000;
/** Unanswered probes after which a host that has answered counts as gone. */
const MISSES_TO_FREE = 3;
/** The same under packet loss. At 60 % in each direction, five of six probes get no answer. */
const LOSSY_MISSES_TO_FREE = 100;
/** Separates the times at which two holders would yield by more than the pause between quiet probes. */
const ANSWERS_PER_RANK = 6;
/** How long a node that has yielded leaves the address to its peer. */
export const YIELD_MS: Millis = 2000;

/** How much longer a node may need under packet loss to find an address free, with a margin for starting each probe. */
export const LOSSY_DELAY_MS: Millis = 1.1 * LOSSY_MISSES_TO_FREE * WAIT_MS;

export interface UseInput {
  readonly isHeld: boolean;
  /** Another host has answered for the address. */
  readonly isAnswered: boolean;
  /** The peer's daemon is dead, or this node accepts its offer. Either way, its address is about to disappear. */
  readonly isAbandoned: boolean;
  /** The peer's machine has answered on the address's network, and its daemon may be running. */
  readonly isPeerPresent: boolean;
  /** The path to the peer has packet loss, and this node may be the cause. */
  readonly isLossy: boolean;
  readonly gateway: GatewayState | undefined;
  /** The node reached the gateway at some time since it last acquired or yielded the address. */
  readonly hadGateway: boolean;
  /** See `AddressFindings.isReconnected`. */
  readonly isReconnected: boolean;
  readonly hasLowerId: boolean;
}

export function probeWaitMs({ use }: UseTracker): Millis {
  return use === "probing" ? FIRST_WAIT_MS : WAIT_MS;
}

/** Returns the tracker updated with the result of one probe of the address. `now` is monotonic time. */
export function trackUse(previous: UseTracker, input: UseInput, now: number): UseTracker {
  const streak = input.isAnswered ? Math.max(previous.streak, 0) + 1 : Math.min(previous.streak, 0) - 1;
  if (input.isAnswered && input.isAbandoned) return { use: "free", streak: 1, due: now + CONTESTED_PAUSE_MS };
  if (input.isHeld && mustYield(input, streak)) return { use: "yielding", streak: 0, due: now + YIELD_MS };
  if (input.isAnswered) return { use: "in-use", streak, due: now + CONTESTED_PAUSE_MS };
  if (input.isLossy && previous.use !== "free" && streak > -LOSSY_MISSES_TO_FREE)
    return { use: previous.use === "in-use" ? "in-use" : "probing", streak, due: now };
  if (previous.use === "in-use" && streak > -MISSES_TO_FREE) return { use: "in-use", streak, due: now };
  return { use: "free", streak, due: now + QUIET_PAUSE_MS };
}

/**
 * Returns whether this node must give up an address that it holds. A holder that has lost its gateway offers the
 * address to the peer once. Of two holders, one without a gateway, or that had lost its link, yields first, and then
 * the one with the higher id.
 */
function mustYield(input: UseInput, answers: number): boolean {
  const { isPeerPresent, gateway, hadGateway, isReconnected, hasLowerId } = input;
  if (!isPeerPresent) return false;
  if (gateway === "unreachable" && hadGateway) return true;
  if (gateway === "unreachable" || isReconnected) return answers > (hasLowerId ? 1 + ANSWERS_PER_RANK : 1);
  return !hasLowerId && answers > 1 + 2 * ANSWERS_PER_RANK;
}
