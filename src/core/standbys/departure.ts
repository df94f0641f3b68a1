/**
 * Decides whether an address should leave a holder that no client reaches. The guess can be wrong, and a move can end
 * sessions, so every observation must agree. The scheduler adds the limits that the configuration sets.
 *
 * Never: an address leaves twice without a passed probe in between.
 */

import type { HolderRecord } from "../cib/health/comparisons.js";
import { isUnreachable } from "../cib/health/probe-results.js";
import type { NodeName } from "../model/names.js";
import { getOwn } from "../model/records.js";
import type { Endpoint } from "../survey/survey.js";
import { BLOCKED, type Finding, NO_LISTENER, namePort } from "./aspects.js";
import { firewallOf, firewallSeenBy, includesEndpoint, probersOf } from "./firewalls.js";
import { unreachablePorts } from "./holder-records.js";
import { type Observations, offerOf, probeOn } from "./observations.js";
import type { StandbyPlan } from "./plan.js";

export interface Departure {
  /** Why each port of the holder fails. */
  readonly findings: readonly (Finding & { readonly kind: "listeners" | "firewall" })[];
  /** At least one. */
  readonly targets: readonly NodeName[];
}

/** Returns the departure, or undefined if the address should stay. `records` are those of the service. */
export function findDeparture(
  seen: Observations,
  plan: StandbyPlan,
  holder: NodeName,
  records: readonly HolderRecord[],
): Departure | undefined {
  const probe = probeOn(seen, holder, plan.service);
  if (!probe?.isProbed || !isUnreachable(probe) || plan.movingParts.length > 0) return undefined;
  if (records.some(({ node, wasLeft }) => wasLeft && node !== holder)) return undefined;
  if (records.some(({ node, isRequested }) => isRequested && node === holder)) return undefined;
  const ports = unreachablePorts(probe);
  const idle = getOwn(seen.surveys, holder)?.idle ?? [];
  if (!probe.ports.every((port) => includesEndpoint(ports, port) && includesEndpoint(idle, port))) return undefined;
  const findings = ports.flatMap((port) => explainOutage(seen, plan, holder, port) ?? []);
  if (findings.length < ports.length) return undefined;
  const isBlamed = (node: NodeName) =>
    records.some((each) => each.node === node && each.outage?.isBlamed && each.outage.isWhole);
  const wouldServe = (node: NodeName, port: Endpoint) =>
    includesEndpoint(offerOf(seen, node, plan)?.listeners ?? [], port) && firewallOf(seen, node, port) === "passed";
  const targets = plan.nodes.filter(
    (node) => node !== holder && !isBlamed(node) && ports.every((port) => wouldServe(node, port)),
  );
  return targets.length > 0 ? { findings, targets } : undefined;
}

/** Returns the holder's fault that makes the port fail, or undefined if the cause may lie elsewhere. */
function explainOutage(
  seen: Observations,
  plan: StandbyPlan,
  holder: NodeName,
  endpoint: Endpoint,
): Departure["findings"][number] | undefined {
  const subject = namePort(plan, endpoint);
  const offer = offerOf(seen, holder, plan);
  if (!offer) return undefined;
  if (!includesEndpoint(offer.listeners, endpoint))
    return { kind: "listeners", subject, reason: NO_LISTENER, endpoint };
  const verdicts = probersOf(seen, plan, holder, holder).map((each) => firewallSeenBy(seen, each, holder, endpoint));
  const isBlocked = verdicts.length > 0 && verdicts.every((verdict) => verdict === "blocked");
  return isBlocked ? { kind: "firewall", subject, reason: BLOCKED, endpoint } : undefined;
}
