/** The traffic with which nodes test a network path before they depend on it (preflight.ts). */
import { probeDatagram } from "../../wire/probe-datagram.js";
import { deriveKey } from "../config/cluster-key.js";

/** The name in the PSK identity of a test connection. It is not a valid node name. */
export const PROBE_NAME = "+probe";

/** The answer on a test connection. It spans several packets, so that a path with a wrong MTU fails. */
export const PROBE_ANSWER = Buffer.alloc(10_000);

/** Returns a datagram that only a holder of the key can create. `path` makes it unique to one test and direction. */
export function buildProbe(clusterKey: Buffer, ...path: readonly (string | number)[]): Buffer {
  return probeDatagram(deriveKey(clusterKey, "quorate probe", ...path));
}
