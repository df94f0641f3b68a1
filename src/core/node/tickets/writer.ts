/** Write access to the state of this subsystem. Only files in this folder may import it. */
import type { StepContext } from "../context/step-context.js";
import { nodeWriter } from "../context/writer.js";
import type { TicketsSlice, TicketsState } from "./state.js";

const setSlice = nodeWriter<TicketsSlice>();

export function setTicketsState(context: StepContext, changes: Partial<TicketsState>): void {
  setSlice(context, { tickets: { ...context.state.tickets, ...changes } });
}
