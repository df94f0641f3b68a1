/**
 * Executes a core's effects in the simulated world. Every effect with a correlation id is answered exactly once, unless
 * its daemon has exited.
 */

import type { AlertRun } from "../../src/core/alerts/alert-runs.js";
import { implementsLease } from "../../src/core/cib/agent-traits.js";
import type { CheckResult } from "../../src/core/cib/health/check-results.js";
import type { OperationSpec } from "../../src/core/cib/operations/operation-spec.js";
import type { Heartbeat } from "../../src/core/cluster/membership/heartbeat.js";
import { memberNames } from "../../src/core/cluster/membership/view.js";
import { ATTEMPT_TIMEOUT_MS } from "../../src/core/health/probe/tasks.js";
import type { NodeName } from "../../src/core/model/names.js";
import { OcfRc } from "../../src/core/model/ocf.js";
import { publicText } from "../../src/core/model/public-text.js";
import { describeNotRun, type Shortage } from "../../src/core/model/shortage.js";
import { sameViewId } from "../../src/core/model/view-id.js";
import type { Announcement, Endpoint } from "../../src/core/protocol/announcement.js";
import type { ClusterState } from "../../src/core/protocol/client-api.js";
import type {
  DiskRecord,
  NodeEffect,
  OperationResult,
  OperationRun,
  WatchdogAction,
} from "../../src/core/protocol/host-io.js";
import type { PeerMessage } from "../../src/core/protocol/peer-messages.js";
import { PREFLIGHT_TIMEOUT_MS } from "../../src/core/protocol/preflight.js";
import type { FenceAgentSpec } from "../../src/core/resources/fencing/agent-call.js";
import { runSchedulerJob } from "../../src/core/resources/planner/scheduler-job.js";
import { announcementCodec, heartbeatCodec, peerMessageCodec } from "../../src/wire/message-codecs.js";
import { Violation } from "../checks/violation.js";
import type { Clients } from "./clients.js";
import type { DaemonLoop } from "./daemon-loop.js";
import { describeAgents, type FenceDevices, fenceTarget } from "./fence-devices.js";
import type { Lifecycle } from "./lifecycle.js";
import type { Daemon, Machine } from "./machine.js";
import { simulatePreflight, testEtcd } from "./preflight.js";
import { answerDiskQuery } from "./shared-disk.js";
import type { WorldState } from "./state.js";
import { transmit } from "./wire.js";

const COMPARISON_MESSAGES: readonly PeerMessage["kind"][] = [
  "survey-node",
  "node-surveyed",
  "test-firewalls",
  "firewalls-tested",
];
/** For speed, only one in this many heartbeats is encoded and decoded. They are most of the traffic, and all alike. */
const HEARTBEAT_SAMPLING = 16;
/** For speed, only one seed in this many encodes and decodes messages between nodes. Scenarios use seed 1 by default. */
const CODEC_SEEDS = 8;
/** The time that the agent takes to announce an address. On a busy machine, that is longer than a stop. */
const ANNOUNCE_MS = 100;
const TCP_DIAGNOSIS = publicText`TCP does not answer`;

/** The duration of an alert agent. */
const ALERT_MS = 20;

export class Effects<State> {
  #keysGenerated = 0;

  constructor(
    private readonly world: WorldState<State>,
    private readonly loop: DaemonLoop<State>,
    private readonly lifecycle: Lifecycle<State>,
    private readonly clients: Clients<State>,
    private readonly devices: FenceDevices,
  ) {}

