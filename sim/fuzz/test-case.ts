/** Turns a seed into a test case, and a test case into a scenario. */

import { formatDuration, type Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import { Random, type Weighted } from "../random.js";
import { ALERT, drawLastingOutages, withAlerts } from "./alerts.js";
import { drawCabledCluster, drawPulledCable } from "./cables.js";
import { clusterStep, type DrawnCluster, drawCluster, drawNodeCount } from "./cluster.js";
import { type DrawnConfiguration, drawConfiguration } from "./configuration.js";
import { drawEdits } from "./edits.js";
import { drawForcedQuorum } from "./forced-quorum.js";
import { drawCheck, drawHealthChanges, drawLastingFault } from "./health-checks.js";
import { maintenanceCheck } from "./maintenance.js";
import type { FuzzOptions } from "./options.js";
import { plannedCheck } from "./planned.js";
import { drawProviderCase } from "./providers.js";
import { drawCheckedSetup, drawFailOpenSetups, drawSetups } from "./setups.js";
import { drawSidePath } from "./side-paths.js";
import { drawPortDamage, drawStandbysCheck } from "./standbys.js";
import { drawFocus, drawTimeline, type TimedStep } from "./timeline.js";

export interface TestCase {
  /** The `cluster` step. */
  readonly cluster: string;
  /** The body of the `config` step. */
  readonly configuration: readonly string[];
  /** The configuration is in the quorate.yaml of every node instead of on their disks. */
  readonly isInNodeFiles?: boolean;
  /** Sorted by time. */
  readonly steps: readonly TimedStep[];
}

/** A test case, with the choices from which its text was made. */
export interface DrawnTestCase extends TestCase {
  readonly machines: DrawnCluster;
  /** The node that a location constraint prefers for the resource that most events concern. */
  readonly home?: NodeName;
}

interface Setup {
  readonly cluster: DrawnCluster;
  readonly configuration: DrawnConfiguration;
}

type Draw = (random: Random, nodeCount: number, durationMs: Millis) => Setup & Pick<DrawnTestCase, "steps" | "home">;

const DEFAULT_DURATION_MS: Millis = 20_000;
const SETUP_SHARE = 0.3;
const NODE_FILE_SHARE = 0.1;
const EDITS_SHARE = 0.06;
const MAINTENANCE_SHARE = 0.04;
const ASSESSMENT_SHARE = 0.08;
const FORCED_QUORUM_SHARE = 0.05;
/** A pair has no majority to decide a split, so it gets most of these seeds. */
const CABLES_SHARE = { pair: 0.12, larger: 0.01 };
const PULLED_CABLE_SHARE = 0.3;
const PLACEMENT_SHARE = 0.04;
const RETURNING_SHARE = 0.03;
const REMOVED_SHARE = 0.02;
const SIDE_PATH_SHARE = 0.06;
const HEALTH_CHECK_SHARE = 0.12;
const STANDBYS_SHARE = 0.04;
const PLANNED_SHARE = 0.05;
const PROVIDER_SHARE = 0.04;
const LISTENING_SHARE = 0.25;
const OUTAGES_SHARE = 0.06;
/** Of the seeds with random events. */
const ALERTS_SHARE = 0.25;

export function drawTestCase({ seed, nodes, minutes, providers }: FuzzOptions): DrawnTestCase {
  const random = new Random(seed, "test case");
  const nodeCount = nodes ?? drawNodeCount(random);
  const durationMs = minutes === undefined ? DEFAULT_DURATION_MS : minutes * 60_000;
  if (providers || (nodeCount > 1 && new Random(seed, "provider share").chance(PROVIDER_SHARE))) {
    const drawn = drawProviderCase(random, nodeCount, durationMs);
    return { cluster: clusterStep(drawn.machines, seed), ...drawn };
  }
  if (nodeCount > 1 && new Random(seed, "returning share").chance(RETURNING_SHARE))
    return returningNodesCheck(random, nodeCount, seed);
  if (nodeCount > 1 && new Random(seed, "removed share").chance(REMOVED_SHARE))
    return removedNodesCheck(random, nodeCount, seed);
  if (new Random(seed, "maintenance share").chance(MAINTENANCE_SHARE)) return maintenanceCheck(random, nodeCount, seed);
  if (nodeCount > 1 && new Random(seed, "placement share").chance(PLACEMENT_SHARE))
    return placementCheck(random, nodeCount, seed);
  if (nodeCount > 1 && new Random(seed, "planned share").chance(PLANNED_SHARE))
    return plannedCheck(random, nodeCount, seed);
  const cables = new Random(seed, "cables share");
  if (nodeCount > 1 && cables.chance(nodeCount === 2 ? CABLES_SHARE.pair : CABLES_SHARE.larger))
    return cablesCheck(random, nodeCount, seed);
  if (new Random(seed, "edits share").chance(EDITS_SHARE)) return editsDuringOperations(random, nodeCount, seed);
  if (nodeCount > 1 && new Random(seed, "side path share").chance(SIDE_PATH_SHARE)) {
    const drawn = drawSidePath(random, nodeCount);
    return { cluster: clusterStep(drawn.machines, seed), ...drawn };
  }
  const ports = new Random(seed, "ports");
  if (nodeCount > 1 && ports.chance(STANDBYS_SHARE)) {
    const drawn = drawStandbysCheck(random, nodeCount);
    return { cluster: clusterStep(drawn.machines, seed), ...drawn };
  }
  const alerts = new Random(seed, "alerts");
  if (alerts.chance(OUTAGES_SHARE)) return lastingOutages(random, nodeCount, seed);
  const draws: readonly Weighted<Draw>[] = [
    [40, randomEvents],
    [2, checkOnly("service-recovery")],
    [nodeCount > 2 ? 2 : 0, checkOnly("partial-failure")],
    [nodeCount > 2 ? 2 : 0, checkOnly("sound-majority")],
    [nodeCount > 1 ? 2 : 0, checkOnly("resumed-node")],
    [nodeCount === 2 ? 2 : 0, availabilityCheck],
  ];
  const checks = new Random(seed, "health checks");
  const usualDraw = nodeCount > 1 && checks.chance(ASSESSMENT_SHARE) ? assessmentCheck : random.pickWeighted(draws);
  const isForced = nodeCount > 1 && new Random(seed, "forced quorum").chance(FORCED_QUORUM_SHARE);
  const draw = isForced ? forcedQuorum : usualDraw;
  const drawn = draw(random, nodeCount, durationMs);
  const hasCheck = draw === randomEvents && checks.chance(HEALTH_CHECK_SHARE);
  const { cluster, configuration, steps } = hasCheck ? withHealthCheck(checks, drawn) : drawn;
  const changes = draw === randomEvents ? drawHealthChanges(checks, cluster, configuration.checks, steps) : [];
  const pulled =
    changes.length > 0 && cables.chance(PULLED_CABLE_SHARE) ? [drawPulledCable(cables, cluster, steps)] : [];
  const damage = draw === randomEvents && ports.chance(LISTENING_SHARE) ? drawPortDamage(ports, cluster, steps) : [];
  const allSteps = [...damage, ...changes, ...pulled, ...steps].sort((a, b) => a.at - b.at);
  const hasAlerts = draw === randomEvents && alerts.chance(ALERTS_SHARE);
  return {
    cluster: clusterStep(cluster, seed),
    configuration: hasAlerts ? [...configuration.lines, ALERT] : configuration.lines,
    isInNodeFiles: draw === randomEvents && checks.chance(NODE_FILE_SHARE),
    steps: hasAlerts ? withAlerts(alerts, allSteps) : allSteps,
    machines: cluster,
    home: drawn.home,
  };
}

function drawSetup(random: Random, nodeCount: number): Setup {
  if (random.chance(SETUP_SHARE)) {
    const cluster = drawCluster(random, nodeCount, random.chance(0.7) ? "none" : undefined);
    return { cluster, configuration: drawSetups(random, cluster) };
  }
  const cluster = drawCluster(random, nodeCount);
  return { cluster, configuration: drawConfiguration(random, cluster) };
}

function randomEvents(random: Random, nodeCount: number, durationMs: Millis): ReturnType<Draw> {
  const { cluster, configuration } = drawSetup(random, nodeCount);
  const { services } = configuration;
  const focus = drawFocus(random, cluster, services);
  const steps = drawTimeline(random, cluster, services, focus, durationMs);
  // A fault matters most on the node that runs the resource.
  const home = random.chance(0.7) ? focus.node : undefined;
  const lines = [...configuration.lines, ...(home ? [`location home ${focus.service.id} 10: ${home}`] : [])];
  const at = (steps.at(-1)?.at ?? 0) + Math.round(random.between(0, 6000));
  return {
    cluster,
    configuration: { ...configuration, lines },
    steps: [...steps, { at, text: "check convergence" }],
    home,
  };
}

function forcedQuorum(random: Random, nodeCount: number): ReturnType<Draw> {
  const setup = drawSetup(random, nodeCount);
  return { ...setup, steps: drawForcedQuorum(random, setup.cluster) };
}

function withHealthCheck(random: Random, drawn: ReturnType<Draw>): ReturnType<Draw> {
  const { services, checks, lines } = drawn.configuration;
  const added = drawCheck(random, "alive", services);
  return { ...drawn, configuration: { services, checks: [...checks, "alive"], lines: [...lines, ...added] } };
}

/**
 * Draws a test case for `check assessment`. The lost node stays off, or it could serve again and hide a wrong
 * prediction.
 */
function assessmentCheck(random: Random, nodeCount: number): ReturnType<Draw> {
  const { cluster, configuration } = drawSetup(random, nodeCount);
  const { services } = configuration;
  const added = ["alive", "uplink"].slice(0, random.pick([0, 1, 1, 2]));
  // The check of a resource runs only where the resource does, so the status cannot foresee its failure elsewhere.
  const isResource = (check: string) => services.some(({ primitives }) => primitives.some(({ id }) => id === check));
  const checks = [...configuration.checks.filter((id) => !isResource(id)), ...added];
  const checkLines = added.flatMap((id) => drawCheck(random, id, services));
  const lines = [...configuration.lines, ...checkLines, "property stonith-action=off"];
  const faults = Array.from({ length: random.integer(4) }, (_, index) => ({
    at: 8000 * (index + 1),
    text: drawLastingFault(random, cluster, services, checks),
  }));
  return {
    cluster: { ...cluster, bootMs: Number.POSITIVE_INFINITY },
    configuration: { services, checks, lines },
    steps: [...faults, { at: faults.at(-1)?.at ?? 0, text: "check assessment" }],
  };
}

/** These seeds last minutes, so their clusters are small, and send few heartbeats. */
function lastingOutages(random: Random, nodeCount: number, seed: number): DrawnTestCase {
  const drawn = drawCluster(random, Math.min(nodeCount, 3));
  const machines = { ...drawn, tokenMs: 1000, links: 1, watchdogMs: drawn.watchdogMs && 6000 };
  const configuration = random.chance(0.6) ? drawSetups(random, machines) : drawConfiguration(random, machines);
  return {
    cluster: clusterStep(machines, seed),
    configuration: [...configuration.lines, ALERT],
    steps: drawLastingOutages(random, machines, configuration),
    machines,
  };
}

function placementCheck(random: Random, nodeCount: number, seed: number): DrawnTestCase {
  const machines = drawCluster(random, Math.min(nodeCount, 4), "none");
  return {
    cluster: clusterStep(machines, seed),
    configuration: drawCheckedSetup(random, machines),
    steps: [{ at: 0, text: "check placement" }],
    machines,
  };
}

function cablesCheck(random: Random, nodeCount: number, seed: number): DrawnTestCase {
  const machines = drawCabledCluster(random, nodeCount);
  return {
    cluster: clusterStep(machines, seed),
    configuration: drawFailOpenSetups(random, machines),
    steps: [{ at: 0, text: "check cables" }],
    machines,
  };
}

function editsDuringOperations(random: Random, nodeCount: number, seed: number): DrawnTestCase {
  const machines = { ...drawCluster(random, nodeCount, "one"), watchdogMs: undefined };
  return { cluster: clusterStep(machines, seed), ...drawEdits(random, machines.nodes), machines };
}

/** Returns a generator of test cases whose only step is the named check, which draws its own faults. */
function checkOnly(name: string): Draw {
  return (random, nodeCount) => ({ ...drawSetup(random, nodeCount), steps: [{ at: 0, text: `check ${name}` }] });
}

/**
 * Draws a test case for `check returning-nodes`. The cluster begins with some of its nodes, so its configuration names
 * none.
 */
function returningNodesCheck(random: Random, nodeCount: number, seed: number): DrawnTestCase {
  const drawn = drawCluster(random, Math.min(nodeCount, 5), random.pick(["one", "none"]));
  const founders = random.pick([1, 1, 2, drawn.nodes.length]);
  const quorum = founders === 2 ? [random.pick(["two_node", "two_node", "witness=198.18.9.9"])] : [];
  const machines = { ...drawn, later: drawn.nodes.slice(founders), quorum, watchdogMs: undefined };
  return {
    cluster: clusterStep(machines, seed),
    configuration: [
      drawn.fencing === "one" ? "primitive power stonith:fence_sim" : "property two-node-mode=auto",
      "primitive vip ocf:quorate:vip params ip=198.18.0.100 meta requires=lease op monitor interval=5s",
      `primitive db ocf:test:Dummy meta requires=${drawn.fencing === "one" ? "fencing" : "quorum"}`,
    ],
    isInNodeFiles: true,
    steps: [{ at: 0, text: "check returning-nodes" }],
    machines,
  };
}

function removedNodesCheck(random: Random, nodeCount: number, seed: number): DrawnTestCase {
  const drawn = drawCluster(random, Math.min(nodeCount, 5), random.pick(["one", "one", "none"]));
  const machines = { ...drawn, watchdogMs: undefined, bootMs: Number.POSITIVE_INFINITY };
  const isFenced = drawn.fencing === "one";
  return {
    cluster: clusterStep(machines, seed),
    configuration: [
      isFenced ? "primitive power stonith:fence_sim" : "property two-node-mode=auto",
      `property dc-deadtime=2s no-quorum-policy=${random.pick(["stop", "stop", "freeze", "ignore"])}`,
      "primitive vip ocf:quorate:vip params ip=198.18.0.100 meta requires=lease op monitor interval=5s",
      `primitive db ocf:test:Dummy meta requires=${isFenced ? "fencing" : "quorum"}`,
    ],
    steps: [{ at: 0, text: "check removed-nodes" }],
    machines,
  };
}

/** Draws a test case for `check availability`. `db` needs fencing, so S1 applies to it. */
function availabilityCheck(random: Random): ReturnType<Draw> {
  const cluster = { ...drawCluster(random, 2, "none"), quorum: ["two_node"], watchdogMs: undefined };
  const lines = [
    "property two-node-mode=availability",
    "primitive vip ocf:quorate:vip params ip=198.18.0.100 meta requires=lease allow-migrate=false op monitor interval=5s",
    "primitive proxy ocf:test:Dummy meta requires=quorum op monitor interval=5s",
    "clone proxies proxy",
    "primitive db ocf:test:Dummy op monitor interval=5s",
  ];
  return {
    cluster,
    configuration: { services: [], checks: [], lines },
    steps: [{ at: 0, text: "check availability" }],
  };
}

/** Returns the text of a scenario file, without expected output. */
export function formatTestCase({ cluster, configuration, isInNodeFiles, steps }: TestCase): string {
  const timeline = steps.flatMap(({ at, text }, index) => {
    const waitMs = at - (steps[index - 1]?.at ?? 0);
    return waitMs > 0 || index === 0 ? [`run for=${formatDuration(waitMs)}`, text] : [text];
  });
  const source = isInNodeFiles ? `quorate.yaml ${cluster.match(/\bn\d+\b/g)?.join(" ")}` : "config";
  return [cluster, "retries", source, ...configuration.map((line) => `  ${line}`), ...timeline, ""].join("\n");
}
