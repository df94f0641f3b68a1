/**
 * `vip-handover ACTION STATE-FILE [DRAIN-TIMEOUT-MS NIC/ADDRESS...]`: the host of core/handover, run by the vip agent
 * (resource-agents/lib/handover.sh) with the agent's environment. It is independent of the daemon, so a drain survives
 * a restart.
 *
 * `release` and `accept` print the reason of a fallback, and exit with 1 if the agent must make a plain move. `drain`
 * runs in the background until nothing is left. It may be killed at any time; the agent never runs two at once.
 */
import { randomBytes } from "node:crypto";
import { existsSync, rmSync } from "node:fs";
import { hostname } from "node:os";
import { setTimeout as delay } from "node:timers/promises";
import { NO_MEMORY, type Observation, POLL_INTERVAL_MS, poll } from "../../core/handover/drain.js";
import { accept, type Move, offer, release } from "../../core/handover/move.js";
import { fallbackMessage } from "../../core/handover/reports.js";
import { type Address, type Connection, type HandoverState, isIdle } from "../../core/handover/state.js";
import { canonicalAddress } from "../../core/model/ip-address.js";
import { DrainAttributes } from "./attributes.js";
import { HandoverHost, now } from "./host.js";
import { findNextHop, isResolved, isRouted, listAddresses } from "./routes.js";
import { readCounters } from "./rules.js";
import { listBusyListeners, listListeners, listSockets, listTranslated } from "./sockets.js";

/** The drain process exits after this many polls in a row that fail. The agent's next action starts another. */
const MAX_FAILED_POLLS = 600;

const selfName = () => process.env.OCF_RESKEY_CRM_meta_on_node || hostname();

export async function vipHandover([action, stateFile = "", ...args]: readonly string[]): Promise<number> {
  try {
    const host = new HandoverHost(stateFile, process.env.QUORATE_HANDOVER_DATA ?? "");
    if (action === "release") return runRelease(host, describeMove(args));
    if (action === "accept")
      return report(host.execute(accept(host.state, describeMove(args), host.readOffer(), now())));
    if (action !== "drain") throw new Error(`unknown action ${action}`);
    await drain(host, stateFile);
    return 0;
  } catch (error) {
    return report([(error as Error).message]);
  }
}

function describeMove([timeout, ...specs]: readonly string[]): Move {
  const placements = specs.map((spec) => {
    const [nic = "", address = ""] = spec.split("/");
    return { nic, address: canonicalAddress(address) };
  });
  const listeners = listListeners(placements.map(({ address }) => address));
  return {
    id: randomBytes(4).toString("hex"),
    self: selfName(),
    placements,
    drainTimeoutMs: Number(timeout),
    listeners,
  };
}

function runRelease(host: HandoverHost, described: Move): number {
  const all = listAddresses();
  const addresses = described.placements.map(({ address }) => address);
  const placements = described.placements.map((each) => ({ ...each, nextHop: findNextHop(each, addresses, all) }));
  const move = { ...described, placements, busyListeners: listBusyListeners(addresses) };
  const refusals = host.execute(release(host.state, move, now()));
  if (refusals.length > 0) return report(refusals);
  const connections = [...listSockets(addresses).connections, ...listTranslated(addresses)];
  report(host.execute(offer(host.state, move, connections, now())));
  return host.state.holds.length > 0 ? 0 : 1;
}

function report([reason]: readonly string[]): number {
  if (reason === undefined) return 0;
  console.log(fallbackMessage(reason));
  return 1;
}

async function drain(host: HandoverHost, stateFile: string): Promise<void> {
  const attributes = new DrainAttributes(process.env.OCF_RESOURCE_INSTANCE ?? "default", selfName());
  const observe = observer(attributes);
  let memory = NO_MEMORY;
  for (let failures = 0; failures < MAX_FAILED_POLLS && existsSync(stateFile); await delay(POLL_INTERVAL_MS)) {
    try {
      const result = poll(host.state, memory, observe(host.state), now());
      memory = result.memory;
      for (const reason of host.execute(result)) attributes.reportFallback(reason);
      const published = attributes.publish(result.report, result.heldConnections, now());
      if (!isIdle(result.state) || result.report.length > 0) failures = 0;
      else if (published || !process.env.QUORATE_SOCKET) return rmSync(stateFile);
      else failures++;
    } catch {
      failures++;
    }
  }
}

function observer(attributes: DrainAttributes): (state: HandoverState) => Observation {
  // Reading the connection tracking table is expensive, and a held address gains no connections.
  let translated: readonly Connection[] | undefined;
  return ({ holds, forwards }) => {
    const reports = attributes.query();
    const packets = readCounters();
    const held: Address[] = holds.map(({ address }) => address);
    const reloaded = forwards.filter(({ id }) => packets[id] === undefined).map(({ address }) => address);
    const { connections, connecting } = listSockets([...held, ...reloaded]);
    if (translated?.length !== 0) translated = listTranslated(held);
    return {
      reports,
      packets,
      active: listAddresses().map(({ address }) => address),
      connections: [...connections, ...translated, ...listTranslated(reloaded)],
      connecting,
      misrouted: holds.filter((hold) => !isRouted(hold)).map(({ id }) => id),
      unresolved: forwards.filter((forward) => !isResolved(forward)).map(({ id }) => id),
    };
  };
}
