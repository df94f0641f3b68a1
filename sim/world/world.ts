/**
 * A simulated cluster: machines with disks, agents and daemons, the network between them, fence devices, a witness, and
 * a virtual clock. This class wires the parts together, and is the interface for scenarios, the fuzzer and tests.
 *
 * Everything follows from the event queue and seeded random numbers, so one seed has exactly one history. The
 * invariants see the true state of the world at every event.
 */

import type { Configuration } from "../../src/core/cib/configuration.js";
import type { MachineFacts } from "../../src/core/cib/health/conditions.js";
import type { AttemptResult } from "../../src/core/client/retry.js";
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName, ResourceId } from "../../src/core/model/names.js";
import { cause } from "../../src/core/model/trace.js";
import type { Request } from "../../src/core/protocol/client-api.js";
import type { NodeInput } from "../../src/core/protocol/host-io.js";
import { writtenPrimitives } from "../checks/documented-rules.js";
import { MARK_PREFIX } from "../checks/invariants.js";
import { Violation } from "../checks/violation.js";
import type { DeathDetection } from "../faults/fault.js";
import type { NodeCore } from "../node-core.js";
import { Random } from "../random.js";
import { Clients } from "./clients.js";
import { Clock } from "./clock.js";
import { DaemonLoop } from "./daemon-loop.js";
import { Disk } from "./disk.js";
import { Effects } from "./effects.js";
import type { Environment } from "./environment.js";
import { FenceDevices } from "./fence-devices.js";
import type { HangingComponent } from "./hanging-component.js";
import type { GateCondition } from "./lease-gate.js";
import { Lifecycle } from "./lifecycle.js";
import { type Daemon, Machine } from "./machine.js";
import type { WorldOptions } from "./options.js";
import { type AgentFault, type Precondition, Resources } from "./resources.js";
import { WorldState } from "./state.js";
import { Watchdog } from "./watchdog.js";

const PING_TIMEOUT_MS: Millis = 1000;

/** The time until a daemon learns that a resource's process has exited or its address was removed. */
const DETECTION_MS = 100;
/** More events than this at one instant mean a livelock. */
const MAX_SIMULTANEOUS_EVENTS = 100_000;

const ADDRESS_REMOVED = cause("address-removed", [], "its address was removed");
const ADDRESS_EXPIRED = cause("address-expired", [], "its lease has expired");

export class World<State> extends WorldState<State> {
  /** Managed files that the cluster may have forgotten with a disk. Like removed ones, they stay on the nodes. */
  readonly pathsOnLostDisks = new Set<string>();
  readonly devices: FenceDevices;
  readonly agentFaults: AgentFault[] = [];
  /** Whether requests retry like the production client. Otherwise each makes one attempt, which a scenario can show. */
  clientsRetry = false;
  readonly #loop: DaemonLoop<State>;
  readonly #lifecycle: Lifecycle<State>;
  readonly #clients: Clients<State>;
  #simultaneousEvents = 0;

