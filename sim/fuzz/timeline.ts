/**
 * Draws the faults and requests of a seed, as scenario steps.
 *
 * Independent events rarely meet, and bugs lie where they do. Each seed therefore uses only a few kinds of event (swarm
 * testing: Groce et al., 2012), aims most of them at one node and one resource, and sends them in bursts.
 */
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import type { Fault } from "../faults/fault.js";
import { faultStep } from "../faults/fault-step.js";
import { type FaultGenerator, faultGenerators } from "../faults/plan.js";
import type { Random, Weighted } from "../random.js";
import type { DrawnCluster } from "./cluster.js";
import type { DrawnPrimitive, DrawnService } from "./configuration.js";
import { PROTECTION_CHANGES, REQUEST_GENERATORS, type RequestContext, type RequestGenerator } from "./requests.js";

export interface TimedStep {
  /** Whole milliseconds since the nodes booted. */
  readonly at: Millis;
  readonly text: string;
}

/** Times are relative to the event, and may be negative. */
type EventGenerator = (context: RequestContext) => readonly TimedStep[];

/** The time that a cluster usually needs to form and to start its resources. */
const STARTUP_MS: Millis = 4000;
/** The probability that an event concerns the node of the focus, and likewise its resource. */
const FOCUS = 0.7;
/** Faults that change the view, and so interrupt the writes in progress. */
const VIEW_CHANGING_FAULTS: readonly Fault["kind"][] = [
  "power-cut",
  "daemon-killed",
  "frozen",
  "vm-pause",
  "partition",
];

/** The node and the resource that most events of a seed concern. */
interface Focus {
  readonly node: NodeName;
  readonly service: DrawnService;
  readonly primitive: DrawnPrimitive;
}

export function drawFocus(random: Random, { nodes }: DrawnCluster, services: readonly DrawnService[]): Focus {
  // The first node usually is the DC.
  const node = random.pick(random.chance(0.5) ? nodes.slice(0, 1) : nodes);
  return { node, ...random.pick(subjectsOf(services)) };
}

function subjectsOf(services: readonly DrawnService[]): readonly Omit<Focus, "node">[] {
  return services.flatMap((service) => service.primitives.map((primitive) => ({ service, primitive })));
}

/** Returns the steps of random events that begin within `durationMs`, sorted by time. */
export function drawTimeline(
  random: Random,
  cluster: DrawnCluster,
  services: readonly DrawnService[],
  focus: Focus,
  durationMs: Millis,
): readonly TimedStep[] {
  const { nodes, tokenMs } = cluster;
  const generators = pickGenerators(random, cluster, services);
  const subjects = subjectsOf(services);
  const startsAt = random.chance(0.1) ? random.between(0, STARTUP_MS) : STARTUP_MS;
  const longGapMs = random.pick([6000, 12_000]);
  const steps: TimedStep[] = [];
  for (let at = startsAt, number = 1; at < startsAt + durationMs; number++) {
    const node = random.chance(FOCUS) ? focus.node : random.pick(nodes);
    const { service, primitive } = random.chance(FOCUS) ? focus : random.pick(subjects);
    const resource = random.chance(0.5) ? service.id : primitive.id;
    const event = random.pickWeighted(generators)({ random, cluster, services, node, primitive, resource, number });
    steps.push(...event.map((step) => ({ ...step, at: Math.max(0, Math.round(at + step.at)) })));
    at += random.between(0, random.pick([300, 2 * tokenMs, longGapMs, longGapMs]));
  }
  return steps.sort((a, b) => a.at - b.at);
}

function pickGenerators(
  random: Random,
  cluster: DrawnCluster,
  services: readonly DrawnService[],
): readonly Weighted<EventGenerator>[] {
  const { nodes, quorum, devices } = cluster;
  const etcd = quorum.includes("witness=etcd");
  const leased = services.some(({ primitives }) => primitives.some(({ kind }) => kind === "address"));
  const faults = faultGenerators({
    nodes,
    devices,
    etcd,
    witness: !etcd && quorum.some((option) => option.startsWith("witness=")),
    leased,
  });
  const diskLoss = random.chance(0.15);
  const withWrites = random.chance(0.3);
  const pickSome = <T>(all: readonly Weighted<T>[], counts: readonly number[]) =>
    Array.from({ length: random.pick(counts) }, () => random.pickWeighted(all));
  const faultEvents = pickSome(faults, [1, 2, 2, 3, 4, 8]).map((each) => faultEvent(each, diskLoss, withWrites));
  const requestEvents = pickSome(REQUEST_GENERATORS, [0, 2, 2, 3, 4, 6]).map(requestEvent);
  return [
    [nodes.length > 1 && random.chance(0.15) ? 3 : 0, uncommittedChange],
    [cluster.fencing === "watchdog" && random.chance(0.4) ? 3 : 0, longIsolation],
    [leased && random.chance(0.05) ? 3 : 0, lossWithoutGate],
    [random.chance(0.06) ? 3 : 0, leaveInMaintenance],
    [random.chance(0.04) ? 3 : 0, deletionInMaintenance],
    [2, (context) => random.pick(faultEvents)(context)],
    [requestEvents.length > 0 ? 1 : 0, (context) => random.pick(requestEvents)(context)],
    [
      requestEvents.length > 0 ? 2 : 0,
      (context) => overlap(context, random.pick(faultEvents), random.pick(requestEvents)),
    ],
  ];
}

