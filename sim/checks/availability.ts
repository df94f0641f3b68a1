/**
 * Injects random faults into two nodes in `two-node-mode=availability`, one at a time, and checks after each:
 *
 * A1: Clients reach the address if a node with a running daemon reaches the gateway. Some node holds it even if none
 * does.
 * A2: Connected nodes have one holder, which reaches the gateway if either of them does.
 * A3: A cut or healed cluster link interrupts no client, and restarts no proxy.
 * A4: No fail count is recorded.
 * A5: A node with a running daemon acknowledges a change, with or without its peer. Connected nodes have all changes
 * that were acknowledged and not reported as left out (S2).
 * A6: A merge stops nothing on the serving node, whatever its peer has changed, and reports the changes that it leaves out.
 */
import type { Edit } from "../../src/core/cib/editing/edits.js";
import { clusterProperty } from "../../src/core/cib/options/registry.js";
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import { Random } from "../random.js";
import type { World } from "../world/world.js";
import { Violation } from "./violation.js";

/** Covers the detection of a lost gateway, a restart grace period, and the damping of a flapping node. */
const SETTLE_MS: Millis = 15_000;
const DURATION_MS: Millis = 90_000;
const WRITE_MS: Millis = 500;
const SAMPLE_MS: Millis = 10;

/**
 * Checks A1 to A6 under random faults. The cluster must have the address `vip` and a clone of `proxy`. Throws a
 * Violation.
 */
export function checkAvailability<State>(world: World<State>): void {
  const random = new Random(world.options.seed, "availability");
  const { nodes } = world.options;
  let isCut = false;
  const toggleLink = () => {
    isCut = !isCut;
    if (isCut) world.network.partition(nodes.map((node) => [node]));
    else world.heal();
  };
  world.runFor(SETTLE_MS);
  while (world.now < DURATION_MS) {
    const node = random.pick(nodes);
    const fault = random.pick(["link", "link", "isolation", "isolation", "gateway", "power", "daemon", "freeze"]);
    const isLinkOnly = fault === "link" || (fault === "isolation" && isCut && world.segment.detached.has(node));
    const mustServe = isLinkOnly && nodes.every((each) => isRunning(world, each)) && isServedWithGateway(world);
    world.recordInfo(node, "world.fault", { fault }, `toggling ${fault}`);
    if (fault === "isolation") toggle(world.segment.detached, node);
    if (fault === "link" || (fault === "isolation" && isCut !== world.segment.detached.has(node))) toggleLink();
    if (fault === "gateway") toggle(world.segment.withoutGateway, node);
    toggleMachine(world, node, fault);
    settle(world, mustServe);
    checkHolders(world, isCut);
    checkChanges(world, random, isCut);
    const canMerge = isCut && world.segment.detached.size === 0 && nodes.every((each) => isRunning(world, each));
    if (canMerge && isServedWithGateway(world) && world.holders("vip").length === 1 && random.chance(0.6))
      checkHarmfulMerge(world, random, toggleLink);
    world.runFor(random.between(0, 1000));
  }
}

function checkChanges<State>(world: World<State>, random: Random, isCut: boolean): void {
  const running = world.options.nodes.filter((node) => isRunning(world, node));
  for (const node of running.length === 2 && !isCut ? running : []) {
    const revision = world.stateOf(node)?.revision;
    if (revision) world.invariants.checkWrites(node, revision);
  }
  for (const node of running.filter(() => random.chance(0.6))) {
    const before = world.invariants.acknowledgedMarks.length;
    world.writeMark(node, String(Math.round(world.now)));
    world.runFor(WRITE_MS);
    if (world.invariants.acknowledgedMarks.length === before) throw new Violation("A5: a change was refused", { node });
  }
}

