/**
 * Holds back the stop that ends the planned move of a provider's address, until the provider has switched. The source
 * serves the clients meanwhile, and whatever stops after the address waits too. Nothing is dispatched, so nothing times out.
 */

import { namesNode, newestSighting, providerReport } from "../../cib/health/provider-reports.js";
import type { Millis } from "../../model/duration.js";
import { type Action, describeAction } from "../../resources/scheduler/graph.js";
import { readyActions, type Transition } from "../../resources/transition/transition.js";
import { isInFlight } from "./in-flight-actions.js";
import type { StepContext } from "./state.js";
import { setControllerState } from "./writer.js";

/** Packets that the provider has routed before the switch may still arrive. */
const SETTLE_MS: Millis = 1000;
/** A source that was waiting itself may have the clients by now. Its address probe shows that within this time. */
const DOUBT_MS: Millis = 15_000;
/** A machine that shuts down cannot wait for the end of an outage. */
const SHUTDOWN_WAIT_MS: Millis = 30_000;

/** Returns whether an action whose dependencies are met must still wait. The first call starts a limited wait. */
export function awaitProviderSwitch(context: StepContext, action: Action): boolean {
  const limitMs = waitLimitMs(context, action);
  if (limitMs === 0 || limitMs === Infinity) return limitMs > 0;
  const { startDelays } = context.dc.controller;
  const key = describeAction(action);
  const until = Math.min(startDelays[key] ?? Infinity, context.now.mono + limitMs);
  if (until !== startDelays[key]) setControllerState(context, { startDelays: { ...startDelays, [key]: until } });
  return until > context.now.mono;
}

/** Returns whether the action waits for a provider that may take any time. */
export function waitsWithoutLimit(context: StepContext, action: Action): boolean {
  return waitLimitMs(context, action) === Infinity;
}

/** Returns whether nothing runs in the transition, and nothing can start before a provider has switched. */
export function waitsOnlyForProvider(context: StepContext, transition: Transition): boolean {
  const ready = readyActions(transition);
  return !transition.progress.anyRunning && ready.length > 0 && ready.every((each) => waitsWithoutLimit(context, each));
}

function waitLimitMs(context: StepContext, action: Action): Millis {
  if (action.kind !== "resource" || action.successor === undefined || isInFlight(context, action)) return 0;
  const { resource, node, successor } = action;
  const { nodes } = context.state.status;
  const [source, target] = [node, successor].map((each) => providerReport(nodes[each], resource)?.delivery);
  if (source === undefined) return 0;
  const hasSwitched = target === "delivered" || namesNode(newestSighting(Object.values(nodes), resource), successor);
  if (hasSwitched) return SETTLE_MS;
  if (source === "waiting") return DOUBT_MS;
  return nodes[node]?.attributes.shutdown === undefined ? Infinity : SHUTDOWN_WAIT_MS;
}
