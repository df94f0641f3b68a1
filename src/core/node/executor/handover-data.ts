/**
 * Bequests: what the agent of a running resource leaves to whoever runs that resource next. Every node keeps a copy, because the one
 * that runs it may be gone without a word when it is needed.
 *
 * In: a text that the agent has changed, here or on another node.   Out: the same text for the other nodes, and for this one's host.
 * Nothing rests on it: a copy may be old, or missing, and nobody waits for it.
 */
import { memberNames } from "../../membership/view.js";
import type { ResourceId } from "../../model/names.js";
import type { StepContext } from "../context/step-context.js";
import { setExecutorState } from "./writer.js";

export function publishHandoverData(context: StepContext, resource: ResourceId, text: string): void {
  setExecutorState(context, { handoverData: { ...context.state.handoverData, [resource]: text } });
  tellOthers(context, resource, text);
}

/** In a new view: who has just come in has none. */
export function leaveAnew(context: StepContext): void {
  for (const [resource, text] of Object.entries(context.state.handoverData)) tellOthers(context, resource, text);
}

/** Another node's agent has left something: it is the last that ran the resource. */
export function inherit(context: StepContext, resource: ResourceId, text: string): void {
  const { [resource]: _mine, ...bequests } = context.state.handoverData;
  setExecutorState(context, { handoverData: bequests });
  context.emit({ kind: "handover-data", resource, text });
}

function tellOthers(context: StepContext, resource: ResourceId, text: string): void {
  const others = memberNames(context.state.membership.view).filter((node) => node !== context.self);
  context.send(others, { kind: "handover-data", resource, text });
}
