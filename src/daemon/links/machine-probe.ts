/** Checks whether the machine of a silent peer is up. */

import { connect } from "node:net";
import { unlessThrown } from "../../core/model/invariant.js";
import { ping } from "../../linux/ping.js";

/** Shorter than the kernel's first retransmission, since the caller repeats the probe anyway. */
const TIMEOUT_MS = 900;

/**
 * Calls `onResponse` for each address that answers a ping. The cluster port would not do: while the daemon is stopped,
 * any user of its machine can bind the port and drop the connections, and the machine would seem to have failed.
 */
export function probeMachine(addresses: readonly string[], onResponse: () => void): void {
  for (const host of addresses) void answersPing(host).then((hasAnswered) => hasAnswered && onResponse());
}

/**
 * Whether the machine is up and its daemon may be running: the port is open, or only a ping gets through. A closed port
 * means that the daemon is stopped. Never rejects.
 */
export async function mayBeBehindFirewall(addresses: readonly string[], port: number): Promise<boolean> {
  const states = await Promise.all(addresses.map((host) => probePort(host, port)));
  if (states.some((state) => state !== "filtered")) return states.includes("open");
  return (await Promise.all(addresses.map(answersPing))).includes(true);
}

async function answersPing(host: string): Promise<boolean> {
  return unlessThrown(() => ping(host, 0, TIMEOUT_MS).catch(() => false)) ?? false;
}

function probePort(host: string, port: number): Promise<"open" | "closed" | "filtered"> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: TIMEOUT_MS }).unref();
    socket.on("timeout", () => socket.destroy());
    socket.on("error", ({ code }: NodeJS.ErrnoException) => resolve(code === "ECONNREFUSED" ? "closed" : "filtered"));
    socket.on("close", () => resolve("filtered"));
    socket.on("connect", () => {
      resolve("open");
      socket.destroy();
    });
  });
}
