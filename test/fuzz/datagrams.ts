/**
 * Fuzzes a real HeartbeatLink with datagrams, and checks the outcome of each.
 *
 * An independent model of the replay window tracks each sender's newest incarnation and received counters, and decides
 * which authentic datagrams must be delivered. Forged and mutated datagrams must be dropped.
 */
import assert from "node:assert/strict";
import { Writable } from "node:stream";
import { Random } from "../../sim/random.js";
import type { Heartbeat } from "../../src/core/cluster/membership/heartbeat.js";
import { HeartbeatLink } from "../../src/daemon/links/heartbeat-link.js";
import { HeartbeatReader } from "../../src/daemon/links/heartbeat-reader.js";
import { HeartbeatSealer, type SealSettings } from "../../src/daemon/links/heartbeat-seal.js";
import { createLogger } from "../../src/daemon/log.js";
import { heartbeatCodec } from "../../src/wire/message-codecs.js";
import { extended, flipped, noise, spliced, truncated } from "./mutation.js";
import type { Tally } from "./tally.js";

const LINK = 0;
const WINDOW = 64;
const MAX_LOG_LINES_PER_SECOND = 20;
const MAX_RECORDED = 500;
/** How many datagrams are held back. Large enough that some arrive after the replay window has passed them. */
const MAX_DELAYED = 10;
const MAX_DATAGRAM_BYTES = 65_507;

interface SealedDatagram {
  readonly from: string;
  readonly incarnation: number;
  readonly counter: number;
  readonly bytes: Buffer;
  /** `bad`: the datagram is authentic, but its payload is invalid. */
  readonly heartbeat: Heartbeat | "bad";
}

/** A sending node, together with the model of the receiver's replay window for it. */
class Sender {
  private sealer: HeartbeatSealer;
  private counter = 0;
  private newestIncarnation = 0;
  private highestCounter = 0;
  private receivedCounters = new Set<number>();

  constructor(
    readonly name: string,
    public incarnation: number,
  ) {
    this.sealer = createSealer(name, { incarnation });
  }

  restart(): void {
    this.incarnation += 1;
    this.counter = 0;
    this.sealer = createSealer(this.name, { incarnation: this.incarnation });
  }

  seal(payload: Uint8Array, heartbeat: Heartbeat | "bad"): SealedDatagram {
    this.counter += 1;
    const { name: from, incarnation, counter } = this;
    return { from, incarnation, counter, bytes: this.sealer.seal(payload), heartbeat };
  }

  /** Returns whether the receiver must accept the datagram, and records it in the model. */
  accept({ incarnation, counter }: SealedDatagram): boolean {
    if (incarnation < this.newestIncarnation) return false;
    if (incarnation > this.newestIncarnation) {
      this.newestIncarnation = incarnation;
      this.highestCounter = 0;
      this.receivedCounters = new Set();
    }
    if (counter <= this.highestCounter - WINDOW || this.receivedCounters.has(counter)) return false;
    this.receivedCounters.add(counter);
    this.highestCounter = Math.max(this.highestCounter, counter);
    if (this.receivedCounters.size > 4 * WINDOW) {
      this.receivedCounters = new Set([...this.receivedCounters].filter((each) => each > this.highestCounter - WINDOW));
    }
    return true;
  }
}

const CLUSTER_KEY = Buffer.alloc(32, 7);
const NODE_IDS = { lb1: 1, lb2: 2, lb3: 3 };

function sealSettings(self: string, overrides: Partial<SealSettings> = {}): SealSettings {
  return { cluster: "web", clusterKey: CLUSTER_KEY, self, incarnation: 1000, nodeIds: NODE_IDS, ...overrides };
}

function createSealer(self: string, overrides: Partial<SealSettings> = {}, link = LINK): HeartbeatSealer {
  return new HeartbeatSealer(sealSettings(self, overrides), link);
}

