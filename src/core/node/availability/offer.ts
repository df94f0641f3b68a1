/**
 * Passes an address from a node that fails its clients to a peer that it cannot hear. The nodes see only whether the address
 * answers. See "Offers" in docs/internals/two-node-availability.md.
 *
 * Never: an address stays down because both nodes fail.
 */
import type { AddressUse } from "../../cib/health/two-node.js";
import type { Millis } from "../../model/duration.js";
import { LOSSY_DELAY_MS, YIELD_MS } from "./address-use.js";
import type { Offer } from "./state.js";

/** The former holder must see that its offer was taken before it gets one in return. */
const MIN_HOLD_MS: Millis = YIELD_MS + 1000;
/** Outlasts an offer, and the start with which the holder takes the address back. */
const DECLINE_MS: Millis = YIELD_MS + 3000;
/** A proxy that has been reloaded assumes for a moment that its servers are up. */
const RECOVERY_MS: Millis = 5000;
/** The time that the holder has to notice a second holder, and to stop. */
const ACCEPT_MS: Millis = 6000;
/** A peer whose daemon has restarted has forgotten the offer. */
const REPEAT_MS: Millis = 600_000;
/** A machine that was silent for this long may have rebooted. Its daemon and checks then need `BOOT_MS`. */
const REBOOT_SILENCE_MS: Millis = 5000;
const BOOT_MS: Millis = 30_000;

export interface OfferInput {
  readonly isHeld: boolean;
  readonly use: AddressUse;
  /** This node fails the clients of the address, and its peer might serve them. */
  readonly isFailing: boolean;
  /** The peer's machine answers on the address's network. Silence proves nothing, because of `arp_ignore`. */
  readonly isPeerPresent: boolean;
  /** See `UseInput.isLossy`. The peer has probably seen the same loss. */
  readonly isLossy: boolean;
  /** This node is failing because it has lost its carrier. If the holder has lost it too, it has made its offer already. */
  readonly expectsOffer: boolean;
}

/** Returns the state of a node that has just lost its peer. The peer may notice that a little later. */
export function initialOffer(isHeld: boolean, tokenMs: Millis, now: number): Offer {
  return isHeld ? { kind: "holding", offerAt: now + tokenMs / 2 } : { kind: "probing" };
}

/** Returns whether the node must release the address, or must not start it. */
export function leavesAddressToPeer(offer: Offer | undefined): boolean {
  return offer !== undefined && ["releasing", "offering", "declining", "conceding"].includes(offer.kind);
}

/** Returns the next state, or `offer` itself if nothing changes. `now` is monotonic time. */
export function stepOffer(offer: Offer, input: OfferInput, now: number): Offer {
  const { isHeld, use, isFailing } = input;
  switch (offer.kind) {
    case "probing":
      if (use === "probing") return offer;
      if (input.expectsOffer) return stepStandby(WATCHING, input, now);
      // The holder has probably died, so nothing may delay the takeover.
      return use === "free" && isFailing ? { kind: "standing", repeatAt: now + MIN_HOLD_MS } : WATCHING;
    case "watching":
    case "declined":
      return stepStandby(offer, input, now);
    case "holding":
      if (!isHeld) return WATCHING;
      // While another host answers, this node could not take the address back.
      return isFailing && use === "free" && now >= offer.offerAt ? { kind: "releasing" } : offer;
    case "releasing":
      if (!isHeld) return { kind: "offering", until: now + YIELD_MS + (input.isLossy ? LOSSY_DELAY_MS : 0) };
      return isFailing ? offer : holding(now);
    case "offering":
      if (use === "in-use") return WATCHING;
      return now < offer.until ? offer : standing(now);
    case "standing":
      return stepStanding(offer, input, now);
    case "declining":
      if (use === "in-use") return { kind: "declined" };
      if (!isFailing) return WATCHING;
      return now < offer.until ? offer : standing(now);
    case "accepting":
      return now < offer.until ? offer : holding(now);
    case "conceding":
      if (!isHeld) return WATCHING;
      return use === "free" ? holding(now) : offer;
  }
}

const WATCHING = { kind: "watching" } as const satisfies Offer;

function holding(now: number): Offer {
  return { kind: "holding", offerAt: now + MIN_HOLD_MS };
}

function standing(now: number): Offer {
  return { kind: "standing", repeatAt: now + REPEAT_MS };
}

function stepStandby(offer: Extract<Offer, { kind: "watching" | "declined" }>, input: OfferInput, now: number): Offer {
  const { isHeld, use, isFailing } = input;
  if (isHeld) return holding(now);
  if (use === "free" && isFailing) return { kind: "declining", until: now + DECLINE_MS };
  if (offer.kind === "watching") return offer;
  if (isFailing) return offer.acceptAt === undefined ? offer : { kind: "declined" };
  if (offer.acceptAt === undefined) return { ...offer, acceptAt: now + RECOVERY_MS };
  return now < offer.acceptAt ? offer : { kind: "accepting", until: now + ACCEPT_MS };
}

function stepStanding(offer: Extract<Offer, { kind: "standing" }>, input: OfferInput, now: number): Offer {
  const { isHeld, use, isFailing, isPeerPresent } = input;
  const { repeatAt, silentSince } = offer;
  if (!isHeld) return use === "in-use" ? WATCHING : offer;
  if (use === "in-use") return isFailing || isPeerPresent ? { kind: "conceding" } : offer;
  if (!isFailing && now >= repeatAt) return holding(now);
  if (!isPeerPresent) return silentSince === undefined ? { ...offer, silentSince: now } : offer;
  if (silentSince !== undefined)
    return { kind: "standing", repeatAt: now - silentSince >= REBOOT_SILENCE_MS ? now + BOOT_MS : repeatAt };
  return now < repeatAt ? offer : { kind: "releasing" };
}
