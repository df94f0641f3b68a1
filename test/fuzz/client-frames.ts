/**
 * Fuzzes a real IpcClient with valid requests, duplicate ids, too many requests, writes on the read-only socket,
 * requests before the hello, and malformed frames. Each permitted request must be forwarded once, and no other.
 */
import assert from "node:assert/strict";
import { Random } from "../../sim/random.js";
import type { Request } from "../../src/core/protocol/client-api.js";
import { IpcClient } from "../../src/daemon/ipc/ipc-client.js";
import { type ClientFrame, PROTOCOL } from "../../src/wire/frames.js";
import { frame, MAX_FRAME_BYTES } from "../../src/wire/framing.js";
import { clientFrameCodec } from "../../src/wire/message-codecs.js";
import { FakeSocket } from "./fake-socket.js";
import { extended, flipped, noise, truncated } from "./mutation.js";
import type { Tally } from "./tally.js";

const MAX_OPEN_REQUESTS = 64;
const READ_ONLY_KINDS = new Set(["get-state", "get-activity", "get-history", "get-journal", "get-traffic"]);

export class ClientFrameFuzz {
  private readonly random: Random;
  private readonly requests: readonly Extract<ClientFrame, { kind: "request" }>["request"][];
  private socket = new FakeSocket();
  private client: IpcClient | undefined;
  private helloAccepted = false;
  private openRequestIds = new Set<number>();
  private forwarded: number[] = [];

  constructor(
    seed: number,
    requests: readonly Request[],
    private readonly tally: Tally,
  ) {
    this.random = new Random(seed, "client frames");
    this.requests = requests;
  }

  step(): void {
    if (!this.client) this.connect();
    const choice = this.random.integer(100);
    if (!this.helloAccepted && choice < 90) this.sendHello();
    else if (choice < 75) this.sendRequest();
    else if (choice < 86) this.respond();
    else if (choice < 92) this.sendMutated();
    else if (choice < 94)
      this.sendInvalid("noise in a frame", frame(noise(this.random, 1 + this.random.integer(60))), true);
    else if (choice < 96) this.sendInvalid("an oversized frame", this.oversizedHeader());
    else if (choice < 98) this.sendInvalid("an empty frame", frame(new Uint8Array()));
    else this.sendPartial();
  }

  private connect(): void {
    this.socket = new FakeSocket();
    this.helloAccepted = false;
    this.openRequestIds = new Set();
    this.client = new IpcClient(this.socket, this.random.chance(0.3), {
      authenticate: () => ({ name: "root" }),
      onRefused: () => undefined,
      onRequest: (_client, id) => this.forwarded.push(id),
      stateFor: () => undefined,
      schedule: (job) => job(),
      onBuffered: () => undefined,
      onInvite: () => undefined,
      onClosed: () => {
        this.client = undefined;
      },
    });
  }

  private sendHello(): void {
    if (this.random.chance(0.1)) {
      this.sendInvalid(
        "a request before the hello",
        encodeFrame({ kind: "request", id: 1, request: { kind: "get-state" } }),
      );
      return;
    }
    if (this.random.chance(0.1)) {
      this.sendInvalid("a hello with another version", encodeFrame({ kind: "hello", major: 99, minor: 0 }));
      return;
    }
    this.send(encodeFrame({ kind: "hello", ...PROTOCOL }));
    assert.ok(this.client, "a valid hello is accepted");
    this.helloAccepted = true;
    this.tally.count("hello: accepted");
  }

  private sendRequest(): void {
    const id = this.random.integer(80);
    const request = this.random.pick(this.requests);
    const allowed = !this.client?.readOnly || READ_ONLY_KINDS.has(request.kind);
    const expected = !this.openRequestIds.has(id) && this.openRequestIds.size < MAX_OPEN_REQUESTS && allowed;
    this.send(encodeFrame({ kind: "request", id, request }));
    assert.deepEqual(this.forwarded, expected ? [id] : [], `request ${id} (${request.kind})`);
    if (expected) this.openRequestIds.add(id);
    this.tally.count(`a request: ${expected ? "forwarded" : "refused"}`);
  }

  private respond(): void {
    const [id] = this.openRequestIds;
    if (id !== undefined) this.client?.answer(id, { kind: "done", message: "" });
    if (id !== undefined) this.openRequestIds.delete(id);
    this.tally.count("a response");
  }

  /** A mutated frame may still be a valid request, but never more than one. */
  private sendMutated(): void {
    const content: ClientFrame = {
      kind: "request",
      id: this.random.integer(80),
      request: this.random.pick(this.requests),
    };
    const mutate = this.random.pick([flipped, truncated, extended]);
    this.send(frame(mutate(this.random, Buffer.from(clientFrameCodec.encode(content)))));
    assert.ok(this.forwarded.length <= 1);
    this.tally.count(`a mutated frame: ${this.client ? "connection kept" : "disconnected"}`);
    this.disconnect();
  }

  private sendPartial(): void {
    const bytes = encodeFrame({ kind: "request", id: 99, request: { kind: "get-state" } });
    this.send(bytes.subarray(0, bytes.length - 1));
    assert.deepEqual(this.forwarded, []);
    this.tally.count("a partial frame: dropped");
    this.disconnect();
  }

  private sendInvalid(label: string, bytes: Buffer, mayBeValid = false): void {
    this.send(bytes);
    if (!mayBeValid) assert.deepEqual([this.forwarded, this.client], [[], undefined], `${label} ends the connection`);
    this.tally.count(`${label}: disconnected`);
    this.disconnect();
  }

  private oversizedHeader(): Buffer {
    const length = Buffer.alloc(4);
    length.writeUInt32BE(MAX_FRAME_BYTES + 1 + this.random.integer(2 ** 31));
    return length;
  }

  private disconnect(): void {
    this.client?.disconnect("closed by the fuzzer");
    this.client = undefined;
  }

  private send(bytes: Buffer): void {
    this.forwarded = [];
    const isOneChunk = this.random.chance(0.8);
    this.socket.receive(bytes, (length) => (isOneChunk ? length : 1 + this.random.integer(length)));
  }
}

function encodeFrame(content: ClientFrame): Buffer {
  return frame(clientFrameCodec.encode(content));
}