export class DatagramFuzz {
  private readonly random: Random;
  private readonly heartbeats: readonly Heartbeat[];
  private readonly senders = [new Sender("lb1", 1000), new Sender("lb3", 5000)] as const;
  /** Sealers whose datagrams the receiver must reject. */
  private readonly foreignSealers = new Map([
    ["from an unknown node", createSealer("lb9", { nodeIds: { lb9: 9 } })],
    ["from another cluster", createSealer("lb1", { cluster: "mail" })],
    ["with the wrong key", createSealer("lb1", { clusterKey: Buffer.alloc(32, 8) })],
    ["from the receiver itself", createSealer("lb2")],
    ["for another link", createSealer("lb1", { incarnation: 9000 }, 1)],
  ]);
  private readonly link: HeartbeatLink;
  private readonly delivered: Heartbeat[] = [];
  /** Earlier datagrams, kept for replay and mutation. */
  private readonly recorded: SealedDatagram[] = [];
  /** Datagrams that are held back in order to arrive out of order. */
  private readonly delayed: SealedDatagram[] = [];
  private logLineCount = 0;

  constructor(
    seed: number,
    heartbeats: readonly Heartbeat[],
    private readonly tally: Tally,
  ) {
    this.random = new Random(seed, "datagrams");
    this.heartbeats = heartbeats.map(roundTrip);
    const sink = new Writable({
      write: (_line, _encoding, done) => {
        this.logLineCount += 1;
        done();
      },
    });
    const logger = createLogger("debug", {}, sink);
    this.link = new HeartbeatLink(LINK, sealSettings("lb2"), new HeartbeatReader(), logger, (from, heartbeat) => {
      assert.ok(from === "lb1" || from === "lb3", from);
      this.delivered.push(heartbeat);
    });
  }

  /** Sends one datagram. */
  step(): void {
    const choice = this.random.integer(100);
    if (choice < 12) this.sendAuthentic(this.freshDatagram(), "fresh");
    else if (choice < 18) this.sendReordered();
    else if (choice < 24) this.sendAuthentic(this.freshDatagram(), "fresh");
    else if (choice < 40) this.sendReplay();
    else if (choice < 41) this.sendInvalidPayload();
    else if (choice < 44) this.sendForeign();
    else this.sendMutated(choice);
    if (this.random.chance(0.0002)) this.random.pick(this.senders).restart();
  }

  /** Asserts that the flood of invalid datagrams did not flood the log. */
  checkLog(): string {
    const limit = MAX_LOG_LINES_PER_SECOND * (Math.ceil(this.tally.seconds) + 1);
    assert.ok(this.logLineCount <= limit, `${this.logLineCount} lines in ${this.tally.seconds} seconds`);
    return `  log lines: ${this.logLineCount}`;
  }

  private newlySealed(): SealedDatagram {
    const sender = this.random.pick(this.senders);
    const heartbeat = { ...this.random.pick(this.heartbeats), incarnation: sender.incarnation };
    return sender.seal(heartbeatCodec.encode(heartbeat), heartbeat);
  }

  private freshDatagram(): SealedDatagram {
    return this.recordForReplay(this.newlySealed());
  }

  private recordForReplay(sealed: SealedDatagram): SealedDatagram {
    if (this.recorded.length < MAX_RECORDED) this.recorded.push(sealed);
    else this.recorded[this.random.integer(MAX_RECORDED)] = sealed;
    return sealed;
  }

  /** Delays a new datagram, and delivers one that was delayed earlier. */
  private sendReordered(): void {
    this.delayed.push(this.freshDatagram());
    if (this.delayed.length < MAX_DELAYED) this.sendAuthentic(this.freshDatagram(), "fresh");
    else this.sendAuthentic(this.delayed.splice(this.random.integer(MAX_DELAYED), 1)[0] as SealedDatagram, "reordered");
  }

  private sendReplay(): void {
    this.sendAuthentic(this.anyRecorded(), "replayed");
  }

  private anyRecorded(): SealedDatagram {
    return this.recorded.length > 0 ? this.random.pick(this.recorded) : this.freshDatagram();
  }

