/**
 * The first phase of a proxy's stop for a standby or `crm cluster stop`. A graceful stop cannot be taken back, so the proxy
 * is reloaded instead. Its old workers then finish their connections as they would in a stop, while new ones keep listening.
 *
 * Never: this phase fails the stop; the stop leaves the proxy running unless a start is queued behind it.
 */

import { setTimeout as delay } from "node:timers/promises";
import { resumableStopAttribute } from "../../../core/addresses/handover/resumable-stop.js";
import type { Millis } from "../../../core/model/duration.js";
import { errorSummary } from "../../../core/model/invariant.js";
import type { AgentCall } from "../agent.js";
import { readProcess, type ServerProcess } from "../processes.js";
import { listDrainedAddresses } from "../vip/handover/routes.js";
import { hasDrainedSockets, isResumed, listWorkers, mayResume, servingMain } from "./control.js";
import { isClone, type Server } from "./server.js";
import { resourceOf } from "./server-attributes.js";

const MAX_RELOAD_MS: Millis = 20_000;
/** The part of the timeout that is left to the rest of the stop. */
const STOP_RESERVE_MS: Millis = 10_000;
const POLL_MS: Millis = 50;
/** Listing the sockets is expensive. */
const LISTING_INTERVAL_MS: Millis = 250;
/** The key of the state that exists as long as the node attribute may. */
const STATE_KEY = "resumable";

/**
 * Waits while the proxy has connections of a drain. Resolves with true if a start has been queued meanwhile, and the
 * proxy must keep running. Never rejects. `configuration` is the active text.
 */
export async function drainResumably(
  server: Server,
  main: ServerProcess,
  configuration: string,
  reload: (server: Server) => Promise<void>,
): Promise<boolean> {
  const { call, kind } = server;
  // Only a clone starts on the same node again.
  if (!mayResume(call) || !isClone(call) || !kind.drainsInReload) return false;
  const hasConnections = () => hasDrainedSockets(server, configuration, listDrainedAddresses(), ["established"]);
  try {
    if (!hasConnections()) return false;
    const oldWorkers = listWorkers(servingMain(server, main));
    const limitMs = Math.min(MAX_RELOAD_MS, call.remainingMs / 2);
    await call.withTimeLimit(limitMs, (limited) => reload({ ...server, call: limited }));
    call.saveState(STATE_KEY, "");
    call.publishAttribute(resumableStopAttribute(resourceOf(call)), "1");
    if (await waitForStart(call, main, oldWorkers, hasConnections)) return true;
  } catch (error) {
    call.log(`cannot keep listening during the drain: ${errorSummary(error)}`);
  }
  endResumableStop(call);
  return false;
}

/** Withdraws the offer to resume a stop, and returns whether there was one. An earlier daemon may have made it. */
export function endResumableStop(call: AgentCall): boolean {
  if (call.loadState(STATE_KEY) === undefined) return false;
  call.publishAttribute(resumableStopAttribute(resourceOf(call)), undefined);
  call.tryTo("forget the resumable stop", () => call.clearState(STATE_KEY));
  return true;
}

/** Resolves with false once the proxy has nothing left to drain, or cannot serve any more. */
async function waitForStart(
  call: AgentCall,
  main: ServerProcess,
  oldWorkers: readonly ServerProcess[],
  hasConnections: () => boolean,
): Promise<boolean> {
  for (;;) {
    const [current, ...workers] = [main, ...oldWorkers].map(findAgain);
    if (!current || [current, ...workers].some((each) => each?.isSuspended)) return false;
    if (isResumed(call)) return true;
    if (call.remainingMs <= STOP_RESERVE_MS || listDrainedAddresses().length === 0) return false;
    const hasOldWorkers = workers.some(Boolean);
    // A new worker may have accepted a connection that was half open during the move.
    if (!hasOldWorkers && !hasConnections()) return false;
    await delay(hasOldWorkers ? POLL_MS : LISTING_INTERVAL_MS, undefined, { signal: call.signal });
  }
}

function findAgain({ pid, startTicks }: ServerProcess): ServerProcess | undefined {
  const current = readProcess(pid);
  return current?.startTicks === startTicks ? current : undefined;
}
