/**
 * `vip-drain STATE-FILE`: supervises the drains of one resource until nothing is left, with the agent's environment. It
 * may be killed at any time; the agent never runs two at once (drain-process.ts).
 */
import { existsSync, rmSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { NO_MEMORY, type Observation, POLL_INTERVAL_MS, poll } from "../../../../core/handover/drain.js";
import {
  type Address,
  type Connection,
  clientOf,
  type DrainId,
  type HandoverState,
  isIdle,
} from "../../../../core/handover/state.js";
import { LOOPBACK_INDEX } from "../../../../linux/netlink/links.js";
import { PACKAGE_ROOT } from "../../../agent-files.js";
import { Network } from "../network.js";
import { DrainAttributes } from "./attributes.js";
import { readDrainTimeout } from "./drain-process.js";
import { HandoverHost, now } from "./host.js";
import { findUnforwarded } from "./local-clients.js";
import { findMisrouted, probeNextHops, solicitPending } from "./routes.js";
import { readCounters } from "./rules.js";
import { listSockets, listTranslated } from "./sockets.js";

/** The process exits after this many polls in a row that fail. The agent's next action starts another. */
const MAX_FAILED_POLLS = 600;

export async function vipDrain([stateFile = ""]: readonly string[]): Promise<number> {
  await drain(new HandoverHost(stateFile, process.env), stateFile);
  return 0;
}

async function drain(host: HandoverHost, stateFile: string): Promise<void> {
  const attributes = new DrainAttributes(process.env.OCF_RESOURCE_INSTANCE ?? "default", host.self);
  const observe = observer(attributes);
  let memory = NO_MEMORY;
  for (let failures = 0; failures < MAX_FAILED_POLLS && existsSync(stateFile); await delay(POLL_INTERVAL_MS)) {
    try {
      const result = poll(
        host.state,
        memory,
        { ...observe(host.state), drainTimeoutMs: readDrainTimeout(stateFile) },
        now(),
      );
      memory = result.memory;
      for (const reason of await host.execute(result)) attributes.reportFallback(reason);
      const published = attributes.publish(result.report, result.heldConnections, result.remainingMs, now());
      if (!isIdle(result.state) || result.report.length > 0) failures = 0;
      else if (published || !canDaemonReturn()) return rmSync(stateFile);
      else failures++;
    } catch {
      failures++;
    }
  }
}

/** A restarting daemon still needs the last report. Removing the package deletes the files of this program. */
function canDaemonReturn(): boolean {
  return Boolean(process.env.QUORATE_SOCKET) && existsSync(PACKAGE_ROOT);
}

function observer(attributes: DrainAttributes): (state: HandoverState) => Observation {
  // Reading the connection tracking table is expensive, and a held address gains no connections.
  let translated: readonly Connection[] | undefined;
  const resetClients: Record<DrainId, readonly Address[]> = {};
  return ({ holds, forwards }) => {
    const reports = attributes.query();
    const packets = holds.length + forwards.length > 0 ? readCounters() : {};
    const network = new Network();
    solicitPending(holds, network);
    const held: Address[] = holds.map(({ address }) => address);
    const reloaded = forwards.filter(({ id }) => packets[id] === undefined).map(({ address }) => address);
    const { connections, connecting } = listSockets([...held, ...reloaded]);
    if (translated?.length !== 0) translated = listTranslated(held);
    for (const forward of forwards)
      resetClients[forward.id] ??= [...new Set(findUnforwarded(forward, network).map(clientOf))];
    return {
      reports,
      resetClients,
      hasServiceFailed: attributes.hasServiceFailed(),
      packets,
      active: network.addresses.filter(({ index }) => index !== LOOPBACK_INDEX).map(({ address }) => address),
      connections: [...connections, ...translated, ...listTranslated(reloaded)],
      connecting,
      misrouted: findMisrouted(holds).map(({ id }) => id),
      unresolved: probeNextHops(forwards, network).map(({ id }) => id),
    };
  };
}
