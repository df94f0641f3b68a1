/** `crm node delete` and `crm cluster remove`: remove stopped nodes from the cluster. */

import { ExitCode } from "../common/exit-codes.js";
import { waitForRotation } from "./key-rotation.js";
import { requireNode } from "./object-names.js";
import { withPairQuorum } from "./pair-quorum.js";
import type { CommandContext } from "./session.js";

/**
 * Removes all nodes in one change, so that the key rotation waits for none of them. With `--force`, also deletes the
 * configuration that refers to them, and assumes that a lost node is off.
 */
export async function removeNodes({ session, line }: CommandContext, names: readonly string[]): Promise<number> {
  const state = await session.state();
  const nodes = [...new Set(names.map((name) => requireNode(state, name)))];
  const removals = nodes.map((node) => ({ kind: "remove-node", node }) as const);
  const { edits, note } = withPairQuorum(state, removals);
  const message = await session.request(
    { kind: "change-membership", edits, force: session.options.force, comment: line },
    { question: `Do you want to remove ${nodes.join(" ")} from the cluster` },
  );
  if (message) session.info(message);
  session.info(`removed ${nodes.join(" ")} from the cluster`);
  if (note) session.info(note);
  await waitForRotation(session);
  return ExitCode.ok;
}
