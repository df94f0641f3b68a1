/**
 * A cluster of three behind a socket: commands talk to the production core, which runs in virtual time. Nothing here answers for it.
 *
 * What one command asked for has happened when the next is typed (`settle`). Whoever watches sees time run forty times as fast as it does.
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
/** Of virtual time: nothing that a command asks for takes longer. */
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

  /** `configuration`: crm lines that are in force from the beginning. */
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

  /** Until the cluster has done all that is to be done. */
  settle(): void {
    if (!this.story.world.runUntilIdle(PATIENCE_MS)) throw new Error("the cluster does not come to rest");
  }

  /** What it was decided on is where commands look for it. */
  async hasKeptDecisions(): Promise<void> {
    await this.decisions.write();
  }

  async close(): Promise<void> {
    clearInterval(this.clock);
    this.ipc?.close();
    // A file that is still being written would be in the way.
    await this.hasKeptDecisions();
    await rm(this.directory, { recursive: true, force: true });
  }

  private ask(request: Request, asker: Asker): void {
    // What somebody starts past the cluster the world takes for a broken promise: it is not carried out.
    if (request.kind === "run-by-hand" && request.operation !== "monitor") {
      asker.answer({ kind: "ran", timedOut: false, rc: 0, reason: "" });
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

  /** Commands look at the clock of the machine that they run on. */
  private setClocks(): void {
    const { world } = this.story;
    for (const machine of world.machines) machine.wallOffsetMs = Date.now() - WORLD_BEGAN - world.now;
  }

  /** The world only writes down what a client is answered. */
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
      if (effect.kind === "think") this.decisions.record(effect.question, runSchedulerJob(effect.question));
      const request = effect.kind === "reply" ? asked.get(effect.id) : undefined;
      if (effect.kind !== "reply" || !request) continue;
      const asker = this.askers.get(request);
      this.askers.delete(request);
      asker?.answer(effect.response);
    }
    return step;
  }
}
