/**
 * What people call a cluster, and `crm cluster rename`.
 *
 * That is the property `cluster-name`: it changes everywhere at once, with a revision like any other. The name in quorate.yaml is another thing, and stays:
 * nodes and the witness know each other by it, and what they say is sealed with it.
 */

import { clusterProperty } from "../../../core/cib/option-tables.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { isNodeName } from "../../../core/quorum/membership-validation.js";
import { CommandError, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import type { Call, Command } from "../command.js";

/** Where nobody has named it, as quorate.yaml does. */
export function clusterName({ revision, cluster }: ClusterState): string {
  return clusterProperty(revision.configuration, "cluster-name") || cluster;
}

/** Throws CommandError when it is none. */
export function readClusterName(name: string): string {
  if (isNodeName(name)) return name;
  throw usageError(`'${name}' is no name for a cluster: use letters, digits, ".", "_" and "-"`);
}

export const RENAME: Command = {
  arguments: "<name>",
  summary: "give the cluster another name, everywhere and without a restart",
  run: rename,
};

async function rename({ words, session, line }: Call): Promise<number> {
  const name = readClusterName(words[0] ?? "");
  const state = await session.state();
  const before = clusterName(state);
  if (name === before) throw new CommandError(ExitCode.alreadySo, `the cluster is called ${name} already`);
  const edit = { kind: "property", set: { "cluster-name": name }, remove: [] } as const;
  await session.request({ kind: "edit", edit, comment: line });
  session.info(`the cluster ${before} is called ${name} from now on, on every node`);
  session.info(
    `nothing needs a restart: \`cluster: ${state.cluster}\` in quorate.yaml stays, nodes know each other by it`,
  );
  return ExitCode.ok;
}
