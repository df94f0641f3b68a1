/** Tests whether a proxy on this node could connect to one of its servers. The server notices nothing. */
import { isIP } from "node:net";
import type { Millis } from "../../core/model/duration.js";
import type { Endpoint } from "../../core/survey/survey.js";
import { hasCapability } from "../../linux/capabilities.js";
import { sourceAddress, tryHandshake } from "../../linux/half-open.js";
import { SystemError } from "../../linux/libc.js";

/** For one proxy. */
export const MAX_HANDSHAKES = 64;
const HANDSHAKE_MS: Millis = 1000;
/** This node has no route to the server, or its own firewall drops the packet. */
const OBSTACLES = ["ENETUNREACH", "EHOSTUNREACH", "EACCES", "EPERM"];

/** Returns whether a TCP handshake with the server fails. A server that cannot be tried counts as open. */
export async function isClosed({ address, port }: Endpoint): Promise<boolean> {
  if (!isIP(address) || ["0.0.0.0", "::"].includes(address) || !port) return false;
  try {
    return (await tryHandshake(sourceAddress(address), { address, port }, HANDSHAKE_MS)) !== "accepted";
  } catch (error) {
    return error instanceof SystemError && OBSTACLES.includes(error.code) && hasCapability("CAP_NET_RAW");
  }
}
