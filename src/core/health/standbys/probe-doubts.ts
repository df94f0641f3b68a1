/**
 * Finds the failures of the address probe that may be the prober's fault. Two probers confirm each other, but a pair has
 * only one. A doubt turns the state `down` into `unknown`, which is critical too, so a wrong one silences no alarm.
 *
 * Never: a doubt begins because an observation is missing; a doubt moves an address, or keeps it from moving.
 */

import { includesEndpoint, isBlockedOnly, type ProbeDoubt, type ProbeDoubts } from "../../cib/health/probe-results.js";
import type { NodeName } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import { probersOf, resultOf } from "./firewalls.js";
import { type Observations, probeOn } from "./observations.js";
import type { StandbyPlan } from "./plan.js";

/** Returns the doubts about the services that the node holds. `seen` may lack the tests of the firewalls. */
export function findProbeDoubts(seen: Observations, plans: readonly StandbyPlan[], node: NodeName): ProbeDoubts {
  return Object.fromEntries(
    plans.flatMap((plan) => {
      const doubt = findDoubt(seen, plan, node);
      return doubt ? [[plan.service, doubt]] : [];
    }),
  );
}

function findDoubt(seen: Observations, plan: StandbyPlan, holder: NodeName): ProbeDoubt | undefined {
  const probe = probeOn(seen, holder, plan.service);
  if (!probe || !isBlockedOnly(probe)) return undefined;
  const [prober, second] = probersOf(seen, plan, holder, holder);
  if (second !== undefined) return undefined;
  const earlier = getOwn(getOwn(seen.status.nodes, holder)?.conditions?.probeDoubts, plan.service);
  const { answering = [], idle = [] } = getOwn(seen.surveys, holder) ?? {};
  if (probe.ports.some((port) => includesEndpoint(answering, port))) return "holder-answers";
  // Clients may arrive less often than the holder watches for them.
  if (earlier === "holder-answers" && !probe.ports.every((port) => includesEndpoint(idle, port))) return earlier;
  const areIsolated = prober === undefined ? undefined : areBothIsolated(seen, plan, holder, prober);
  return (areIsolated ?? earlier === "both-isolated") ? "both-isolated" : undefined;
}

/** Returns whether neither node reaches any host in the networks of the addresses. Undefined unless each has tried the other. */
function areBothIsolated(seen: Observations, plan: StandbyPlan, one: NodeName, other: NodeName): boolean | undefined {
  const results = plan.addresses.flatMap(({ address }) => [
    resultOf(seen, one, other, address),
    resultOf(seen, other, one, address),
  ]);
  return results.includes(undefined) ? undefined : results.every((result) => result?.isIsolated);
}