/**
 * Returns the steps of a fault and a request on the same subjects. One begins before the cluster has finished reacting
 * to the other.
 */
function overlap(context: RequestContext, fault: EventGenerator, request: EventGenerator): readonly TimedStep[] {
  const { random, cluster } = context;
  const offsetMs = random.pick([-1, 1]) * random.between(0, random.pick([10, cluster.tokenMs, cluster.tokenMs]));
  return [...fault(context), ...request(context).map((step) => ({ ...step, at: step.at + offsetMs }))];
}

/**
 * Returns steps in which a node is asked to weaken protection after it has been cut off, and before it notices that.
 */
function uncommittedChange(context: RequestContext): readonly TimedStep[] {
  const { random, cluster, node } = context;
  const [command] = random.pickWeighted(PROTECTION_CHANGES)(context);
  return [
    { at: 0, text: faultStep({ kind: "partition", groups: [[node]] }, random.between(2, 10) * cluster.tokenMs) },
    { at: random.between(-5, cluster.tokenMs / 2), text: `crm ${command} via=${node}` },
  ];
}

/** Returns a step that cuts a node off for longer than the others wait for its watchdog. */
function longIsolation({ random, cluster, node }: RequestContext): readonly TimedStep[] {
  return [
    { at: 0, text: faultStep({ kind: "partition", groups: [[node]] }, random.between(18, 24) * cluster.tokenMs) },
  ];
}

/** Returns steps in which a node loses power while only the lifetimes of its addresses enforce their leases. */
function lossWithoutGate({ random, cluster: { tokenMs }, node }: RequestContext): readonly TimedStep[] {
  return [
    { at: 0, text: faultStep({ kind: "bad-gate", node, broken: true, delayMs: 0 }, 10 * tokenMs) },
    {
      at: random.between(0, 3 * tokenMs),
      text: faultStep({ kind: "power-cut", node }, random.between(2, 10) * tokenMs),
    },
  ];
}

/**
 * Returns steps in which, during maintenance, a node's daemon stops or the node must give up resources that only probes
 * have found.
 */
function leaveInMaintenance(context: RequestContext): readonly TimedStep[] {
  const { random, node } = context;
  const stop = faultStep({ kind: "clean-stop", node }, random.between(1000, 12_000));
  const drain = [`crm resource refresh via=${node}`, `crm node standby ${node} via=${node}`];
  return inMaintenance(context, random.chance(0.5) ? [stop] : drain);
}

/**
 * Returns steps that delete a resource during maintenance. Before it is stopped, another step may make the cluster
 * forget it.
 */
function deletionInMaintenance(context: RequestContext): readonly TimedStep[] {
  const { random, cluster, services, node } = context;
  const via = `via=${random.pick(cluster.nodes)}`;
  const between = random.pick([
    `crm resource cleanup ${via}`,
    `crm resource refresh ${via}`,
    faultStep({ kind: random.pick(["daemon-killed", "clean-stop"] as const), node }, random.between(10, 5000)),
  ]);
  // No constraint of the other services refers to the last one.
  return inMaintenance(context, [`crm configure delete ${services.at(-1)?.id} ${via}`, between]);
}

function inMaintenance({ random, cluster }: RequestContext, texts: readonly string[]): readonly TimedStep[] {
  const set = (value: boolean) => `crm configure property maintenance-mode=${value} via=${random.pick(cluster.nodes)}`;
  const gapMs = random.between(20, 1500);
  return [set(true), ...texts, set(false)].map((text, index) => ({ at: index * gapMs, text }));
}

function faultEvent(generate: FaultGenerator, diskLoss: boolean, withWrites: boolean): EventGenerator {
  return (context) => {
    const { random, cluster, node, primitive } = context;
    const isPromotable = primitive.kind === "stateful";
    const { fault, durationMs } = generate({
      ...cluster,
      random,
      node,
      resource: primitive.id,
      isPromotable,
      diskLoss,
    });
    // Most faults should end while others are still to come.
    const step = { at: 0, text: faultStep(fault, durationMs * random.pick([0.2, 0.5, 1])) };
    const isConfirmed = fault.kind === "power-cut" && random.chance(0.15);
    return [
      step,
      ...(isConfirmed ? [{ at: random.between(0, 5000), text: `confirm-if-off ${node}` }] : []),
      ...(withWrites ? drawWrites(context, VIEW_CHANGING_FAULTS.includes(fault.kind)) : []),
    ];
  };
}

/** Writes just as a fault begins. A write takes milliseconds, so it would rarely overlap by chance. */
function drawWrites({ random, cluster, services, number }: RequestContext, onAllNodes: boolean): readonly TimedStep[] {
  const { nodes } = cluster;
  const resource = services[0]?.primitives[0]?.id;
  return (onAllNodes ? nodes : [random.pick(nodes)]).map((node, index) => ({
    at: random.between(-5, 5),
    text: `write ${number * nodes.length + index} resource=${resource} via=${node}`,
  }));
}

function requestEvent(generate: RequestGenerator): EventGenerator {
  return (context) => {
    const { random, cluster, node } = context;
    const [command, undo] = generate(context);
    const steps = [{ at: 0, text: `crm ${command} via=${random.chance(0.7) ? node : random.pick(cluster.nodes)}` }];
    if (undo === undefined || random.chance(0.2)) return steps;
    const at = random.between(0, random.pick([1000, 5000, 5000, 12_000]));
    return [...steps, { at, text: `crm ${undo} via=${random.pick(cluster.nodes)}` }];
  };
}
