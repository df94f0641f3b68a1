/** Tests whether a proxy on this node could connect to one of its servers. The server notices nothing. */

import { isIP } from "node:net";
import { formatClientPort } from "../../core/cib/health/client-ports.js";
import type { Endpoint, Upstream } from "../../core/health/survey/survey.js";
import type { Millis } from "../../core/model/duration.js";
import { hasCapability } from "../../linux/capabilities.js";
import { sourceAddress, tryHandshake } from "../../linux/half-open.js";
import { SystemError } from "../../linux/libc.js";

/** For one proxy. */
const MAX_HANDSHAKES = 64;
const HANDSHAKE_MS: Millis = 1000;
/** This node has no route to the server, or its own firewall drops the packet. */
const OBSTACLES = ["ENETUNREACH", "EHOSTUNREACH", "EACCES", "EPERM"];

export type HandshakeResult = Exclude<Upstream["state"], "watched">;

/** Resolves with a function that returns the result of a TCP handshake with any of these servers of one proxy. */
export async function tryServers(servers: readonly Endpoint[]): Promise<(server: Endpoint) => HandshakeResult> {
  const tried = [...new Map(servers.map((each) => [formatClientPort(each), each]))].slice(0, MAX_HANDSHAKES);
  const results = new Map(await Promise.all(tried.map(async ([key, each]) => [key, await tryServer(each)] as const)));
  return (server) => results.get(formatClientPort(server)) ?? "untried";
}

async function tryServer({ address, port }: Endpoint): Promise<HandshakeResult> {
  if (!isIP(address) || ["0.0.0.0", "::"].includes(address) || !port) return "untried";
  try {
    const answer = await tryHandshake(sourceAddress(address), { address, port }, HANDSHAKE_MS);
    return answer === "accepted" ? "open" : "closed";
  } catch (error) {
    const isObstacle = error instanceof SystemError && OBSTACLES.includes(error.code) && hasCapability("CAP_NET_RAW");
    return isObstacle ? "closed" : "untried";
  }
}
