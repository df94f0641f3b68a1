/** `crm resource reload`: makes a running resource read its files again, without a restart. */

import { getOwn } from "../../../core/model/records.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { fileProblems, fileRows } from "../../../status/resources/files.js";
import { CommandError, ignoring } from "../../common/command-error.js";
import { primitivesIn, requireNode, requireResource } from "../../operations/object-names.js";
import type { Session } from "../../operations/session.js";
import type { Invocation } from "../command.js";
import { describeSkippedTests } from "../file/skipped-tests.js";
import { confirmLoad } from "./reload-consent.js";

export async function reloadCommand({ args, session }: Invocation): Promise<void> {
  const [name = "", nodeName] = args;
  const state = await session.state();
  const resource = requireResource(state, name, "server");
  const node = nodeName === undefined ? {} : { node: requireNode(state, nodeName) };
  const ids = primitivesIn(state, resource).map(({ id }) => id);
  const paths = fileRows(state).flatMap(({ path, resources }) =>
    resources.some((id) => ids.includes(id)) ? path : [],
  );
  // A reload distributes nothing, so each node loads what it has.
  for (const { kind, path, text, remedy } of fileProblems(state, Date.now()))
    if (kind === "drifted" && paths.includes(path)) session.warn(`${text}; ${remedy}`);
  const request = { kind: "reload", resource, ...node, ...(session.options.noUndo && { skipsCanary: true }) } as const;
  const confirmation = await confirmLoad(session, state, ids, node.node);
  const message = await session.request(request, confirmation).catch(async (error: unknown) => {
    if (!(error instanceof CommandError) || !(await readNewResults(session, state)).some(({ loss }) => loss))
      throw error;
    const advice = "correct the files and run the command again, or run it with --no-undo if the loss is intended";
    throw new CommandError(error.exitCode, `${error.message}; ${advice}`);
  });
  const results = await readNewResults(session, state);
  const skipped = results.flatMap(({ node, skippedTests = [] }) => skippedTests.map((each) => ({ ...each, node })));
  for (const line of describeSkippedTests(skipped)) session.warn(line);
  session.info(message);
}

/** Returns the results of the reloads that the nodes have tested since `before`. */
async function readNewResults(session: Session, before: ClusterState) {
  const after = await session.liveState().catch(ignoring());
  return Object.entries(after?.status.nodes ?? {}).flatMap(([node, { conditions }]) =>
    Object.entries(conditions?.restarts ?? {}).flatMap(([id, result]) => {
      const earlier = getOwn(before.status.nodes[node]?.conditions?.restarts, id);
      return result.isReload && result.test !== earlier?.test ? { ...result, node } : [];
    }),
  );
}