  /** A faulty member sends an authentic datagram with an invalid payload. */
  private sendInvalidPayload(): void {
    const sender = this.random.pick(this.senders);
    const heartbeat = this.random.pick(this.heartbeats);
    const wrongIncarnation = heartbeatCodec.encode({ ...heartbeat, incarnation: sender.incarnation + 1 });
    const payload = this.random.chance(0.5) ? wrongIncarnation : noise(this.random, this.random.integer(200));
    const decoded = heartbeatCodec.decode(Buffer.from(payload));
    const readable = decoded.ok && decoded.value.incarnation === sender.incarnation;
    this.sendAuthentic(
      sender.seal(payload, readable && decoded.ok ? decoded.value : "bad"),
      "authentic with an invalid payload",
    );
  }

  private sendForeign(): void {
    const [label, sealer] = this.random.pick([...this.foreignSealers]);
    this.expectDropped(sealer.seal(heartbeatCodec.encode(this.random.pick(this.heartbeats))), label);
  }

  private sendMutated(choice: number): void {
    const { bytes } = this.anyRecorded();
    if (choice < 62) this.expectDropped(flipped(this.random, bytes), "flipped bits");
    else if (choice < 72) this.expectDropped(truncated(this.random, bytes), "truncated");
    else if (choice < 80) this.expectDropped(extended(this.random, bytes), "extended");
    else if (choice < 88) this.expectDropped(this.splicedWithAnother(bytes), "spliced");
    else if (choice < 97) this.expectDropped(noise(this.random, this.random.integer(300)), "noise");
    else if (choice < 99) this.expectDropped(this.headerWithNoise(bytes), "noise after a valid header");
    else this.expectDropped(this.oversized(), "oversized");
  }

  private splicedWithAnother(bytes: Buffer): Buffer {
    const { bytes: other } = this.anyRecorded();
    const mixed = spliced(this.random, bytes, other);
    return mixed.equals(bytes) || mixed.equals(other) ? flipped(this.random, mixed) : mixed;
  }

  private headerWithNoise(bytes: Buffer): Buffer {
    return Buffer.concat([bytes.subarray(0, 40), noise(this.random, this.random.integer(300))]);
  }

  private oversized(): Buffer {
    if (this.random.chance(0.98)) return noise(this.random, 1500 + this.random.integer(500));
    return Buffer.alloc(MAX_DATAGRAM_BYTES, this.random.integer(256));
  }

  private sendAuthentic(sealed: SealedDatagram, label: string): void {
    const sender = this.senders.find(({ name }) => name === sealed.from);
    const isAccepted = sender?.accept(sealed) ?? false;
    const expected = isAccepted && sealed.heartbeat !== "bad" ? sealed.heartbeat : undefined;
    this.receive(sealed.bytes);
    const [received, ...more] = this.delivered.splice(0);
    assert.equal(more.length, 0);
    assert.equal(
      received !== undefined,
      expected !== undefined,
      `${label}: counter ${sealed.counter} of ${sealed.from}`,
    );
    if (expected && this.random.chance(0.01)) assert.deepEqual(received, expected);
    this.tally.count(`${label}: ${expected ? "delivered" : "dropped"}`);
  }

  private expectDropped(bytes: Buffer, label: string): void {
    this.receive(bytes);
    assert.equal(this.delivered.length, 0, `${label}: ${bytes.toString("hex").slice(0, 200)}`);
    this.tally.count(`${label}: dropped`);
  }

  /** Source addresses can be spoofed, so half of the datagrams come from a random one. */
  private receive(bytes: Buffer): void {
    const host = this.random.chance(0.5) ? 1 : this.random.integer(65_536);
    this.link.receive(bytes, { address: `198.18.${host >> 8}.${host & 255}`, port: 5405 });
  }
}

function roundTrip(heartbeat: Heartbeat): Heartbeat {
  const decoded = heartbeatCodec.decode(heartbeatCodec.encode(heartbeat));
  assert.ok(decoded.ok);
  return decoded.value;
}
