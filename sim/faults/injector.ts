/**
 * Applies faults to a world and ends them.
 *
 * Faults overlap, so both operations are idempotent: a node to be crashed may already be off, and one to be started may
 * already run. The network is recomputed from all active faults on every change, so that ending one fault does not
 * repair a link that another has cut.
 */
import { compareVersions } from "../../src/core/cib/revisions/revision.js";
import type { MembershipEdit } from "../../src/core/cluster/quorum/membership-edits.js";
import type { Millis } from "../../src/core/model/duration.js";
import { assertNever } from "../../src/core/model/invariant.js";
import type { NodeName } from "../../src/core/model/names.js";
import { dcStates } from "../checks/convergence.js";
import type { Disk } from "../world/disk.js";
import type { EtcdSnapshot } from "../world/etcd-store.js";
import { HANGING_COMPONENTS } from "../world/hanging-component.js";
import type { Link } from "../world/network.js";
import type { World } from "../world/world.js";
import { setDependencyHealth } from "./dependencies.js";
import type { DiskDamage, Fault, NetworkFault } from "./fault.js";

interface ActiveFault {
  readonly fault: NetworkFault;
  /** For a flapping link: whether it is currently up. */
  up: boolean;
}

export class FaultInjector<State> {
  #networkFaults: ActiveFault[] = [];
  #healCount = 0;
  readonly #etcdSnapshots = new Map<Fault, EtcdSnapshot>();

  constructor(private readonly world: World<State>) {}

