/** The traffic with which nodes test a network path before they depend on it (preflight.ts). */
import { deriveKey } from "../config/cluster-key.js";

const MAGIC = Buffer.from("QP");
const PROBE_BYTES = MAGIC.length + 32;

/** The name in the PSK identity of a test connection. It is not a valid node name. */
export const PROBE_NAME = "+probe";

/** The answer on a test connection. It spans several packets, so that a path with a wrong MTU fails. */
export const PROBE_ANSWER = Buffer.alloc(10_000);

/** A datagram that only a holder of the key can create. `path` makes it unique to one test and direction. */
export function buildProbe(clusterKey: Buffer, ...path: readonly (string | number)[]): Buffer {
  return Buffer.concat([MAGIC, deriveKey(clusterKey, "quorate probe", ...path)]);
}

export function isProbe(datagram: Buffer): boolean {
  return datagram.length === PROBE_BYTES && MAGIC.compare(datagram, 0, MAGIC.length) === 0;
}
