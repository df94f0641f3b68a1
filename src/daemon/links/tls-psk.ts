/** The pre-shared keys of connections between nodes. */
import type { ConnectionOptions } from "node:tls";
import type { NodeName } from "../../core/model/names.js";
import { keyId, pskClientAs } from "../../wire/psk.js";
import { acceptedKeys, deriveKey, type LinkKeys } from "../config/cluster-key.js";

export interface PskSettings extends LinkKeys {
  readonly cluster: string;
  readonly self: NodeName;
}

/** Returns the TLS options for connecting to a peer with the current cluster key. */
export function clientOptions({ cluster, self, clusterKey }: PskSettings): ConnectionOptions {
  return pskClientAs(cluster, self, messageKey(cluster, clusterKey));
}

/** Returns the id of the key that `clientOptions` uses. */
export function clientKeyId({ cluster, clusterKey }: PskSettings): string {
  return keyId(messageKey(cluster, clusterKey));
}

/** Returns the keys that peers may use, by key id. */
export function acceptedMessageKeys(settings: PskSettings): ReadonlyMap<string, Buffer> {
  const keys = acceptedKeys(settings).map((key) => messageKey(settings.cluster, key));
  return new Map(keys.map((key) => [keyId(key), key]));
}

/** Returns the pre-shared key of the connections between nodes. */
export function messageKey(cluster: string, clusterKey: Buffer): Buffer {
  return deriveKey(clusterKey, "quorate messages", cluster);
}
