/** Checks mandatory orders (Pacemaker Explained, "Ordering Properties"). */
import type { OrderAction } from "../../../cib/configuration.js";
import type { InstanceOrder, Model, OrderSide } from "../compile/model.js";
import type { Action } from "../graph.js";
import { missingOrdering, type Replay, timelinesOf, unsafeAction, type Violation } from "./replay.js";

type MandatoryOrder = Pick<InstanceOrder, "first" | "then" | "needed">;

export function* checkOrders(replay: Replay): Iterable<Violation> {
  const { model, precedence, timelines } = replay;
  if (replay.changing.length === 0) return;
  for (const order of [...model.orders.filter(({ mandatory }) => mandatory), ...configuredOrders(model)]) {
    if (!order.then.instances.some((index) => timelines[index]?.changes.length)) continue;
    const thenActions = actionsOf(replay, order.then);
    if (thenActions.length === 0) continue;
    const firstActions = actionsOf(replay, order.first);
    const missing = missingPrerequisite(replay, order);
    for (const then of thenActions) {
      const first = precedence.firstNotPreceding(
        firstActions.filter((action) => action !== then),
        then,
      );
      if (first) yield missingOrdering(first, then);
      if (missing) yield unsafeAction(then, `needs ${missing} to ${order.first.action} first`);
    }
  }
}

/**
 * Returns the actions on one side of an order. A live migration neither starts nor stops the service, so its actions
 * are left out.
 */
function actionsOf(replay: Replay, side: OrderSide): Action[] {
  return timelinesOf(replay, side.instances)
    .filter(({ changes }) => !changes.some(({ action }) => action.operation === "migrate_from"))
    .flatMap(({ changes, instance }) =>
      changes.filter(({ node, effect }) => effect !== "stop" || !instance.danglingSources.includes(node)),
    )
    .filter(({ effect, node }) => effect === side.action && node === (side.node ?? node))
    .map(({ action }) => action);
}

/** Returns the name of the first resource, if too few of its instances are in the required role or reach it. */
function missingPrerequisite(replay: Replay, { first, needed }: MandatoryOrder): string | undefined {
  if (first.action === "stop" || first.action === "demote") return undefined;
  const timelines = timelinesOf(replay, first.instances);
  const ready = timelines.filter(({ final }) =>
    final.some(({ node, promoted }) => node === (first.node ?? node) && (promoted || first.action === "start")),
  );
  return ready.length < needed ? (timelines[0]?.instance.resource.id ?? "another resource") : undefined;
}

/**
 * Yields the orders in groups and between two primitives, derived again from the configuration to check the compile
 * stage.
 */
function* configuredOrders(model: Model): Iterable<MandatoryOrder> {
  for (const group of model.settings.resources) {
    if (group.kind !== "group" || !group.ordered) continue;
    for (const [position, { id }] of group.members.entries()) {
      const previous = group.members[position - 1];
      if (previous) yield* startOrder(model, previous.id, id, true);
    }
  }
  for (const order of model.input.configuration.constraints) {
    if (order.kind !== "order" || order.orderKind !== "Mandatory") continue;
    if (order.firstAction !== "start" || order.thenAction !== "start") continue;
    yield* startOrder(model, order.first, order.then, order.symmetrical);
  }
}

function* startOrder(model: Model, firstId: string, thenId: string, symmetrical: boolean): Iterable<MandatoryOrder> {
  const [first, then] = [firstId, thenId].map((id) => model.observation.instancesOf.get(id)?.[0]);
  if (first?.kind !== "primitive" || then?.kind !== "primitive") return;
  const side = (index: number, action: OrderAction): OrderSide => ({ instances: [index], action });
  yield { first: side(first.index, "start"), then: side(then.index, "start"), needed: 1 };
  if (symmetrical) yield { first: side(then.index, "stop"), then: side(first.index, "stop"), needed: 0 };
}
