/**
 * The worker that watches the verdict for the alerts. It computes what `crm status` shows, which runs the scheduler
 * several times. So it has a process of its own, without privileges and at a low priority.
 */
import { constants, setPriority } from "node:os";
import { setTimeout as delay } from "node:timers/promises";
import { messagesOf } from "../../core/alerts/verdict-log.js";
import { INITIAL_TRACKER, trackVerdict } from "../../core/alerts/verdict-tracker.js";
import { entryKey, type JournalEntry } from "../../core/journal/entry.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { observeVerdict } from "../../status/alerts/observation.js";
import { buildStatusModel } from "../../status/model.js";
import { ListReplica } from "../ipc/replica.js";
import { optimizeIfBusy } from "../system/optimizer.js";
import { DeltaDecoder } from "../workers/delta.js";
import { dropRoot, unprivilegedAccount } from "../workers/privileges.js";
import { connectToMain } from "../workers/worker-process.js";
import type { VerdictSource } from "./verdict-source.js";

const POLL_MS = 1000;
/** Time alone changes the verdict, for example when a certificate expires. */
const REFRESH_MS = 10_000;
/** After a longer pause, the worker cannot tell how long a problem has lasted. */
const MAX_ELAPSED_MS = 2 * REFRESH_MS;

export async function runVerdictWorker(): Promise<never> {
  const { main, logger } = connectToMain<VerdictSource>({});
  setPriority(constants.priority.PRIORITY_BELOW_NORMAL);
  dropRoot(await unprivilegedAccount("/", logger));
  const states = new DeltaDecoder<ClusterState>();
  const journal = new ListReplica<JournalEntry>(() => main.call("pullJournal"));
  const verdictLog = new ListReplica<JournalEntry>(() => main.call("pullVerdictLog"));
  let state: ClusterState | undefined;
  let tracker = INITIAL_TRACKER;
  let isWaiting = true;
  let observedAt = performance.now();
  for (; ; await delay(POLL_MS)) {
    const hasChanged = await main.call("hasChanged");
    const elapsedMs = performance.now() - observedAt;
    if (!hasChanged && !isWaiting && elapsedMs < REFRESH_MS) continue;
    observedAt += elapsedMs;
    // An unchanged state keeps its identity, so that its assessment is not computed again.
    if (!state || hasChanged) state = states.decode(await main.call("pullState"));
    if (state.dc !== state.self) continue;
    optimizeIfBusy(state.revision.configuration);
    const now = Date.now();
    const observation = observeVerdict(buildStatusModel(state, now), await journal.read());
    if (!observation) continue;
    const messages = messagesOf(await verdictLog.read());
    const result = trackVerdict(tracker, {
      observation,
      messages,
      now,
      elapsedMs: Math.min(elapsedMs, MAX_ELAPSED_MS),
    });
    ({ tracker, isWaiting } = result);
    const last = messages.at(-1);
    if (result.message) main.notify("report", result.message, last && entryKey(last.id));
  }
}
