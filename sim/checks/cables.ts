/**
 * S12 in a partition: clients are served while a cable is pulled, and the address does not flap.
 *
 * Each node has two cables. The inner one carries the heartbeats, and leads to whatever the checks and proxies need. The
 * outer one leads to the clients, the gateway and the witness.
 */
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import { setDependencyHealth } from "../faults/dependencies.js";
import { Random } from "../random.js";
import type { Health } from "../world/health-checks.js";
import type { World } from "../world/world.js";
import { ClientService } from "./client-service.js";
import { dcStates } from "./convergence.js";
import { writtenPrimitives } from "./documented-rules.js";
import { Violation } from "./violation.js";

const STARTUP_MS: Millis = 15_000;
const REACTION_MS: Millis = 25_000;
const STEADY_MS: Millis = 20_000;
const SAMPLE_MS: Millis = 50;
/** The total time for which an address may be absent after a failure that no node is spared. */
const MAX_ABSENCE_MS: Millis = 8000;

/**
 * Checks S12 while cables are pulled. The configuration must consist of set-ups whose checks fail open. Throws a
 * `Violation`.
 */
export function checkCables<State>(world: World<State>): undefined {
  world.runFor(STARTUP_MS);
  const [state] = dcStates(world);
  if (!state) throw new Violation("S12: the cluster has not formed", {});
  const { configuration } = state.revision;
  const clients = writtenPrimitives(configuration)
    .filter(({ agent }) => agent === "ocf:quorate:vip")
    .map(({ id }) => new ClientService(world, configuration, id));
  new Trial(world, clients).run(state.membership.quorum.twoNode);
}

class Trial<State> {
  private readonly random: Random;
  private readonly nodes: readonly NodeName[];

  constructor(
    private readonly world: World<State>,
    private readonly clients: readonly ClientService<State>[],
  ) {
    this.random = new Random(world.options.seed, "cables");
    this.nodes = world.options.nodes;
  }

  run(isAvailabilityMode: boolean): void {
    const { world, random, nodes } = this;
    world.segment.hasGateway = random.chance(0.5);
    this.setHealth(nodes, "passes");
    world.runFor(STARTUP_MS);
    const node = random.pick(nodes);
    const isPair = nodes.length === 2;
    random.pickWeighted([
      [6, () => this.pullInnerCable(node)],
      // The simulated agent does not see a carrier, so only the gateway reveals this fault.
      [isAvailabilityMode && world.segment.hasGateway ? 1 : 0, () => this.pullOuterCable(node)],
      [isPair ? 3 : 0, () => this.loseInnerSwitch(node)],
      [1, () => this.loseNodeDuringSharedFailure(node)],
      [isPair ? 1 : 0, () => this.splitFromStandby(node)],
    ])();
  }

  private pullInnerCable(node: NodeName): void {
    const isHolder = this.clients.some((each) => each.reachedNode() === node);
    this.world.network.partition([[node], this.nodes.filter((other) => other !== node)]);
    this.world.runFor(this.random.pick([0, 0, 5000]));
    this.setHealth([node], "fails");
    this.mayLoseCarriers([node]);
    this.requireServed(`without the inner cable of ${isHolder ? "the holder" : "another node"}`);
  }

  private pullOuterCable(node: NodeName): void {
    this.world.segment.replug(node);
    this.requireServed("without an outer cable");
  }

  private loseInnerSwitch(firstToRecover: NodeName): void {
    this.splitAll();
    this.setHealth(this.nodes, "fails");
    this.mayLoseCarriers(this.nodes);
    this.requireFailOpen();
    this.setHealth([firstToRecover], "passes");
    this.requireServed("after one node has recovered from a shared failure");
  }

  private loseNodeDuringSharedFailure(node: NodeName): void {
    this.setHealth(this.nodes, "fails");
    this.world.runFor(this.random.pick([0, 10_000]));
    this.world.crash(node);
    this.requireFailOpen();
  }

  private splitFromStandby(node: NodeName): void {
    const edit = { kind: "node-attribute", node, set: { standby: "on" }, remove: [] } as const;
    this.world.request(node, "standby", { kind: "edit", edit, comment: "standby" });
    this.world.runFor(STARTUP_MS);
    this.splitAll();
    this.setHealth(this.nodes, "fails");
    this.requireFailOpen();
  }

  /** A fault further away, such as that of an uplink, leaves the carriers as they are. */
  private mayLoseCarriers(nodes: readonly NodeName[]): void {
    if (this.random.chance(0.5)) for (const node of nodes) this.world.setInterface(node, 0, "down");
  }

  private splitAll(): void {
    this.world.network.partition(this.nodes.map((node) => [node]));
  }

  private setHealth(nodes: readonly NodeName[], health: Health): void {
    for (const node of nodes) setDependencyHealth(this.world, node, health, 1 + this.random.integer(3000));
  }

  private requireServed(situation: string): void {
    this.world.runFor(REACTION_MS);
    for (const each of this.clients) each.requireServed({ situation, withinMs: 0, steadyMs: STEADY_MS });
  }

  /**
   * Throws a `Violation` unless every address is soon on a node and stays there. This is required because the checks
   * may be wrong.
   */
  private requireFailOpen(): void {
    const absentMs = SAMPLE_MS * this.watch(REACTION_MS).filter((nodes) => nodes.includes(undefined)).length;
    if (absentMs > MAX_ABSENCE_MS) throw new Violation("S12: a shared failure has stopped the address", { absentMs });
    const later = this.watch(2 * STEADY_MS);
    const holders = [...new Set(later.map((nodes) => nodes.join()))];
    if (holders.length > 1 || later.flat().includes(undefined))
      throw new Violation("S12: the address flaps during a shared failure", { holders });
  }

  /** Returns, for each sample, the node that clients reach at each address. */
  private watch(durationMs: Millis): (NodeName | undefined)[][] {
    return Array.from({ length: durationMs / SAMPLE_MS }, () => {
      this.world.runFor(SAMPLE_MS);
      return this.clients.map((each) => each.reachedNode());
    });
  }
}
