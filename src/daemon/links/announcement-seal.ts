/**
 * Authenticated encryption of announcements. Any holder of the cluster's name and key can open one.
 *
 *     "QA"  key id  nonce | sealed announcement | tag
 *      2      6      12   |                     | 16      bytes
 *
 * AES-256-GCM with a random nonce, and the header as associated data. Replays are not detected; the core allows for them.
 */

import { createCipheriv, randomBytes } from "node:crypto";
import type { ClusterKey } from "../../core/cib/membership/credentials.js";
import { isNodeName } from "../../core/model/names.js";
import type { SealedAnnouncement } from "../../core/protocol/announcement.js";
import { announcementCodec, retiredAnnouncementCodec } from "../../wire/message-codecs.js";
import { keyId } from "../../wire/psk.js";
import { acceptedKeys, deriveKey, type LinkKeys } from "../config/cluster-key.js";
import { decryptDatagram, NONCE_BYTES, TAG_BYTES } from "./heartbeat-seal.js";

const MAGIC = Buffer.from("QA");
const NONCE_OFFSET = 8;
const HEADER_BYTES = NONCE_OFFSET + NONCE_BYTES;
/** Enough for 32 nodes with eight IPv6 links each. */
const MAX_RETIRED_BYTES = 16_384;

export function isAnnouncement(datagram: Buffer): boolean {
  return datagram.length >= HEADER_BYTES + TAG_BYTES && MAGIC.compare(datagram, 0, MAGIC.length) === 0;
}

export class AnnouncementSeal {
  private readonly derivedKeys = new Map<ClusterKey, { readonly id: string; readonly key: Buffer }>();

  constructor(private readonly cluster: string) {}

  seal({ announcement, retiredKey }: SealedAnnouncement, { clusterKey }: LinkKeys): Buffer {
    const { id, key } = this.derive(retiredKey ?? clusterKey.toString("hex"));
    const nonce = randomBytes(NONCE_BYTES);
    const header = Buffer.concat([MAGIC, Buffer.from(id, "hex"), nonce]);
    const cipher = createCipheriv("aes-256-gcm", key, nonce).setAAD(header);
    return Buffer.concat([
      header,
      cipher.update(announcementCodec.encode(announcement)),
      cipher.final(),
      cipher.getAuthTag(),
    ]);
  }

  /** Returns whether the datagram's header names one of `keys`. Anyone can forge the header. */
  namesKey(datagram: Buffer, keys: readonly ClusterKey[]): boolean {
    return this.findKey(datagram, keys) !== undefined;
  }

  /** Returns undefined unless the datagram is a valid announcement under an accepted key, or a short one under a retired key. */
  open(datagram: Buffer, keys: LinkKeys, retired: readonly ClusterKey[]): SealedAnnouncement | undefined {
    if (!isAnnouncement(datagram)) return undefined;
    const accepted = acceptedKeys(keys).map((key) => key.toString("hex"));
    const clusterKey = this.findKey(datagram, [...accepted, ...retired]);
    if (clusterKey === undefined) return undefined;
    const isRetired = !accepted.includes(clusterKey);
    if (isRetired && datagram.length > MAX_RETIRED_BYTES) return undefined;
    const payload = decryptDatagram(this.derive(clusterKey).key, datagram, NONCE_OFFSET, HEADER_BYTES);
    const decoded = payload && (isRetired ? retiredAnnouncementCodec : announcementCodec).decode(payload);
    if (!decoded?.ok || !isNodeName(decoded.value.from)) return undefined;
    if (isRetired) return { announcement: decoded.value, retiredKey: clusterKey };
    const isAlternateKey = clusterKey !== keys.clusterKey.toString("hex");
    return { announcement: decoded.value, ...(isAlternateKey && { isAlternateKey }) };
  }

  private findKey(datagram: Buffer, keys: readonly ClusterKey[]): ClusterKey | undefined {
    const id = datagram.toString("hex", MAGIC.length, NONCE_OFFSET);
    return keys.find((each) => this.derive(each).id === id);
  }

  private derive(clusterKey: ClusterKey) {
    return this.derivedKeys.getOrInsertComputed(clusterKey, () => {
      const key = deriveKey(Buffer.from(clusterKey, "hex"), "quorate announcement", this.cluster);
      return { id: keyId(key), key };
    });
  }
}
