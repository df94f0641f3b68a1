/**
 * Fuzzes a real PeerConnection and its session with valid, repeated, skipped and malformed frames, across reconnects.
 *
 * Messages must be delivered in order and once each. An invalid frame must close only the connection, and the next
 * connection must resume after the last valid message.
 */
import assert from "node:assert/strict";
import fc from "fast-check";
import { PeerConnection } from "../../src/daemon/links/peer-connection.js";
import { PeerSession } from "../../src/daemon/links/peer-session.js";
import { Random } from "../../src/sim/random.js";
import { type PeerFrame, type PeerHello, PROTOCOL } from "../../src/wire/frames.js";
import { frame, MAX_FRAME_BYTES } from "../../src/wire/framing.js";
import { peerFrameCodec, peerMessageCodec } from "../../src/wire/message-codecs.js";
import * as arbitraries from "../unit/wire/arbitraries.js";
import { extended, flipped, noise, truncated } from "./mutation.js";
import { QuietSocket } from "./quiet-socket.js";
import type { Tally } from "./tally.js";

const INCARNATION = 1000;

export class PeerFrameFuzz {
  private readonly random: Random;
  private readonly messages: readonly Buffer[];
  private readonly session = new PeerSession(INCARNATION);
  private socket = new QuietSocket();
  private connection: PeerConnection | undefined;
  private introduced = false;
  private delivered: Uint8Array[] = [];
  /** The number of messages that the tested side has sent, which the fuzzer acknowledges. */
  private said = 0;

  constructor(
    seed: number,
    private readonly tally: Tally,
  ) {
    this.random = new Random(seed, "peer frames");
    const messages = fc.sample(arbitraries.peerMessage, { numRuns: 300, seed });
    this.messages = messages.map((message) => Buffer.from(peerMessageCodec.encode(message)));
  }

  /** Sends one valid or invalid frame. */
  step(): void {
    if (!this.connection) this.connect();
    const choice = this.random.integer(100);
    if (!this.introduced && choice < 90) this.introduce();
    else if (choice < 60) this.next();
    else if (choice < 80) this.repeated();
    else if (choice < 88) this.received();
    else if (choice < 89)
      this.harmful("a gap", frameOf(this.data(this.session.receivedUpTo + 2 + this.random.integer(9))));
    else if (choice < 90) this.harmful("a second hello", frameOf(this.hello()));
    else if (choice < 95) this.doubtful();
    else if (choice < 97) this.harmful("noise in a frame", frame(noise(this.random, this.random.integer(60))));
    else if (choice < 98) this.harmful("an oversized frame", this.oversized());
    else if (choice < 99) this.harmful("an empty frame", frame(new Uint8Array()));
    else this.torn();
    if (this.random.chance(0.01)) this.say();
  }

  private say(): void {
    this.session.outgoing.push(this.random.pick(this.messages));
    this.connection?.pump();
    this.said += 1;
  }

  private connect(): void {
    this.socket = new QuietSocket();
    this.introduced = false;
    this.connection = new PeerConnection(this.socket, {
      onHello: (_connection, hello) => {
        const refused = hello.node === "lb1" ? this.session.resume(hello, this.session.outgoing.stream) : "unknown";
        this.introduced = refused === undefined;
        return refused === undefined ? this.session : { refused };
      },
      onMessage: (_connection, message) => this.delivered.push(message),
      onClosed: () => {
        this.connection = undefined;
      },
    });
  }

  private hello(change: Partial<PeerHello> = {}): PeerFrame {
    const memory = { peerIncarnation: INCARNATION, peerStream: this.session.outgoing.stream, received: 0 };
    return {
      kind: "hello",
      ...PROTOCOL,
      cluster: "web",
      node: "lb1",
      incarnation: 5000,
      stream: 1,
      ...memory,
      ...change,
    };
  }

  private data(number: number): PeerFrame {
    return { kind: "data", number, message: this.random.pick(this.messages) };
  }

