/** Sends the DC's reply to a client, through the member to which the client is connected. */
import type { RequestOrigin, Response } from "../../protocol/client-api.js";
import type { Context } from "./step-context.js";

/** Sends the response to the client, if there is one. A change that the DC makes automatically has none. */
export function replyToClient(context: Context, client: RequestOrigin | undefined, response: Response): void {
  if (client) context.send([client.node], { kind: "response", view: context.dc.view.id, id: client.id, response });
}
