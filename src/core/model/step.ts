import type { Millis } from "./duration.js";

/** The result of one state machine step: the next state, and the effects that the host must execute in order. */
export interface Step<State, Effect> {
  readonly state: State;
  readonly effects: readonly Effect[];
}

/**
 * The current time, which the host passes in because the core never reads a clock. `mono` is monotonic and local to the
 * process; deadlines and timeouts use it. `wall` is for display and date rules; safety never depends on it.
 */
export interface Now {
  readonly mono: Millis;
  /** Milliseconds since 1970-01-01T00:00:00Z. */
  readonly wall: Millis;
}

/** Runs a further step on the resulting state, and joins the effects. */
export function chainStep<State, Effect>(
  result: Step<State, Effect>,
  nextStep: (state: State) => Step<State, Effect>,
): Step<State, Effect> {
  const next = nextStep(result.state);
  if (result.effects.length === 0) return next;
  return { state: next.state, effects: [...result.effects, ...next.effects] };
}