  begin(fault: Fault): void {
    const { world } = this;
    switch (fault.kind) {
      case "power-cut":
        this.#cutPower(fault.node, fault.disk, fault.clockReset ?? false);
        return;
      case "blackout":
        for (const { name } of world.machines) world.crash(name);
        return;
      case "vm-pause":
        if (world.machine(fault.node).responds) world.pause(fault.node);
        return;
      case "daemon-killed":
        if (world.machine(fault.node).daemon && world.machine(fault.node).responds) world.killDaemon(fault.node);
        return;
      case "hang":
        world.setHanging(fault.node, fault.component, true);
        return;
      case "shortage":
        if (world.machine(fault.node).powered) world.machine(fault.node).shortage = fault.shortage;
        return;
      case "bad-gate":
        world.setGate(fault.node, fault.broken ? "broken" : "works", fault.delayMs);
        return;
      case "frozen":
        if (world.machine(fault.node).daemon) world.freeze(fault.node);
        return;
      case "slow-loop":
        if (world.machine(fault.node).daemon) world.slowDown(fault.node, fault.lagMs);
        return;
      case "clean-stop":
        if (world.machine(fault.node).daemon) world.shutdown(fault.node);
        return;
      case "upgrade":
        if (world.machine(fault.node).daemon) world.upgrade(fault.node, fault.downMs);
        return;
      case "partition":
      case "bad-link":
      case "bad-network":
      case "interface-down":
      case "partial-partition":
      case "flapping-link":
      case "bad-tcp":
      case "lossy-node":
        this.#addNetworkFault(fault);
        return;
      case "inner-cable":
        this.#addNetworkFault(fault);
        setDependencyHealth(world, fault.node, "fails");
        return;
      case "bad-disk":
        Object.assign(world.machine(fault.node).disk, { full: fault.full, syncMs: fault.syncMs });
        return;
      case "clock-drift":
        world.changeClockRate(fault.node, fault.rate);
        return;
      case "wall-jump":
        world.machine(fault.node).wallOffsetMs = fault.byMs;
        return;
      case "replaced-node":
        if (world.machine(fault.node).daemon) world.shutdown(fault.node);
        world.queue.after(STOPS_WITHIN_MS, () => this.#changeMembership([{ kind: "remove-node", node: fault.node }]));
        return;
      case "witness-cut":
        for (const node of fault.nodes) world.witness.link(node).cut = true;
        return;
      case "witness-slow":
        world.witness.link(fault.node).delayMs = fault.delayMs;
        return;
      case "witness-down":
        world.witness.stop(fault.silently);
        return;
      case "witness-drift":
        world.witness.clockRate = fault.rate;
        return;
      case "etcd-link":
        for (const node of fault.nodes) world.etcd.setCondition(node, fault.condition);
        return;
      case "etcd-slow":
        for (const node of fault.nodes) world.etcd.setDelay(node, fault.delayMs);
        return;
      case "etcd-down":
        world.etcd.setState(fault.state);
        return;
      case "etcd-full":
        world.etcd.store.full = true;
        return;
      case "etcd-leases-revoked":
        world.etcd.store.revokeAllLeases();
        return;
      case "etcd-keys-deleted":
        world.etcd.store.deletePrefix("");
        return;
      case "etcd-restored":
        this.#etcdSnapshots.set(fault, world.etcd.store.snapshot());
        return;
      case "bad-agent":
        world.agentFaults.push({ ...fault.agentFault });
        return;
      case "bad-device":
        Object.assign(world.devices.behaviour(fault.device), fault.behaviour);
        return;
      case "precondition":
        for (const node of fault.nodes) world.setPrecondition(node, fault.resource, fault.precondition, false);
        return;
      case "resource-dies":
        for (const node of world.holders(fault.resource)) world.killResource(node, fault.resource, fault.detection);
        return;
      case "command":
        this.#request(fault.request);
        return;
      default:
        assertNever(fault);
    }
  }

  end(fault: Fault): void {
    const { world } = this;
    switch (fault.kind) {
      case "power-cut":
        if (!world.machine(fault.node).powered) world.boot(fault.node);
        return;
      case "blackout":
        for (const { name, powered } of world.machines) if (!powered) world.boot(name);
        return;
      case "vm-pause":
        if (world.machine(fault.node).clock.isPaused) world.resume(fault.node);
        return;
      case "daemon-killed":
      case "clean-stop":
        this.#restart(fault.node);
        return;
      case "hang":
        world.setHanging(fault.node, fault.component, false);
        return;
      case "shortage":
        world.machine(fault.node).shortage = undefined;
        return;
      case "bad-gate":
        world.setGate(fault.node, "works");
        return;
      case "frozen":
        if (world.machine(fault.node).daemon) world.thaw(fault.node);
        return;
      case "slow-loop":
        if (world.machine(fault.node).daemon) world.slowDown(fault.node, 0);
        return;
      case "partition":
      case "bad-link":
      case "bad-network":
      case "interface-down":
      case "partial-partition":
      case "flapping-link":
      case "bad-tcp":
      case "lossy-node":
        this.#removeNetworkFault(fault);
        return;
      case "inner-cable":
        this.#removeNetworkFault(fault);
        setDependencyHealth(world, fault.node, "passes");
        return;
      case "bad-disk":
        world.machine(fault.node).disk.repair();
        return;
      case "clock-drift":
        world.changeClockRate(fault.node, 1);
        return;
      case "wall-jump":
        world.machine(fault.node).wallOffsetMs = 0;
        return;
      case "bad-device":
        world.devices.heal();
        return;
      case "precondition":
        for (const node of fault.nodes) world.setPrecondition(node, fault.resource, "met", false);
        return;
      case "replaced-node":
        this.#addNode(fault.node);
        this.#restart(fault.node);
        return;
      case "witness-cut":
      case "witness-slow":
        world.witness.repairLinks();
        return;
      case "witness-down":
        world.witness.start();
        return;
      case "witness-drift":
        world.witness.clockRate = 1;
        return;
      case "etcd-link":
        for (const node of fault.nodes) world.etcd.setCondition(node, "ok");
        return;
      case "etcd-slow":
        for (const node of fault.nodes) world.etcd.setDelay(node);
        return;
      case "etcd-down":
        world.etcd.setState("running");
        return;
      case "etcd-full":
        world.etcd.store.full = false;
        return;
      case "etcd-restored": {
        const snapshot = this.#etcdSnapshots.get(fault);
        if (snapshot) world.etcd.store.restore(snapshot, fault.keepsClusterId);
        return;
      }
      case "command":
        if (fault.undo) this.#request(fault.undo);
        return;
      case "etcd-leases-revoked":
      case "etcd-keys-deleted":
      case "bad-agent":
      case "resource-dies":
      case "upgrade":
        return;
      default:
        assertNever(fault);
    }
  }

  /** Ends the fault after `delayMs`, unless `healEverything` comes first. */
  endAfter(delayMs: Millis, fault: Fault, onEnd: () => void): void {
    const healCount = this.#healCount;
    this.world.queue.after(delayMs, () => {
      if (this.#healCount !== healCount) return;
      onEnd();
      this.end(fault);
    });
  }

  /** Ends all faults. */
  healEverything(): void {
    const { world } = this;
    this.#healCount++;
    this.#networkFaults = [];
    world.network.heal();
    world.devices.heal();
    world.witness.heal();
    world.etcd.heal();
    world.provider.heal();
    this.#etcdSnapshots.clear();
    world.agentFaults.length = 0;
    for (const machine of world.machines) {
      if (machine.clock.isPaused) world.resume(machine.name);
      machine.disk.repair();
      machine.resources.checks.healAll();
      world.segment.ports.repair(machine.name);
      for (const resource of machine.resources.unmetPreconditions)
        world.setPrecondition(machine.name, resource, "met", false);
      machine.wallOffsetMs = 0;
      machine.shortage = undefined;
      const { problem, delayMs } = machine.resources.gate;
      if (problem !== undefined || delayMs > 0) world.setGate(machine.name, "works");
      world.changeClockRate(machine.name, 1);
      if (!machine.daemon) continue;
      world.slowDown(machine.name, 0);
      world.thaw(machine.name);
      // The daemon must also learn that its executor answers again (alerts/executor-returns.scn).
      for (const component of HANGING_COMPONENTS)
        if (machine.daemon?.components[component].isHanging) world.setHanging(machine.name, component, false);
    }
  }

  /** Starts every machine and daemon that is down, including daemons that were shut down cleanly. */
  startEverything(): void {
    for (const { name, powered } of this.world.machines) {
      if (powered) this.#restart(name);
      else this.world.boot(name);
    }
    this.#addMissingNodes();
  }

  /** Adds the replaced nodes that could not be added when their fault ended. */
  #addMissingNodes(): void {
    for (const { membership, quorate } of dcStates(this.world)) {
      const missing = this.world.options.nodes.filter((node) => !membership.nodes[node]);
      if (quorate) for (const node of missing) this.#addNode(node);
    }
  }

  #cutPower(node: NodeName, disk: DiskDamage | undefined, clockReset: boolean): void {
    const machine = this.world.machine(node);
    this.world.crash(node);
    if (disk) this.world.corruptDisk(node, (target) => corrupt(target, disk));
    if (clockReset) machine.resetWallClock();
  }

