/**
 * The offer: the handover data in which the old holder lists the connections to forward.
 *
 *     offer
 *     listen ADDRESS PORT [busy]
 *     drain ID NODE ADDRESS NEXT-HOP REMAINING-MS
 *     ADDRESS PORT CLIENT PORT                        the connections of the preceding drain
 *     end
 *
 * The connection lines are the same as those that a monitor records, so a node that does not accept the offer, or does not
 * understand it, resets the connections. The agent delays its announcement until the `busy` ports have a listener.
 */
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import { type Address, addressOf, type Connection, type DrainId, type Listener } from "./state.js";

export interface OfferedDrain {
  readonly id: DrainId;
  readonly node: NodeName;
  readonly address: Address;
  readonly nextHop: Address;
  readonly remainingMs: Millis;
  readonly connections: readonly Connection[];
}

export interface Offer {
  readonly listeners: readonly Listener[];
  readonly drains: readonly OfferedDrain[];
}

/** An offer must fit into the handover data, and new connections wait while the next holder loads it. */
export const MAX_OFFERED_CONNECTIONS = 50_000;

// The values end up in nftables commands, so nothing else may match.
const IP = "[0-9a-f.:]+";
const LISTEN = new RegExp(`^listen (${IP} \\d+)(?: busy)?$`);
const DRAIN = new RegExp(`^drain (\\w+) (\\S+) (${IP}) (${IP}) (\\d+)$`);
const CONNECTION = new RegExp(`^${IP} \\d+ ${IP} \\d+$`);

export function formatOffer({ listeners, drains }: Offer, busy: readonly Listener[] = []): string {
  const listenLines = listeners.map((listener) => `listen ${listener}${busy.includes(listener) ? " busy" : ""}`);
  const drainLines = drains.flatMap(({ id, node, address, nextHop, remainingMs, connections }) => [
    `drain ${id} ${node} ${address} ${nextHop} ${Math.round(remainingMs)}`,
    ...connections,
  ]);
  return ["offer", ...listenLines, ...drainLines, "end\n"].join("\n");
}

/** Returns undefined unless the text is a complete, valid offer. */
export function parseOffer(text: string): Offer | undefined {
  const lines = text.trimEnd().split("\n");
  if (lines.shift() !== "offer" || lines.pop() !== "end") return undefined;
  const listeners: Listener[] = [];
  const drains: (OfferedDrain & { connections: Connection[] })[] = [];
  for (const line of lines) {
    const current = drains.at(-1);
    if (CONNECTION.test(line) && addressOf(line) === current?.address) {
      current.connections.push(line);
      continue;
    }
    const [, listener] = LISTEN.exec(line) ?? [];
    const [, id, node = "", address = "", nextHop = "", remaining] = DRAIN.exec(line) ?? [];
    if (listener) listeners.push(listener);
    else if (id) drains.push({ id, node, address, nextHop, remainingMs: Number(remaining), connections: [] });
    else return undefined;
  }
  return { listeners, drains };
}

/** Returns the ports that clients are using, according to an offer. */
export function busyPorts(text: string): number[] {
  return [...new Set(Array.from(text.matchAll(/^listen \S+ (\d+) busy$/gm), ([, port]) => Number(port)))];
}