  get #usesCodecs(): boolean {
    return this.world.options.seed % CODEC_SEEDS === 1;
  }

  execute(machine: Machine<State>, daemon: Daemon<State>, effect: NodeEffect): void {
    switch (effect.kind) {
      case "heartbeat": {
        const isSampled = this.#usesCodecs && effect.heartbeat.number % HEARTBEAT_SAMPLING === 0;
        const heartbeat = isSampled ? transmit(heartbeatCodec, effect.heartbeat) : effect.heartbeat;
        for (const to of effect.to) this.#sendHeartbeat(daemon, to, heartbeat);
        return;
      }
      case "announce":
        // Simulated machines all have the current key.
        if (effect.retiredKey === undefined)
          for (const to of effect.to) this.#announce(daemon, to, effect.announcement);
        return;
      case "send": {
        const isRestarting = effect.message.kind === "leave" && this.#hasAnnouncedRestart(daemon);
        this.world.invariants.sends(daemon.node, effect.message, isRestarting);
        const message = this.#usesCodecs ? transmit(peerMessageCodec, effect.message) : effect.message;
        for (const to of effect.to) this.#sendMessage(daemon, to, message);
        return;
      }
      case "persist":
        daemon.components.disk.runWhenReleased(() =>
          this.#persist(machine, daemon, effect.correlationId, effect.record),
        );
        return;
      case "run-operation":
        this.#runOperation(machine, daemon, effect.correlationId, effect.operation);
        return;
      case "check-readiness":
        machine.resources.checkReadiness(effect.operation, effect.disk, (found) => {
          const result = machine.shortage ? { ...notRun(machine.shortage), method: found.method } : found;
          daemon.components.executor.runWhenReleased(() =>
            this.loop.deliver(daemon, { kind: "readiness-checked", correlationId: effect.correlationId, result }),
          );
        });
        return;
      case "test-shortage":
        daemon.components.executor.runWhenReleased(() =>
          this.loop.deliverAfter(1, daemon, { kind: "shortage-tested", shortage: machine.shortage }),
        );
        return;
      case "set-check":
        this.#setCheck(machine, daemon, effect);
        return;
      case "read-traffic":
        this.loop.deliver(daemon, { kind: "traffic-read", query: effect.query, traffic: undefined });
        return;
      case "run-host-task": {
        const { task } = effect;
        const finish = (answer: unknown) => {
          const result = answer
            ? ({ kind: "done", message: JSON.stringify(answer) } as const)
            : ({ kind: "failed", message: "a simulated machine has no other programs" } as const);
          this.loop.deliver(daemon, { kind: "host-task-finished", task, result });
        };
        if (task.task === "try-driver") this.world.provider.runDriver(daemon.node, JSON.parse(task.subject), finish);
        else if (task.task === "inspect-disks") {
          const condition = this.world.sharedDisks.get(daemon.node) ?? "sound";
          if (condition !== "silent") finish(answerDiskQuery(daemon.node, condition, JSON.parse(task.subject)));
        } else finish(this.world.segment.ports.runTask(daemon.node, task));
        return;
      }
      case "run-file-task":
        if (!["inspect", "sweep", "read-chunks"].includes(effect.task.kind)) this.world.markActivity();
        daemon.components.disk.runWhenReleased(() =>
          machine.resources.files.run(
            effect.task,
            () => machine.daemon === daemon,
            (result) =>
              daemon.components.executor.runWhenReleased(() =>
                this.loop.deliver(daemon, { kind: "file-task-finished", correlationId: effect.correlationId, result }),
              ),
          ),
        );
        return;
      case "probe-network": {
        const { correlationId, probe } = effect;
        const result = this.world.segment.probe(daemon.node, probe, this.world.random);
        const delay = probe.kind === "gateway" && result.responded ? 1 : probe.waitMs;
        const deliver = () => this.loop.deliver(daemon, { kind: "network-probed", correlationId, result });
        this.world.queue.after(delay, () => daemon.components.executor.runWhenReleased(deliver));
        return;
      }
      case "run-driver":
        this.#runDriver(machine, daemon, effect);
        return;
      case "inspect-services": {
        const inspections = this.world.segment.ports.inspect(daemon.node, effect.requests);
        const deliver = () =>
          this.loop.deliver(daemon, { kind: "services-inspected", round: effect.round, inspections });
        this.world.queue.after(1, () => daemon.components.executor.runWhenReleased(deliver));
        return;
      }
      case "survey-servers": {
        const { correlationId, request } = effect;
        const survey = machine.resources.files.survey(request, this.world.segment.ports.listening);
        const deliver = () => this.loop.deliver(daemon, { kind: "servers-surveyed", correlationId, survey });
        this.world.markActivity();
        this.world.queue.after(1, () => daemon.components.executor.runWhenReleased(deliver));
        return;
      }
      case "survey-node": {
        const survey = this.world.segment.ports.survey(daemon.node, effect.request);
        const deliver = () => this.loop.deliver(daemon, { kind: "node-surveyed", origin: effect.origin, survey });
        const delay = effect.request.watched.length > 0 ? ATTEMPT_TIMEOUT_MS : 1;
        this.world.queue.after(delay, () => daemon.components.executor.runWhenReleased(deliver));
        return;
      }
      case "test-firewalls": {
        const results = this.world.segment.ports.testFirewalls(daemon.node, effect.tests);
        const deliver = () => this.loop.deliver(daemon, { kind: "firewalls-tested", origin: effect.origin, results });
        const delay = results.some(({ unanswered }) => unanswered.length > 0) ? ATTEMPT_TIMEOUT_MS : 1;
        this.world.queue.after(delay, () => daemon.components.executor.runWhenReleased(deliver));
        return;
      }
      case "try-ports": {
        const { origin, requests } = effect;
        const attempts = this.world.segment.ports.attempt(daemon.node, requests);
        const delay = attempts.every(({ outcome }) => outcome === "passed") ? 1 : ATTEMPT_TIMEOUT_MS;
        const deliver = () => this.loop.deliver(daemon, { kind: "ports-tried", origin, attempts });
        this.world.queue.after(delay, () => daemon.components.executor.runWhenReleased(deliver));
        return;
      }
      case "network-healed":
        machine.clock.after(ANNOUNCE_MS, () => {
          for (const resource of machine.resources.active.keys()) this.world.segment.announce(daemon.node, resource);
        });
        return;
      case "run-fence-agent":
        this.#runFenceAgent(machine, daemon, effect.correlationId, effect.run);
        return;
      case "watch-fence-agents": {
        const { agents } = effect;
        this.loop.deliverAfter(0, daemon, { kind: "fence-agents-described", agents, reports: describeAgents(agents) });
        return;
      }
      case "run-scheduler":
        this.world.queue.after(this.world.options.schedulerMs ?? 0, () => {
          const result = runSchedulerJob(effect.job);
          const error = result.kind === "decided" ? result.decision.error : undefined;
          if (error) throw new Violation("a transition failed verification", { node: daemon.node, error });
          this.loop.deliver(daemon, { kind: "scheduler-finished", correlationId: effect.correlationId, result });
        });
        return;
      case "query-witness":
        this.world.witness.query(daemon, effect.witness, effect.request, (outcome) => {
          this.loop.deliver(daemon, { kind: "witness-query-finished", number: effect.request.number, outcome });
        });
        return;
      case "etcd-request": {
        const { correlationId, etcd, request, timeoutMs } = effect;
        this.world.etcd.request(daemon.node, etcd.prefix, request, timeoutMs, (result) => {
          this.loop.deliver(daemon, { kind: "etcd-finished", correlationId, result });
        });
        return;
      }
      // Simulated links are not encrypted, so the keys only have to differ.
      case "generate-key": {
        const key = String(++this.#keysGenerated).padStart(64, "0");
        this.loop.deliverAfter(0, daemon, { kind: "key-generated", key });
        return;
      }
      case "update-witness-key":
        this.loop.deliverAfter(1, daemon, {
          kind: "witness-key-updated",
          correlationId: effect.correlationId,
          stored: true,
        });
        return;
      case "run-preflight": {
        const { timesOut, ...result } = simulatePreflight(this.world, daemon.node, effect.preflight);
        const input = { kind: "preflight-finished", correlationId: effect.correlationId, ...result } as const;
        const { etcd } = effect.preflight;
        if (etcd && result.problem === undefined)
          testEtcd(this.world, daemon.node, etcd, (problem) =>
            this.loop.deliver(daemon, { ...input, ...(problem && { problem }) }),
          );
        else this.loop.deliverAfter(timesOut ? PREFLIGHT_TIMEOUT_MS : 1, daemon, input);
        return;
      }
      case "reply":
        this.clients.reply(daemon, effect.id, effect.response);
        return;
      case "keepalive-interval":
        this.world.network.keepaliveMs.set(daemon.node, effect.intervalMs);
        return;
      case "route":
        daemon.routes.set(effect.peer, effect.links);
        this.world.network.resume();
        return;
      case "watchdog":
        this.#controlWatchdog(machine, daemon, effect.action, effect.empty ?? false);
        return;
      case "use-lease-gate":
        if (effect.enabled) this.lifecycle.reportGate(machine, daemon);
        return;
      case "withdraw-operation":
        // The worst case is that the executor already has it.
        return;
      case "lease": {
        const addUntil = effect.addUntil && machine.clockTime(effect.addUntil);
        if (effect.seconds !== undefined) machine.resources.lease(effect.resource, effect.seconds);
        daemon.components.executor.runWhenReleased(() => machine.resources.allowAdding(effect.resource, addUntil));
        machine.resources.setGate(effect.resource, effect.gateUntil && machine.clockTime(effect.gateUntil));
        return;
      }
      case "probe-firewall":
        this.#probeFirewall(daemon, effect.peer);
        return;
      case "probe-machine":
        this.#probeMachine(daemon, effect.peer);
        return;
      case "reboot":
        this.lifecycle.fence(machine, "reboot", "self");
        return;
      case "record-active":
        if (effect.spec) machine.resources.recorded.set(effect.resource, effect.spec);
        else machine.resources.recorded.delete(effect.resource);
        return;
      case "set-start-guards":
        machine.resources.startGuards.set(effect.guards);
        return;
      case "alert":
        this.#runAlert(daemon, effect.run);
        return;
      case "changed":
        daemon.hasChanged = true;
        return;
      case "keyring":
      case "release-proxy":
      case "handover-data":
        return;
      case "trace":
        this.world.record(daemon.node, effect.event);
        return;
      case "exit":
        this.lifecycle.exit(machine, daemon, effect);
        return;
    }
  }

  #runAlert(daemon: Daemon<State>, run: AlertRun): void {
    const { receiver } = this.world;
    if (!receiver) return;
    const finish = () => {
      if (daemon.lifecycle !== "running") return;
      const { alert, recipient, topic, receipt } = run;
      const failure = receiver.receive(this.world, daemon.node, run);
      const result = { alert, recipient, topic, ...(receipt && { receipt }), ...failure };
      this.loop.deliver(daemon, { kind: "alert-finished", result });
    };
    daemon.components.executor.runWhenReleased(() => this.world.machine(daemon.node).clock.after(ALERT_MS, finish));
  }

  #setCheck(machine: Machine<State>, daemon: Daemon<State>, effect: Extract<NodeEffect, { kind: "set-check" }>): void {
    const { resource, run, resumes } = effect;
    const report = (result: CheckResult) => {
      this.world.markActivity();
      if (run?.settings.failsMonitor && !machine.resources.checks.isSound(resource))
        machine.resources.failures.add(resource);
      daemon.components.executor.runWhenReleased(() =>
        this.loop.deliver(daemon, { kind: "check-changed", resource, result }),
      );
    };
    if (run) machine.resources.checks.start(run, resumes, { wall: () => machine.wall, report });
    else machine.resources.checks.end(resource);
  }

  #runDriver(
    machine: Machine<State>,
    daemon: Daemon<State>,
    { correlationId, call }: Extract<NodeEffect, { kind: "run-driver" }>,
  ): void {
    const isAssign = call.operation === "assign";
    if (isAssign) this.#checkAssignment(machine, daemon, call.resource);
    if (isAssign) daemon.assigning.add(call.resource);
    this.world.provider.runDriver(daemon.node, call, (result) => {
      if (isAssign) daemon.assigning.delete(call.resource);
      daemon.components.executor.runWhenReleased(() =>
        this.loop.deliver(daemon, { kind: "driver-finished", correlationId, result }),
      );
    });
  }

  /** Throws a `Violation` unless the node may ask the provider for the address now. */
  #checkAssignment({ name: node, resources }: Machine<State>, daemon: Daemon<State>, resource: string): void {
    if (daemon.assigning.has(resource))
      throw new Violation("a node has two calls of assign under way", { node, resource });
    if (!resources.isHeld(resource))
      throw new Violation("S1: assign was called without a running lease", { node, resource });
  }

  #sendHeartbeat(daemon: Daemon<State>, to: NodeName, heartbeat: Heartbeat): void {
    const peer = this.world.machine(to);
    for (let link = 0; link < this.world.network.linkCount; link++) {
      this.world.network.datagram(daemon.node, to, link, () => {
        if (!peer.daemon) return;
        const connection = {
          receivedBytes: this.world.network.keepalives(daemon, peer.daemon),
          undelivered: this.world.network.undelivered(peer.daemon, daemon),
          diagnosis: TCP_DIAGNOSIS,
        };
        this.loop.deliver(peer.daemon, { kind: "heartbeat", from: daemon.node, link, heartbeat, connection });
      });
    }
  }

  /** Sends an announcement as a datagram. A daemon that is not reading its socket loses it. */
  #announce(daemon: Daemon<State>, { node, link }: Endpoint, sent: Announcement): void {
    const peer = this.world.machine(node).daemon;
    if (!peer || link >= this.world.network.linkCount) return;
    const address = this.world.addressesOf(daemon.node)[link] ?? "";
    const deliver = () => {
      if (peer.frozen || peer.hasBacklog) return;
      const announcement = this.#usesCodecs ? transmit(announcementCodec, sent) : sent;
      this.loop.deliver(peer, { kind: "announcement", link, address, announcement });
    };
    this.world.network.datagram(daemon.node, node, link, deliver, this.world.announcementRandom);
  }

  #hasAnnouncedRestart({ node, state }: Daemon<State>): boolean {
    return (this.world.core.clusterState(state).status.nodes[node]?.restartTimeoutMs ?? 0) > 0;
  }

  /**
   * Gives the daemon a hint if a firewall blocks the peer's heartbeats. The model of a firewall is a first link that
   * loses all datagrams, but carries TCP.
   */
  #probeFirewall(daemon: Daemon<State>, peer: NodeName): void {
    const { network, queue, machines } = this.world;
    if (!machines.some((machine) => machine.name === peer && machine.responds && machine.daemon)) return;
    const { cut, loss, lossAffects } = network.link(peer, daemon.node, 0);
    if (cut || loss < 1 || lossAffects !== "udp") return;
    const hint = { setting: "firewall", direction: "inbound" } as const;
    queue.after(1, () => this.loop.deliver(daemon, { kind: "heartbeat-hint", from: peer, hint }));
  }

  #probeMachine(daemon: Daemon<State>, peer: NodeName): void {
    const { network } = this.world;
    const respond = () => this.loop.deliver(daemon, { kind: "machine-may-be-up", peer });
    for (let link = 0; link < network.linkCount; link++) {
      network.datagram(daemon.node, peer, link, () => {
        if (this.world.machine(peer).responds) network.datagram(peer, daemon.node, link, respond);
      });
    }
  }

  #sendMessage(daemon: Daemon<State>, to: NodeName, message: PeerMessage): void {
    const peer = this.world.machine(to).daemon;
    if (!peer) return;
    const { node: from, incarnation } = daemon;
    this.world.network.message(
      daemon,
      peer,
      () =>
        peer.components.messages.runWhenReleased(() =>
          this.loop.deliver(peer, { kind: "message", from, incarnation, message }),
        ),
      message,
      COMPARISON_MESSAGES.includes(message.kind) ? this.world.comparisonRandom : undefined,
    );
  }

  #persist(machine: Machine<State>, daemon: Daemon<State>, correlationId: number, record: DiskRecord): void {
    if (record.kind === "revision") this.world.invariants.persists(daemon.node, record.revision);
    machine.disk.persist(record, (error, isInDoubt = false) => {
      this.loop.deliver(daemon, {
        kind: "persisted",
        correlationId,
        ...(error === undefined ? {} : { error, isInDoubt }),
      });
    });
  }

  #runOperation(machine: Machine<State>, daemon: Daemon<State>, correlationId: number, operation: OperationRun): void {
    // A repeated attempt is the same request (test/scenario/shortage/stop-waits-across-a-join.scn).
    const isRepeat = daemon.refusedRuns.delete(correlationId);
    // So is a stop that has waited behind such an attempt (test/scenario/shortage/stop-waits-behind-a-start.scn).
    const hasWaited = operation.operation === "stop" && daemon.delayedResources.has(operation.resource);
    if (!isRepeat && !hasWaited) this.#checkRequest(daemon, operation);
    if (machine.shortage && !(operation.isLastAttempt && implementsLease(operation.agent))) {
      machine.resources.failures.add(operation.resource, operation.operation);
      if (operation.interval === 0) daemon.refusedRuns.add(correlationId);
      if (operation.interval === 0) daemon.delayedResources.add(operation.resource);
      const input = { kind: "operation-finished", correlationId, result: notRun(machine.shortage) } as const;
      if (operation.interval === 0) this.world.markActivity();
      const deliver = () =>
        daemon.components.executor.runWhenReleased(() => this.loop.deliver(daemon, input), "operation");
      daemon.components.executor.runWhenReleased(() => machine.resources.refuse(operation, deliver), "operation");
      return;
    }
    if (operation.interval === 0) {
      this.world.markActivity();
      this.world.invariants.startsOperation(daemon.node, operation.operation);
      if (operation.operation === "start") {
        this.#checkFiles(machine, daemon, operation.resource);
        this.#checkPermits(machine, daemon, operation);
        this.world.invariants.requestsStart(daemon.node, operation);
      }
    }
    this.world.operationChecks.requested(daemon.node, operation);
    const finish = (result: OperationResult) => {
      daemon.delayedResources.delete(operation.resource);
      this.world.operationChecks.finished(daemon.node, operation, result);
      this.world.invariants.deletionOrder.finished(daemon.node, operation, result);
      if (operation.operation === "start") this.world.invariants.finishedStart(daemon.node, operation.resource);
      if (operation.interval === 0) this.world.markActivity();
      if (["start", "migrate_from"].includes(operation.operation))
        this.world.segment.announce(daemon.node, operation.resource);
      const deliver = () => this.loop.deliver(daemon, { kind: "operation-finished", correlationId, result });
      daemon.components.executor.runWhenReleased(deliver, "operation");
    };
    daemon.components.executor.runWhenReleased(() => machine.resources.run(operation, finish), "operation");
  }

  /** Throws a `Violation` if the daemon asks for a change that the members have not recorded, or asks too early. */
  #checkRequest(daemon: Daemon<State>, operation: OperationSpec): void {
    if (operation.interval > 0) return;
    // A forced operation bypasses the DC (test/scenario/maintenance/taken-down.scn).
    const isForced = daemon.forcedOperations.delete(`${operation.operation} ${operation.resource}`);
    if (isForced || ["monitor", "notify", "reload"].includes(operation.operation)) return;
    const memberStates = this.#memberStates(daemon);
    this.world.invariants.checkIntent(daemon.node, operation, memberStates);
    this.world.invariants.deletionOrder.requested(daemon.node, operation, memberStates);
  }

  /**
   * Throws a `Violation` if a guarded unit starts without its permit, or while another node has one. Whether a lost node
   * may still run the unit is a matter of S1.
   */
  #checkPermits(
    { name: node, resources }: Machine<State>,
    daemon: Daemon<State>,
    { agent, resource }: OperationSpec,
  ): void {
    if (resources.startGuards.refuses(agent.type))
      throw new Violation("a unit is started without its permit", { node, resource });
    if (!resources.startGuards.permits(agent.type)) return;
    for (const [other, { state }] of Object.entries(this.world.core.clusterState(daemon.state).status.nodes)) {
      if (other === node || (state !== "member" && state !== "left")) continue;
      if (!this.world.machine(other).resources.startGuards.permits(agent.type)) continue;
      // A daemon that has left its unit running cannot withdraw the permit (maintenance/unit-left-behind.scn).
      if (this.world.machine(other).daemon || !this.world.invariants.excusesSecondInstance(resource, node, other))
        throw new Violation("S1: two nodes have the permit of a unit", { node, other, resource });
    }
  }

  /** Throws a `Violation` if the resource would start with a file that is older than the cluster's version. */
  #checkFiles({ name: node, resources }: Machine<State>, daemon: Daemon<State>, resource: string): void {
    for (const file of this.world.core.clusterState(daemon.state).revision.files?.current ?? []) {
      const version = resources.files.onDisk.get(file.path)?.version ?? 0;
      if (file.resources.includes(resource) && version < file.version)
        throw new Violation("started with an outdated file", { node, resource, path: file.path, version });
    }
  }

  /** Returns the states of the members of the daemon's view that are still in that view. */
  #memberStates(daemon: Daemon<State>): readonly ClusterState[] {
    const view = this.world.core.clusterState(daemon.state).view;
    const states = memberNames(view).flatMap((node) => this.world.stateOf(node) ?? []);
    return states.filter((state) => sameViewId(state.view?.id, view?.id));
  }

  #runFenceAgent(machine: Machine<State>, daemon: Daemon<State>, correlationId: number, run: FenceAgentSpec): void {
    if (run.action === "reboot" || run.action === "off") {
      this.world.invariants.fences(daemon.node, fenceTarget(run), this.#memberStates(daemon));
    }
    const cycle = machine.powerCycle;
    this.world.pendingTasks++;
    this.world.markActivity();
    const alive = () => machine.powerCycle === cycle;
    this.devices.run(run, alive, (result) => {
      this.world.pendingTasks--;
      if (result)
        daemon.components.executor.runWhenReleased(() =>
          this.loop.deliver(daemon, { kind: "fence-agent-finished", correlationId, result }),
        );
    });
  }

  #controlWatchdog(machine: Machine<State>, daemon: Daemon<State>, action: WatchdogAction, empty: boolean): void {
    if (action === "disarm") {
      machine.watchdog?.disarm();
      machine.isKnownEmpty = empty;
      return;
    }
    if (action === "reset") this.lifecycle.fence(machine, "reboot", "self");
    else machine.watchdog?.feed();
    if (action === "open") this.loop.deliverAfter(0, daemon, { kind: "watchdog-opened" });
  }
}

function notRun(shortage: Shortage): OperationResult {
  return { kind: "not-run", rc: OcfRc.error, exitReason: describeNotRun(shortage), execMs: 0, queueMs: 0, shortage };
}
