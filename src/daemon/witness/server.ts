/**
 * The witness's network server, which drives the arbiter (core/cluster/witness/arbiter.ts).
 *
 * The TLS identity ties each connection to one node of one cluster, and a new connection of that node replaces the old
 * one. Handshakes and connections are limited in number, and idle connections are closed after a minute. Leases are
 * kept only in memory, so after a start the arbiter waits for earlier ones to expire.
 */
import type { TLSSocket } from "node:tls";
import {
  type ArbiterEffect,
  type ArbiterInput,
  type ArbiterState,
  createArbiter,
  stepArbiter,
} from "../../core/cluster/witness/arbiter.js";
import type { Millis } from "../../core/model/duration.js";
import { assertNever } from "../../core/model/invariant.js";
import type { WitnessFrame } from "../../wire/codecs/witness.js";
import { checkProtocolVersion, PROTOCOL } from "../../wire/frames.js";
import type { PskIdentity } from "../../wire/psk.js";
import { type ListenerHost, PskListener } from "../links/psk-listener.js";
import { type Logger, RateLimitedLog } from "../log.js";
import { WitnessKeyStore } from "./key-store.js";
import { RevisionsFile } from "./revisions-file.js";
import type { ClientIdentity } from "./tls.js";
import { WitnessStream } from "./witness-stream.js";

const MAX_CONNECTIONS = 2048;
const IDLE_MS = 60_000;

export interface WitnessSettings {
  /** Undefined means all local addresses. */
  readonly listen: string | undefined;
  readonly port: number;
  readonly longestLeaseMs: Millis;
  readonly stateDir: string;
  /** By cluster. */
  readonly keys: ReadonlyMap<string, Buffer>;
}

export class WitnessServer {
  private arbiter: ArbiterState;
  private listener: PskListener | undefined;
  private readonly limitedLog: RateLimitedLog;
  private readonly identities = new WeakMap<WitnessStream, PskIdentity>();
  /** By cluster and node. */
  private readonly streams = new Map<string, WitnessStream>();

  private constructor(
    settings: WitnessSettings,
    private readonly revisionsFile: RevisionsFile,
    private readonly keys: WitnessKeyStore,
    private readonly logger: Logger,
  ) {
    this.limitedLog = new RateLimitedLog(logger);
    this.arbiter = createArbiter(
      settings.longestLeaseMs,
      revisionsFile.minRevisions,
      performance.now(),
      revisionsFile.holders,
    );
  }

  /** Rejects if the address cannot be bound or the state directory is unusable. `privileged` wraps the binding. */
  static async open(
    settings: WitnessSettings,
    logger: Logger,
    privileged = (bind: () => Promise<PskListener>) => bind(),
  ): Promise<WitnessServer> {
    const revisionsFile = await RevisionsFile.open(settings.stateDir);
    const keys = await WitnessKeyStore.open(settings.stateDir, settings.keys);
    const witness = new WitnessServer(settings, revisionsFile, keys, logger);
    const host: ListenerHost = {
      keyFor: ({ cluster, keyId }) => keys.find(cluster, keyId),
      accept: (socket, identity) => witness.accept(socket, identity),
    };
    witness.listener = await privileged(() => PskListener.open(settings.listen, settings.port, host, logger));
    return witness;
  }

  async close(): Promise<void> {
    this.listener?.close();
    for (const stream of [...this.streams.values()]) stream.refuse("the witness is shutting down");
  }

  private accept(socket: TLSSocket, identity: PskIdentity): void {
    const client = { cluster: identity.cluster, node: identity.name };
    const name = formatClient(client);
    const previousStream = this.streams.get(name);
    if (!previousStream && this.streams.size >= MAX_CONNECTIONS) {
      socket.destroy();
      return;
    }
    const stream: WitnessStream = new WitnessStream(socket, {
      onFrame: (frame) => {
        if ("key" in frame) void this.updateKey(identity, stream, frame);
        else this.handleFrame(client, stream, frame);
      },
      onEnd: (reason) => this.handleClosed(client, stream, reason),
    });
    this.streams.set(name, stream);
    this.identities.set(stream, identity);
    previousStream?.refuse("replaced by a newer connection");
    socket.setTimeout(IDLE_MS, () => stream.refuse("idle for 60 s"));
    if (!previousStream) this.logger.info({ ...client, address: socket.remoteAddress }, `${name} connected`);
    stream.send({ kind: "hello", ...PROTOCOL });
  }

  /** Stores a step of a key rotation, and closes the connections whose key is no longer accepted. Never rejects. */
  private async updateKey(
    { cluster, keyId }: PskIdentity,
    stream: WitnessStream,
    { kind, key, number }: Extract<WitnessFrame, { key: Uint8Array }>,
  ): Promise<void> {
    try {
      await this.keys.update(cluster, keyId, kind, key);
    } catch (error) {
      stream.refuse(`the witness cannot store the new key: ${(error as Error).message}`);
      return;
    }
    this.logger.info({ cluster }, `${cluster}: ${kind === "stage-key" ? "new key staged" : "old key retired"}`);
    stream.send({ kind: "key-stored", number });
    for (const other of [...this.streams.values()]) {
      const identity = this.identities.get(other);
      if (identity?.cluster === cluster && !this.keys.find(cluster, identity.keyId))
        other.refuse("the key was rotated");
    }
  }

  private handleFrame(client: ClientIdentity, stream: WitnessStream, frame: WitnessFrame): void {
    if (frame.kind === "request") {
      this.step({ kind: "request", ...client, request: frame });
      return;
    }
    const error = frame.kind === "hello" ? checkProtocolVersion(frame) : `unexpected ${frame.kind} frame from a node`;
    if (error) stream.refuse(error);
  }

  private handleClosed(client: ClientIdentity, stream: WitnessStream, reason: string): void {
    const name = formatClient(client);
    if (this.streams.get(name) !== stream) return;
    this.streams.delete(name);
    this.logger.info({ ...client, reason }, `${name} disconnected: ${reason}`);
    this.step({ kind: "disconnected", ...client });
  }

  private step(input: ArbiterInput): void {
    const { state, effects } = stepArbiter(this.arbiter, input, performance.now());
    this.arbiter = state;
    for (const effect of effects) this.execute(effect);
  }

  private execute(effect: ArbiterEffect): void {
    switch (effect.kind) {
      case "trace":
        this.logger[effect.event.level](
          { cluster: effect.cluster, event: effect.event.name },
          `${effect.cluster}: ${effect.event.text}`,
        );
        return;
      case "persist":
        this.revisionsFile.update(effect.oldest, effect.holders);
        return;
      case "answer":
        if (this.revisionsFile.isSaved) this.answer(effect);
        else void this.answerWhenSaved(effect);
        return;
      default:
        assertNever(effect);
    }
  }

  private answer({ response, ...client }: Extract<ArbiterEffect, { kind: "answer" }>): void {
    this.streams.get(formatClient(client))?.send({ ...response, kind: "response" });
  }

  private async answerWhenSaved(effect: Extract<ArbiterEffect, { kind: "answer" }>): Promise<void> {
    try {
      await this.revisionsFile.save();
      this.answer(effect);
    } catch (error) {
      const text = `cannot answer requests because the state directory is not writable: ${(error as Error).message}`;
      this.limitedLog.warn("state", {}, text);
      this.streams.get(formatClient(effect))?.refuse("the witness cannot write its state directory");
    }
  }
}

function formatClient({ cluster, node }: ClientIdentity): string {
  return `${cluster}/${node}`;
}
