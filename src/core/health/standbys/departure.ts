/**
 * Decides whether an address should leave a holder that no client reaches. The guess can be wrong, and a move can end
 * sessions, so every observation must agree. The scheduler adds the limits that the configuration sets.
 *
 * Never: an address leaves twice without a passed probe in between.
 */

import type { Aspect, HolderRecord, Lack } from "../../cib/health/comparisons.js";
import { includesEndpoint, isUdp, isUnreachable } from "../../cib/health/probe-results.js";
import type { NodeName } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import type { Endpoint } from "../survey/survey.js";
import { BLOCKED, CUT_OFF, NO_LISTENER, portSubject } from "./aspects.js";
import { firewallOf, firewallSeenBy, isCutOff, probersOf } from "./firewalls.js";
import { unreachablePorts } from "./holder-records.js";
import { type Observations, probeOn } from "./observations.js";
import { isListening } from "./outage-causes.js";
import type { StandbyPlan } from "./plan.js";

export interface Departure {
  /** Why the ports of the holder fail. */
  readonly lacks: readonly (Lack & { readonly kind: Aspect })[];
  /** At least one. A node that is blamed for an earlier outage can be among them, and the scheduler takes it last. */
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
  const isDead = (port: Endpoint) => includesEndpoint(ports, port) && includesEndpoint(idle, port);
  if (ports.length === 0 || !probe.ports.every((port) => isUdp(port) || isDead(port))) return undefined;
  const lacks = ports.flatMap((port) => explainOutage(seen, plan, holder, port) ?? []);
  if (lacks.length < ports.length) return undefined;
  // A holder that is cut off cannot try the firewall of its only peer. Any node that reaches the network is better.
  const mayAdmit = (node: NodeName, port: Endpoint) => {
    const verdict = firewallOf(seen, node, port);
    return verdict === "passed" || (verdict === "untried" && isCutOff(seen, plan, holder, node) === true);
  };
  const wouldServe = (node: NodeName, port: Endpoint) => isListening(seen, plan, node, port) && mayAdmit(node, port);
  const targets = plan.nodes.filter((node) => node !== holder && ports.every((port) => wouldServe(node, port)));
  if (targets.length === 0) return undefined;
  const isHolderCutOff = targets.some((node) => isCutOff(seen, plan, holder, node));
  return { lacks: isHolderCutOff ? [{ ...CUT_OFF, kind: "network" }] : lacks, targets };
}

/** Returns the holder's fault that makes the port fail, or undefined if the cause may lie elsewhere. */
function explainOutage(
  seen: Observations,
  plan: StandbyPlan,
  holder: NodeName,
  endpoint: Endpoint,
): Departure["lacks"][number] | undefined {
  const subject = portSubject(plan, endpoint);
  const listens = isListening(seen, plan, holder, endpoint);
  if (listens === undefined) return undefined;
  if (!listens) return { kind: "listeners", subject, reason: NO_LISTENER };
  const verdicts = probersOf(seen, plan, holder, holder).map((each) => firewallSeenBy(seen, each, holder, endpoint));
  const isBlocked = verdicts.length > 0 && verdicts.every((verdict) => verdict === "blocked");
  return isBlocked ? { kind: "firewall", subject, reason: BLOCKED } : undefined;
}
