/**
 * Decides whether a node without its peer may have an address that a provider moves. ARP says nothing there, so the node
 * reaches the address as a client would, and a holder asks the provider.
 *
 * Never: a node that has yielded takes the address from its peer, unless it has seen the address answer and fall silent.
 */
import type { Millis } from "../../model/duration.js";
import type { UseInput } from "./address-use.js";
import type { UseTracker } from "./state.js";

export const DELIVERY_WAIT_MS: Millis = 250;
const PAUSE_MS: Millis = 1000;
/** Unanswered probes after which the address counts as free: at first, and after it has answered. */
const FIRST_MISSES_TO_FREE = 2;
const MISSES_TO_FREE = 8;

export interface ProviderNews {
  readonly isHeld: boolean;
  /** The provider has switched from this node to the peer. */
  readonly mustYield: boolean;
  /** The peer is known to be down, or the provider delivers to this node or to nobody. */
  readonly isPeerOut: boolean;
}

/** Returns the tracker after a reading of the provider, or `tracker` itself if nothing changes. `now` is monotonic time. */
export function withProviderNews(tracker: UseTracker, news: ProviderNews, now: number): UseTracker {
  if (tracker.use === "yielding") return news.isPeerOut ? { use: "probing", streak: 0, due: now } : tracker;
  if (news.mustYield) return { use: "yielding", streak: 0, due: now };
  // A holder would only reach itself. Its probes resume when it has stopped the address.
  const isPaused = tracker.due === Infinity && !tracker.running;
  if (news.isHeld) return isPaused ? tracker : { use: "free", streak: 0, due: Infinity };
  return isPaused ? { ...tracker, due: now + PAUSE_MS } : tracker;
}

/** Returns the tracker updated with the result of one probe of the address. */
export function trackDelivery(previous: UseTracker, input: UseInput, now: number): UseTracker {
  const { use } = previous;
  const streak = input.isAnswered ? 1 : Math.min(previous.streak, 0) - 1;
  const later = now + PAUSE_MS;
  if (use === "yielding" && (input.isHeld || !input.isAnswered)) return { use, streak: 0, due: later };
  if (input.isAnswered) return { use: input.isAbandoned ? "free" : "in-use", streak, due: later };
  const isSilent = use === "free" || -streak >= (use === "probing" ? FIRST_MISSES_TO_FREE : MISSES_TO_FREE);
  return isSilent ? { use: "free", streak, due: later } : { use, streak, due: now };
}
