/** `crm node delete` and `crm cluster remove`: remove stopped nodes from the cluster. */

import type { Revision } from "../../core/cib/revisions/revision.js";
import { ExitCode } from "../common/exit-codes.js";
import { waitForRotation } from "./key-rotation.js";
import { requireNode } from "./object-names.js";
import { withPairQuorum } from "./pair-quorum.js";
import { describeRemainingGuards, type GuardedUnits, guardedUnits } from "./remaining-guards.js";
import type { CommandContext, Session } from "./session.js";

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
  for (const warning of describeRemainingGuards(nodes, await findGuardedUnits(session, state.revision)))
    session.warn(warning);
  await waitForRotation(session);
  return ExitCode.ok;
}

/** The history only adds to the advice, so the removal does not depend on it. */
async function findGuardedUnits(session: Session, current: Revision): Promise<GuardedUnits> {
  const history = await session.revisions().catch(() => []);
  return guardedUnits(
    current.configuration,
    history.map(({ configuration }) => configuration),
  );
}
