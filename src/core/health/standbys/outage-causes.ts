/**
 * Finds out why a port fails on its holder, and later whether that cause has ended. See
 * docs/internals/service-health.md.
 *
 * Never: a passed test ends the blame for a fault that this test did not show.
 */

import type { OutagePort } from "../../cib/health/comparisons.js";
import { includesEndpoint, isSamePort, type ProbeResult } from "../../cib/health/probe-results.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import type { Endpoint } from "../survey/survey.js";
import { firewallOf } from "./firewalls.js";
import { type Observations, offerOf } from "./observations.js";
import type { StandbyPlan } from "./plan.js";

/** The address probe notices a repair later than the tests do. A failure that outlasts them for this long has another cause. */
const HIDDEN_AFTER_MS: Millis = 15_000;

/** Returns the entry of a port that fails `probe` on the holder, given its entry of the previous round. */
export function explainPort(
  seen: Observations,
  plan: StandbyPlan,
  holder: NodeName,
  probe: ProbeResult,
  earlier: OutagePort,
): OutagePort {
  // A restart of the server, as an attempt at a repair, must not take the place of the real cause.
  if (earlier.cause === "hidden") return earlier;
  const endpoint = { address: earlier.address, port: earlier.port };
  const listens = isListening(seen, plan, holder, endpoint);
  if (listens === false) return { ...endpoint, cause: "no-listener" };
  // The server may have returned since the probe.
  const lackedListener = probe.failures.some((each) => each.cause === "no-listener" && isSamePort(each, endpoint));
  const cause = lackedListener ? "no-listener" : earlier.cause;
  const firewall = firewallOf(seen, holder, endpoint);
  // A firewall that admits only the virtual address always seems blocked, so it does not replace another cause.
  if (firewall === "blocked") return { ...endpoint, cause: cause ?? "blocked" };
  const explained = { ...endpoint, ...(cause && { cause }) };
  if (!listens || firewall === "untried" || !probe.isProbed) return explained;
  // The clock may have been set back, or may be that of another DC.
  const unexplainedSince = Math.min(earlier.unexplainedSince ?? seen.now, seen.now);
  const isHidden = seen.now - unexplainedSince >= HIDDEN_AFTER_MS;
  return isHidden ? { ...endpoint, cause: "hidden" } : { ...explained, unexplainedSince };
}

/** Returns whether a former holder now passes the test that showed the cause. */
export function hasCauseEnded(seen: Observations, plan: StandbyPlan, node: NodeName, port: OutagePort): boolean {
  switch (port.cause) {
    case "no-listener":
      return isListening(seen, plan, node, port) === true;
    case "blocked":
      return firewallOf(seen, node, port) === "passed";
    case "hidden":
    case undefined:
      return false;
  }
}

/** Returns undefined if the node has not been surveyed. */
export function isListening(
  seen: Observations,
  plan: StandbyPlan,
  node: NodeName,
  port: Endpoint,
): boolean | undefined {
  const offer = offerOf(seen, node, plan);
  return offer && includesEndpoint(offer.listeners, port);
}
