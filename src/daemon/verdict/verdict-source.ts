import type { AddressedMessage } from "../../core/alerts/verdict-news.js";
import type { ListUpdate } from "../ipc/replica.js";
import type { Delta } from "../workers/delta.js";

/** The calls that the main process (verdict-proxy.ts) provides to verdict-worker.ts. */
export interface VerdictSource {
  /** Returns whether the state has changed since it was last pulled. */
  hasChanged(): boolean;
  pullState(): Delta;
  pullJournal(): ListUpdate;
  pullVerdictLog(): ListUpdate;
  /** See the input `verdict-changed`. */
  report(message: AddressedMessage, follows: string | undefined): void;
}
