/** Resets the clients of another node's connections (linux/tickle.ts), at a pace that delays no other work. */
import { setTimeout as delay } from "node:timers/promises";
import type { Address, Connection } from "../../../../core/addresses/handover/state.js";
import type { Millis } from "../../../../core/model/duration.js";
import { unlessThrown } from "../../../../core/model/invariant.js";
import { AF_INET, AF_INET6 } from "../../../../linux/inet.js";
import { dumpInBackground, NETLINK_SOCK_DIAG, sharedSocket } from "../../../../linux/netlink/socket.js";
import { decodeEndpoints, tcpSockets } from "../../../../linux/netlink/tcp-sockets.js";
import { Tickler } from "../../../../linux/tickle.js";
import { formatConnection, remoteSocketQuery } from "./sockets.js";

/** A burst fits into a socket's send buffer, and into the kernel's queue for a neighbour that is not resolved yet. */
const BURST_SIZE = 100;
const BURST_PAUSE_MS: Millis = 2;
const REPEAT_MS: Millis = 1000;
/** Addresses that start within this time share one listing of the sockets in TIME-WAIT. */
const GATHER_MS: Millis = 100;

type Tickled = Map<Address, Set<Connection>>;

let lastTurn = Promise.resolve();
let gathering: { readonly lists: Tickled[]; readonly ended: Promise<void> } | undefined;

/**
 * Makes the clients reset their connections, in the background. Lines that are not connections are ignored. The tickles
 * are repeated after a second, when all neighbours have learnt the new location of the addresses.
 */
export function tickleClients(lines: Iterable<string>): void {
  void tickleTwice(lines);
}

async function tickleTwice(lines: Iterable<string>): Promise<void> {
  const tickled = await tickleAll(lines);
  if (tickled.size === 0) return;
  // Linux answers one tickle in 500 ms, so the pause must not begin before the first round has been sent.
  await delay(REPEAT_MS);
  await endTimeWaitSoon(tickled);
  for (const connections of tickled.values()) await tickleAll(connections);
}

/** Returns the lines that are connections, whether or not their tickle could be sent. */
async function tickleAll(lines: Iterable<string>): Promise<Tickled> {
  const tickled: Tickled = new Map();
  for (const burst of burstsOf(lines)) {
    await awaitTurn();
    // Packets for clients that have gone occupy a send buffer for seconds, so each burst has its own.
    const tickler = new Tickler();
    for (const line of burst) {
      const match = /^([\da-f.:]+) (\d+) ([\da-f.:]+) (\d+)$/.exec(line);
      if (!match) continue;
      const server = { address: match[1] ?? "", port: Number(match[2]) };
      const client = { address: match[3] ?? "", port: Number(match[4]) };
      tickled.set(server.address, (tickled.get(server.address) ?? new Set<Connection>()).add(line));
      // Without a tickle, a client is reset when it next sends.
      unlessThrown(() => tickler.send(server, client));
    }
    tickler.close();
  }
  return tickled;
}

/**
 * Waits until the next burst may be sent. All lists take turns, so the pace is that of the node, and a short list does
 * not wait for the end of a long one.
 */
function awaitTurn(): Promise<void> {
  lastTurn = lastTurn.then(() => delay(BURST_PAUSE_MS));
  return lastTurn;
}

function* burstsOf<T>(items: Iterable<T>): Iterable<T[]> {
  const burst: T[] = [];
  for (const item of items) {
    burst.push(item);
    if (burst.length === BURST_SIZE) yield burst.splice(0);
  }
  if (burst.length > 0) yield burst;
}

/** Runs `endTimeWait` after a short delay, once for all lists that arrive meanwhile. Never rejects. */
function endTimeWaitSoon(tickled: Tickled): Promise<void> {
  if (!gathering) {
    const lists: Tickled[] = [];
    const ended = delay(GATHER_MS).then(() => {
      gathering = undefined;
      return endTimeWait(lists).catch(() => undefined);
    });
    gathering = { lists, ended };
  }
  gathering.lists.push(tickled);
  return gathering.ended;
}

/**
 * Aborts the TIME-WAIT sockets that match tickled connections. If this node held the address within the last minute, it
 * may have an earlier connection with the same ports in TIME-WAIT. That socket answers the client with an
 * acknowledgement instead of a reset (RFC 9293, section 3.10.7.4).
 */
async function endTimeWait(lists: readonly Tickled[]): Promise<void> {
  const query = remoteSocketQuery(
    lists.flatMap((tickled) => [...tickled.keys()]),
    ["time-wait"],
  );
  for (const family of [AF_INET, AF_INET6] as const) {
    const sockets = tcpSockets(family, query);
    const decode = (payload: Buffer) => {
      const { local, peer } = decodeEndpoints(family, payload);
      const isTickled = lists.some((tickled) => tickled.get(local.address)?.has(formatConnection(local, peer)));
      return isTickled ? sockets.decode(payload)?.abort : undefined;
    };
    for (const aborts of burstsOf(await dumpInBackground(NETLINK_SOCK_DIAG, { request: sockets.request, decode }))) {
      await awaitTurn();
      sharedSocket(NETLINK_SOCK_DIAG).request(aborts);
    }
  }
}
