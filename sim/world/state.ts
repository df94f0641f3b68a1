/** The state that all parts of a world share: time, machines, network, trace and invariants. */

import type { MembershipConfig } from "../../src/core/cib/membership/membership-config.js";
import type { JournalEntry } from "../../src/core/journal/entry.js";
import { deepEqual } from "../../src/core/model/deep-equal.js";
import type { Millis } from "../../src/core/model/duration.js";
import { compareNames, type NodeName, type ResourceId } from "../../src/core/model/names.js";
import type { Cause, TraceFields } from "../../src/core/model/trace.js";
import type { ClusterState } from "../../src/core/protocol/client-api.js";
import type { FileContent } from "../../src/core/protocol/host-io.js";
import { type GroundTruth, Invariants } from "../checks/invariants.js";
import { OperationChecks } from "../checks/operations.js";
import type { SkipReason } from "../checks/skip-reasons.js";
import type { EventQueue } from "../event-queue.js";
import type { NodeCore } from "../node-core.js";
import { Random } from "../random.js";
import type { TraceLine } from "../trace-log.js";
import { Environment } from "./environment.js";
import type { Etcd } from "./etcd.js";
import type { Daemon, Machine } from "./machine.js";
import { Network } from "./network.js";
import { membershipConfig, type WorldOptions } from "./options.js";
import { Provider } from "./provider.js";
import type { Receiver } from "./receiver.js";
import { Segment } from "./segment.js";
import type { DiskCondition } from "./shared-disk.js";
import { Witness } from "./witness.js";

export class WorldState<State> {
  /** The name of the cluster. */
  readonly name: string;
  readonly queue: EventQueue;
  readonly trace: TraceLine[];
  readonly etcd: Etcd;
  readonly random: Random;
  /** Separate, so that announcements do not change the fate of heartbeats and messages. */
  readonly announcementRandom: Random;
  /** The same for the periodic messages of the comparison of standbys. */
  readonly comparisonRandom: Random;
  readonly network: Network;
  readonly witness: Witness;
  readonly operationChecks = new OperationChecks();
  readonly invariants: Invariants;
  /** The membership configuration in the quorate.yaml of the initial nodes. */
  readonly membership: MembershipConfig;
  /** The nodes whose quorate.yaml a scenario has replaced. A daemon reads it when it starts. */
  readonly nodeFiles = new Map<NodeName, { readonly membership: MembershipConfig; readonly content?: FileContent }>();
  /** The content of every key file. With one, a node without a configuration waits before it accepts its peers. */
  clusterKey: string | undefined;
  /** Without one, alert agents never end. */
  receiver: Receiver | undefined;
  /** The number of running fence agents, and of scheduled boots and daemon restarts. */
  pendingTasks = 0;
  /** Whether a daemon has been asked to restart or to shut down, for which the nodes may extend their leases. */
  mayExtendLeases = false;
  protected readonly machinesByName = new Map<NodeName, Machine<State>>();
  readonly provider: Provider = new Provider(this);
  readonly sharedDisks = new Map<NodeName, DiskCondition>();
  readonly segment: Segment = new Segment(this.machinesByName, this.provider, () => this.invariants.configuration);
  readonly #allNodes: MembershipConfig;

  constructor(
    readonly core: NodeCore<State>,
    readonly options: WorldOptions,
    readonly environment = new Environment(options.seed),
  ) {
    const { seed, nodes } = options;
    this.name = options.name ?? "sim";
    this.queue = environment.queue;
    this.trace = environment.trace;
    this.etcd = environment.etcd;
    this.random = new Random(seed, "world");
    this.announcementRandom = new Random(seed, "announcements");
    this.comparisonRandom = new Random(seed, "comparisons");
    this.#allNodes = membershipConfig(options, nodes);
    this.membership = membershipConfig(options, options.initialNodes ?? nodes);
    this.network = new Network(this.queue, new Random(seed, "network"), nodes, options.links, options.tokenMs);
    this.witness = new Witness(this.queue, nodes, (event) => this.record("witness", event));
    const truth: GroundTruth = {
      now: () => this.now,
      skip: (check, reason) => this.skip(check, reason),
      nodes,
      active: (node) => this.machine(node).resources.active.keys(),
      answers: (node, resource) => this.machine(node).resources.isExposed(resource),
      migrationTarget: (node, resource) => this.machine(node).resources.migrationTarget(resource),
      promoted: (node) => this.machine(node).resources.promoted,
      isFrozen: (node) => this.#isPaused(node),
      revisionsOnDisk: (node) => this.machine(node).disk.revisions,
      haveDifferentNodeLists: (a, b) =>
        !deepEqual(this.nodeFiles.get(a)?.membership, this.nodeFiles.get(b)?.membership),
    };
    this.invariants = new Invariants(truth);
    environment.siteInvariant.add({ ...truth, name: this.name, configuration: () => this.invariants.configuration });
  }