/** Checks A6: the standby accepts changes that would stop the holder, and then the link heals. */
function checkHarmfulMerge<State>(world: World<State>, random: Random, heal: () => void): void {
  const [holder] = world.holders("vip");
  const standby = world.options.nodes.find((node) => node !== holder);
  if (holder === undefined || standby === undefined) return;
  const edit = (node: NodeName, change: Edit) => {
    world.request(node, change.kind, { kind: "edit", edit: change, comment: change.kind });
    world.runFor(WRITE_MS);
  };
  const stopped = { set: { "target-role": "Stopped" }, remove: [] };
  const harmful: readonly Edit[] = [
    { kind: "node-attribute", node: holder, set: { standby: "on" }, remove: [] },
    { kind: "resource-meta", resource: "vip", ...stopped },
    { kind: "resource-meta", resource: "proxies", ...stopped },
    { kind: "resource-params", resource: "proxy", set: { fake: "changed" }, remove: [] },
    { kind: "resource-params", resource: "vip", set: { ip: "198.18.0.101" }, remove: [] },
  ];
  edit(standby, random.pick(harmful));
  // A harmless change of the same object may be left out with it, but then S2 requires a report.
  if (random.chance(0.5)) world.writeResourceMark(standby, random.pick(["vip", "proxy"]), Math.round(world.now));
  world.runFor(WRITE_MS);
  // A resource counts as active throughout a restart, so only the records show one.
  const stops = () =>
    Object.values(world.stateOf(holder)?.status.nodes[holder]?.operations ?? {})
      .filter(({ resource, operation }) => resource !== "db" && operation === "stop")
      .map(({ callId }) => callId);
  const earlierStops = stops();
  heal();
  for (let elapsed = 0; elapsed < SETTLE_MS; elapsed += SAMPLE_MS) {
    world.runFor(SAMPLE_MS);
    if (!world.segment.server("vip") || stops().some((callId) => !earlierStops.includes(callId)))
      throw new Violation("A6: a merge stopped the serving node", { holder });
  }
  const configuration = world.stateOf(holder)?.revision.configuration;
  if (!configuration || !clusterProperty(configuration, "unmerged-revisions"))
    throw new Violation("A6: a change was left out without a report", { standby });
  edit(holder, { kind: "property", set: {}, remove: ["unmerged-revisions"] });
}

function toggle(set: Set<NodeName>, node: NodeName): void {
  if (!set.delete(node)) set.add(node);
}

/** Applies a power, daemon or freeze fault to the machine. A machine that already has a fault recovers from it. */
function toggleMachine<State>(world: World<State>, node: NodeName, fault: string): void {
  if (!["power", "daemon", "freeze"].includes(fault)) return;
  const { powered, daemon } = world.machine(node);
  if (!powered) world.boot(node);
  else if (fault === "power") world.crash(node);
  else if (!daemon) world.startDaemon(node);
  else if (daemon.frozen) world.thaw(node);
  else if (fault === "daemon") world.killDaemon(node);
  else world.freeze(node);
}

function isRunning<State>(world: World<State>, node: NodeName): boolean {
  return world.machine(node).daemon?.frozen === false;
}

function isServedWithGateway<State>({ segment }: World<State>): boolean {
  const server = segment.server("vip");
  return server !== undefined && segment.reachesGateway(server);
}

function settle<State>(world: World<State>, mustServe: boolean): void {
  const proxies = world.holders("proxy").join();
  for (let elapsed = 0; elapsed < SETTLE_MS; elapsed += SAMPLE_MS) {
    world.runFor(SAMPLE_MS);
    if (mustServe && !world.segment.server("vip")) throw new Violation("A3: clients were interrupted", {});
    if (mustServe && world.holders("proxy").join() !== proxies) throw new Violation("A3: a proxy was stopped", {});
  }
}

function checkHolders<State>(world: World<State>, isCut: boolean): void {
  const { segment } = world;
  const running = world.options.nodes.filter((node) => isRunning(world, node));
  const holders = world.holders("vip");
  const details = { holders, running };
  const hasGateway = running.some((node) => segment.reachesGateway(node));
  if (running.length > 0 && holders.length === 0) throw new Violation("A1: no node holds the address", details);
  // A holder without a daemon cannot announce, so clients find it only when their ARP entry expires.
  const isReachable = segment.server("vip") || segment.responders("vip").some((node) => !running.includes(node));
  if (hasGateway && !isReachable) throw new Violation("A1: clients cannot reach the address", details);
  if (running.length === 2 && !isCut) {
    if (holders.length > 1) throw new Violation("A2: connected nodes both hold the address", details);
    if (hasGateway && !isServedWithGateway(world)) throw new Violation("A2: the holder has no gateway", details);
  }
  for (const node of running) {
    const names = Object.keys(world.stateOf(node)?.status.nodes[node]?.attributes ?? {});
    if (names.some((name) => name.startsWith("fail-count"))) throw new Violation("A4: a failure was counted", { node });
  }
}
