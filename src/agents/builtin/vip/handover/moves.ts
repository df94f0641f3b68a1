/** The agent's side of a planned move. If the handover fails, the exit reason says why, and the move is a plain one. */

import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { accept, type Move, offer, release } from "../../../../core/addresses/handover/move.js";
import { busyPorts } from "../../../../core/addresses/handover/offer.js";
import { fallbackMessage } from "../../../../core/addresses/handover/reports.js";
import { type Address, type Forward, IDLE } from "../../../../core/addresses/handover/state.js";
import { LOOPBACK_INDEX } from "../../../../linux/netlink/links.js";
import type { AgentCall } from "../../agent.js";
import { readWatchedAddresses } from "../addresses.js";
import { type Assignment, type Network, readNetwork } from "../network.js";
import type { VipSettings } from "../settings.js";
import { readState } from "./files.js";
import { HandoverHost, now } from "./host.js";
import { listConnections, listListeners, measureUsage } from "./move-listings.js";
import { findNextHop, removeLoopbackRoutes } from "./routes.js";

/** Returns the path of the file that exists while a handover is in progress on this node. */
function handoverStateFile(call: AgentCall): string {
  return call.stateFile("handover");
}

/** Removes the addresses but keeps their connections. Resolves with false if the caller must make a plain move. */
export async function releaseAddresses(call: AgentCall, settings: VipSettings): Promise<boolean> {
  const isReleased = await withHost(call, async (host) => {
    const watched = await readWatchedAddresses(call);
    const network = await readNetwork();
    const own = network.ownCopies(settings.addresses, settings);
    // A handover makes the address remote for the whole node, and borrows `lo` for it.
    const other = network.holders(settings.addresses).find((each) => !own.includes(each));
    if (other) throw new Error(`${other.address} is also on ${other.link.name}`);
    const present = [...new Map(own.map((each) => [each.address, each])).values()];
    const virtual = new Set([...settings.addresses, ...(watched ?? [])]);
    const placements = present.map((each) => ({ ...placementOf(each), nextHop: findNextHop(each, virtual, network) }));
    const addresses = present.map(({ address }) => address);
    const [described, usage] = await Promise.all([describeMove(host, settings, placements), measureUsage(addresses)]);
    const move = { ...described, busyListeners: usage.busyListeners };
    if (reportFallback(call, await host.execute(release(host.state, move, now())))) return false;
    const connections = await listConnections(addresses, usage.openConnections);
    reportFallback(call, await host.execute(offer(host.state, move, connections, now())));
    return host.state.holds.length > 0;
  });
  return isReleased ?? false;
}

/** Forwards the offered connections. Resolves with undefined if the caller must make a plain start. */
export function acceptAddresses(
  call: AgentCall,
  settings: VipSettings,
  wanted: readonly Assignment[],
): Promise<{ readonly busyPorts: readonly number[]; readonly forwards: readonly Forward[] } | undefined> {
  return withHost(call, async (host) => {
    const text = host.readOffer();
    const move = await describeMove(host, settings, wanted.map(placementOf));
    const hasFailed = reportFallback(call, await host.execute(accept(host.state, move, text, now())));
    return hasFailed ? undefined : { busyPorts: busyPorts(text), forwards: host.state.forwards };
  });
}

/**
 * Removes a handover's loopback routes for the addresses that are not on `lo`. A release that was killed halfway may
 * have left the routes that make this node answer ARP for the addresses.
 */
export function silenceLoopback(call: AgentCall, addresses: readonly Address[], network: Network): void {
  const hasCopy = (address: Address) => network.holders([address]).some(({ index }) => index === LOOPBACK_INDEX);
  if (existsSync(handoverStateFile(call))) removeLoopbackRoutes(addresses.filter((address) => !hasCopy(address)));
}

async function withHost<T>(call: AgentCall, step: (host: HandoverHost) => Promise<T>): Promise<T | undefined> {
  const file = handoverStateFile(call);
  const run = async () => step(new HandoverHost(file, readState(file) ?? IDLE, call.environment, call));
  const result = await run().catch((error: Error) => void reportFallback(call, [error.message]));
  call.signal.throwIfAborted();
  return result;
}

function placementOf({ address, link }: Assignment) {
  return { address, nic: link.name };
}

async function describeMove(
  { self }: HandoverHost,
  { drainTimeoutMs }: VipSettings,
  placements: Move["placements"],
): Promise<Move> {
  const listeners = await listListeners(placements.map(({ address }) => address));
  return { id: randomBytes(4).toString("hex"), self, placements, drainTimeoutMs, listeners };
}

function reportFallback(call: AgentCall, [reason]: readonly string[]): boolean {
  if (reason !== undefined) call.setExitReason(fallbackMessage(reason));
  return reason !== undefined;
}