  private introduce(): void {
    const choice = this.random.integer(20);
    if (choice > 2) this.arrive(frameOf(this.hello()));
    else if (choice === 2) this.harmful("a hello from an unknown node", frameOf(this.hello({ node: "lb7" })));
    else if (choice === 1) this.harmful("a hello from an older incarnation", frameOf(this.hello({ incarnation: 4000 })), true);
    else this.harmful("data before the hello", frameOf(this.data(this.session.receivedUpTo + 1)));
    if (choice > 2) {
      assert.ok(this.introduced, "a valid hello is accepted");
      this.tally.count("hello: accepted");
    }
  }

  private next(): void {
    const sent = this.data(this.session.receivedUpTo + 1);
    this.arrive(frameOf(sent));
    assert.equal(this.delivered.length, 1, "the next message is delivered");
    assert.ok(sent.kind === "data" && Buffer.from(sent.message).equals(this.delivered[0] as Uint8Array));
    assert.ok(peerMessageCodec.decode(this.delivered[0] as Uint8Array).ok);
    this.tally.count("the next message: delivered");
  }

  private repeated(): void {
    this.arrive(frameOf(this.data(this.random.integer(this.session.receivedUpTo + 1))));
    assert.deepEqual([this.delivered.length, this.closedNow()], [0, false], "a repeated message is not delivered");
    this.tally.count("a repeated message: dropped");
  }

  private received(): void {
    this.arrive(frameOf({ kind: "received", number: Math.max(0, this.said - this.random.integer(20)) }));
    assert.deepEqual([this.delivered.length, this.closedNow()], [0, false]);
    this.tally.count("an acknowledgement: accepted");
  }

  /** TLS prevents tampering, but a faulty peer can send anything. It must not be able to skip or repeat a number. */
  private doubtful(): void {
    const good = Buffer.from(peerFrameCodec.encode(this.data(this.session.receivedUpTo + 1)));
    const bend = this.random.pick([flipped, truncated, extended]);
    const before = this.session.receivedUpTo;
    this.arrive(frame(bend(this.random, good)));
    for (const message of this.delivered) peerMessageCodec.decode(message);
    assert.equal(this.session.receivedUpTo - before, this.delivered.length, "each number delivers one message");
    this.tally.count(
      `a mutated frame: ${this.closedNow() ? "disconnected" : this.delivered.length === 1 ? "accepted" : "dropped"}`,
    );
    // The mutation may have changed the sequence numbers, so continue on a new connection.
    this.hangUp();
  }

  private torn(): void {
    // Before the hello, only a frame as small as a hello is within the size limit.
    const bytes = frameOf(this.introduced ? this.data(this.session.receivedUpTo + 1) : this.hello());
    this.arrive(bytes.subarray(0, bytes.length - 1));
    assert.deepEqual([this.delivered.length, this.closedNow()], [0, false], "a partial frame has no effect");
    this.tally.count("a torn frame: dropped");
    this.hangUp();
  }

  private oversized(): Buffer {
    const length = Buffer.alloc(4);
    length.writeUInt32BE(MAX_FRAME_BYTES + 1 + this.random.integer(2 ** 31));
    return length;
  }

  /** `needsKnownPeer`: the frame is invalid only after the session has seen the peer's current incarnation. */
  private harmful(what: string, bytes: Buffer, spared = false): void {
    const before = this.session.receivedUpTo;
    if (spared && this.session.peerIncarnation === 0) this.session.observeIncarnation(5000);
    this.arrive(bytes);
    if (what !== "noise in a frame") {
      assert.deepEqual([this.delivered.length, this.closedNow()], [0, true], `${what} ends the connection`);
    }
    assert.equal(this.session.receivedUpTo, before + this.delivered.length);
    this.tally.count(`${what}: disconnected`);
    this.hangUp();
  }

  private hangUp(): void {
    this.connection?.close("closed by the fuzzer");
    this.connection = undefined;
    if (this.session.peerIncarnation !== 5000) this.session.observeIncarnation(5000);
    assert.ok(this.session.peerIncarnation >= 5000 || this.session.peerIncarnation === 0);
  }

  private closedNow(): boolean {
    return this.connection === undefined;
  }

  private arrive(bytes: Buffer): void {
    this.delivered = [];
    const whole = this.random.chance(0.8);
    this.socket.arrive(bytes, (length) => (whole ? length : 1 + this.random.integer(length)));
  }
}

function frameOf(content: PeerFrame): Buffer {
  return frame(peerFrameCodec.encode(content));
}
