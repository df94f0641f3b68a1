/** A stopped node is taken out of the cluster, after asking: `crm node delete`, `crm cluster remove`. */

import { ExitCode } from "../common/exit-codes.js";
import { knownNode } from "../operations/object-names.js";
import { waitForRotation } from "./cluster/rotate-key.js";
import type { Call } from "./command.js";
import { membershipChangeRequest } from "./membership-requests.js";

/** `--force` also drops what names the node in the configuration, and takes a lost node to be off. */
export async function removeNode({ session, line }: Pick<Call, "session" | "line">, name: string): Promise<number> {
  const node = knownNode(await session.state(), name);
  if (!(await session.confirm(`Do you want to remove ${node} from the cluster`))) {
    session.info("nothing was done");
    return ExitCode.error;
  }
  const said = await session.request(
    membershipChangeRequest({ kind: "remove-node", node }, line, session.options.force),
  );
  if (said) session.info(said);
  session.info(`${node} is no longer a node of this cluster`);
  await waitForRotation(session);
  return ExitCode.ok;
}
