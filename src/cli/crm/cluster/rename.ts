/**
 * `crm cluster rename`: changes the `cluster-name` property, which is the name shown to users.
 *
 * The name in quorate.yaml does not change. Nodes and the witness identify the cluster and authenticate messages with
 * it.
 */

import { isNodeName } from "../../../core/model/names.js";
import { clusterName } from "../../../status/cluster/cluster-name.js";
import { alreadyExists, usageError } from "../../common/command-error.js";
import type { Command, Invocation } from "../command.js";

/** Returns `name`, or throws CommandError if it is not a valid cluster name. */
export function parseClusterName(name: string): string {
  if (isNodeName(name)) return name;
  throw usageError(`'${name}' is not a valid cluster name: use letters, digits, ".", "_" and "-"`);
}

export const RENAME: Command = {
  arguments: "<name>",
  summary: "Change the cluster name on all nodes. No restart is needed.",
  run: rename,
};

async function rename({ args, session, line }: Invocation): Promise<void> {
  const name = parseClusterName(args[0] ?? "");
  const state = await session.state();
  const oldName = clusterName(state);
  if (name === oldName) throw alreadyExists(`the cluster is already named ${name}`);
  const edit = { kind: "property", set: { "cluster-name": name }, remove: [] } as const;
  await session.request({ kind: "edit", edit, comment: line });
  session.info(`renamed the cluster from ${oldName} to ${name}`);
  session.info(
    `no restart is needed; keep \`cluster: ${state.cluster}\` in quorate.yaml, because the nodes identify each other by it`,
  );
}
