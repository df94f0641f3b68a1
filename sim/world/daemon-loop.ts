/**
 * The event loop of the simulated daemons. It follows the contract in core/protocol/host-io.ts: one input at a time,
 * effects in order, and one timer.
 */
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import type { Now, Step } from "../../src/core/model/step.js";
import { isBatchable } from "../../src/core/node/node.js";
import type { NodeEffect, NodeInput, NodeSettings } from "../../src/core/protocol/host-io.js";
import { Violation } from "../checks/violation.js";
import { Daemon, type Machine } from "./machine.js";
import type { WorldState } from "./state.js";

export class DaemonLoop<State> {
  constructor(
    private readonly world: WorldState<State>,
    private readonly execute: (machine: Machine<State>, daemon: Daemon<State>, effect: NodeEffect) => void,
  ) {}

  /** Creates a core from the machine's disk, and executes its first effects. */
  start(machine: Machine<State>, settings: NodeSettings): Daemon<State> {
    const { state, effects } = this.#create(machine, settings);
    const daemon = new Daemon<State>(
      machine.name,
      settings.incarnation,
      state,
      this.world.network.linkCount,
      machine.clock,
      this.world.now,
    );
    machine.daemon = daemon;
    this.world.markActivity();
    this.#executeAll(machine, daemon, effects);
    this.armTimer(machine, daemon);
    return daemon;
  }

  /** Processes the input now, or queues it if the daemon is frozen or slow. A dead daemon drops it. */
  deliver(daemon: Daemon<State>, input: NodeInput): void {
    if (daemon.lifecycle !== "running") return;
    if (daemon.frozen) daemon.buffer(input);
    else if (daemon.lagMs > 0 || daemon.hasBacklog) {
      daemon.buffer(input);
      this.#processBacklog(daemon);
    } else if (this.world.core.batchMs !== undefined && isBatchable(input)) {
      daemon.buffer(input);
      this.#processBacklog(daemon, this.world.core.batchMs);
    } else this.#process(daemon, input);
  }

  deliverAfter(delay: Millis, daemon: Daemon<State>, input: NodeInput): void {
    this.world.queue.after(delay, () => this.deliver(daemon, input));
  }

  /** Lets a daemon that is no longer frozen catch up. Its timer fires before or after the queued inputs, at random. */
  catchUp(daemon: Daemon<State>): void {
    if (daemon.frozen) return;
    this.world.markActivity();
    const timerFirst = this.world.random.chance(0.5);
    if (timerFirst) this.#process(daemon, { kind: "time" });
    for (const input of daemon.drain()) this.#process(daemon, input);
    if (!timerFirst) this.#process(daemon, { kind: "time" });
  }

  armTimer(machine: Machine<State>, daemon: Daemon<State>): void {
    if (daemon.lifecycle !== "running") return;
    const deadline = this.world.core.nextDeadline(daemon.state);
    if (deadline === Number.POSITIVE_INFINITY) return;
    const at = machine.worldTime(deadline);
    if (at >= daemon.timerAt) return;
    daemon.timerAt = at;
    this.world.queue.at(at, () => this.#fireTimer(machine, daemon, at));
  }

  /**
   * Wakes the daemon if its deadline has come. A timer that fires before the deadline is re-armed. That is cheaper than
   * rescheduling it at every step.
   */
  #fireTimer(machine: Machine<State>, daemon: Daemon<State>, at: Millis): void {
    if (daemon.lifecycle !== "running" || daemon.timerAt !== at) return;
    daemon.timerAt = Number.POSITIVE_INFINITY;
    if (daemon.frozen) return;
    if (machine.worldTime(this.world.core.nextDeadline(daemon.state)) > at) this.armTimer(machine, daemon);
    else this.deliver(daemon, { kind: "time" });
  }

  #processBacklog(daemon: Daemon<State>, delayMs = daemon.lagMs): void {
    if (daemon.isProcessing) return;
    daemon.isProcessing = true;
    this.world.queue.after(delayMs, () => {
      daemon.isProcessing = false;
      if (daemon.lifecycle !== "running" || daemon.frozen) return;
      const input = daemon.takeNext(this.world.core.batchMs !== undefined);
      if (input) this.#process(daemon, input);
      if (daemon.hasBacklog) this.#processBacklog(daemon);
    });
  }

  #process(daemon: Daemon<State>, input: NodeInput): void {
    if (daemon.lifecycle !== "running") return;
    const { world } = this;
    const machine = world.machine(daemon.node);
    const now = machine.clocks();
    const lateMs = now.mono - world.core.nextDeadline(daemon.state);
    const tokenMs = world.core.tokenMs?.(daemon.state) ?? world.options.tokenMs;
    if (lateMs > tokenMs) world.invariants.stalled(daemon.node);
    if (input.kind === "heartbeat")
      world.invariants.forcedQuorum.receivedHeartbeat(daemon.node, input.from, input.heartbeat.revision, tokenMs);
    const { state, effects } = this.#step(daemon, input, now);
    daemon.state = state;
    if (effects.length > 0) this.#executeAll(machine, daemon, effects);
    this.armTimer(machine, daemon);
  }

  #create(machine: Machine<State>, settings: NodeSettings): Step<State, NodeEffect> {
    try {
      const activeResources = [...machine.resources.recorded.values()];
      const disk = { ...machine.disk.state, activeResources, hasCrashed: machine.hasCrashed };
      return this.world.core.create(settings, disk, machine.clocks());
    } catch (error) {
      throw toViolation(machine.name, error);
    }
  }

  #step(daemon: Daemon<State>, input: NodeInput, now: Now): Step<State, NodeEffect> {
    try {
      return this.world.core.step(daemon.state, input, now);
    } catch (error) {
      throw toViolation(daemon.node, error);
    }
  }

  /**
   * Executes the effects in order while the daemon runs. They belong to the new state, so the invariants see that state
   * first.
   */
  #executeAll(machine: Machine<State>, daemon: Daemon<State>, effects: readonly NodeEffect[]): void {
    if (effects.some(({ kind }) => kind === "changed")) {
      const state = this.world.core.clusterState(daemon.state);
      this.world.invariants.stateChanged(daemon.node, state);
      this.world.invariants.observeCommit(state);
      this.world.invariants.forcedQuorum.checkBoots(state);
    }
    for (const effect of effects) {
      if (daemon.lifecycle !== "running") return;
      this.execute(machine, daemon, effect);
    }
  }
}

function toViolation(node: NodeName, error: unknown): Violation {
  if (error instanceof Violation) return error;
  const stack = error instanceof Error ? error.stack : undefined;
  return new Violation("the core threw an exception", { node, error: String(error), stack });
}
