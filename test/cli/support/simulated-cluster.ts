/**
 * A simulated three-node cluster behind a real IPC socket, so that commands talk to the production core.
 *
 * `crm` waits in virtual time: each of its sleeps advances the cluster. For other clients, such as `crm_mon`, virtual
 * time runs up to 40 times as fast as real time while they read the state. Call `settle`
 * to complete the effects of a command.
 */

import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type NodeCore, productionCore } from "../../../sim/node-core.js";
import { readConfiguration } from "../../../sim/scenario/configuration-text.js";
import { Scenario } from "../../../sim/scenario/scenario.js";
import { runVerb } from "../../../sim/scenario/verbs.js";
import type { Etcd } from "../../../sim/world/etcd.js";
import type { Files } from "../../../sim/world/files.js";
import { START_WALL_MS } from "../../../sim/world/machine.js";
import type { Provider } from "../../../sim/world/provider.js";
import type { Precondition } from "../../../sim/world/resources.js";
import type { Configuration } from "../../../src/core/cib/configuration.js";
import type { MachineFacts } from "../../../src/core/cib/health/conditions.js";
import { DEFAULT_QUORUM } from "../../../src/core/cib/membership/membership-config.js";
import type { OperationSpec } from "../../../src/core/cib/operations/operation-spec.js";
import type { JournalEntry } from "../../../src/core/journal/entry.js";
import type { NodeState } from "../../../src/core/node/node.js";
import type { ClusterState, Request, Response } from "../../../src/core/protocol/client-api.js";
import type { NodeInput } from "../../../src/core/protocol/host-io.js";
import { runSchedulerJob } from "../../../src/core/resources/planner/scheduler-job.js";
import { IpcServer } from "../../../src/daemon/ipc/ipc-server.js";
import { socketPath } from "../../../src/daemon/ipc/ipc-sockets.js";
import { newToken } from "../../../src/daemon/links/join-server.js";
import { SchedulerInputArchive } from "../../../src/daemon/scheduler/scheduler-input-archive.js";
import { simulatedSleeps } from "./command-process.js";

const NODES = ["lb1", "lb2", "lb3"];
/** Saves most of the polls of a command. */
const MIN_SLEEP_MS = 500;
const TICK_MS = 10;
const VIRTUAL_MS_PER_TICK = 400;
/** At full speed, the heartbeats of an idle cluster would take a whole core while a command watches it. */
const IDLE_VIRTUAL_MS_PER_TICK = 20;
/** A subscriber reads the state every 50 ms, and so keeps the clock running. */
const TICKS_AFTER_READ = 10;
/** The limit, in virtual time, for a request or for becoming idle. */
const TIMEOUT_MS = 600_000;

interface Client {
  readonly author: string;
  readonly reply: (response: Response) => void;
}

export interface ClusterOptions {
  /** The node that commands talk to; lb1 by default. */
  readonly localNode?: string;
  /** Machines that are not members yet, and stay powered off. */
  readonly later?: readonly string[];
  /** The configuration is in quorate.yaml instead of a revision, and all nodes are off until the test boots them. */
  readonly isNew?: boolean;
  /** These nodes have feature level 1, like a released version. */
  readonly oldNodes?: readonly string[];
  readonly mapConfiguration?: (initial: Configuration) => Configuration;
  /** Changes what the simulated hosts report to the core. `tested` is the operation of a readiness test that has finished. */
  readonly mapInput?: (input: NodeInput, tested?: OperationSpec) => NodeInput;
}

export class SimulatedCluster {
  /** The requests that have reached the core, oldest first. */
  readonly requests: Request[] = [];
  /** Each runs once, when `crm` next sleeps. */
  readonly duringWait: (() => unknown)[] = [];
  private readonly clients = new Map<Request, Client>();
  private readonly schedulerInputs: SchedulerInputArchive;
  private readonly scenario: Scenario<NodeState>;
  private readonly clock: NodeJS.Timeout;
  private ticksLeft = 0;
  private ipc: IpcServer | undefined;

