/** `crm node delete` and `crm cluster remove`: remove a stopped node from the cluster. */

import { ExitCode } from "../common/exit-codes.js";
import { waitForRotation } from "./key-rotation.js";
import { requireNode } from "./object-names.js";
import type { CommandContext } from "./session.js";
import { reportDeclined } from "./session.js";

/** With `--force`, also deletes the configuration that refers to the node, and assumes that a lost node is off. */
export async function removeNode({ session, line }: CommandContext, name: string): Promise<number> {
  const node = requireNode(await session.state(), name);
  if (!(await session.confirm(`Do you want to remove ${node} from the cluster`))) return reportDeclined(session);
  const message = await session.request({
    kind: "change-membership",
    edits: [{ kind: "remove-node", node }],
    force: session.options.force,
    comment: line,
  });
  if (message) session.info(message);
  session.info(`removed ${node} from the cluster`);
  await waitForRotation(session);
  return ExitCode.ok;
}
