/**
 * Authenticated encryption of heartbeats. A datagram is accepted only if a node of this cluster sealed it, and only
 * once.
 *
 *     "QH"  version  cluster tag  node id  counter  salt  incarnation | sealed heartbeat | tag
 *      2       2          4          4        6      16        6      |                  | 16      bytes, big-endian
 *
 * AES-256-GCM, with the header as associated data. The key is derived from the cluster key, the cluster's name, the
 * sender's name, the link's number and the salt. The salt is random at every start, and the nonce begins with the
 * counter, so no nonce is used twice with a key, even if the disk or the clock is rolled back. A receiver accepts one
 * salt per incarnation, so a recording of another start cannot reset its replay window.
 *
 * For each sender, a receiver keeps the newest incarnation and a window of the last 64 counters, and rejects older
 * incarnations, older counters and duplicates. A receiver that has just started has no window, and accepts replays from
 * a sender's earlier incarnation until a current heartbeat arrives. This is harmless: to become a member, a node's
 * heartbeats must name the receiver's current incarnation, which no earlier recording does
 * (test/unit/core/node/recorded-heartbeats.test.ts).
 */
import {
  createCipheriv,
  createDecipheriv,
  createHash,
  createHmac,
  createSecretKey,
  type KeyObject,
  randomBytes,
} from "node:crypto";
import type { NodeName } from "../../core/model/names.js";
import { PROTOCOL } from "../../wire/frames.js";
import { acceptedKeys, deriveKey, type LinkKeys } from "../config/cluster-key.js";

const MAGIC = 0x5148;
export const NONCE_BYTES = 12;
export const TAG_BYTES = 16;
const COUNTER_OFFSET = 12;
const SALT_OFFSET = 18;
const INCARNATION_OFFSET = 34;
const HEADER_BYTES = 40;
const REPLAY_WINDOW = 64n;

export type DropReason =
  | "not a heartbeat"
  | "incompatible protocol version"
  | "wrong cluster name"
  | "unknown node"
  | "wrong key"
  | "outdated incarnation"
  | "replayed datagram";

export type OpenResult =
  | { readonly ok: true; readonly from: NodeName; readonly incarnation: number; readonly payload: Buffer }
  | { readonly ok: false; readonly reason: DropReason };

export interface SealSettings extends LinkKeys {
  readonly cluster: string;
  readonly self: NodeName;
  readonly incarnation: number;
  readonly nodeIds: Readonly<Record<NodeName, number>>;
}

/** Encrypts outgoing heartbeats on one link. Holds the nonce counter, so it must live as long as the daemon. */
export class HeartbeatSealer {
  private readonly salt = randomBytes(INCARNATION_OFFSET - SALT_OFFSET);
  private key: KeyObject;
  private readonly header: Buffer;
  private counter = 0;

  constructor(
    private readonly settings: SealSettings,
    private readonly link: number,
  ) {
    this.key = this.keyFrom(settings);
    this.header = Buffer.alloc(HEADER_BYTES);
    this.header.writeUInt16BE(MAGIC, 0);
    this.header.writeUInt8(PROTOCOL.major, 2);
    this.header.writeUInt8(PROTOCOL.minor, 3);
    this.header.writeUInt32BE(clusterTag(settings.cluster), 4);
    this.setNodeIds(settings.nodeIds);
    this.salt.copy(this.header, SALT_OFFSET);
    this.header.writeUIntBE(settings.incarnation, INCARNATION_OFFSET, 6);
  }

  setNodeIds(nodeIds: SealSettings["nodeIds"]): void {
    this.header.writeUInt32BE(nodeIds[this.settings.self] ?? 0, 8);
  }

  setKeys(keys: LinkKeys): void {
    this.key = this.keyFrom(keys);
  }

  private keyFrom({ clusterKey }: LinkKeys): KeyObject {
    return saltedKey(senderKey(clusterKey, this.settings.cluster, this.settings.self, this.link), this.salt);
  }

