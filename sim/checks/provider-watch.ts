/**
 * Runs a cluster whose address a provider moves, and compares its status with what clients see (S11). The limits are
 * those of docs/internals/providers.md.
 */
import { inputWithoutSecrets } from "../../src/core/client/scheduler-input.js";
import { assessServices } from "../../src/core/health/forecast/assessment.js";
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName, ResourceId } from "../../src/core/model/names.js";
import { currentView } from "../../src/core/resources/scheduler/current.js";
import type { Machine } from "../world/machine.js";
import type { World } from "../world/world.js";
import { dcStates } from "./convergence.js";
import { PROVIDER_VIP, writtenPrimitives } from "./documented-rules.js";
import { haveMajority, sideOf } from "./excuses.js";
import { Violation } from "./violation.js";

/** The time within which the cluster notices and repairs a fault, by the evidence that it has. */
const NOTICE_MS = { probe: 30_000, owner: 120_000 };
/** A tenth of the 3,600 calls an hour that Hetzner allows. */
const CALLS_PER_MS = 360 / 3_600_000;
/** Three of these are the second readings of three nodes (providers/second-readings-of-a-slow-provider.scn). */
const CALLS_PER_EVENT = 18;
const SAMPLE_MS: Millis = 100;
const STATUS_SAMPLE_MS: Millis = 2000;

export class ProviderWatch<State> {
  #nextStatusAt: Millis = 0;
  /** The false state that the status has shown at every sample since then. */
  #falseState: { readonly state: string; readonly since: Millis } | undefined;

  constructor(
    private readonly world: World<State>,
    private readonly service: ResourceId,
  ) {}

  /**
   * Returns the node that serves the first address, unless a client of any address gets no service. During a move, the
   * addresses may be served by different nodes.
   */
  servingNode(): NodeName | undefined {
    const { world } = this;
    const primitives = writtenPrimitives(world.invariants.configuration).filter(({ isFenceDevice }) => !isFenceDevice);
    const works = ({ resources }: Machine<State>) =>
      primitives.every(({ id, agent }) =>
        agent === "ocf:quorate:check" ? resources.checks.isSound(id) : agent === PROVIDER_VIP || resources.serves(id),
      );
    const servers = this.#resources.map((resource) => world.segment.server(resource));
    return servers.every((node) => node !== undefined && works(world.machine(node))) ? servers[0] : undefined;
  }

  /** Returns whether the address probe has ports, and another node to try them. */
  get hasProbe(): boolean {
    const { world } = this;
    const sides = world.options.nodes.map((node) => sideOf(world, node));
    const hasProber = sides.some((side) => side.length > 1 && haveMajority(world, side));
    return world.segment.ports.listening !== undefined && hasProber;
  }

  /** Returns the time that a repair may take while the API works, and the cluster is not backing off. */
  get repairMs(): Millis {
    return this.hasProbe ? NOTICE_MS.probe : NOTICE_MS.owner;
  }

  /** Runs for `durationMs`, or until `isDone`. Returns whether that has become true. */
  run(durationMs: Millis, isDone = () => false): boolean {
    for (const end = this.world.now + durationMs; this.world.now < end && !isDone();) {
      this.world.runFor(SAMPLE_MS);
      if (this.world.now >= this.#nextStatusAt) this.#checkStatus();
    }
    return isDone();
  }

  requireServed(withinMs: Millis, situation: string): void {
    if (!this.run(withinMs, () => this.servingNode() !== undefined))
      this.violate(`S9: clients are not served ${situation}`, { withinMs });
  }

  /** Requires that some node serves at every sample. */
  requireUninterrupted(durationMs: Millis, situation: string): void {
    if (this.run(durationMs, () => this.servingNode() === undefined))
      this.violate(`S13: clients were interrupted ${situation}`);
  }

  violate(rule: string, details: object = {}): never {
    const { segment, provider } = this.world;
    const destinations = [...segment.providerAddresses.keys()].map((address) => provider.destination(address));
    throw new Violation(rule, { holders: this.#holders, destinations, ...details });
  }

  get #resources(): ResourceId[] {
    return [...this.world.segment.providerAddresses.values()];
  }

  get #holders(): NodeName[] {
    return this.#resources.flatMap((resource) => this.world.holders(resource));
  }

  #checkStatus(): void {
    const { world } = this;
    this.#nextStatusAt = world.now + STATUS_SAMPLE_MS;
    const state = this.#findFalseState();
    const limitMs = this.#noticeMs();
    if (state !== undefined && limitMs === undefined) world.skip("provider", "nothing shows where clients arrive");
    if (state === undefined || limitMs === undefined) this.#falseState = undefined;
    else if (state !== this.#falseState?.state) this.#falseState = { state, since: world.now };
    else if (world.now - this.#falseState.since > limitMs)
      this.violate(`S11: the service counts as ${state}, against what clients see`, { limitMs });
  }

  /** Returns `up` or `down` if a quorate DC says so although clients see the opposite. */
  #findFalseState(): string | undefined {
    const { world } = this;
    const server = this.servingNode();
    const states = dcStates(world).flatMap((dc) => {
      const seesServer = server === undefined || dc.view?.members.some(({ node }) => node === server);
      if (!dc.quorate || !seesServer) return [];
      const view = currentView(inputWithoutSecrets(dc, world.machine(dc.self).wall));
      const services = assessServices(dc, view, { maxSize: 0 });
      // Each address is a service. `server` needs all of them, so an outage of the second must show in its own state.
      const others = services.filter(({ id }) => id !== this.service && this.#resources.includes(id));
      const isAdmitted = server === undefined && others.some(({ state }) => state !== "up");
      return isAdmitted ? [] : (services.find(({ id }) => id === this.service)?.state ?? []);
    });
    return states.find((state) => state === (server === undefined ? "up" : "down"));
  }

  /** Returns the time within which the cluster must notice where clients arrive. Undefined if it cannot find out. */
  #noticeMs(): Millis | undefined {
    const { provider, segment } = this.world;
    // An outside server answers the probe.
    if (this.hasProbe && !this.#resources.some((resource) => segment.isDeliveredOutside(resource)))
      return NOTICE_MS.probe;
    const readsOwner = (node: NodeName) => provider.answersReadings(node);
    const hasOwner = provider.operations.includes("owner") && this.#holders.every(readsOwner);
    return hasOwner ? NOTICE_MS.owner : undefined;
  }
}

/**
 * Throws a `Violation` if the cluster has made too many calls for one resource since that time. `events` is the number of faults and
 * requests in the period.
 */
export function checkCalls<State>(world: World<State>, since: Millis, events: number): void {
  const limit = Math.floor((world.now - since) * CALLS_PER_MS + events * CALLS_PER_EVENT);
  const resources = world.provider.calls.flatMap(({ at, call }) => (at >= since ? call.resource : []));
  const calls = Math.max(0, ...[...new Set(resources)].map((id) => resources.filter((each) => each === id).length));
  if (calls > limit) throw new Violation("S13: too many calls to the provider", { calls, limit, since, events });
}
