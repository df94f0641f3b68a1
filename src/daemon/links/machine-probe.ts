/** Checks whether the machine of a silent peer is up. */

import { connect } from "node:net";
import { unlessThrown } from "../../core/model/invariant.js";
import { hasCapability } from "../../linux/capabilities.js";
import { isInNetwork } from "../../linux/inet.js";
import { probeNeighbours } from "../../linux/neighbour.js";
import { ADDRESSES } from "../../linux/netlink/addresses.js";
import { LINKS } from "../../linux/netlink/links.js";
import { NEIGHBOURS, type Neighbour } from "../../linux/netlink/neighbours.js";
import { NETLINK_ROUTE, sharedSocket } from "../../linux/netlink/socket.js";
import { ping } from "../../linux/ping.js";

/** Shorter than the kernel's first retransmission, since the caller repeats the probe anyway. */
const TIMEOUT_MS = 900;
/** Two such waits are well within the five probes that a machine may miss. */
const REPLY_WAIT_MS = 400;

/**
 * Resolves with false only if the machine is silent in a way that no firewall or local user can cause. Never rejects.
 *
 * While the daemon is stopped, any user can bind the cluster port and drop the connections, or use up a rate limit for
 * pings. Only the silence of ARP or NDP is evidence, so a machine behind a router always counts as up.
 */
export async function mayBeUp(addresses: readonly string[]): Promise<boolean> {
  // A ping comes first, because it leaves the kernel's neighbour entry alone.
  if (await answersPing(addresses, REPLY_WAIT_MS)) return true;
  try {
    const neighbours = selectNeighbours(addresses);
    return neighbours.length === 0 || (await probeNeighbours(neighbours, REPLY_WAIT_MS)).length > 0;
  } catch {
    return true;
  }
}

/**
 * Returns the addresses that this process can resolve afresh. A probe would delete an administrator's permanent entry.
 */
function selectNeighbours(addresses: readonly string[]): Neighbour[] {
  if (!hasCapability("CAP_NET_ADMIN")) return [];
  const kernel = sharedSocket(NETLINK_ROUTE);
  const resolving = kernel.dump(LINKS).flatMap(({ index, hardware }) => (hardware ? index : []));
  const own = kernel.dump(ADDRESSES).filter(({ index }) => resolving.includes(index));
  const permanent = kernel.dump(NEIGHBOURS).flatMap(({ address, state }) => (state === "permanent" ? address : []));
  return addresses.flatMap((address) => {
    const network = own.find((each) => isInNetwork(address, each.address, each.prefix));
    return network && !permanent.includes(address) ? { index: network.index, address } : [];
  });
}

/**
 * Returns whether the machine is up and its daemon may be running: the port is open, or only a ping gets through. A
 * closed port means that the daemon is stopped. Never rejects.
 */
export async function mayBeBehindFirewall(addresses: readonly string[], port: number): Promise<boolean> {
  const states = await Promise.all(addresses.map((host) => probePort(host, port)));
  if (states.some((state) => state !== "filtered")) return states.includes("open");
  return answersPing(addresses, TIMEOUT_MS);
}

async function answersPing(addresses: readonly string[], waitMs: number): Promise<boolean> {
  const replies = addresses.map((host) => unlessThrown(() => ping(host, 0, waitMs).catch(() => false)));
  return (await Promise.all(replies)).includes(true);
}

function probePort(host: string, port: number): Promise<"open" | "closed" | "filtered"> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: TIMEOUT_MS }).unref();
    // Deferred, so that a process that was paused first reads what has arrived in the meantime.
    socket.on("timeout", () => setImmediate(() => socket.destroy()));
    socket.on("error", ({ code }: NodeJS.ErrnoException) => resolve(code === "ECONNREFUSED" ? "closed" : "filtered"));
    socket.on("close", () => resolve("filtered"));
    socket.on("connect", () => {
      resolve("open");
      socket.destroy();
    });
  });
}
