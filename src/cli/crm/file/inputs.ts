/** Asks the nodes which files their proxies read. */
import { inputListerOf } from "../../../core/cib/agent-traits.js";
import { primitivesOf } from "../../../core/cib/configuration.js";
import { nameInCommand } from "../../../core/cib/setups/resource-names.js";
import { memberNames } from "../../../core/cluster/membership/view.js";
import type { NodeName, ResourceId } from "../../../core/model/names.js";
import { shellQuote } from "../../../core/model/shell.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import type { ProxyInputs } from "../../../core/protocol/file-tasks.js";
import { CommandError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import type { Session } from "../../operations/session.js";

export type NodeInputs = { readonly node: NodeName } & (
  | ({ readonly kind: "listed" } & ProxyInputs)
  /** The constraints keep the proxy off the node. */
  | { readonly kind: "not-allowed" }
  | { readonly kind: "unknown"; readonly reason: string }
);

/** Returns the primitives whose files the nodes can list. */
export function listProxies({ revision }: ClusterState): ResourceId[] {
  const primitives = revision.configuration.resources.flatMap(primitivesOf);
  return primitives.filter(({ agent }) => inputListerOf(agent) !== undefined).map(({ id }) => id);
}

/** Returns null if the constraints keep the proxy off the node. Throws CommandError unless the user is root. */
export async function readInputs(session: Session, node: NodeName, proxy: ResourceId): Promise<ProxyInputs | null> {
  return JSON.parse(await session.requestLive({ kind: "inspect-host", node, task: "list-inputs", subject: proxy }));
}

/** Returns the answer of each online node. Throws CommandError unless the user is root. */
export async function queryInputs(
  session: Session,
  { view, self }: ClusterState,
  proxy: ResourceId,
): Promise<NodeInputs[]> {
  if (!view) return [{ node: self, kind: "unknown", reason: "it has not joined the cluster yet" }];
  const query = async (node: NodeName): Promise<NodeInputs> => {
    try {
      const inputs = await readInputs(session, node, proxy);
      return inputs ? { node, kind: "listed", ...inputs } : { node, kind: "not-allowed" };
    } catch (error) {
      if (!(error instanceof CommandError) || error.exitCode === ExitCode.notPermitted) throw error;
      return { node, kind: "unknown", reason: error.message };
    }
  };
  return Promise.all(memberNames(view).map(query));
}

export const INCOMPLETE_REASON = "its configuration has scripts, variables in paths, or parts that cannot be read";

/** Returns the command that manages all files of a proxy. */
export function manageCommand({ revision }: ClusterState, proxy: ResourceId): string {
  return `crm file add --resource ${shellQuote(nameInCommand(revision.configuration, proxy, "server"))}`;
}

/** Returns the sentence for a cluster without managed files. */
export function describeNothingManaged(state: ClusterState): string {
  const commands = listProxies(state)
    .map((proxy) => manageCommand(state, proxy))
    .join(" && ");
  return `no files are managed; to start, run: ${commands || "crm file add PATH --resource RSC"}`;
}
