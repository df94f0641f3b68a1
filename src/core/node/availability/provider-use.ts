/**
 * Decides whether a node without its peer may have an address that a provider moves. ARP says nothing there, so the node
 * reaches the address as a client would, and a holder asks the provider.
 *
 * Never: a node takes an address that answers; the nodes keep taking an address that neither can reach from each other.
 */
import type { Millis } from "../../model/duration.js";
import type { UseInput } from "./address-use.js";
import type { UseTracker } from "./state.js";

export const DELIVERY_WAIT_MS: Millis = 250;
const PAUSE_MS: Millis = 1000;
/** Unanswered probes after which the address counts as free: at first, and after it has answered. */
const FIRST_MISSES_TO_FREE = 2;
const MISSES_TO_FREE = 8;
/** Far longer than the peer needs to notice that it has lost the address, and to take it back in turn. */
const RETAKE_INTERVAL_MS: Millis = 600_000;

export interface ProviderNews {
  readonly isHeld: boolean;
  /** The provider has switched from this node to the peer. */
  readonly mustYield: boolean;
  /** See `Surroundings.isUndisputed`. */
  readonly isUndisputed: boolean;
  /** The peer is known to be down, or the provider delivers to this node or to nobody. */
  readonly isPeerOut: boolean;
}

/** Returns the tracker after a reading of the provider, or `tracker` itself if nothing changes. `now` is monotonic time. */
export function withProviderNews(tracker: UseTracker, news: ProviderNews, now: number): UseTracker {
  const { retakenAt } = tracker;
  if (tracker.use === "yielding") {
    if (news.isPeerOut) return { use: "probing", streak: 0, due: now, retakenAt };
    // The peer may be dead. If it lives, the address answers as soon as this node no longer has it.
    return tracker.mayRetake && !news.isHeld ? { use: "in-use", streak: 0, due: now, retakenAt } : tracker;
  }
  if (news.mustYield) {
    const mayRetake = news.isUndisputed && now >= (retakenAt ?? -Infinity) + RETAKE_INTERVAL_MS;
    return { use: "yielding", streak: 0, due: now, mayRetake, retakenAt: mayRetake ? now : retakenAt };
  }
  // A holder would only reach itself. Its probes resume when it has stopped the address.
  const isPaused = tracker.due === Infinity && !tracker.running;
  if (news.isHeld) return isPaused ? tracker : { use: "free", streak: 0, due: Infinity, retakenAt };
  return isPaused ? { ...tracker, due: now + PAUSE_MS } : tracker;
}

/** Returns the tracker updated with the result of one probe of the address. */
export function trackDelivery({ running: _, ...previous }: UseTracker, input: UseInput, now: number): UseTracker {
  const { use } = previous;
  const streak = input.isAnswered ? 1 : Math.min(previous.streak, 0) - 1;
  const next = { ...previous, streak, due: now + PAUSE_MS };
  if (use === "yielding" && (input.isHeld || !input.isAnswered)) return next;
  // An answer shows that the peer is alive, so the node has not had to take the address back.
  if (input.isAnswered) return { ...next, use: input.isAbandoned ? "free" : "in-use", retakenAt: undefined };
  const isSilent = use === "free" || -streak >= (use === "probing" ? FIRST_MISSES_TO_FREE : MISSES_TO_FREE);
  return isSilent ? { ...next, use: "free" } : { ...next, due: now };
}
