/** The TLS pre-shared key and identity with which a node connects to its witness. */
import type { ConnectionOptions } from "node:tls";
import type { NodeName } from "../../core/model/names.js";
import { pskClientAs } from "../../wire/psk.js";
import { deriveKey } from "../config/cluster-key.js";

export interface ClientIdentity {
  readonly cluster: string;
  readonly node: NodeName;
}

export function witnessKey(cluster: string, clusterKey: Buffer): Buffer {
  return deriveKey(clusterKey, "quorate witness", cluster);
}

export function clientOptions({ cluster, node }: ClientIdentity, key: Buffer): ConnectionOptions {
  return pskClientAs(cluster, node, key);
}
