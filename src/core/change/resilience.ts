/** Finds the services that a change leaves without protection, without a sound node, or unable to fail over. */

import { assessServices, type ServiceAssessment } from "../health/forecast/assessment.js";
import { isAbsence } from "../health/forecast/faults.js";
import { type Forecast, locations, type TrialFailure } from "../health/forecast/forecast.js";
import { describeRisk, isFatalLoss } from "../health/forecast/node-loss.js";
import type { NodeName } from "../model/names.js";
import { excludesSecondInstance, protectionOf } from "../resources/scheduler/protection.js";
import type { PrimitiveSettings } from "../resources/scheduler/resolve/settings.js";
import type { Consequence } from "./consequence.js";

/** Every change waits for its review, so it simulates less than the status does. */
const MAX_SIMULATION_SIZE = 5000;

/**
 * Returns a consequence for each resource that the change leaves without protection against running twice. `baseline`
 * is the forecast without the change. It is called only if needed.
 */
export function lostProtection(future: Forecast, baseline: () => Forecast): Consequence[] {
  return holdings(future).flatMap(({ primitive, node }) => {
    const remaining = protectionOf(future.view, primitive, node);
    if (excludesSecondInstance(remaining)) return [];
    const { view } = baseline();
    const earlier = view.settings.resourcesById.get(primitive.id);
    if (earlier?.kind !== "primitive" || !excludesSecondInstance(protectionOf(view, earlier, node))) return [];
    return { kind: "unprotected", resource: primitive.id, protection: remaining } as const;
  });
}

/** Compares the assessments with and without the change. A change can rename a service, so it is matched by its parts. */
export function lostService(
  future: Forecast,
  baseline: () => Forecast,
  checks: readonly TrialFailure[],
): Consequence[] {
  const assess = ({ state, view, observed }: Forecast, failing: readonly TrialFailure[]) =>
    assessServices(state, view, { checks: failing, observed, maxSize: MAX_SIMULATION_SIZE });
  const atRisk = assess(future, checks).filter((each) => isUnsound(each) || fatalLoss(each));
  if (atRisk.length === 0) return [];
  const served = assess(baseline(), []).filter(({ nodes }) => nodes.length > 0);
  const partsOf = (services: readonly ServiceAssessment[]) =>
    services.flatMap(({ parts }) => parts.map(({ id }) => id));
  const wereServed = partsOf(served);
  const couldFailOver = partsOf(served.filter((each) => !fatalLoss(each)));
  const single = holdings(future).map(({ primitive }) => primitive.id);
  return atRisk.flatMap((service): Consequence[] => {
    const loss = fatalLoss(service);
    const parts = partsOf([service]);
    if (loss)
      return parts
        .filter((id) => single.includes(id) && couldFailOver.includes(id))
        .map((resource) => ({
          kind: "no-failover",
          resource,
          node: loss.node,
          reason: describeRisk(loss),
          unmanaged: loss.outcome === "fails" && loss.unmanaged === true,
        }));
    const isNew = wereServed.includes(parts[0] ?? "");
    return isNew ? [{ kind: "unsound", resource: service.id, reason: service.cause ?? "" }] : [];
  });
}

/**
 * Returns whether the service runs, but only on nodes where a check fails or no server is up. A failing address probe
 * predicts nothing.
 */
function isUnsound({ state, nodes, faults }: ServiceAssessment): boolean {
  return state === "down" && nodes.length === 0 && !faults.some(isAbsence);
}

/** Returns the loss of the node that provides the service, if the service would not survive it. */
function fatalLoss({ nodes, losses }: ServiceAssessment) {
  const loss = losses.find(({ node }) => nodes.includes(node));
  return loss && loss.outcome !== "survives" && isFatalLoss(loss) ? loss : undefined;
}

/**
 * Returns the services that depend on one node: primitives outside clones, a clone with `clone-max=1`, and the only
 * promoted instance of a clone.
 */
function holdings({ view }: Forecast): { readonly primitive: PrimitiveSettings; readonly node: NodeName }[] {
  const placed = locations(view);
  return view.settings.primitives.flatMap((primitive) => {
    const [node, other] = placed.get(primitive.id)?.serving ?? [];
    const isSingle =
      other === undefined && (!primitive.clone || primitive.clone.promotable || primitive.clone.cloneMax === 1);
    return node !== undefined && isSingle ? { primitive, node } : [];
  });
}
