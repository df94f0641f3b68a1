/** Draws the test cases in which a provider moves the address. */
import type { Millis } from "../../src/core/model/duration.js";
import type { Random, Weighted } from "../random.js";
import { API_CONDITIONS } from "../world/provider.js";
import { drawCabledCluster } from "./cables.js";
import type { DrawnCluster } from "./cluster.js";
import { fencingLines } from "./configuration.js";
import { drawHealthChanges } from "./health-checks.js";
import { drawProviderSetup, PROVIDER_ADDRESS } from "./setups.js";
import { drawFocus, drawTimeline, type TimedStep } from "./timeline.js";

/** A trial lasts many minutes, and most of its cost is heartbeats. */
const TRIAL_TOKEN_MS: Millis = 2000;
/** All but the last draw their own faults. */
const CHECKS: readonly Weighted<string>[] = [
  [6, "provider"],
  [1, "maintenance"],
  [1, "resumed-node"],
  [1, "assessment"],
  [9, "convergence"],
];
const DRIVERS = [
  "assign owner ready",
  "assign owner ready",
  "assign owner ready",
  "assign owner",
  "assign ready",
  "assign",
];

/**
 * Returns a test case for two or three nodes: a check that draws its own faults, or the usual random events together with those of the
 * provider.
 */
export function drawProviderCase(random: Random, nodeCount: number, durationMs: Millis) {
  const check = random.pickWeighted(CHECKS);
  const isTrial = check !== "convergence";
  const machines: DrawnCluster = {
    ...drawCabledCluster(random, Math.max(2, nodeCount)),
    ...(random.chance(0.2) && { fencing: "one", devices: ["power"] }),
    ...(isTrial ? { tokenMs: TRIAL_TOKEN_MS, links: 1, watchdogMs: undefined } : { bootMs: 8000 }),
  };
  const { services, checks, lines } = drawProviderSetup(random, machines, !isTrial);
  const configuration = [
    ...lines,
    ...(machines.fencing === "one" ? fencingLines(machines, isTrial ? ["stonith-action=off"] : []) : []),
  ];
  const driver = random.pick(DRIVERS);
  const start = [
    `provider driver ${driver}`,
    `provider takes ${random.pick(["100ms", "1s", "1s", "5s"])}`,
    // Without `owner`, only the address probe can find a wrong delivery.
    ...(!driver.includes("owner") || random.chance(0.7) ? ["listen 80"] : []),
    ...(random.chance(0.5) ? [`provider console ${PROVIDER_ADDRESS} ${random.pick(machines.nodes)}`] : []),
  ].map((text) => ({ at: 0, text }));
  if (isTrial) return { machines, configuration, steps: [...start, { at: 0, text: `check ${check}` }] };
  const usual = drawTimeline(random, machines, services, drawFocus(random, machines, services), durationMs);
  const events = [
    ...drawProviderEvents(random, machines, usual, driver.includes("owner")),
    ...drawHealthChanges(random, machines, checks, usual),
    ...usual,
  ].sort((a, b) => a.at - b.at);
  const at = (events.at(-1)?.at ?? 0) + random.integer(random.pick([6000, 60_000]));
  const end = ["check convergence", "check provider-calls"].map((text) => ({ at, text }));
  return { machines, configuration, steps: [...start, ...events, ...end] };
}

/** Returns faults of the provider, each shortly before one of `steps`. A driver without `owner` sees no outside server. */
function drawProviderEvents(
  random: Random,
  { nodes }: DrawnCluster,
  steps: readonly TimedStep[],
  hasOwner: boolean,
): TimedStep[] {
  const destinations = [...nodes, "nobody", ...(hasOwner ? ["outside"] : [])];
  return Array.from({ length: 1 + random.integer(4) }, () => {
    const text = random.pick([
      `${random.pick(API_CONDITIONS)}`,
      `${random.pick(API_CONDITIONS)} ${random.pick(nodes)}`,
      `late ${1 + random.integer(40)}s`,
      random.pick(["lost-call", "lost-reply"]),
      `${random.pick(["ignores", "stalls"])} ${random.pick(nodes)}`,
      `lags ${1 + random.integer(20)}s ${random.pick(["old", "old new", "old old new", "new new old"])}`,
      `console ${PROVIDER_ADDRESS} ${random.pick(destinations)}`,
    ]);
    return { at: Math.max(0, random.pick(steps).at - 1 - random.integer(3000)), text: `provider ${text}` };
  });
}
