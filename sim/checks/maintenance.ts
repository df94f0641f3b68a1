/**
 * Maintenance leaves an address as it is (docs/how-to/maintenance.md). After a fault that drops the address, the same
 * node serves the clients again while the maintenance lasts. An address that was taken down on purpose stays down.
 */
import type { Edit } from "../../src/core/cib/editing/edits.js";
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName, ResourceId } from "../../src/core/model/names.js";
import type { Fault } from "../faults/fault.js";
import type { FaultInjector } from "../faults/injector.js";
import { Random } from "../random.js";
import type { World } from "../world/world.js";
import { ClientService } from "./client-service.js";
import { isTrue, PROVIDER_VIP, valuesOf, writtenPrimitives } from "./documented-rules.js";
import { Violation } from "./violation.js";

const KINDS = ["cluster", "node", "resource", "group", "unmanaged"] as const;
const BLIPS = [
  "switch outage",
  "isolation",
  "frozen daemon",
  "killed daemon",
  "all daemons killed",
  "replaced container",
  "flushed addresses",
  "link down",
  "network restart",
] as const;
type Blip = (typeof BLIPS)[number];

/** These leave the holder in the cluster. */
const LOCAL_BLIPS: readonly Blip[] = ["flushed addresses", "link down"];
const ADDRESS_AGENTS = ["ocf:quorate:vip", "ocf:quorate:routed-vip", PROVIDER_VIP];
/** Covers the extended lease that a new daemon or witness assumes. */
const RECOVERY_MS: Millis = 30_000;
const SETTLING_MS: Millis = 6000;
const SAMPLE_MS: Millis = 50;

/** Begins a maintenance in a new world, and injects faults drawn from the seed. Throws a `Violation`. */
export function checkMaintenance<State>(world: World<State>, faults: FaultInjector<State>): undefined {
  world.runUntilIdle(RECOVERY_MS);
  const { configuration } = world.invariants;
  const address = writtenPrimitives(configuration).find(({ agent }) => ADDRESS_AGENTS.includes(agent));
  const clients = address && new ClientService(world, configuration, address.id);
  const holder = clients?.servingNode();
  if (!address || !clients || holder === undefined) return world.skip("maintenance", "no address is served");
  const group = address.path.find((id) => id !== address.id) ?? address.id;
  return new MaintenanceCheck(world, faults, clients, { address: address.id, group, holder }).run();
}

interface Subject {
  readonly address: ResourceId;
  /** The address itself if it is in no group. */
  readonly group: ResourceId;
  readonly holder: NodeName;
}

class MaintenanceCheck<State> {
  readonly #random: Random;
  readonly #kind: (typeof KINDS)[number];
  /** The nodes that have answered for the address. */
  readonly #responders = new Set<NodeName>();
  #wasHolderExcluded = false;

  constructor(
    private readonly world: World<State>,
    private readonly faults: FaultInjector<State>,
    private readonly clients: ClientService<State>,
    private readonly subject: Subject,
  ) {
    this.#random = new Random(world.options.seed, "maintenance");
    this.#kind = this.#random.pick(KINDS);
  }

