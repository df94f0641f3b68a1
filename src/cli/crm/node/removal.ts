/** `crm node delete` and `crm cluster remove`: remove a stopped node from the cluster. */

import { ExitCode } from "../../common/exit-codes.js";
import { knownNode } from "../../operations/object-names.js";
import { membershipChangeRequest } from "../cluster/membership-requests.js";
import { waitForRotation } from "../cluster/rotate-key.js";
import { type Invocation, reportDeclined } from "../command.js";

/** With `--force`, also deletes the configuration that refers to the node, and assumes that a lost node is off. */
export async function removeNode(
  { session, line }: Pick<Invocation, "session" | "line">,
  name: string,
): Promise<number> {
  const node = knownNode(await session.state(), name);
  if (!(await session.confirm(`Do you want to remove ${node} from the cluster`))) return reportDeclined(session);
  const message = await session.request(
    membershipChangeRequest({ kind: "remove-node", node }, line, session.options.force),
  );
  if (message) session.info(message);
  session.info(`removed ${node} from the cluster`);
  await waitForRotation(session);
  return ExitCode.ok;
}
