/** Machines and daemons going up and down: boots, power cuts, fencing, watchdog resets, exits and restarts. */
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName, ResourceId } from "../../src/core/model/names.js";
import { mapValues } from "../../src/core/model/records.js";
import type { NodeEffect, NodeSettings } from "../../src/core/protocol/host-io.js";
import { longestLeaseMs } from "../checks/documented-rules.js";
import { Violation } from "../checks/violation.js";
import type { DaemonLoop } from "./daemon-loop.js";
import type { Daemon, Machine } from "./machine.js";
import type { WorldState } from "./state.js";

/** Without a lease gate, an address outlives its lease, because the kernel counts its lifetime in whole seconds. */
const LEASE_OVERRUN_MS = 1100;

export class Lifecycle<State> {
  constructor(
    private readonly world: WorldState<State>,
    private readonly loop: DaemonLoop<State>,
  ) {}

  boot(machine: Machine<State>): void {
    if (machine.powered) throw new RangeError(`${machine.name} is already powered on`);
    machine.switchOn();
    machine.resources.gate.boot();
    this.world.invariants.knownEmpty(machine.name);
    this.startDaemon(machine);
  }

  crash(machine: Machine<State>): void {
    if (!machine.powered) return;
    if (machine.daemon) this.world.witness.hangUp(machine.daemon, false);
    this.#removeDaemon(machine, "killed");
    this.world.invariants.losesPower(machine.name);
    machine.switchOff();
    this.world.operationChecks.powerCut(machine.name);
    this.world.markActivity();
  }

  pause(machine: Machine<State>): void {
    if (!machine.responds) throw new RangeError(`${machine.name} is powered off or already paused`);
    machine.pause();
    this.world.invariants.paused(machine.name);
    this.world.markActivity();
  }

  resume(machine: Machine<State>): void {
    if (!machine.clock.isPaused) throw new RangeError(`${machine.name} is not paused`);
    const { daemon, powerCycle } = machine;
    const { options, invariants, mayExtendLeases } = this.world;
    const tokenMs = Math.max(options.tokenMs, invariants.longestTokenMs);
    const leases = machine.resources.remainingLeases;
    // With two_node, nothing relies on the length of a lease.
    const isPair = this.world.membership.quorum.twoNode || this.world.stateOf(machine.name)?.membership.quorum.twoNode;
    for (const { resource, ms, isGated } of isPair ? [] : leases) {
      const limitMs = longestLeaseMs(tokenMs, isGated, mayExtendLeases);
      if (ms > limitMs)
        throw new Violation("S1: a lease is longer than documented", { node: machine.name, resource, ms, limitMs });
    }
    machine.resume();
    machine.clock.after(Math.max(tokenMs + LEASE_OVERRUN_MS, ...leases.map(({ ms }) => ms + 1)), () => {
      if (machine.powerCycle === powerCycle) this.world.invariants.outlivedPause(machine.name);
    });
    if (daemon) this.loop.catchUp(daemon);
  }

  startDaemon(machine: Machine<State>): void {
    if (!machine.powered) throw new RangeError(`${machine.name} is powered off; boot it first`);
    if (machine.clock.isPaused) throw new RangeError(`${machine.name} is paused; resume it first`);
    if (machine.daemon) throw new RangeError(`${machine.name} already has a running daemon`);
    const settings = this.#settings(machine);
    machine.isKnownEmpty = false;
    machine.resources.gate.forgetRequests();
    const daemon = this.loop.start(machine, settings);
    const content = this.world.nodeFiles.get(machine.name)?.content;
    if (content) this.loop.deliverAfter(0, daemon, { kind: "node-file", file: { content } });
    if (machine.noCarrier.length > 0) this.reportCarrier(machine, daemon);
    if (machine.facts) this.loop.deliverAfter(0, daemon, { kind: "machine-facts", facts: machine.facts });
  }

  killDaemon(machine: Machine<State>): void {
    const daemon = this.world.daemon(machine.name);
    this.world.network.hangUp(daemon, this.#peers(daemon), (peer) => this.#reportClosed(peer, daemon));
    this.#removeDaemon(machine, "killed");
    this.#killAgents(machine);
    machine.disk.crash();
  }

  resetConnections(daemon: Daemon<State>): void {
    for (const peer of this.#peers(daemon)) {
      this.world.network.message(daemon, peer, () => this.#reportClosed(peer, daemon));
    }
  }

  reportGate({ resources }: Machine<State>, daemon: Daemon<State>): void {
    const { problem } = resources.gate;
    this.loop.deliverAfter(0, daemon, { kind: "lease-gate", ...(problem === undefined ? {} : { problem }) });
  }

  /** `closedAt` has times on the machine's clock. */
  reportLateRenewals(machine: Machine<State>, closedAt: Readonly<Record<ResourceId, Millis>>): void {
    const closedSince = mapValues(closedAt, (time) => machine.clocks().mono - (machine.clock.now - time));
    if (machine.daemon) this.loop.deliverAfter(0, machine.daemon, { kind: "late-renewals", closedSince });
  }

  reportCarrier({ noCarrier }: Machine<State>, daemon: Daemon<State>): void {
    this.loop.deliverAfter(0, daemon, { kind: "carrier", linksWithoutCarrier: noCarrier });
  }

  /** Handles a daemon that exits by itself. It is restarted unless it was shut down or the exit is final. */
  exit(
    machine: Machine<State>,
    daemon: Daemon<State>,
    { code, reason, final, isRequested }: Extract<NodeEffect, { kind: "exit" }>,
  ): void {
    this.world.recordInfo(daemon.node, "world.daemon-exited", { cause: code }, `daemon exited: ${reason}`);
    this.#removeDaemon(machine, "exited");
    this.#killAgents(machine);
    if (daemon.shutdownRequested || isRequested || final || daemon.restartDelayMs === Number.POSITIVE_INFINITY) return;
    this.#schedule(machine, daemon.restartDelayMs, () => {
      if (!machine.daemon) this.startDaemon(machine);
    });
  }

