/** The outages of a world, and whether its cluster can know of them. Both come from the machines and the links. */

import type { Configuration } from "../../src/core/cib/configuration.js";
import type { Millis } from "../../src/core/model/duration.js";
import type { ResourceId } from "../../src/core/model/names.js";
import type { World } from "../world/world.js";
import { servingNodes } from "./client-service.js";
import { hasUnmanagedResource, primitivesBelow, writtenPrimitives } from "./documented-rules.js";
import { hasFailed, haveMajority, isWorking, sideOf } from "./excuses.js";
import type { SkipReason } from "./skip-reasons.js";

/** These serve the cluster, and not its clients. */
const HELPERS = ["check", "notify", "ping"].map((type) => `ocf:quorate:${type}`);
/** A node that starts without quorum reports nothing for this long (docs/how-to/monitoring.md). */
const LONELY_START_MS: Millis = 60_000;

/** Quorate's own agents are monitored without an `op monitor`. */
const DEFAULT_MONITOR_MS: Millis = 2000;

export class Outages<State> {
  /** The top-level resources that no node provides, each with the beginning of its outage. */
  #since = new Map<ResourceId, Millis>();
  /** The top-level resources that have served or failed since they were enabled. */
  #tried = new Set<ResourceId>();
  /** Describes the daemons, the links and the clocks at the last sample. */
  #situation = "";
  #configuration: Configuration | undefined;
  #steadySince: Millis = 0;

  constructor(private readonly world: World<State>) {}

  get resources(): ResourceId[] {
    return [...this.#since.keys()];
  }

  /** Call this about once a second. */
  sample(): void {
    const { world } = this;
    const { configuration } = world.invariants;
    const wanted = wantedResources(configuration);
    const down = wanted.filter((resource) => {
      const promotable = primitivesBelow(configuration, resource).filter(({ isPromotable }) => isPromotable);
      const parts = promotable.map(({ id }) => ({ id, mustBePromoted: true }));
      return servingNodes(world, configuration, resource, parts).length === 0;
    });
    this.#since = new Map(down.map((id) => [id, this.#since.get(id) ?? world.now]));
    const hasFailure = (id: ResourceId) => primitivesBelow(configuration, id).some((each) => hasFailed(world, each.id));
    this.#tried = new Set(wanted.filter((id) => this.#tried.has(id) || !down.includes(id) || hasFailure(id)));
    const situation = JSON.stringify([
      this.whyHidden(),
      world.machines.map(({ name, daemon, wallOffsetMs }) => [daemon?.incarnation, wallOffsetMs, sideOf(world, name)]),
    ]);
    if (situation !== this.#situation || configuration !== this.#configuration) this.#steadySince = world.now;
    this.#situation = situation;
    this.#configuration = configuration;
  }

  /** Returns for how long the resource has been down, beyond the time that a monitor needs to notice that. */
  noticeableMs(resource: ResourceId): Millis {
    const { world } = this;
    const intervals = writtenPrimitives(world.invariants.configuration).flatMap(({ operations }) =>
      operations.some(({ interval }) => interval > 0) ? operations.map(({ interval }) => interval) : DEFAULT_MONITOR_MS,
    );
    const monitorMs = Math.max(0, ...intervals);
    const lonely = world.machines.filter(({ name, daemon }) => daemon && !haveMajority(world, sideOf(world, name)));
    const awakeAt = lonely.map(({ daemon }) => (daemon?.startedAt ?? 0) + LONELY_START_MS);
    return world.now - Math.max((this.#since.get(resource) ?? world.now) + monitorMs, this.#steadySince, ...awakeAt);
  }

  /** Returns why the cluster may fail to notice or report an outage now. A clean split and a lost node are no reasons. */
  whyHidden(): SkipReason | undefined {
    const { world } = this;
    const { configuration } = world.invariants;
    const running = world.machines.filter(({ daemon }) => daemon);
    if (running.length === 0) return "no daemon runs";
    if (!configuration.alerts?.length) return "the configuration has no alert";
    if (running.some((each) => !isWorking(each) || each.resources.gate.delayMs > 0)) return "a node is impaired";
    if (world.receiver?.hasFailed) return "a delivery has failed";
    if (this.#isFirstStart()) return "a first start is slow";
    if (!this.#hasCleanSides()) return "links are impaired";
    if (hasUnmanagedResource(configuration)) return "a maintenance suspends monitors";
    const isBlind = world.agentFaults.some(
      ({ operation, times, failure }) => operation === "monitor" && times > 0 && failure.kind !== "fails",
    );
    return isBlind ? "a monitor lies or hangs" : undefined;
  }

  /** Returns whether a start is running, and a resource that is down has neither served nor failed yet. */
  #isFirstStart(): boolean {
    const isStarting = this.world.machines.some(({ resources }) =>
      resources.active.values().some((each) => each === "starting"),
    );
    return isStarting && this.resources.some((id) => !this.#tried.has(id));
  }

  /** Returns whether the running nodes form sides whose links are sound, and between which all links are cut. */
  #hasCleanSides(): boolean {
    const { world } = this;
    const nodes = world.machines.flatMap(({ name, daemon }) => (daemon ? name : []));
    const sides = new Map(nodes.map((node) => [node, sideOf(world, node).join()]));
    return nodes.every((a) =>
      nodes.every((b) => sides.get(a) === sides.get(b) || world.network.links(a, b).every(({ cut }) => cut)),
    );
  }
}

/** Returns the monitored top-level resources that clients use, unless they are stopped or dispensable. */
function wantedResources(configuration: Configuration): ResourceId[] {
  return configuration.resources.flatMap(({ id }) => {
    const isWanted = primitivesBelow(configuration, id).every(
      ({ agent, isFenceDevice, meta, operations }) =>
        !isFenceDevice &&
        !HELPERS.includes(agent) &&
        !["Stopped", "Unpromoted"].includes(meta["target-role"] ?? "") &&
        meta.critical !== "false" &&
        (agent.startsWith("ocf:quorate:") || operations.some(({ interval }) => interval > 0)),
    );
    return isWanted ? id : [];
  });
}