  #restart(node: NodeName): void {
    const { responds, daemon } = this.world.machine(node);
    if (responds && !daemon && !this.#isRemoved(node)) this.world.startDaemon(node);
  }

  /**
   * Returns whether the newest revision on any disk omits the node from the membership. An administrator does not start
   * a removed node with its old state, which would form a cluster of its own.
   */
  #isRemoved(node: NodeName): boolean {
    const known = this.world.machines.flatMap(({ disk }) => disk.revisions);
    const newest = known.sort((a, b) => compareVersions(a.version, b.version)).at(-1);
    return newest?.membership !== undefined && !newest.membership.nodes[node];
  }

  // --- the network

  #addNetworkFault(fault: NetworkFault): void {
    const active = { fault, up: false };
    this.#networkFaults.push(active);
    this.#applyNetwork();
    if (fault.kind === "flapping-link") this.#flapLater(active, fault.everyMs);
  }

  #removeNetworkFault(fault: NetworkFault): void {
    this.#networkFaults = this.#networkFaults.filter((active) => active.fault !== fault);
    this.#applyNetwork();
  }

  #flapLater(active: ActiveFault, everyMs: number): void {
    this.world.queue.after(everyMs, () => {
      if (!this.#networkFaults.includes(active)) return;
      active.up = !active.up;
      this.#applyNetwork();
      this.#flapLater(active, everyMs);
    });
  }

  #applyNetwork(): void {
    const { network } = this.world;
    network.reset();
    for (const { fault, up } of this.#networkFaults) {
      if (!up) for (const [link, change] of this.#affectedLinks(fault)) Object.assign(link, change);
    }
    network.resume();
  }

  #affectedLinks(fault: NetworkFault): readonly (readonly [Link, Partial<Link>])[] {
    const { network, options } = this.world;
    const pairs = directedPairs(options.nodes);
    const changeLinks = (
      selected: readonly (readonly [NodeName, NodeName])[],
      change: Partial<Link>,
      linkNumber?: number,
    ) =>
      selected
        .flatMap(([from, to]) =>
          linkNumber === undefined ? network.links(from, to) : [network.link(from, to, linkNumber)],
        )
        .map((link) => [link, change] as const);
    switch (fault.kind) {
      case "partition": {
        const partitionIndex = (node: NodeName) => fault.groups.findIndex((group) => group.includes(node));
        return changeLinks(
          pairs.filter(([from, to]) => partitionIndex(from) !== partitionIndex(to)),
          CUT,
        );
      }
      case "bad-link":
        return changeLinks([[fault.from, fault.to]], fault.link, fault.linkNumber);
      case "bad-tcp":
        return changeLinks(fault.pairs, { tcp: fault.tcp }, fault.linkNumber);
      case "bad-network":
        return changeLinks(pairs, fault.link, fault.linkNumber);
      case "lossy-node":
        return changeLinks(
          pairs.filter((pair) => pair.includes(fault.node)),
          { loss: fault.loss },
        );
      case "inner-cable":
        return changeLinks(
          pairs.filter((pair) => pair.includes(fault.node)),
          CUT,
        );
      case "interface-down":
        return network.interfaceLinks(fault.node, fault.linkNumber).map((link) => [link, CUT] as const);
      case "partial-partition":
        return changeLinks(fault.cutPairs, CUT);
      case "flapping-link": {
        const [a, b] = fault.between;
        return changeLinks(
          [
            [a, b],
            [b, a],
          ],
          CUT,
        );
      }
      default:
        return assertNever(fault);
    }
  }

  // --- administrator commands

  #addNode(node: NodeName): void {
    const addresses = this.world.addressesOf(node);
    this.#changeMembership([{ kind: "add-node", node, addresses }]);
  }

  #changeMembership(edits: readonly MembershipEdit[]): void {
    this.#request({
      kind: "change-membership",
      edits,
      force: false,
      comment: edits.map((edit) => edit.kind).join(" "),
    });
  }

  #request(request: Parameters<World<State>["request"]>[2]): void {
    const machine = this.world.machines.find(({ name, daemon }) => daemon && !daemon.frozen && !this.#isRemoved(name));
    if (machine) this.world.request(machine.name, request.kind, request);
  }
}

/** A clean shutdown usually completes within this time. */
const STOPS_WITHIN_MS = 4000;
const CUT: Partial<Link> = { cut: true };

function corrupt(disk: Disk, damage: DiskDamage): void {
  switch (damage.kind) {
    case "lost":
      disk.wipe();
      return;
    case "restored":
      disk.restore(damage.ageMs);
      return;
    case "damaged":
      disk.damage(damage.file);
      return;
    default:
      assertNever(damage);
  }
}

export function directedPairs(nodes: readonly NodeName[]): readonly (readonly [NodeName, NodeName])[] {
  return nodes.flatMap((from) => nodes.filter((to) => to !== from).map((to) => [from, to] as const));
}
