/**
 * The lease gate's tables in the kernel, for as long as one socket owns them (docs/internals/lease-gate.md). Loading
 * the rules is a transaction, which can wait for other programs. A renewal is none, and does not wait for one.
 *
 * Never: an order takes effect after its nonce has expired; `renew` resolves while one of its orders can still do so.
 */
import { randomBytes, randomInt } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { GATE_SCOPES, gateSet } from "../../agents/builtin/vip/gate.js";
import { GATE_MARGIN_MS } from "../../core/cluster/lease/timing.js";
import type { Millis } from "../../core/model/duration.js";
import { errorSummary } from "../../core/model/invariant.js";
import { uint32 } from "../../linux/netlink/message.js";
import {
  activateTable,
  deleteTable,
  elementCount,
  packetCount,
  setKeys,
  tableMembers,
} from "../../linux/netlink/nftables.js";
import { NETLINK_NETFILTER, type Query, sharedSocket } from "../../linux/netlink/socket.js";
import { sendMarkedFrame } from "../../linux/packet-socket.js";
import { NftablesSession } from "../system/nftables-session.js";
import { type Coverage, decodeElement, type GateElement, widen } from "./coverage.js";
import { FIELDS, type Frame, nonceFrames, type Order, orderFrames } from "./frames.js";
import { type GateTable, gateTables, installCommands, NONCES, RECEIPTS, receiptsFor } from "./rules.js";

/** With `owned-only`, the gate works, but would not survive the daemon: somebody has changed the ordinary tables. */
export type RenewalResult = "applied" | "owned-only" | "refused";

export type FrameSender = (destination: Buffer, packet: Buffer, mark: number) => void;

/** Sleeping lets the kernel handle the frames on this processor, which a real-time thread would otherwise keep. */
const POLL_MS: Millis = 1;
const INSTALL_ATTEMPTS = 10;

export class GateSession {
  /** The addresses that the loaded rules cover. Undefined until they are loaded. */
  coverage: Coverage | undefined;
  /** The reason why a frame of the last renewal could not be sent, if any. */
  sendError: string | undefined;
  private readonly nftables: NftablesSession;
  /** Each owned table comes before its ordinary twin, which a frame passes first. */
  private readonly tables: readonly GateTable[];
  private readonly receipts: readonly Query<number>[];
  private readonly secret = randomBytes(FIELDS.secret.length);
  private nonce = randomInt(2 ** 30);

  /** `previousClosed` is the `close` of the previous session. */
  constructor(
    private readonly now: () => Millis,
    previousClosed?: Promise<unknown>,
    private readonly send: FrameSender = sendMarkedFrame,
  ) {
    this.nftables = new NftablesSession(previousClosed);
    this.tables = gateTables(this.nftables.id);
    this.receipts = this.tables.map((table) => packetCount(table, RECEIPTS));
  }

  /** Loads the rules. They cover these elements, those that they covered before, and those of a previous daemon. */
  async install(elements: readonly GateElement[]): Promise<void> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.loadRules(elements);
      } catch (error) {
        // Another program can change the ruleset between the listing and the transaction.
        if (attempt === INSTALL_ATTEMPTS) throw error;
      }
    }
  }

  private async loadRules(elements: readonly GateElement[]): Promise<void> {
    let coverage = elements.reduce(widen, this.coverage ?? []);
    const existingSets = new Map<GateTable, readonly string[]>();
    for (const table of this.tables.filter(({ isOwned }) => !isOwned)) {
      const sets = (await this.nftables.list(tableMembers(table, "set"))).map(({ name }) => name);
      existingSets.set(table, sets);
      for (const scope of GATE_SCOPES.filter((each) => sets.includes(gateSet("guarded", each)))) {
        const keys = (await this.nftables.list(setKeys(table, gateSet("guarded", scope)))).flat();
        coverage = keys.map((key) => decodeElement(key, scope.hasNic)).reduce(widen, coverage);
      }
    }
    const existing = [...existingSets].flatMap(([table, sets]) => (sets.length > 0 ? table : []));
    if (existing.length > 0) await this.nftables.run(existing.map(activateTable));
    await this.nftables.run(
      this.tables.flatMap((table) => installCommands(table, this.secret, coverage, existingSets.get(table) ?? [])),
    );
    this.coverage = coverage;
  }

  uninstall(): Promise<void> {
    return this.nftables.run(this.tables.flatMap(deleteTable));
  }

  /** Resolves when the kernel has removed the owned tables. Never rejects. */
  close(): Promise<unknown> {
    return this.nftables.close();
  }

  /**
   * Adds a nonce, and sends the orders that `plan` returns for the time at which the kernel has confirmed it. The kernel
   * executes them within `nonceMs` of that time, or not at all. After `refused`, it may have executed some of them.
   */
  async renew(nonceMs: Millis, plan: (now: Millis) => readonly Order[]): Promise<RenewalResult> {
    this.sendError = undefined;
    this.nonce = (this.nonce % 2 ** 30) + 1;
    const nonces = this.tables.flatMap((table) =>
      table.isOwned ? elementCount(table, NONCES, uint32(this.nonce)) : [],
    );
    const startedAt = this.now();
    this.sendAll(nonceFrames(this.secret, nonceMs));
    const hasNonce = (counts: Counts) => nonces.every((_, index) => counts[index] !== undefined);
    const first = await this.poll([...nonces, ...this.receipts], hasNonce, startedAt + nonceMs);
    if (!first) return "refused";

    const confirmedAt = this.now();
    const added = { inet: 0, arp: 0 };
    const frames = plan(confirmedAt).flatMap((order) => {
      const own = orderFrames(this.secret, order);
      for (const { table } of own) added[table] += receiptsFor(order);
      return own;
    });
    this.sendAll(frames);
    const hasReceipts = (counts: Counts, { family }: GateTable, index: number) => {
      const before = first[nonces.length + index];
      return before !== undefined && counts[index] === before + added[family];
    };
    const isApplied = (counts: Counts) =>
      this.tables.every((each, index) => !each.isOwned || hasReceipts(counts, each, index));
    const last = await this.poll(this.receipts, isApplied, confirmedAt + nonceMs + GATE_MARGIN_MS);
    if (!last) return "refused";
    return this.tables.every((table, index) => hasReceipts(last, table, index)) ? "applied" : "owned-only";
  }

  private sendAll(frames: readonly Frame[]): void {
    try {
      for (const { destination, packet } of frames) this.send(destination, packet, this.nonce);
    } catch (error) {
      // The earlier frames may still be on their way, so the renewal must wait as it does for a lost frame.
      this.sendError = errorSummary(error);
    }
  }

  /**
   * Returns the first reading that `isDone` accepts, or undefined if one that began after `until` is not accepted. The
   * kernel usually handles a frame while it is sent, but may leave that to a thread of its own. A reading takes no lock.
   */
  private async poll(
    queries: readonly Query<number>[],
    isDone: (counts: Counts) => boolean,
    until: Millis,
  ): Promise<Counts | undefined> {
    for (let isLast = false; ; isLast = this.now() >= until) {
      const counts = sharedSocket(NETLINK_NETFILTER).query(queries);
      if (isDone(counts)) return counts;
      if (isLast) return undefined;
      await delay(POLL_MS);
    }
  }
}

/** The results of queries. Undefined means that the object does not exist. */
type Counts = readonly (number | undefined)[];
