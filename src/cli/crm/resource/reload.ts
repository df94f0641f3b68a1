/** `crm resource reload`: makes a running resource read its files again, without a restart. */

import { fileProblems, fileRows } from "../../../status/resources/files.js";
import { primitivesIn, requireNode, requireResource } from "../../operations/object-names.js";
import type { Invocation } from "../command.js";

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
    if ((kind === "drifted" || kind === "unloaded") && paths.includes(path)) session.warn(`${text}; ${remedy}`);
  session.info(await session.request({ kind: "reload", resource, ...node }));
}