  /** Cuts the machine's power, and schedules its boot for a reboot. `by` is a fence device, `watchdog` or `self`. */
  fence(machine: Machine<State>, action: "reboot" | "off", by: string): void {
    const { bootMs } = this.world.options;
    this.world.recordInfo(machine.name, "world.power-cut", { by, action }, `power cut by ${by} (${action})`);
    this.crash(machine);
    this.world.invariants.knownEmpty(machine.name);
    if (action === "reboot" && bootMs !== Number.POSITIVE_INFINITY) this.powerOnAfter(machine, bootMs);
  }

  /** Records that the cluster believes the node to be fenced, although it keeps running. */
  fenceFalsely(node: NodeName, by: string): void {
    this.world.recordInfo(node, "world.fencing-ineffective", { by }, `${by} has no effect`);
    this.world.invariants.falselyFenced(node);
  }

  /**
   * Resets the machine, unless its watchdog is broken or delayed. If the machine is already off, survivors may from now
   * on assume that its resources have stopped.
   */
  watchdogExpired(machine: Machine<State>, isDelayed: boolean): void {
    if (!machine.powered) this.world.invariants.knownEmpty(machine.name);
    else if (machine.watchdog?.broken || isDelayed) this.fenceFalsely(machine.name, "watchdog");
    else this.fence(machine, "reboot", "watchdog");
  }

  powerOnAfter(machine: Machine<State>, delay: Millis): void {
    this.#schedule(machine, delay, () => {
      if (machine.powered) return;
      this.world.recordInfo(machine.name, "world.power-on", {}, "powered on");
      this.boot(machine);
    });
  }

  #settings(machine: Machine<State>): NodeSettings {
    const { name, disk, watchdog } = machine;
    const incarnation = disk.nextIncarnation(machine.wall);
    this.world.invariants.forcedQuorum.daemonStarted(name, { incarnation, boot: machine.bootCount });
    return {
      cluster: this.world.name,
      version: "sim",
      self: name,
      membership: this.world.localMembership(name),
      incarnation,
      tokenMs: this.world.options.tokenMs,
      bootId: machine.bootCount,
      ...(this.world.clusterKey ? { clusterKey: this.world.clusterKey } : {}),
      ...(this.world.options.canReboot === false ? {} : { canReboot: true }),
      ...(watchdog ? { watchdog: { timeoutMs: watchdog.timeoutMs, emptyAtStart: machine.isKnownEmpty } } : {}),
    };
  }

  #peers({ node }: Daemon<State>): readonly Daemon<State>[] {
    return this.world.machines.flatMap(({ name, daemon }) => (daemon && name !== node ? [daemon] : []));
  }

  #reportClosed(peer: Daemon<State>, { node, incarnation }: Daemon<State>): void {
    this.loop.deliver(peer, { kind: "connection-closed", peer: node, incarnation });
  }

  #removeDaemon(machine: Machine<State>, lifecycle: "exited" | "killed"): void {
    const { world } = this;
    const { daemon } = machine;
    if (!daemon) return;
    daemon.lifecycle = lifecycle;
    machine.daemon = undefined;
    machine.hasCrashed = lifecycle === "killed";
    world.network.end(daemon);
    world.witness.hangUp(daemon, true);
    world.invariants.daemonExited(machine.name);
    for (const onAnswered of daemon.agentRequests.values()) world.queue.after(0, onAnswered);
    for (const onResult of daemon.requests.values()) onResult({ kind: "no-answer", message: "no answer" });
    world.markActivity();
  }

  #killAgents({ resources }: Machine<State>): void {
    resources.killAgents(() => this.world.random.chance(0.5));
  }

  /** Runs `task` after the delay, unless the machine's power has changed by then. */
  #schedule(machine: Machine<State>, delay: Millis, task: () => void): void {
    const cycle = machine.powerCycle;
    this.world.pendingTasks++;
    machine.clock.after(delay, () => {
      this.world.pendingTasks--;
      if (machine.powerCycle === cycle) task();
    });
  }
}
