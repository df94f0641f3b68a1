/** Sends the DC's reply to a client, through the member to which the client is connected. */
import type { RequestOrigin, Response } from "../../protocol/client-api.js";
import type { Context } from "./step-context.js";

/** Does nothing without a `client`, as for changes that the DC makes automatically. */
export function replyToClient(context: Context, client: RequestOrigin | undefined, response: Response): void {
  if (client) context.send([client.node], { kind: "response", view: context.dc.view.id, id: client.id, response });
}
