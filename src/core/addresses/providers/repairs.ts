/** Limits how often a holder takes the address back, so that it does not fight a script or another cluster. */
import type { Reconciler } from "./state.js";

/** After `max` repairs within the window, further ones are `pauseMs` apart. */
const REPAIRS = { max: 3, windowMs: 600_000, pauseMs: 120_000 };

export function isContested({ repairs }: Reconciler): boolean {
  return repairs.length >= REPAIRS.max;
}

export function nextRepairAt(state: Reconciler, now: number): number {
  return isContested(state) ? Math.max(...state.repairs) + REPAIRS.pauseMs : now;
}

export function withoutOldRepairs(state: Reconciler, now: number): Reconciler {
  return { ...state, repairs: state.repairs.filter((time) => now < time + REPAIRS.windowMs) };
}

export function repairsDeadline({ repairs: [oldest = Infinity] }: Reconciler): number {
  return oldest + REPAIRS.windowMs;
}
