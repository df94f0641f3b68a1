/** Draws random faults and their durations, as plain data. */

import { formatDuration, type Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import { SHORTAGES } from "../../src/core/model/shortage.js";
import type { Random, Weighted } from "../random.js";
import { MAX_SLEW } from "../world/clock.js";
import { ETCD_LINK_CONDITIONS } from "../world/etcd.js";
import type { Link } from "../world/network.js";
import type { DeathDetection, DiskDamage, Fault } from "./fault.js";
import { directedPairs } from "./injector.js";

export interface PlannedFault {
  /** The index in the original plan, which shrinking does not change. */
  readonly number: number;
  /** With several sites, the index of the affected one. */
  readonly site?: number;
  readonly at: Millis;
  readonly durationMs: Millis;
  readonly fault: Fault;
}

/** The parts of a cluster that decide which faults it can have. */
interface Equipment {
  readonly nodes: readonly NodeName[];
  readonly devices: readonly string[];
  readonly witness: boolean;
  readonly etcd: boolean;
  /** Whether an address may be leased, which adds faults of the lease gate, and more hangs. */
  readonly leased: boolean;
}

interface DrawContext extends Pick<Equipment, "nodes" | "devices"> {
  readonly random: Random;
  readonly tokenMs: Millis;
  readonly links: number;
  /** Whether a power cut may corrupt a disk. */
  readonly diskLoss: boolean;
  /** The subjects of the fault, if it has any. */
  readonly node: NodeName;
  readonly resource: string;
  readonly isPromotable: boolean;
}

export type TimedFault = Pick<PlannedFault, "durationMs" | "fault">;
export type FaultGenerator = (context: DrawContext) => TimedFault;

const DETECTIONS: readonly DeathDetection[] = ["process", "address", "silent"];
const MAX_FLAPPING_MS = 20_000;
const MAX_BACKUP_AGE_MS = 20_000;

export function describeFault({ number, site, at, durationMs, fault }: PlannedFault): string {
  const { kind, ...details } = fault;
  const time = `${(at / 1000).toFixed(1)}s`.padStart(7);
  const text = JSON.stringify({ site, ...details }, (key, value) => (key === "configuration" ? undefined : value));
  return `#${number} ${time} for ${formatDuration(Math.round(durationMs))}: ${kind} ${text}`;
}

export function faultGenerators({
  nodes,
  devices,
  witness,
  leased,
  etcd,
}: Equipment): readonly Weighted<FaultGenerator>[] {
  return [
    ...GENERATORS,
    ...(nodes.length > 1 ? PEER_GENERATORS : []),
    ...(devices.length > 0 ? DEVICE_GENERATORS : []),
    ...(witness ? WITNESS_GENERATORS : []),
    ...(leased ? GATE_GENERATORS : []),
    ...(etcd ? ETCD_GENERATORS : []),
  ];
}

const GENERATORS: readonly Weighted<FaultGenerator>[] = [
  [5, powerCut],
  [
    3,
    ({ random, node, tokenMs }) => ({
      durationMs: random.between(0.2, 12) * tokenMs,
      fault: { kind: "vm-pause", node },
    }),
  ],
  [3, ({ random, node }) => ({ durationMs: random.between(10, 10_000), fault: { kind: "daemon-killed", node } })],
  [
    3,
    ({ random, node, tokenMs }) => ({ durationMs: random.between(0.2, 8) * tokenMs, fault: { kind: "frozen", node } }),
  ],
  [2, slowLoop],
  [4, ({ random, node }) => ({ durationMs: random.between(1000, 30_000), fault: { kind: "clean-stop", node } })],
  [2, ({ random, node }) => ({ durationMs: 0, fault: { kind: "upgrade", node, downMs: random.between(200, 25_000) } })],
  [2, ({ random, node }) => withRandomDuration(random, 10_000, badDisk(node, random))],
  [
    2,
    ({ random, node }) =>
      withRandomDuration(random, random.pick([10_000, 120_000]), {
        kind: "shortage",
        node,
        shortage: random.pick(SHORTAGES),
      }),
  ],
  [1, clockDrift],
  [1, wallJump],
  [5, ({ random, resource, isPromotable }) => ({ durationMs: 0, fault: badAgent(resource, isPromotable, random) })],
  [
    2,
    ({ random, resource }) => ({
      durationMs: 0,
      fault: { kind: "resource-dies", resource, detection: random.pick(DETECTIONS) },
    }),
  ],
  [
    2,
    ({ random, resource, node, nodes }) => ({
      durationMs: random.between(100, 40_000),
      fault: {
        kind: "precondition",
        resource,
        nodes: random.chance(0.5) ? nodes : [node],
        precondition: random.pick(["missing", "misjudged"] as const),
      },
    }),
  ],
];

const PEER_GENERATORS: readonly Weighted<FaultGenerator>[] = [
  [5, ({ random, node }) => withRandomDuration(random, 30_000, { kind: "partition", groups: [[node]] })],
  [
    3,
    ({ random, nodes }) =>
      withRandomDuration(random, 30_000, { kind: "partition", groups: splitAtRandom(nodes, random) }),
  ],
  [3, ({ random, ...context }) => withRandomDuration(random, 20_000, badLink(context, random))],
  [2, badNetwork],
  [3, ({ random, node }) => withRandomDuration(random, 30_000, lossyNode(node, random))],
  [1, interfaceDown],
  [
    1,
    ({ random, nodes }) =>
      withRandomDuration(random, 20_000, { kind: "partial-partition", cutPairs: randomCutPairs(nodes, random) }),
  ],
  [1, flappingLink],
  [
    3,
    ({ random, node, nodes, links }) => withRandomDuration(random, 40_000, partialFailure(node, nodes, links, random)),
  ],
  [1, ({ random, node }) => ({ durationMs: random.between(5000, 40_000), fault: { kind: "replaced-node", node } })],
];

const DEVICE_GENERATORS: readonly Weighted<FaultGenerator>[] = [
  [3, ({ random, devices }) => withRandomDuration(random, 40_000, badDevice(random.pick(devices), random))],
];

const GATE_GENERATORS: readonly Weighted<FaultGenerator>[] = [
  [4, ({ random, node }) => withRandomDuration(random, 40_000, hang(node, random))],
  [6, ({ random, node }) => withRandomDuration(random, 60_000, { kind: "bad-gate", node, broken: true, delayMs: 0 })],
  [
    3,
    ({ random, node, tokenMs }) =>
      withRandomDuration(random, 20_000, {
        kind: "bad-gate",
        node,
        broken: false,
        delayMs: random.between(0, 2 * tokenMs),
      }),
  ],
];

const WITNESS_GENERATORS: readonly Weighted<FaultGenerator>[] = [
  [
    5,
    ({ random, nodes }) =>
      withRandomDuration(random, 20_000, { kind: "witness-cut", nodes: randomSubset(nodes, random) }),
  ],
  [2, ({ random, node, tokenMs }) => withRandomDuration(random, 20_000, slowWitness(node, tokenMs, random))],
  [5, ({ random }) => withRandomDuration(random, 20_000, { kind: "witness-down", silently: random.chance(0.5) })],
  [1, ({ random }) => withRandomDuration(random, 60_000, { kind: "witness-drift", rate: slewedRate(random) })],
];

const ETCD_GENERATORS: readonly Weighted<FaultGenerator>[] = [
  [
    8,
    ({ random, nodes }) =>
      withRandomDuration(random, 20_000, {
        kind: "etcd-link",
        nodes: randomSubset(nodes, random),
        condition: random.pick(["cut", ...ETCD_LINK_CONDITIONS.filter((each) => each !== "ok")]),
      }),
  ],
  [
    2,
    ({ random, nodes }) =>
      withRandomDuration(random, 20_000, {
        kind: "etcd-slow",
        nodes: randomSubset(nodes, random),
        delayMs: random.between(10, random.pick([100, 1000])),
      }),
  ],
  [2, ({ random }) => withRandomDuration(random, 3000, { kind: "etcd-down", state: "no-leader" })],
  [
    3,
    ({ random }) =>
      withRandomDuration(random, 20_000, { kind: "etcd-down", state: random.pick(["stopped", "powered-off"]) }),
  ],
  [1, ({ random }) => withRandomDuration(random, 20_000, { kind: "etcd-full" })],
  [2, () => ({ durationMs: 0, fault: { kind: "etcd-leases-revoked" } })],
  [1, () => ({ durationMs: 0, fault: { kind: "etcd-keys-deleted" } })],
  [
    2,
    ({ random }) => withRandomDuration(random, 40_000, { kind: "etcd-restored", keepsClusterId: random.chance(0.7) }),
  ],
];

function withRandomDuration(random: Random, maxMs: Millis, fault: Fault): TimedFault {
  return { durationMs: random.between(500, maxMs), fault };
}

/**
 * Draws a power cut. It usually hits one machine and leaves its disk intact, but sometimes hits all machines, resets
 * the clock or corrupts the disk.
 */
function powerCut({ random, node, diskLoss }: DrawContext): TimedFault {
  const durationMs = random.between(100, 30_000);
  if (random.chance(0.08)) return { durationMs, fault: { kind: "blackout" } };
  const clock = random.chance(0.1) ? { clockReset: true } : {};
  const disk = diskLoss && random.chance(0.4) ? { disk: randomDiskDamage(random) } : {};
  return { durationMs, fault: { kind: "power-cut", node, ...disk, ...clock } };
}

function randomDiskDamage(random: Random): DiskDamage {
  return random.pick([
    { kind: "lost" },
    { kind: "restored", ageMs: random.between(0, MAX_BACKUP_AGE_MS) },
    { kind: "damaged", file: random.pick(["epoch", "history"] as const) },
  ] as const);
}

/** Draws a slow event loop, from a slight lag to one that cannot keep up with the heartbeats. */
function slowLoop({ random, node, tokenMs }: DrawContext): TimedFault {
  const lagMs = random.pick([0.005, 0.02, 0.05, 0.15]) * tokenMs;
  return { durationMs: random.between(1000, 20_000), fault: { kind: "slow-loop", node, lagMs } };
}

/** Splits the nodes into two or three groups. Empty groups are dropped, so a single group may remain. */
export function splitAtRandom(nodes: readonly NodeName[], random: Random): readonly (readonly NodeName[])[] {
  const sides = nodes.length > 2 && random.chance(0.2) ? 3 : 2;
  const groups: NodeName[][] = Array.from({ length: sides }, () => []);
  for (const node of nodes) groups[random.integer(sides)]?.push(node);
  return groups.filter((group) => group.length > 0);
}

/** Returns a random subset of all directed pairs. */
function randomCutPairs(nodes: readonly NodeName[], random: Random): readonly (readonly [NodeName, NodeName])[] {
  const cutProbability = random.between(0.05, 0.6);
  return directedPairs(nodes).filter(() => random.chance(cutProbability));
}

function badLink({ nodes, tokenMs, links }: Omit<DrawContext, "random">, random: Random): Fault {
  const [from, to] = randomPair(nodes, random);
  const link = random.chance(0.5) ? { cut: true } : randomImpairment(tokenMs, random);
  return { kind: "bad-link", from, to, ...randomLink(links, random), link };
}

/** Returns a fault that leaves the heartbeats of `node` intact. */
export function partialFailure(
  node: NodeName,
  nodes: readonly NodeName[],
  links: number,
  random: Random,
): Extract<Fault, { kind: "hang" | "bad-tcp" }> {
  if (random.chance(0.3)) return hang(node, random);
  const others = nodes.filter((other) => other !== node);
  const peers = random.chance(0.3) ? [random.pick(others)] : others;
  const outbound = peers.map((peer) => [node, peer] as const);
  const inbound = peers.map((peer) => [peer, node] as const);
  const pairs = random.pick([outbound, inbound, [...outbound, ...inbound]]);
  return { kind: "bad-tcp", pairs, ...randomLink(links, random), tcp: random.pick(["drop", "reset", "mtu"] as const) };
}

function hang(node: NodeName, random: Random): Extract<Fault, { kind: "hang" }> {
  return { kind: "hang", node, component: random.pick(["disk", "executor"] as const) };
}

export function lossyNode(node: NodeName, random: Random): Extract<Fault, { kind: "lossy-node" }> {
  return { kind: "lossy-node", node, loss: random.between(0.3, 0.9) };
}

function badNetwork({ random, tokenMs, links }: DrawContext): TimedFault {
  return withRandomDuration(random, 20_000, {
    kind: "bad-network",
    ...randomLink(links, random),
    link: randomImpairment(tokenMs, random),
  });
}

function interfaceDown({ random, node, links }: DrawContext): TimedFault {
  return withRandomDuration(random, 30_000, { kind: "interface-down", node, linkNumber: random.integer(links) });
}

/**
 * Draws a fault in which a link is down and up for half a token timeout each: noticeable, but too short to expire the
 * token.
 */
function flappingLink({ random, nodes, tokenMs }: DrawContext): TimedFault {
  return withRandomDuration(random, MAX_FLAPPING_MS, {
    kind: "flapping-link",
    between: randomPair(nodes, random),
    everyMs: tokenMs / 2,
  });
}

function randomPair(nodes: readonly NodeName[], random: Random): readonly [NodeName, NodeName] {
  const first = random.pick(nodes);
  return [first, random.pick(nodes.filter((other) => other !== first))];
}

/** Picks one link; an empty object means all links. */
function randomLink(links: number, random: Random): { readonly linkNumber?: number } {
  return links > 1 && random.chance(0.7) ? { linkNumber: random.integer(links) } : {};
}

function randomImpairment(tokenMs: Millis, random: Random): Partial<Link> {
  return {
    loss: random.between(0, 0.4),
    duplication: random.between(0, 0.3),
    delayMs: random.between(0, 0.3) * tokenMs,
    jitterMs: random.between(0, 0.5) * tokenMs,
  };
}

function badDisk(node: NodeName, random: Random): Fault {
  return { kind: "bad-disk", node, full: random.chance(0.3), syncMs: random.between(5, 1500) };
}

function clockDrift({ random, node }: DrawContext): TimedFault {
  return withRandomDuration(random, 60_000, { kind: "clock-drift", node, rate: slewedRate(random) });
}

/** Returns the speed of a slewed clock. It is usually at the limit, as when chrony corrects a large offset. */
function slewedRate(random: Random): number {
  return 1 + random.pick([-1, 1]) * MAX_SLEW * (random.chance(0.8) ? 1 : random.next());
}

/** Steps the wall clock by up to an hour back or a day forward, as NTP might. */
function wallJump({ random, node }: DrawContext): TimedFault {
  const byMs = random.pick([-3_600_000, -5000, 5000, 300_000, 86_400_000]);
  return withRandomDuration(random, 60_000, { kind: "wall-jump", node, byMs });
}

function randomSubset(nodes: readonly NodeName[], random: Random): readonly NodeName[] {
  return random.chance(0.3) ? nodes : [random.pick(nodes)];
}

function slowWitness(node: NodeName, tokenMs: Millis, random: Random): Fault {
  return { kind: "witness-slow", node, delayMs: random.between(0.01, 0.6) * tokenMs };
}

function badAgent(resource: string, isPromotable: boolean, random: Random): Fault {
  // Monitors of a promotable resource never misreport its role: no cluster could detect that.
  const stateOperations = isPromotable ? ["promote", "demote"] : ["monitor", "monitor"];
  const migrateOperations = isPromotable ? [] : [random.pick(["migrate_to", "migrate_from"])];
  const operation = random.pick(["start", "stop", ...stateOperations, ...migrateOperations]);
  const leavesRunning = random.chance(0.5);
  const exitCodes = operation === "start" && !leavesRunning ? [1, 2, 5, 7] : [1];
  const failure = random.pick([
    { kind: "fails", rc: random.pick(exitCodes), leavesRunning },
    { kind: "hangs", leavesRunning },
    { kind: "slow", takesMs: random.between(100, 15_000) },
    { kind: "lies", rc: operation === "monitor" ? random.pick([0, 1]) : 1 },
  ] as const);
  return { kind: "bad-agent", agentFault: { resource, operation, times: 1 + random.integer(3), failure } };
}

function badDevice(device: string, random: Random): Fault {
  const mode = random.pick(["works", "fails", "hangs", "late"] as const);
  const takesMs = random.between(100, 8000);
  const lateMs = random.between(1000, 90_000);
  return { kind: "bad-device", device, behaviour: { mode, takesMs, lateMs } };
}
