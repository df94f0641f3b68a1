/** Finds the services that a change leaves without protection, or unable to fail over. */
import type { NodeName, ResourceId } from "../model/names.js";
import { allowsFailover, describeProtection, excludesSecondInstance, protectionOf } from "../scheduler/protection.js";
import type { PrimitiveSettings } from "../scheduler/resolve/settings.js";
import type { Consequence } from "./consequence.js";
import { afterLoss, type FailedCheck, type Forecast, locations } from "./forecast.js";

/** Bounds primitives × nodes × nodes. In a larger cluster, the losses of nodes are not simulated, to keep commands fast. */
const MAX_SIMULATION_SIZE = 5000;

interface Holding {
  readonly primitive: PrimitiveSettings;
  readonly node: NodeName;
}

/** `baseline` is the forecast without the change. It is called only if needed. */
export function lostProtection(future: Forecast, baseline: () => Forecast): Consequence[] {
  const protection = ({ view }: Forecast, { primitive, node }: Holding) => protectionOf(view, primitive, node);
  return holdings(future).flatMap((holding) => {
    const remaining = protection(future, holding);
    if (excludesSecondInstance(remaining)) return [];
    const { id } = holding.primitive;
    const earlier = baseline().view.settings.resourcesById.get(id);
    if (earlier?.kind !== "primitive") return [];
    if (!excludesSecondInstance(protection(baseline(), { ...holding, primitive: earlier }))) return [];
    return { kind: "unprotected", resource: id, protection: remaining } as const;
  });
}

export function lostFailover(
  future: Forecast,
  baseline: () => Forecast,
  checks: readonly FailedCheck[],
  now: number,
): Consequence[] {
  const obstacles = failoverObstacles(future, checks, now);
  if (obstacles.size === 0) return [];
  const earlier = failoverObstacles(baseline(), [], now);
  const couldFailOver = new Set(
    holdings(baseline())
      .map(({ primitive }) => primitive.id)
      .filter((id) => !earlier.has(id)),
  );
  return [...obstacles].flatMap(([resource, obstacle]) =>
    couldFailOver.has(resource) ? ({ kind: "no-failover", resource, ...obstacle } as const) : [],
  );
}

/** The services that depend on one node: primitives outside clones, and the only promoted instance of a clone. */
function holdings({ view }: Forecast): Holding[] {
  const placed = locations(view);
  return view.settings.primitives.flatMap((primitive) => {
    const [node, other] = placed.get(primitive.id)?.serving ?? [];
    const isSingle = other === undefined && (!primitive.clone || primitive.clone.promotable);
    return node !== undefined && isSingle ? { primitive, node } : [];
  });
}

function failoverObstacles(future: Forecast, checks: readonly FailedCheck[], now: number) {
  const { view, state } = future;
  const isAffordable = view.settings.primitives.length * view.nodes.length ** 2 <= MAX_SIMULATION_SIZE;
  const losses = new Map<NodeName, ReturnType<typeof afterLoss>>();
  const findObstacle = ({ primitive, node }: Holding): string | undefined => {
    if (!primitive.managed || view.nodes.some(({ name, maintenance }) => name === node && maintenance))
      return NOT_MANAGED;
    if (!view.observation.nodes.some(({ name, available }) => available && name !== node))
      return "no other node is available";
    const protection = protectionOf(view, primitive, node);
    if (!allowsFailover(protection)) return `its protection will be ${describeProtection(protection)}`;
    if (!isAffordable) return undefined;
    const loss = losses.get(node) ?? afterLoss(state, node, checks, now);
    losses.set(node, loss);
    if (locations(loss.view).get(primitive.id)?.serving.length) return undefined;
    if (!loss.quorate) return "the remaining nodes would have no quorum";
    const [failure] = loss.failures;
    return failure
      ? `${failure.resource} cannot start on ${failure.node}: ${failure.reason}`
      : "no other node could run it";
  };
  const obstacles = new Map<ResourceId, { readonly node: NodeName; readonly reason: string }>();
  for (const holding of holdings(future)) {
    const reason = findObstacle(holding);
    if (reason !== undefined) obstacles.set(holding.primitive.id, { node: holding.node, reason });
  }
  return obstacles;
}

/** The reason for a service in maintenance, whose purpose is that the cluster does not react. */
export const NOT_MANAGED = "it is not managed";