  private constructor(
    private readonly directory: string,
    configuration: string,
    private readonly options: ClusterOptions,
  ) {
    this.schedulerInputs = SchedulerInputArchive.open(join(directory, "state"), directory, () => undefined);
    this.scenario = new Scenario(this.replyingCore(), "events");
    this.scenario.createWorld(
      {
        seed: 1,
        nodes: [...NODES, ...(options.later ?? [])],
        initialNodes: NODES,
        tokenMs: 1000,
        quorum: DEFAULT_QUORUM,
        bootMs: Number.POSITIVE_INFINITY,
        watchdogMs: 5000,
      },
      [...(options.isNew ? NODES : []), ...(options.later ?? [])],
    );
    const nodeIds = Object.fromEntries(NODES.map((name, index) => [name, index + 1]));
    const initial = readConfiguration(configuration.split("\n"), nodeIds);
    if (options.isNew) runVerb(this.scenario, "quorate.yaml", NODES, configuration.split("\n"), readConfiguration);
    else this.scenario.preload(options.mapConfiguration?.(initial) ?? initial);
    this.setClocks();
    this.scenario.begin();
    this.settle();
    this.clock = setInterval(() => this.tick(), TICK_MS).unref();
  }

  /** `configuration` is the initial configuration in crm syntax. */
  static async open(configuration: string, options: ClusterOptions = {}): Promise<SimulatedCluster> {
    const directory = await mkdtemp(join(tmpdir(), "quorate-sim-"));
    const cluster = new SimulatedCluster(directory, configuration, options);
    cluster.ipc = await IpcServer.open(directory, {
      request: (id, author, request) =>
        cluster.submit(request, { author, reply: (reply) => cluster.ipc?.reply(id, reply) }),
      refused: () => undefined,
      state: () => cluster.state,
      invite: () => newToken({ cluster: "sim", self: cluster.localNode, port: 5405 }, cluster.state.membership),
    });
    simulatedSleeps.set(cluster.socket, (ms) => cluster.sleep(ms));
    return cluster;
  }

  private get localNode(): string {
    return this.options.localNode ?? "lb1";
  }

  get socket(): string {
    return socketPath(this.directory);
  }

  get state(): ClusterState {
    this.ticksLeft = TICKS_AFTER_READ;
    const state = this.scenario.world.stateOf(this.localNode);
    if (!state) throw new Error(`no daemon runs on ${this.localNode}`);
    return state;
  }

  get etcd(): Etcd {
    return this.scenario.world.etcd;
  }

  get provider(): Provider {
    return this.scenario.world.provider;
  }

  get journal(): readonly JournalEntry[] {
    const response = this.requestAs("root", { kind: "get-journal" });
    return response?.kind === "journal" ? response.entries : assert.fail("no journal");
  }

  /** Returns the core's response to a request that has passed the ACLs of the socket. */
  requestAs(author: string, request: Request): Response | undefined {
    const responses: Response[] = [];
    this.submit(request, { author, reply: (response) => responses.push(response) });
    return responses[0];
  }

  /** Without an event, so that only a requested or periodic check notices. */
  filesOn(node: string): Files {
    return this.scenario.world.machine(node).resources.files;
  }

  setPrecondition(node: string, resource: string, precondition: Precondition): void {
    this.scenario.world.setPrecondition(node, resource, precondition, true);
  }

  setMachineFacts(node: string, facts: MachineFacts): void {
    this.scenario.world.setMachineFacts(node, facts);
    this.settle();
  }

  /**
   * Returns both output streams of `crm --yes LINE`, which runs in this process, and asserts its exit code.
   * With `answerQuestion`, the command has a terminal in place of `--yes`.
   */
  async crm(line: string, expectedCode = 0, answerQuestion?: () => string): Promise<string> {
    const { runCrm } = await import("./run-crm.js");
    process.env.QUORATE_SOCKET = this.socket;
    const clock = { now: () => this.now, sleep: async (ms: number) => void (await this.sleep(ms)) };
    // Otherwise each request would set the nodes' clocks back to the real time, and reorder the journal.
    const offsetMs = START_WALL_MS + (this.scenario.world.machines[0]?.wallOffsetMs ?? 0);
    const { now } = Date;
    Date.now = () => Math.round(offsetMs + this.now);
    const { exitCode, output } = await runCrm(line, { clock, answerQuestion }).finally(() =>
      Object.assign(Date, { now }),
    );
    assert.equal(exitCode, expectedCode, output);
    return output;
  }

  /** Asks the cluster to return to an earlier configuration, without the cost of a command. */
  restore(configuration: Configuration): void {
    const { version: base } = this.state.revision;
    this.submit(
      { kind: "replace-configuration", configuration, base, comment: "" },
      { author: "root", reply: () => undefined },
    );
  }

