/** The datagram with which two machines test the UDP path between their heartbeat ports. */
const MAGIC = Buffer.from("QP");
export const PROBE_CONTENT_BYTES = 32;

/**
 * Returns the datagram that carries `content` after the magic bytes. `content` has `PROBE_CONTENT_BYTES`, and
 * identifies the test.
 */
export function probeDatagram(content: Uint8Array): Buffer {
  return Buffer.concat([MAGIC, content]);
}

export function isProbe(datagram: Uint8Array): boolean {
  return datagram.length === MAGIC.length + PROBE_CONTENT_BYTES && MAGIC.compare(datagram, 0, MAGIC.length) === 0;
}
