/** How the DC answers the command of a member's client. */
import type { Client, Response } from "../../protocol/client-api.js";
import type { StepContext } from "./step-context.js";

/** `client` is absent when the DC did it by itself: then nobody waits. */
export function answer(context: StepContext, client: Client | undefined, response: Response): void {
  if (client) context.send([client.node], { kind: "response", view: context.dc.view.id, id: client.id, response });
}
