import type { VerdictLog } from "../core/alerts/verdict-log.js";
import { verdictRecipients } from "../core/alerts/verdict-runs.js";
import type { Credentials, Keyring } from "../core/cib/membership/credentials.js";
import { credentialsOf, type Revision, withoutCredentials } from "../core/cib/revisions/revision.js";
import type { ComparedCluster } from "../core/cluster/joining/file-drift.js";
import type { JournalEntry } from "../core/journal/entry.js";
import type { Millis } from "../core/model/duration.js";
import type { Now, Step } from "../core/model/step.js";
import { timerDelay } from "../core/model/timer-delay.js";
import {
  clusterState,
  createNode,
  isBatchable,
  type NodeState,
  newestRevision,
  nextDeadline,
  stepNode,
  takeInput,
} from "../core/node/node.js";
import type { ClusterState } from "../core/protocol/client-api.js";
import type { DiskState, NodeEffect, NodeInput, NodeSettings } from "../core/protocol/host-io.js";
import { SteadyClock } from "./system/steady-clock.js";
import { isSliceUsedUp, startSlice } from "./time-slice.js";

/** The monotonic clock of the node, and so of the deadlines in its effects. */
export const clock = new SteadyClock();

/** An effect that takes time returns the input that completes it. A failure is part of that input, never a rejection. */
// biome-ignore lint/suspicious/noConfusingVoidType: most handlers forward to a method that returns void.
type EffectHandler<Effect> = (effect: Effect) => Promise<NodeInput> | void;

export type EffectHandlers = { readonly [Effect in NodeEffect as Effect["kind"]]: EffectHandler<Effect> };

export interface EffectHost {
  readonly effects: EffectHandlers;
  /** Reports an internal error. No effect is executed afterwards. */
  readonly fatal: (error: unknown) => void;
}

/** The core measures time by the arrival of these inputs, so they must not wait behind a backlog. */
const URGENT_INPUTS: readonly NodeInput["kind"][] = ["heartbeat", "time", "late-renewals"];

export class Loop {
  private readonly normalInputs: NodeInput[] = [];
  private readonly urgentInputs: NodeInput[] = [];
  private continuation: NodeJS.Immediate | undefined;
  private node: NodeState;
  private host: EffectHost | undefined;
  private stepping = false;
  private stopped = false;
  private timer: NodeJS.Timeout | undefined;
  private timerDeadline = Number.POSITIVE_INFINITY;

  /** The node can be queried at once, but no effect is executed before `run`. */
  constructor(
    private readonly settings: NodeSettings,
    private readonly disk: DiskState,
  ) {
    this.node = createNode(settings, disk, now()).state;
  }

  /** Recreates the node, so that the daemon's startup time counts neither as a stall nor as missed heartbeats. */
  run(host: EffectHost): void {
    this.host = host;
    this.step(host, () => createNode(this.settings, this.disk, now()));
    this.drain();
  }

  /**
   * Queues an input for the core. Inputs are handled in order, except that the urgent ones overtake the
   * others. Results wait for the end of this turn, and so do heartbeats: Node.js reads up to 32 datagrams in a row, and
   * a slow daemon that handled each at once would do nothing else for seconds.
   */
  input(input: NodeInput): void {
    (URGENT_INPUTS.includes(input.kind) ? this.urgentInputs : this.normalInputs).push(input);
    if (isBatchable(input) || input.kind === "heartbeat") this.drainSoon();
    else this.drain();
  }

  tokenMs(): Millis {
    return this.node.timing.tokenMs;
  }

  state(): ClusterState {
    return clusterState(this.node);
  }

  /** Returns the cluster's name, membership configuration and revisions. It is much cheaper than `state`. */
  cluster(): ComparedCluster {
    const { settings, membershipConfig, revisions } = this.node;
    return { name: settings.cluster, membership: membershipConfig, revisions };
  }

  history(): readonly Revision[] {
    return this.node.revisions.map(withoutCredentials);
  }

  journal(): readonly JournalEntry[] {
    return this.node.journal.entries;
  }

  verdictLog(): VerdictLog {
    return this.node.journal.verdictLog;
  }

  /** Returns whether this node is the DC, and an alert receives the verdict. */
  reportsVerdict(): boolean {
    return this.node.dc !== undefined && verdictRecipients(newestRevision(this.node).configuration).length > 0;
  }

  keyring(): Keyring {
    return this.node.config.keys.ring;
  }

  credentials(): Credentials {
    return credentialsOf(newestRevision(this.node));
  }

  stop(): void {
    this.stopped = true;
    clearTimeout(this.timer);
  }

  private drain(): void {
    while (this.host && !this.stepping && !this.stopped) {
      const input = this.urgentInputs.shift() ?? this.nextWithinSlice();
      if (!input) return;
      this.step(this.host, () => stepNode(this.node, input, now()));
    }
  }

  private nextWithinSlice(): NodeInput | undefined {
    if (this.normalInputs.length === 0) return undefined;
    if (!isSliceUsedUp()) {
      startSlice();
      return takeInput(this.normalInputs);
    }
    this.drainSoon();
    return undefined;
  }

  private drainSoon(): void {
    this.continuation ??= setImmediate(() => {
      this.continuation = undefined;
      this.drain();
    });
  }

  private step(host: EffectHost, compute: () => Step<NodeState, NodeEffect>): void {
    this.stepping = true;
    try {
      const { state, effects } = compute();
      this.node = state;
      for (const effect of effects) if (!this.stopped) this.execute(effect, host);
      this.armTimer(nextDeadline(state));
    } catch (error) {
      this.fail(host, error);
    } finally {
      this.stepping = false;
    }
  }

  private armTimer(deadline: number): void {
    if (this.stopped || (deadline === this.timerDeadline && this.timer)) return;
    clearTimeout(this.timer);
    this.timer = undefined;
    this.timerDeadline = deadline;
    if (deadline === Number.POSITIVE_INFINITY) return;
    const delay = timerDelay(Math.ceil(deadline - clock.now()));
    this.timer = setTimeout(() => {
      this.timer = undefined;
      this.input({ kind: "time" });
    }, delay);
  }

  private execute(effect: NodeEffect, host: EffectHost): void {
    if (effect.kind === "exit") this.stop();
    const completion = (host.effects[effect.kind] as EffectHandler<NodeEffect>)(effect);
    if (!(completion instanceof Promise)) return;
    completion.then(
      (input) => this.input(input),
      (error) => this.fail(host, error),
    );
  }

  private fail(host: EffectHost, error: unknown): void {
    this.stop();
    host.fatal(error);
  }
}

function now(): Now {
  return { mono: clock.now(), wall: Date.now() };
}