  seal(payload: Uint8Array): Buffer {
    this.counter += 1;
    this.header.writeUIntBE(this.counter, COUNTER_OFFSET, 6);
    const nonce = this.header.subarray(COUNTER_OFFSET, COUNTER_OFFSET + NONCE_BYTES);
    const cipher = createCipheriv("aes-256-gcm", this.key, nonce).setAAD(this.header);
    const sealed = [cipher.update(payload), cipher.final()];
    return Buffer.concat([this.header, ...sealed, cipher.getAuthTag()]);
  }
}

interface Sender {
  readonly name: NodeName;
  /** One for each accepted cluster key. */
  keys: readonly Buffer[];
  salt: Buffer;
  /** Caches `keys` combined with `salt`. */
  saltedKeys: readonly KeyObject[] | undefined;
  incarnation: number;
  highestCounter: bigint;
  /** Bit n: the counter `highestCounter - n` was seen. */
  seenBitmap: bigint;
}

/** Authenticates and decrypts incoming heartbeats on one link. */
export class HeartbeatOpener {
  private senders: ReadonlyMap<number, Sender> = new Map();
  private readonly tag: number;

  constructor(
    private settings: SealSettings,
    private readonly link: number,
  ) {
    this.tag = clusterTag(settings.cluster);
    this.setNodeIds(settings.nodeIds);
  }

  /** Applies a new node list. Remaining nodes keep their replay windows. */
  setNodeIds(nodeIds: SealSettings["nodeIds"]): void {
    const previousSenders = new Map([...this.senders.values()].map((sender) => [sender.name, sender]));
    const peers = Object.entries(nodeIds).filter(([name]) => name !== this.settings.self);
    this.senders = new Map(peers.map(([name, id]) => [id, previousSenders.get(name) ?? this.newSender(name)]));
  }

  /** Replaces the keys. The replay windows are kept, because a sender's counter continues across a key rotation. */
  setKeys({ clusterKey, alternateKey }: LinkKeys): void {
    this.settings = { ...this.settings, clusterKey, alternateKey };
    for (const sender of this.senders.values()) {
      sender.keys = this.deriveKeys(sender.name);
      sender.saltedKeys = undefined;
    }
  }

  private deriveKeys(name: NodeName): readonly Buffer[] {
    return acceptedKeys(this.settings).map((key) => senderKey(key, this.settings.cluster, name, this.link));
  }

  private newSender(name: NodeName): Sender {
    const keys = this.deriveKeys(name);
    return {
      name,
      keys,
      salt: Buffer.alloc(0),
      saltedKeys: undefined,
      incarnation: 0,
      highestCounter: 0n,
      seenBitmap: 0n,
    };
  }

  /**
   * Returns the sender and payload of an authentic datagram, or the reason for dropping it. `sourceNode` is the node
   * that has the datagram's source address. It is tried if the id fails, because a node that was removed and added
   * again has a new id, which one side may not know yet. The key proves the sender's name either way.
   */
  open(datagram: Buffer, sourceNode?: NodeName): OpenResult {
    const headerError = this.checkHeader(datagram);
    if (headerError) return { ok: false, reason: headerError };
    const sender = this.senders.get(datagram.readUInt32BE(8));
    const result: OpenResult = sender ? this.openFrom(sender, datagram) : { ok: false, reason: "unknown node" };
    if (result.ok || sourceNode === undefined || sourceNode === sender?.name) return result;
    const owner = [...this.senders.values()].find(({ name }) => name === sourceNode);
    const retried = owner && this.openFrom(owner, datagram);
    return retried?.ok ? retried : result;
  }