  run(): undefined {
    const { world, subject } = this;
    const { address, holder } = subject;
    const { poweredSince } = world.machine(holder);
    world.request(holder, "maintenance", { kind: "edit", edit: this.#maintenanceEdit(), comment: "maintenance" });
    // After the shorter wait, the first fault may come before the scheduler has reacted.
    world.runFor(this.#random.pick([100, 3000]));
    const isTakenDown = this.#random.chance(0.15);
    if (isTakenDown) {
      world.request(holder, "take down", { kind: "force-operation", resource: address, operation: "stop" });
      world.runFor(2000);
    }
    for (let round = 0; round < 2; round++) {
      const blip = this.#random.pick(BLIPS.filter((each) => this.#isRemembered(each, isTakenDown)));
      this.#inject(blip);
      this.#watch(RECOVERY_MS, () => isTakenDown || this.clients.servingNode() !== undefined);
      this.#watch(SETTLING_MS);
      if (world.machines.some((each) => !each.daemon) || world.machine(holder).poweredSince !== poweredSince)
        return world.skip("maintenance", "a node was fenced");
      this.#judge(blip, isTakenDown);
      const hasFailedOver =
        world.holders(address).some((node) => node !== holder) ||
        (this.#wasHolderExcluded && !world.segment.isDeliveredTo(holder, address));
      if (hasFailedOver) return;
      this.#responders.clear();
      this.#wasHolderExcluded = false;
    }
  }

  #judge(blip: Blip, isTakenDown: boolean): undefined {
    const { address, holder } = this.subject;
    const facts = { address, holder, blip, kind: this.#kind, responders: [...this.#responders] };
    // The maintenance of a node does not suspend the recovery from its loss.
    const mayFailOver = this.#kind === "node" && this.#wasHolderExcluded && !LOCAL_BLIPS.includes(blip);
    if (!mayFailOver && facts.responders.some((node) => node !== holder))
      throw new Violation("an address moved during maintenance", facts);
    if (isTakenDown) {
      if (this.#responders.has(holder)) throw new Violation("S13: an address that was taken down has returned", facts);
      return;
    }
    // A holder in maintenance does not repair the late call of a brief successor (providers/late-call-in-maintenance.scn).
    if (
      mayFailOver &&
      this.world.holders(address).join() === holder &&
      !this.world.segment.isDeliveredTo(holder, address)
    )
      return this.world.skip("maintenance", "a late call has taken the address");
    this.clients.requireServed({ situation: "during maintenance", withinMs: 0, steadyMs: 2000 });
    // Without fencing, a failover may leave a second instance, as the status warns.
    const isFencingEnabled = isTrue(valuesOf(this.world.invariants.configuration.properties)["stonith-enabled"], true);
    if (isFencingEnabled && this.world.holders(address).length > 1)
      throw new Violation("an address stays on two nodes during maintenance", facts);
  }

  /**
   * Returns whether the state of the address outlasts the blip, in some daemon or run directory
   * (docs/internals/maintenance.md).
   */
  #isRemembered(blip: Blip, isTakenDown: boolean): boolean {
    const isAlone = this.world.machines.length === 1;
    if (blip === "replaced container") return !isAlone;
    return blip !== "all daemons killed" || !isTakenDown || this.#kind !== "node";
  }

  #maintenanceEdit(): Edit {
    const { address, group, holder } = this.subject;
    switch (this.#kind) {
      case "cluster":
        return { kind: "property", set: { "maintenance-mode": "true" }, remove: [] };
      case "node":
        return { kind: "node-attribute", node: holder, set: { maintenance: "on" }, remove: [] };
      case "resource":
        return { kind: "resource-meta", resource: address, set: { maintenance: "true" }, remove: [] };
      case "group":
        return { kind: "resource-meta", resource: group, set: { maintenance: "true" }, remove: [] };
      case "unmanaged":
        return { kind: "resource-meta", resource: group, set: { "is-managed": "false" }, remove: [] };
    }
  }

  /** Returns when the blip has ended. */
  #inject(blip: Blip): void {
    const { world } = this;
    const { holder } = this.subject;
    const faults = this.#faultsOf(blip);
    world.recordInfo(holder, "world.blip", { blip, maintenance: this.#kind }, `${blip} during maintenance`);
    for (const fault of faults) this.faults.begin(fault);
    for (const node of this.#disconnectedBy(blip)) world.segment.detached.add(node);
    if (blip === "replaced container") world.machine(holder).resources.recorded.clear();
    this.#watch(this.#random.between(300, 8000));
    world.segment.detached.clear();
    for (const fault of faults) this.faults.end(fault);
  }

  #disconnectedBy(blip: Blip): readonly NodeName[] {
    if (blip === "switch outage") return this.world.options.nodes;
    return blip === "isolation" || blip === "network restart" ? [this.subject.holder] : [];
  }

  #faultsOf(blip: Blip): Fault[] {
    const { address: resource, holder: node } = this.subject;
    const nodes = this.#disconnectedBy(blip);
    const cuts: Fault[] = [
      { kind: "partition", groups: nodes.map((each) => [each]) },
      { kind: "witness-cut", nodes },
      { kind: "etcd-link", nodes, condition: "cut" },
    ];
    const flush: Fault = { kind: "resource-dies", resource, detection: "address" };
    const linkDown: Fault = { kind: "precondition", resource, nodes: [node], precondition: "missing" };
    switch (blip) {
      case "switch outage":
      case "isolation":
        return cuts;
      case "frozen daemon":
        return [{ kind: "frozen", node }];
      case "killed daemon":
      case "replaced container":
        return [{ kind: "daemon-killed", node }];
      case "all daemons killed":
        return this.world.options.nodes.map((each) => ({ kind: "daemon-killed", node: each }));
      case "flushed addresses":
        return [flush];
      case "link down":
        return [linkDown, flush];
      case "network restart":
        return [...cuts, linkDown, flush];
    }
  }

  #watch(durationMs: Millis, isDone = () => false): void {
    const { world } = this;
    const { address, holder } = this.subject;
    for (const end = world.now + durationMs; world.now < end && !isDone();) {
      world.runFor(SAMPLE_MS);
      for (const node of world.segment.responders(address)) this.#responders.add(node);
      if (this.#kind !== "node") continue;
      this.#wasHolderExcluded ||= world.options.nodes.some((node) => {
        const state = world.stateOf(node);
        return state?.quorate && state.status.nodes[holder]?.state !== "member";
      });
    }
  }
}