  get now(): Millis {
    return this.queue.now;
  }

  get machines(): readonly Machine<State>[] {
    return [...this.machinesByName.values()];
  }

  /** Returns the node's machine. Throws a RangeError for an unknown node. */
  machine(node: NodeName): Machine<State> {
    const machine = this.machinesByName.get(node);
    if (!machine) throw new RangeError(`no node ${node}; the nodes are ${this.options.nodes.join(", ")}`);
    return machine;
  }

  /** Returns the node's daemon. Throws a RangeError if none runs. */
  daemon(node: NodeName): Daemon<State> {
    const { daemon } = this.machine(node);
    if (!daemon) throw new RangeError(`${node} has no running daemon`);
    return daemon;
  }

  addressesOf(node: NodeName): readonly string[] {
    return this.#allNodes.nodes[node]?.addresses ?? [];
  }

  /** Returns the membership configuration in the node's own quorate.yaml. */
  localMembership(node: NodeName): MembershipConfig {
    return this.nodeFiles.get(node)?.membership ?? (this.membership.nodes[node] ? this.membership : this.#allNodes);
  }

  /** Returns the node's state with the replicated status; undefined if no daemon runs. */
  stateOf(node: NodeName): ClusterState | undefined {
    const { daemon } = this.machine(node);
    return daemon && this.core.clusterState(daemon.state);
  }

  /** Returns the state that the node reports to clients; undefined if no daemon runs. */
  reportOf(node: NodeName): ClusterState | undefined {
    const { daemon } = this.machine(node);
    return (daemon && this.core.report?.(daemon.state)) ?? this.stateOf(node);
  }

  journalOf(node: NodeName): readonly JournalEntry[] {
    const { daemon } = this.machine(node);
    return daemon ? this.core.journal(daemon.state) : [];
  }

  verdictLogOf(node: NodeName): readonly JournalEntry[] {
    const { daemon } = this.machine(node);
    return (daemon && this.core.verdictLog?.(daemon.state)) ?? [];
  }

  /** Returns the nodes on which the resource really is active, sorted. */
  holders(resource: ResourceId): readonly NodeName[] {
    return this.machines
      .filter((machine) => machine.resources.active.has(resource))
      .map((machine) => machine.name)
      .sort(compareNames);
  }

  /**
   * Notes that a check does not apply, or excuses something. A scenario must record that, and the fuzzer counts it, so
   * `reason` must not depend on the seed.
   */
  skip(check: string, reason: SkipReason): undefined {
    this.environment.skippedChecks.add(`${check}: ${reason}`);
  }

  /** Restarts the quiet period after which the world counts as idle. */
  markActivity(): void {
    this.environment.lastActivity = this.queue.now;
  }

  /** Appends an event to the trace. Notable events count as activity. */
  record(node: NodeName, { name, level, fields, text }: Omit<TraceLine, "at" | "node">): void {
    if (isNotable({ name, level })) this.markActivity();
    this.trace.push({ at: this.queue.now, node, name, level, fields, text });
  }

  recordInfo(node: NodeName, name: TraceLine["name"], fields: TraceFields, text: string): void {
    this.record(node, { name, level: "info", fields, text });
  }

  /** Tells the trace formatter the code of a text that the simulator passes to a core, and returns the text. */
  recordCause(node: NodeName, cause: Cause): string {
    this.record(node, { name: "world.cause", level: "debug", fields: { cause }, text: cause.text });
    return cause.text;
  }

  /**
   * Returns whether the node's daemon is paused. A daemon with an overdue timer counts as paused too: it handles that
   * timer before it can act.
   */
  #isPaused(node: NodeName): boolean {
    const { daemon } = this.machine(node);
    return daemon !== undefined && (daemon.frozen || daemon.timerDue);
  }
}

/** Returns whether scenarios show the event. `local` events only repeat on each node what other events say. */
export function isNotable({ name, level }: Pick<TraceLine, "name" | "level">): boolean {
  return level !== "debug" && !name.startsWith("local.");
}
