/**
 * A simulated three-node cluster behind a real IPC socket, so that commands talk to the production core.
 *
 * Virtual time runs 40 times as fast as real time. Call `settle` to complete the effects of a command.
 */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DEFAULT_QUORUM } from "../../../src/core/cib/membership-config.js";
import type { NodeState } from "../../../src/core/node/node.js";
import { runSchedulerJob } from "../../../src/core/planner/scheduler-job.js";
import type { ClusterState, Request, Response } from "../../../src/core/protocol/client-api.js";
import { IpcServer } from "../../../src/daemon/ipc/ipc-server.js";
import { newToken } from "../../../src/daemon/links/join-server.js";
import { SchedulerInputArchive } from "../../../src/daemon/scheduler/scheduler-input-archive.js";
import { readConfiguration } from "../../../src/sim/configuration-text.js";
import { type NodeCore, productionCore } from "../../../src/sim/host.js";
import { WORLD_BEGAN } from "../../../src/sim/machine.js";
import { Story } from "../../../src/sim/story.js";

const NODES = ["lb1", "lb2", "lb3"];
const HERE = "lb1";
const TICK_MS = 10;
const TICK_LASTS_MS = 400;
/** The limit, in virtual time, for a request or for becoming idle. */
const PATIENCE_MS = 600_000;

interface Asker {
  readonly author: string;
  readonly answer: (response: Response) => void;
}

export class SimulatedCluster {
  private readonly askers = new Map<Request, Asker>();
  private readonly decisions: SchedulerInputArchive;
  private readonly story: Story<NodeState>;
  private readonly clock: NodeJS.Timeout;
  private ipc: IpcServer | undefined;

  private constructor(
    private readonly directory: string,
    configuration: string,
  ) {
    this.decisions = SchedulerInputArchive.open(join(directory, "state"), directory, () => undefined);
    this.story = new Story(this.answeringCore(), false);
    this.story.found(
      {
        seed: 1,
        nodes: NODES,
        tokenMs: 1000,
        quorum: DEFAULT_QUORUM,
        bootMs: Number.POSITIVE_INFINITY,
        watchdogMs: 5000,
      },
      [],
    );
    const nodeIds = Object.fromEntries(NODES.map((name, index) => [name, index + 1]));
    this.story.preload(readConfiguration(configuration.split("\n"), nodeIds));
    this.setClocks();
    this.story.begin();
    this.settle();
    this.clock = setInterval(() => this.runFor(TICK_LASTS_MS), TICK_MS).unref();
  }

  /** `configuration` is the initial configuration in crm syntax. */
  static async open(configuration: string): Promise<SimulatedCluster> {
    const directory = await mkdtemp(join(tmpdir(), "quorate-sim-"));
    const cluster = new SimulatedCluster(directory, configuration);
    cluster.ipc = await IpcServer.open(directory, {
      request: (id, author, request) =>
        cluster.ask(request, { author, answer: (reply) => cluster.ipc?.reply(id, reply) }),
      refused: () => undefined,
      state: () => cluster.state,
      invite: () => newToken({ cluster: "sim", self: HERE, port: 5405 }, cluster.state.layout),
    });
    return cluster;
  }

  get socket(): string {
    return IpcServer.socketPath(this.directory);
  }

  get state(): ClusterState {
    const state = this.story.world.stateOf(HERE);
    if (!state) throw new Error(`no daemon runs on ${HERE}`);
    return state;
  }

  /** Runs until the cluster is idle. */
  settle(): void {
    if (!this.story.world.runUntilIdle(PATIENCE_MS)) throw new Error("the cluster did not become idle");
  }

  /** Writes the saved scheduler inputs to the directory in which commands look for them. */
  async hasKeptDecisions(): Promise<void> {
    await this.decisions.write();
  }

  async close(): Promise<void> {
    clearInterval(this.clock);
    this.ipc?.close();
    // A pending write would race with removing the directory.
    await this.hasKeptDecisions();
    await rm(this.directory, { recursive: true, force: true });
  }

  private ask(request: Request, asker: Asker): void {
    // A forced start would violate the simulator's invariants, so report success without running it.
    if (request.kind === "force-operation" && request.operation !== "monitor") {
      asker.answer({ kind: "operation", timedOut: false, rc: 0, reason: "" });
      return;
    }
    this.setClocks();
    this.askers.set(request, asker);
    this.story.world.request(HERE, request.kind, request);
    for (let waited = 0; this.askers.has(request) && waited < PATIENCE_MS; waited += 5) this.story.world.runFor(5);
  }

  private runFor(ms: number): void {
    this.story.world.runFor(ms);
    this.ipc?.changed();
  }

  /** Aligns the simulated wall clocks with the real one, which commands read. */
  private setClocks(): void {
    const { world } = this.story;
    for (const machine of world.machines) machine.wallOffsetMs = Date.now() - WORLD_BEGAN - world.now;
  }

  /** Wraps the core to deliver its replies to IPC clients. The simulator itself only records them. */
  private answeringCore(): NodeCore<NodeState> {
    const asked = new Map<number, Request>();
    return {
      ...productionCore,
      step: (state, input, now) => {
        if (input.kind !== "request") return this.delivering(productionCore.step(state, input, now), asked);
        asked.set(input.id, input.request);
        const author = this.askers.get(input.request)?.author ?? input.author;
        return this.delivering(productionCore.step(state, { ...input, author }, now), asked);
      },
    };
  }

  private delivering(step: ReturnType<typeof productionCore.step>, asked: Map<number, Request>): typeof step {
    for (const effect of step.effects) {
      if (effect.kind === "run-scheduler") this.decisions.record(effect.job, runSchedulerJob(effect.job));
      const request = effect.kind === "reply" ? asked.get(effect.id) : undefined;
      if (effect.kind !== "reply" || !request) continue;
      const asker = this.askers.get(request);
      this.askers.delete(request);
      asker?.answer(effect.response);
    }
    return step;
  }
}