  constructor(core: NodeCore<State>, options: WorldOptions, environment?: Environment) {
    super(core, options, environment);
    this.environment.clusters.push(this);
    this.#loop = new DaemonLoop(this, (machine, daemon, effect) => effects.execute(machine, daemon, effect));
    this.#lifecycle = new Lifecycle(this, this.#loop);
    this.#clients = new Clients(this, this.#loop);
    this.devices = new FenceDevices(this.queue, {
      nodes: options.nodes,
      powered: (node) => this.machine(node).powered,
      cutPower: (node, action, device) => this.#lifecycle.fence(this.machine(node), action, device),
      reportFalsely: (node, device) => this.#lifecycle.fenceFalsely(node, device),
      switchOn: (node) => this.#lifecycle.powerOnAfter(this.machine(node), 0),
    });
    const effects: Effects<State> = new Effects(this, this.#loop, this.#lifecycle, this.#clients, this.devices);
    for (const node of options.nodes) this.machinesByName.set(node, this.#createMachine(node));
  }

  /** Puts the configuration on every disk. Must be called before the nodes start. */
  preload(configuration: Configuration, comment: string): void {
    const revision = { version: { epoch: 0, number: 1 }, author: "root", time: 0, comment, configuration };
    for (const machine of this.machines) machine.disk.preload({ epoch: 0, revisions: [revision] });
    this.invariants.preloaded(revision, this.membership);
  }

  // --- time

  /** Advances the simulation by `duration`. Time is shared, so the other clusters of the environment run too. */
  runFor(duration: Millis): void {
    const end = this.queue.now + duration;
    while (this.queue.next <= end) this.#runNextEvent();
    this.queue.advanceTo(end);
  }

  /**
   * Runs until only heartbeats and recurring monitors have happened for three token timeouts plus one second.
   * Returns false if that does not happen within `timeoutMs`.
   */
  runUntilIdle(timeoutMs: Millis): boolean {
    const quietMs = 3 * this.options.tokenMs + 1000;
    const end = this.queue.now + timeoutMs;
    this.markActivity();
    while (this.queue.now < end) {
      const { lastActivity, clusters } = this.environment;
      if (this.queue.now - lastActivity >= quietMs && !clusters.some((each) => each.isBusy())) return true;
      if (this.queue.next === Number.POSITIVE_INFINITY) return true;
      this.#runNextEvent();
    }
    return false;
  }

  // --- machines and daemons

  /** Powers the machine on and starts its daemon. */
  boot(node: NodeName): void {
    this.#lifecycle.boot(this.machine(node));
  }

  /** Cuts the machine's power. */
  crash(node: NodeName): void {
    this.#lifecycle.crash(this.machine(node));
  }

  startDaemon(node: NodeName): void {
    this.#lifecycle.startDaemon(this.machine(node));
  }

  /** Kills only the daemon. Its resources keep running, and the kernel closes its connections. */
  killDaemon(node: NodeName): void {
    this.#lifecycle.killDaemon(this.machine(node));
  }

  shutdown(node: NodeName): void {
    const daemon = this.daemon(node);
    daemon.shutdownRequested = true;
    this.mayExtendLeases = true;
    this.markActivity();
    this.#loop.deliverAfter(0, daemon, { kind: "shutdown" });
  }

  /** Requests an announced restart. The next daemon starts `downMs` after this one has exited. */
  upgrade(node: NodeName, downMs: Millis): void {
    const daemon = this.daemon(node);
    daemon.restartDelayMs = downMs;
    this.mayExtendLeases = true;
    this.markActivity();
    this.#loop.deliverAfter(0, daemon, { kind: "restart" });
  }

  freeze(node: NodeName): void {
    this.daemon(node).isStopped = true;
  }

  thaw(node: NodeName): void {
    const daemon = this.daemon(node);
    if (!daemon.isStopped) return;
    daemon.isStopped = false;
    this.#loop.catchUp(daemon);
  }

  /** Suspends a virtual machine. It answers and writes nothing, and all its clocks and timers stand still. */
  pause(node: NodeName): void {
    this.#lifecycle.pause(this.machine(node));
  }

  resume(node: NodeName): void {
    this.#lifecycle.resume(this.machine(node));
  }

  /** Lets a component of the node's daemon hang, or releases it. The host notices a silent executor after a moment. */
  setHanging(node: NodeName, component: HangingComponent, isHanging: boolean): void {
    const { daemon } = this.machine(node);
    if (!daemon) return;
    const { executor } = daemon.components;
    const report = () => this.#loop.deliver(daemon, { kind: "executor-silence", isSilent: executor.isHanging });
    if (isHanging) daemon.components[component].hang();
    else daemon.components[component].release();
    if (component === "executor") this.queue.after(isHanging ? PING_TIMEOUT_MS : 0, report);
  }

  /** Makes the daemon take `lagMs` per input. With 0, it is fast again once its backlog is processed. */
  slowDown(node: NodeName, lagMs: Millis): void {
    this.daemon(node).lagMs = lagMs;
  }

  /** Sets the speed of the machine's monotonic clock and of its timers; 1 is exact. */
  changeClockRate(node: NodeName, rate: number): void {
    const machine = this.machine(node);
    machine.clock.rate = rate;
    if (machine.daemon) this.#loop.armTimer(machine, machine.daemon);
  }

  /** Applies `corrupt` to the disk of a node on which no daemon runs. */
  corruptDisk(node: NodeName, corrupt: (disk: Disk) => void): void {
    const { daemon, disk, resources } = this.machine(node);
    if (daemon) throw new RangeError(`a daemon is running on ${node}; crash or kill it first`);
    const { revisions } = disk;
    corrupt(disk);
    this.machine(node).hasLostData = true;
    resources.files.contents.clear();
    for (const { path } of revisions.flatMap(({ files }) => files?.current ?? [])) this.pathsOnLostDisks.add(path);
    this.invariants.diskLostData(node, revisions);
  }

  /** Ends a resource without an operation. The daemon is notified shortly after, unless `detection` is `silent`. */
  killResource(node: NodeName, resource: ResourceId, detection: DeathDetection): void {
    const { resources, daemon } = this.machine(node);
    // A check is a timer of the daemon, and has no process that could die.
    const agent = writtenPrimitives(this.invariants.configuration).find(({ id }) => id === resource)?.agent;
    if (agent === "ocf:quorate:check") return;
    if (!resources.vanish(resource)) throw new RangeError(`${resource} is not active on ${node}`);
    if (detection === "silent" || !daemon) return;
    this.markActivity();
    const input: NodeInput =
      detection === "process"
        ? { kind: "process-exited", resource }
        : { kind: "address-removed", resource, description: this.recordCause(node, ADDRESS_REMOVED) };
    this.#loop.deliverAfter(DETECTION_MS, daemon, input);
  }

  /** Passes an input from one of its workers to a daemon. */
  notify(daemon: Daemon<State>, input: NodeInput): void {
    this.#loop.deliverAfter(0, daemon, input);
  }

  // --- network

  /** Makes the node's peers see its connections closed although its daemon lives, as forged RST packets would. */
  resetConnections(node: NodeName): void {
    this.#lifecycle.resetConnections(this.daemon(node));
  }

  /** Changes something that a resource needs on a node. Unless `silent`, the daemon sees a network event. */
  setPrecondition(node: NodeName, resource: ResourceId, precondition: Precondition, silent: boolean): void {
    const { resources, daemon } = this.machine(node);
    resources.setPrecondition(resource, precondition);
    this.markActivity();
    if (daemon && !silent) this.#loop.deliverAfter(0, daemon, { kind: "network-changed" });
  }

  /** Sets one interface of the node up or down. Its daemon sees the carrier change at once. */
  setInterface(node: NodeName, link: number, state: "up" | "down"): void {
    const machine = this.machine(node);
    for (const each of this.network.interfaceLinks(node, link)) each.cut = state === "down";
    this.network.resume();
    machine.noCarrier = machine.noCarrier.filter((lost) => lost !== link);
    if (state === "down") machine.noCarrier = [...machine.noCarrier, link];
    if (machine.daemon) this.#lifecycle.reportCarrier(machine, machine.daemon);
  }

  /** Sets the machine's facts, and tells its daemon. They outlast a reboot. */
  setMachineFacts(node: NodeName, facts: MachineFacts): void {
    const machine = this.machine(node);
    machine.facts = facts;
    this.markActivity();
    if (machine.daemon) this.#loop.deliverAfter(0, machine.daemon, { kind: "machine-facts", facts });
  }

  /** Writes handover data as an agent on the node would. */
  writeHandoverData(node: NodeName, data: { resource: ResourceId; text: string; isUrgent: boolean }): void {
    const { daemon } = this.machine(node);
    if (daemon) this.#loop.deliver(daemon, { kind: "handover-data", ...data });
  }

  /** Sets the condition of the node's lease gate. `delayMs` is how late renewals of the lease gate are applied. */
  setGate(node: NodeName, condition: GateCondition, delayMs: Millis = 0): void {
    const machine = this.machine(node);
    machine.resources.gate.delayMs = delayMs;
    machine.resources.gate.setCondition(condition);
    if (machine.daemon) this.#lifecycle.reportGate(machine, machine.daemon);
  }

  /** Repairs all links and interfaces. */
  heal(): void {
    for (const { name, noCarrier } of this.machines) for (const link of noCarrier) this.setInterface(name, link, "up");
    this.network.heal();
  }

  // --- requests

  /** Sends a request to the node's daemon. The result appears in the trace under `label`. */
  request(node: NodeName, label: string, request: Request): void {
    // The fuzzer boots nodes without waiting for the command, which would turn a late retry into a false confirmation.
    this.#clients.request(node, label, request, this.clientsRetry && request.kind !== "force-quorum");
  }

  /** Sends a request with retries, and passes its result to `onResult` instead of the trace. */
  ask(node: NodeName, request: Request, onResult: (result: AttemptResult) => void): void {
    this.#clients.ask(node, request, onResult);
  }

  /** Returns whether an administrator has let a deleted resource keep running on the node, outside the cluster. */
  isReleased(node: NodeName, resource: ResourceId): boolean {
    return this.#clients.released.has(`${resource} on ${node}`);
  }

  /** Makes a write that the S2 invariant tracks: a node attribute named after `mark`. */
  writeMark(node: NodeName, mark: string): void {
    const name = `${MARK_PREFIX}${mark}`;
    const edit = { kind: "node-attribute", node, set: { [name]: "1" }, remove: [] } as const;
    this.request(node, name, { kind: "edit", edit, comment: name });
  }

  /**
   * Writes a mark like `writeMark`, but in a resource's utilization, where it does not prevent the removal of a node.
   * Also overwrites a value that all such writes share, which reveals a write that is applied twice. `number` must be
   * unique.
   */
  writeResourceMark(node: NodeName, resource: ResourceId, number: number): void {
    const name = `${MARK_PREFIX}r${number}`;
    const set = { [name]: "0", "last-write": String(number) };
    const edit = { kind: "resource-utilization", resource, set, remove: [] } as const;
    this.request(node, name, { kind: "edit", edit, comment: name });
  }

  #createMachine(node: NodeName): Machine<State> {
    const { seed, watchdogMs, withoutWatchdog = [] } = this.options;
    const clock = new Clock(this.queue);
    const resources = new Resources(clock, node, this.agentFaults, {
      becameActive: (resource, how) => {
        this.invariants.becameActive(node, resource, how);
        this.environment.siteInvariant.check(node, resource);
      },
      becamePromoted: (resource) => {
        this.invariants.becamePromoted(node, resource);
        this.environment.siteInvariant.check(node, resource);
      },
      leaseExpired: (resource, wasActive) => this.#leaseExpired(node, resource, wasActive),
      gateClosed: (resource) => this.invariants.leaseExpired(node, resource),
      lateRenewals: (closedSince) => this.#lifecycle.reportLateRenewals(machine, closedSince),
      migrate: (resource, target, tookMs) => this.#migrate(node, resource, target, this.now - tookMs),
      setAttribute: (name, value, answered) => this.#clients.setAttribute(node, name, value, answered),
    });
    const disk = new Disk(clock, new Random(seed, `disk of ${node}`));
    const machine = new Machine<State>(node, this.queue, clock, disk, resources, this.random.between(1000, 1_000_000));
    if (watchdogMs !== undefined && !withoutWatchdog.includes(node)) {
      machine.watchdog = new Watchdog(this.queue, clock, watchdogMs, (isDelayed) =>
        this.#lifecycle.watchdogExpired(machine, isDelayed),
      );
    }
    return machine;
  }

  #leaseExpired(node: NodeName, resource: ResourceId, wasActive: boolean): void {
    this.invariants.leaseExpired(node, resource);
    const { daemon } = this.machine(node);
    if (!daemon || !wasActive) return;
    const description = this.recordCause(node, ADDRESS_EXPIRED);
    this.#loop.deliver(daemon, { kind: "address-removed", resource, description });
  }

  #migrate(source: NodeName, resource: ResourceId, to: NodeName, since: Millis): boolean {
    const target = this.machinesByName.get(to);
    if (!target?.responds || target.poweredSince > since) return false;
    this.machine(source).resources.kill(resource);
    target.resources.receive(resource);
    return true;
  }

  #runNextEvent(): void {
    const before = this.queue.now;
    this.queue.runNext();
    this.#simultaneousEvents = this.queue.now === before ? this.#simultaneousEvents + 1 : 0;
    if (this.#simultaneousEvents > MAX_SIMULTANEOUS_EVENTS)
      throw new Violation("livelock: virtual time does not advance", { at: before });
  }

  isBusy(): boolean {
    if (this.pendingTasks > 0 || this.devices.busy || this.provider.isSwitching) return true;
    for (const { resources, disk, daemon, clock } of this.machinesByName.values()) {
      if (clock.isPaused) continue;
      if (resources.busy || disk.busy) return true;
      if (daemon && !daemon.frozen && daemon.requests.size > 0) return true;
      if (daemon && this.core.clusterState(daemon.state).activity !== "") return true;
    }
    return false;
  }
}