  private openFrom(sender: Sender, datagram: Buffer): OpenResult {
    const salt = datagram.subarray(SALT_OFFSET, INCARNATION_OFFSET);
    const isKnownSalt = salt.equals(sender.salt);
    const keys = (isKnownSalt && sender.saltedKeys) || sender.keys.map((key) => saltedKey(key, salt));
    let payload: Buffer | undefined;
    for (const key of keys) payload ??= decryptDatagram(key, datagram, COUNTER_OFFSET, HEADER_BYTES);
    if (!payload) return { ok: false, reason: "wrong key" };
    const incarnation = datagram.readUIntBE(INCARNATION_OFFSET, 6);
    if (incarnation === sender.incarnation && !isKnownSalt) return { ok: false, reason: "outdated incarnation" };
    const replayError = checkReplay(sender, incarnation, BigInt(datagram.readUIntBE(COUNTER_OFFSET, 6)));
    if (replayError) return { ok: false, reason: replayError };
    if (!isKnownSalt) sender.salt = Buffer.from(salt);
    sender.saltedKeys = keys;
    return { ok: true, from: sender.name, incarnation, payload };
  }

  private checkHeader(datagram: Buffer): DropReason | undefined {
    if (datagram.length < HEADER_BYTES + TAG_BYTES || datagram.readUInt16BE(0) !== MAGIC) return "not a heartbeat";
    if (datagram.readUInt8(2) !== PROTOCOL.major) return "incompatible protocol version";
    if (Math.abs(datagram.readUInt8(3) - PROTOCOL.minor) > 1) return "incompatible protocol version";
    return datagram.readUInt32BE(4) === this.tag ? undefined : "wrong cluster name";
  }
}

/** Opens a datagram that consists of a header, the ciphertext and the tag. Returns undefined if it is not authentic. */
export function decryptDatagram(
  key: KeyObject | Buffer,
  datagram: Buffer,
  nonceOffset: number,
  headerBytes: number,
): Buffer | undefined {
  const nonce = datagram.subarray(nonceOffset, nonceOffset + NONCE_BYTES);
  const decipher = createDecipheriv("aes-256-gcm", key, nonce, { authTagLength: TAG_BYTES });
  decipher.setAAD(datagram.subarray(0, headerBytes));
  decipher.setAuthTag(datagram.subarray(-TAG_BYTES));
  const payload = decipher.update(datagram.subarray(headerBytes, -TAG_BYTES));
  try {
    // With GCM, `final` returns no data. It only verifies the authentication tag.
    decipher.final();
    return payload;
  } catch {
    // The authentication tag does not match.
    return undefined;
  }
}

/** Updates the replay window. Call only after authentication: a forged counter must not move the window. */
function checkReplay(sender: Sender, incarnation: number, counter: bigint): DropReason | undefined {
  if (incarnation < sender.incarnation) return "outdated incarnation";
  if (incarnation > sender.incarnation) {
    Object.assign(sender, { incarnation, highestCounter: counter, seenBitmap: 1n });
    return undefined;
  }
  if (counter > sender.highestCounter) {
    const shifted = BigInt.asUintN(
      Number(REPLAY_WINDOW),
      sender.seenBitmap << min(counter - sender.highestCounter, REPLAY_WINDOW),
    );
    Object.assign(sender, { highestCounter: counter, seenBitmap: shifted | 1n });
    return undefined;
  }
  // Checked before the shift, which for an old recording would allocate megabytes or throw.
  if (sender.highestCounter - counter >= REPLAY_WINDOW) return "replayed datagram";
  const bit = 1n << (sender.highestCounter - counter);
  if ((sender.seenBitmap & bit) !== 0n) return "replayed datagram";
  sender.seenBitmap |= bit;
  return undefined;
}

function min(a: bigint, b: bigint): bigint {
  return a < b ? a : b;
}

function senderKey(clusterKey: Buffer, cluster: string, sender: NodeName, link: number): Buffer {
  return deriveKey(clusterKey, "quorate heartbeat", cluster, sender, link);
}

function saltedKey(key: Buffer, salt: Buffer): KeyObject {
  return createSecretKey(createHmac("sha256", key).update(salt).digest());
}

/**
 * Returns a 32-bit hash of the cluster's name. It is no secret, and only lets the log distinguish another cluster's
 * datagram from a wrong key.
 */
function clusterTag(cluster: string): number {
  return createHash("sha256").update(cluster).digest().readUInt32BE(0);
}
