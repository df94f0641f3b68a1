/**
 * Quorate rule: the stop of a server waits for the connections that its node still drains after an address has moved
 * away (docs/internals/handover.md). The address's `drain_timeout` is the only deadline, so the stop gets that much
 * time in addition to its own timeout.
 */
import { DEFAULT_DRAIN_TIMEOUT_MS, waitsForDrain } from "../../handover/settings.js";
import { at } from "../../model/collections.js";
import { type Millis, parseDuration } from "../../model/duration.js";
import type { Model } from "../compile/model.js";
import { dependentsOf } from "../compile/tickets.js";
import { activityOn, instanceAt } from "../diff/lookup.js";
import type { LifeCycleStep } from "../diff/plan.js";
import type { ObservedInstance } from "../observe/observation.js";

/** The time to add to the step's timeout. It is 0 for a recovery, and where another node may be waiting for the stop. */
export function drainTimeMs(model: Model, step: LifeCycleStep): Millis {
  const instance = instanceAt(model, step.instance);
  if (step.operation !== "stop" || !waitsForDrain(instance.resource.agent)) return 0;
  if (activityOn(instance, step.node)?.failure || !model.input.quorate || needsTicket(model, instance)) return 0;
  const node = at(model.settings.nodes, step.node);
  const timeouts = model.settings.primitives
    .filter(({ agent }) => agent.provider === "quorate" && agent.type === "vip")
    .map((address) => parseDuration(address.parametersOn(node).drain_timeout ?? "") ?? DEFAULT_DRAIN_TIMEOUT_MS);
  return Math.max(0, ...timeouts);
}

/** A site must have stopped such a resource before its ticket expires. */
function needsTicket(model: Model, instance: ObservedInstance): boolean {
  return model.input.configuration.constraints.some(
    (each) => each.kind === "ticket" && dependentsOf(model, each).some(({ instances }) => instances.includes(instance)),
  );
}
