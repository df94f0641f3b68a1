/**
 * Fuzzes a real IpcClient with valid requests, duplicate ids, too many requests, writes on the read-only socket,
 * requests before the hello, and malformed frames. Each permitted request must be forwarded once, and no other.
 */
import assert from "node:assert/strict";
import fc from "fast-check";
import { IpcClient } from "../../src/daemon/ipc/ipc-client.js";
import { Random } from "../../src/sim/random.js";
import { type ClientFrame, PROTOCOL } from "../../src/wire/frames.js";
import { frame, MAX_FRAME_BYTES } from "../../src/wire/framing.js";
import { clientFrameCodec } from "../../src/wire/message-codecs.js";
import * as arbitraries from "../unit/wire/arbitraries.js";
import { extended, flipped, noise, truncated } from "./mutation.js";
import { QuietSocket } from "./quiet-socket.js";
import type { Tally } from "./tally.js";

const MAX_OPEN_REQUESTS = 64;
const FOR_LOOKING = new Set(["get-state", "get-history", "get-journal"]);

export class ClientFrameFuzz {
  private readonly random: Random;
  private readonly requests: readonly Extract<ClientFrame, { kind: "request" }>["request"][];
  private socket = new QuietSocket();
  private client: IpcClient | undefined;
  private greeted = false;
  private open = new Set<number>();
  private asked: number[] = [];

  constructor(
    seed: number,
    private readonly tally: Tally,
  ) {
    this.random = new Random(seed, "client frames");
    this.requests = fc.sample(arbitraries.request, { numRuns: 300, seed });
  }

  step(): void {
    if (!this.client) this.connect();
    const choice = this.random.integer(100);
    if (!this.greeted && choice < 90) this.greet();
    else if (choice < 75) this.ask();
    else if (choice < 86) this.answer();
    else if (choice < 92) this.doubtful();
    else if (choice < 94)
      this.harmful("noise in a frame", frame(noise(this.random, 1 + this.random.integer(60))), true);
    else if (choice < 96) this.harmful("an oversized frame", this.oversized());
    else if (choice < 98) this.harmful("an empty frame", frame(new Uint8Array()));
    else this.torn();
  }

  private connect(): void {
    this.socket = new QuietSocket();
    this.greeted = false;
    this.open = new Set();
    this.client = new IpcClient(this.socket, this.random.chance(0.3), {
      authenticate: ({ user }) => ({ name: user, isProven: true }),
      onRefused: () => undefined,
      onRequest: (_client, id) => this.asked.push(id),
      stateFor: () => undefined,
      schedule: (job) => job(),
      onBuffered: () => undefined,
      onInvite: () => undefined,
      onClosed: () => {
        this.client = undefined;
      },
    });
  }

  private greet(): void {
    if (this.random.chance(0.1)) {
      this.harmful("a request before the hello", frameOf({ kind: "request", id: 1, request: { kind: "get-state" } }));
      return;
    }
    if (this.random.chance(0.1)) {
      this.harmful(
        "a hello with another version",
        frameOf({ kind: "hello", major: 99, minor: 0, user: "root", proof: "" }),
      );
      return;
    }
    this.arrive(frameOf({ kind: "hello", ...PROTOCOL, user: "root", proof: "" }));
    assert.ok(this.client, "a valid hello is accepted");
    this.greeted = true;
    this.tally.count("hello: accepted");
  }

  private ask(): void {
    const id = this.random.integer(80);
    const request = this.random.pick(this.requests);
    const allowed = !this.client?.readOnly || FOR_LOOKING.has(request.kind);
    const expected = !this.open.has(id) && this.open.size < MAX_OPEN_REQUESTS && allowed;
    this.arrive(frameOf({ kind: "request", id, request }));
    assert.deepEqual(this.asked, expected ? [id] : [], `request ${id} (${request.kind})`);
    if (expected) this.open.add(id);
    this.tally.count(`a request: ${expected ? "forwarded" : "refused"}`);
  }

  private answer(): void {
    const [id] = this.open;
    if (id !== undefined) this.client?.answer(id, { kind: "done", message: "" });
    if (id !== undefined) this.open.delete(id);
    this.tally.count("a response");
  }

  /** A mutated frame may still be a valid request, but never more than one. */
  private doubtful(): void {
    const content: ClientFrame = {
      kind: "request",
      id: this.random.integer(80),
      request: this.random.pick(this.requests),
    };
    const bend = this.random.pick([flipped, truncated, extended]);
    this.arrive(frame(bend(this.random, Buffer.from(clientFrameCodec.encode(content)))));
    assert.ok(this.asked.length <= 1);
    this.tally.count(`a mutated frame: ${this.client ? "connection kept" : "disconnected"}`);
    this.hangUp();
  }

  private torn(): void {
    const bytes = frameOf({ kind: "request", id: 99, request: { kind: "get-state" } });
    this.arrive(bytes.subarray(0, bytes.length - 1));
    assert.deepEqual(this.asked, []);
    this.tally.count("a torn frame: dropped");
    this.hangUp();
  }

  private harmful(what: string, bytes: Buffer, mayBeRead = false): void {
    this.arrive(bytes);
    if (!mayBeRead) assert.deepEqual([this.asked, this.client], [[], undefined], `${what} ends the connection`);
    this.tally.count(`${what}: disconnected`);
    this.hangUp();
  }

  private oversized(): Buffer {
    const length = Buffer.alloc(4);
    length.writeUInt32BE(MAX_FRAME_BYTES + 1 + this.random.integer(2 ** 31));
    return length;
  }

  private hangUp(): void {
    this.client?.disconnect("closed by the fuzzer");
    this.client = undefined;
  }

  private arrive(bytes: Buffer): void {
    this.asked = [];
    const whole = this.random.chance(0.8);
    this.socket.arrive(bytes, (length) => (whole ? length : 1 + this.random.integer(length)));
  }
}

function frameOf(content: ClientFrame): Buffer {
  return frame(clientFrameCodec.encode(content));
}