  /** The virtual time in milliseconds. */
  get now(): number {
    return this.scenario.world.now;
  }

  /** Runs one step of a scenario (sim/scenario/verbs.ts). */
  step(line: string): void {
    const [verb = "", ...words] = line.split(" ");
    runVerb(this.scenario, verb, words, [], readConfiguration);
  }

  /** From now on, virtual time passes only in `runFor`, `settle`, requests and the sleeps of `crm`. */
  stopClock(): void {
    clearInterval(this.clock);
  }

  /** Runs until the cluster is idle. */
  settle(): void {
    if (!this.scenario.world.runUntilIdle(TIMEOUT_MS)) throw new Error("the cluster did not become idle");
  }

  /** Writes the saved scheduler inputs to the directory in which commands look for them. */
  async flushSchedulerInputs(): Promise<void> {
    await this.schedulerInputs.write();
  }

  async close(): Promise<void> {
    clearInterval(this.clock);
    simulatedSleeps.delete(this.socket);
    this.ipc?.close();
    // A pending write would race with removing the directory.
    await this.flushSchedulerInputs();
    await rm(this.directory, { recursive: true, force: true });
  }

  /** Returns the virtual milliseconds that have passed in place of a sleep of `crm`. */
  async sleep(ms: number): Promise<number> {
    await this.duringWait.shift()?.();
    const elapsedMs = Math.max(ms, MIN_SLEEP_MS);
    this.runFor(elapsedMs);
    return elapsedMs;
  }

  private tick(): void {
    if (this.ticksLeft-- > 0)
      this.runFor(this.scenario.world.isBusy() ? VIRTUAL_MS_PER_TICK : IDLE_VIRTUAL_MS_PER_TICK);
  }

  private submit(request: Request, client: Client): void {
    this.requests.push(request);
    // A forced start would violate the simulator's invariants, so report success without running it.
    if (request.kind === "force-operation" && request.operation !== "monitor") {
      client.reply({ kind: "operation", timedOut: false, rc: 0, reason: "" });
      return;
    }
    this.setClocks();
    this.clients.set(request, client);
    this.scenario.world.request(this.localNode, request.kind, request);
    for (let waited = 0; this.clients.has(request) && waited < TIMEOUT_MS; waited += 5) this.scenario.world.runFor(5);
  }

  runFor(ms: number): void {
    this.scenario.world.runFor(ms);
    this.ipc?.changed();
  }

  /** Aligns the simulated wall clocks with the real one, which commands read. */
  private setClocks(): void {
    const { world } = this.scenario;
    for (const machine of world.machines) machine.wallOffsetMs = Date.now() - START_WALL_MS - world.now;
  }

  /** Wraps the core to deliver its replies to IPC clients. The simulator itself only records them. */
  private replyingCore(): NodeCore<NodeState> {
    const requests = new Map<number, Request>();
    const tests = new Map<string, OperationSpec | undefined>();
    return {
      ...productionCore,
      create: (settings, disk, now) =>
        productionCore.create(
          this.options.oldNodes?.includes(settings.self) ? { ...settings, features: [] } : settings,
          disk,
          now,
        ),
      step: (state, original, now) => {
        const keyOf = ({ correlationId }: { correlationId: number }) => `${state.settings.self} ${correlationId}`;
        const tested = original.kind === "readiness-checked" ? tests.get(keyOf(original)) : undefined;
        let input = this.options.mapInput?.(original, tested) ?? original;
        if (input.kind === "request") {
          requests.set(input.id, input.request);
          input = { ...input, author: this.clients.get(input.request)?.author ?? input.author };
        }
        const step = productionCore.step(state, input, now);
        for (const effect of step.effects)
          if (effect.kind === "check-readiness") tests.set(keyOf(effect), effect.operation);
        return this.deliverReplies(step, requests);
      },
    };
  }

  private deliverReplies(step: ReturnType<typeof productionCore.step>, requests: Map<number, Request>): typeof step {
    for (const effect of step.effects) {
      if (effect.kind === "run-scheduler") this.schedulerInputs.record(effect.job, runSchedulerJob(effect.job));
      const request = effect.kind === "reply" ? requests.get(effect.id) : undefined;
      if (effect.kind !== "reply" || !request) continue;
      const client = this.clients.get(request);
      this.clients.delete(request);
      client?.reply(effect.response);
    }
    return step;
  }
}
