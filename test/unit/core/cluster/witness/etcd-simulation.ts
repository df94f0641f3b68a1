/**
 * Runs witness clients and etcd devices against the model etcd, under random views, delays, lost and late requests,
 * daemon restarts and clock drift. Unlike a real restore, a rollback here takes no time, so that it often goes unnoticed.
 *
 * Only the members learn of a new view, so an old DC may keep asking for votes indefinitely.
 */
import assert from "node:assert/strict";
import { EventQueue } from "../../../../../sim/event-queue.js";
import { Random } from "../../../../../sim/random.js";
import { Etcd } from "../../../../../sim/world/etcd.js";
import { memberNames, type View } from "../../../../../src/core/cluster/membership/view.js";
import {
  holdsVotes,
  INITIAL_WITNESS_CLIENT,
  stepWitnessClient,
  type WitnessClientEnvironment,
  type WitnessClientInput,
  witnessClientDeadline,
  witnessLeaseMs,
} from "../../../../../src/core/cluster/witness/client.js";
import {
  type EtcdDeviceInput,
  INITIAL_ETCD_DEVICE,
  stepEtcdDevice,
} from "../../../../../src/core/cluster/witness/etcd/device.js";

const NAMES = ["a", "b", "c"];
export const TOKEN_MS = 1000;

class TestNode {
  view: View | undefined;
  client = INITIAL_WITNESS_CLIENT;
  device = INITIAL_ETCD_DEVICE;
  incarnation = 1;
  askedClaimMs = TOKEN_MS;
  /** The span, in true time, for which acknowledged claims have followed each other without a break. */
  claimed = { from: 0, until: 0 };
  #awaited: Record<string, EtcdDeviceInput> = {};
  #sent = { at: 0, claimMs: 0 };
  #timer = 0;

  constructor(
    readonly name: string,
    readonly clockRate: number,
    readonly queue: EventQueue,
    readonly etcd: Etcd,
  ) {}

  get now(): number {
    return this.queue.now * this.clockRate;
  }

  get hasVotes(): boolean {
    return holdsVotes(this.client, this.view, undefined, this.now);
  }

  restart(): void {
    this.incarnation++;
    this.view = undefined;
    this.client = INITIAL_WITNESS_CLIENT;
    this.device = INITIAL_ETCD_DEVICE;
    this.#awaited = {};
    this.stepClient();
  }

