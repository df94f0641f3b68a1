/**
 * The mutable copy of the state that one step works on. Subsystems reach it only through writer.ts.
 *
 * The previous state is never modified. Its top level is copied once, and a write replaces one slice in the copy.
 */

import { invariant } from "../../model/invariant.js";
import type { SharedDcState, SharedState } from "./state.js";

/** The key under which a Context holds its draft. The import rules keep it inside context/. */
export const DRAFT = Symbol("draft");

export type Mutable<State> = { -readonly [Field in keyof State]: State[Field] };

export class StateDraft {
  readonly state: Mutable<SharedState>;
  /** The copy of the DC's state, made at the first write. */
  #dc: Mutable<SharedDcState> | undefined;

  constructor(before: SharedState) {
    this.state = { ...before };
  }

  get dc(): Mutable<SharedDcState> {
    const { dc } = this.state;
    invariant(dc, "only the DC may write DC state", { node: this.state.settings.self });
    if (this.#dc !== dc) {
      this.#dc = { ...dc };
      this.state.dc = this.#dc;
    }
    return this.#dc;
  }

  /** Returns a function that undoes all changes since this call. */
  savepoint(): () => void {
    const saved = { ...this.state };
    // The next write must copy the DC's state instead of changing the saved one.
    this.#dc = undefined;
    return () => Object.assign(this.state, saved);
  }
}
