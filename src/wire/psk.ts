/**
 * TLS 1.3 with a pre-shared key (PSK), used by peer, join and witness connections. The handshake proves the key in both
 * directions, and includes an ephemeral key exchange so that recorded traffic stays secret if the key leaks later.
 */
import { createHash } from "node:crypto";
import type { ConnectionOptions } from "node:tls";

export const PSK_TLS = { ciphers: "TLS_AES_128_GCM_SHA256", minVersion: "TLSv1.3" } as const;

/**
 * Returns the options for `tls.connect`. `identity` is sent in clear text. Write nothing before the `secureConnect`
 * event.
 *
 * TLS lets a server ignore the offered PSK and present a certificate instead. Such a server is always rejected.
 */
export function pskClient(identity: string, psk: Uint8Array): ConnectionOptions {
  return {
    ...PSK_TLS,
    pskCallback: () => ({ psk, identity }),
    ca: [],
    // Explicit, so that NODE_TLS_REJECT_UNAUTHORIZED has no effect.
    rejectUnauthorized: true,
    // Node.js calls this only if the handshake did not use the PSK.
    checkServerIdentity: () => new Error("the server presented a certificate instead of using the pre-shared key"),
  };
}

/** Returns a public identifier of a random key or token secret: 12 hexadecimal digits. */
export function keyId(key: Uint8Array): string {
  return createHash("sha256").update("quorate key id").update(key).digest("hex").slice(0, 12);
}

/** The name that a joining machine uses in its PSK identity. It is not a valid node name. */
export const JOINING_NODE_NAME = "+join";

export interface PskIdentity {
  readonly cluster: string;
  /** A node name, or `JOINING_NODE_NAME`. */
  readonly name: string;
  readonly keyId: string;
}

/** Returns the options for `tls.connect` with the identity `CLUSTER/NAME/KEY-ID`. */
export function pskClientAs(cluster: string, name: string, psk: Uint8Array): ConnectionOptions {
  return pskClient(`${cluster}/${name}/${keyId(psk)}`, psk);
}

/** Parses `CLUSTER/NAME/KEY-ID`. Returns undefined if the text is malformed. */
export function parseIdentity(text: string): PskIdentity | undefined {
  const [cluster, name, id, ...rest] = text.split("/");
  return cluster && name && id && rest.length === 0 ? { cluster, name, keyId: id } : undefined;
}