  stepClient(input: WitnessClientInput = { kind: "tick" }): void {
    if (input.kind === "answered" && input.response.claimAcknowledged) this.#renewClaim();
    const claimMs = Math.ceil(Math.max(this.askedClaimMs, (this.claimed.until - this.queue.now) * this.clockRate));
    const environment: WitnessClientEnvironment = {
      witness: { address: "etcd", port: 0, algorithm: "lms", tieBreaker: { kind: "lowest" } },
      incarnation: this.incarnation,
      tokenMs: TOKEN_MS,
      nodeIds: { a: 1, b: 2, c: 3 },
      revision: { epoch: 0, number: 0 },
      strict: false,
      view: this.view?.id.node === this.name ? this.view : undefined,
      claimMs: () => claimMs,
    };
    const { state, effects } = stepWitnessClient(this.client, input, environment, this.now);
    this.client = state;
    const timer = ++this.#timer;
    const delayMs = (witnessClientDeadline(state, environment, this.now) - this.now) / this.clockRate;
    if (Number.isFinite(delayMs)) this.queue.after(delayMs + 0.01, () => timer === this.#timer && this.stepClient());
    for (const effect of effects) {
      if (effect.kind !== "ask") continue;
      this.#sent = { at: this.queue.now, claimMs };
      this.#stepDevice({ kind: "request", request: effect.request });
    }
  }

  #renewClaim(): void {
    const from = this.claimed.until > this.queue.now ? this.claimed.from : this.queue.now;
    this.claimed = { from, until: Math.max(this.claimed.until, this.#sent.at + this.#sent.claimMs / this.clockRate) };
  }

  #stepDevice(input: EtcdDeviceInput): void {
    const environment = { self: this.name, directory: "q/", minTokenMs: TOKEN_MS, maxTokenMs: TOKEN_MS, peers: {} };
    const { state, effects } = stepEtcdDevice(this.device, input, environment, this.now);
    this.device = state;
    for (const effect of effects) {
      if (effect.kind === "outcome") {
        this.stepClient(effect.outcome);
        continue;
      }
      const { channel, request, timeoutMs } = effect;
      this.#awaited[channel] = input;
      this.etcd.request(this.name, "/", request, timeoutMs, (result) => {
        if (this.#awaited[channel] === input) this.#stepDevice({ kind: "finished", channel, result });
      });
    }
  }
}

export class Simulation {
  readonly queue = new EventQueue();
  readonly random: Random;
  readonly etcd: Etcd;
  readonly nodes: readonly TestNode[];
  readonly installedAt = new Map<View, number>();
  readonly viewsWithVotes = new Set<View>();
  readonly viewsPastClaims = new Set<View>();

  constructor(readonly seed: number) {
    this.random = new Random(seed, "faults");
    this.etcd = new Etcd(this.queue, new Random(seed, "etcd"));
    this.nodes = NAMES.map((name) => new TestNode(name, this.random.pick([0.996, 1, 1.004]), this.queue, this.etcd));
    for (const node of this.nodes) node.stepClient();
  }

  installView(names: readonly string[]): void {
    const members = this.nodes.filter(({ name }) => names.includes(name));
    const view = {
      id: { epoch: this.installedAt.size + 1, node: names[0] ?? "", incarnation: 1 },
      members: members.map(({ name, incarnation }) => ({ node: name, incarnation })),
    };
    this.installedAt.set(view, this.queue.now);
    for (const node of members) {
      node.view = view;
      node.stepClient();
    }
  }

  run(durationMs: number): void {
    const end = this.queue.now + durationMs;
    while (this.queue.next <= end) {
      this.queue.runNext();
      this.#check();
    }
    this.queue.advanceTo(end);
  }

  injectFault(): void {
    const { random, etcd, queue } = this;
    const node = random.pick(this.nodes);
    const forAWhile = (undo: () => void) => queue.after(random.pick([300, 1500, 6000]) * random.next(), undo);
    const newView = () =>
      this.installView([node.name, ...NAMES.filter((name) => name !== node.name && random.chance(0.3))]);
    const rollBack = () => {
      const snapshot = etcd.store.snapshot();
      queue.after(witnessLeaseMs(TOKEN_MS) + random.between(0, 3000), () => etcd.store.restore(snapshot, true));
    };
    random.pick([
      newView,
      newView,
      newView,
      () => this.installView(NAMES),
      rollBack,
      () => {
        etcd.setCondition(node.name, random.pick(["cut", "cut", "lose-responses", "hold-requests", "stale-leader"]));
        forAWhile(() => etcd.setCondition(node.name, "ok"));
      },
      () => {
        etcd.setDelay(node.name, random.between(10, 250));
        forAWhile(() => etcd.setDelay(node.name));
      },
      () => {
        node.askedClaimMs = random.pick([TOKEN_MS, 2100, 8000]);
      },
      () => etcd.store.revokeAllLeases(),
      () => random.pick([() => node.restart(), () => etcd.store.deletePrefix("")])(),
    ])();
  }

  #check(): void {
    const where = `seed ${this.seed} at ${Math.round(this.queue.now)} ms`;
    const holders = this.nodes.filter(({ hasVotes }) => hasVotes);
    for (const { name, view, client, now } of holders) {
      assert.ok(view);
      this.viewsWithVotes.add(view);
      const members = memberNames(view);
      const disjoint = holders.find((other) => !memberNames(other.view).some((member) => members.includes(member)));
      if (disjoint) assert.fail(`${where}: ${name} and ${disjoint.name} both have the votes`);
      const canAct = this.nodes.every((node) => !members.includes(node.name) || node.view === view);
      if (!canAct || now < (client.lease?.otherClaimsEndAt ?? 0)) continue;
      this.viewsPastClaims.add(view);
      // A lease that has lapsed cannot be renewed, so only one that began before the view matters.
      const claimant = this.nodes.find(
        ({ name, claimed }) =>
          !members.includes(name) && claimed.until > this.queue.now && claimed.from < (this.installedAt.get(view) ?? 0),
      );
      if (claimant) assert.fail(`${where}: ${name} may start an address that ${claimant.name} still claims`);
    }
  }
}
