/** `crmadmin`: shows the DC, the nodes and the controller state. See crmadmin(8). */

import { nodesById } from "../../core/cib/membership/membership-config.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { element } from "../../formats/xml/element.js";
import { CommandError, noSuchObject, usageError } from "../common/command-error.js";
import { type ParsedOptions, selectCommand } from "../common/command-line.js";
import { ExitCode } from "../common/exit-codes.js";
import type { CommandOutput } from "../common/output.js";
import { withActivity } from "../operations/activity.js";
import { requireNode } from "../operations/object-names.js";
import type { Session } from "../operations/session.js";
import { defineTool } from "../operations/tool.js";

export const crmadmin = defineTool({
  name: "crmadmin",
  usage: "{-D | -N [TYPES] | -S NODE | -P} [options]",
  description: "Show the DC, the nodes, or the state of a daemon.",
  options: {
    Commands: [
      ["-D, --dc_lookup", "Print the name of the DC."],
      ["-N, --nodes [types]", "List the nodes of these types: all (default), cluster, guest, remote."],
      ["-S, --status <node>", "Print a node's controller state: S_IDLE, S_TRANSITION_ENGINE (busy) or S_NOT_DC."],
      ["-P, --pacemakerd", "Check that the local daemon responds."],
    ],
    Options: [
      ["-B, --bash-export", "With --nodes: print shell export statements."],
      ["-q, --quiet", "Print only the value."],
      ["-t, --timeout <duration>", "Ignored."],
      ["-i, --ipc-name <name>", "Ignored."],
    ],
  },
  run: async (options, session) => query(options, session),
});

async function query(options: ParsedOptions, session: Session): Promise<CommandOutput> {
  const state = await session.state();
  const { dc, version } = state;
  const quiet = options.has("quiet");
  switch (selectCommand(options, ["dc_lookup", "nodes", "status", "pacemakerd"])) {
    case "dc_lookup":
      if (dc === undefined) throw noSuchObject("the cluster has no DC");
      return { lines: [quiet ? dc : `Designated Controller is: ${dc}`], xml: [element("dc", { node_name: dc })] };
    case "nodes":
      return listNodes(options, state);
    case "status": {
      const node = requireNode(state, options.get("status") ?? "");
      const controllerState = await requireControllerState(session, node, state);
      return {
        lines: [quiet ? controllerState : `Controller on ${node} in state ${controllerState}: ok`],
        xml: [element("crmd", { node_name: node, state: controllerState, result: "ok" })],
      };
    }
    case "pacemakerd":
      return {
        lines: [quiet ? "running" : `quorated ${version} is running on ${state.self}`],
        xml: [element("pacemakerd", { sys_from: "quorated", state: "running" })],
      };
    case undefined:
      throw usageError("no command given: add --dc_lookup, --nodes, --status NODE or --pacemakerd");
  }
}

function listNodes(options: ParsedOptions, { membership }: ClusterState): CommandOutput {
  const type = options.get("nodes") || "all";
  const types = type.split(",");
  const invalid = types.find((each) => !["all", "cluster", "guest", "remote"].includes(each));
  if (invalid !== undefined) throw usageError(`unknown node type '${invalid}': use all, cluster, guest or remote`);
  const hasClusterNodes = types.some((each) => each === "all" || each === "cluster");
  const nodes = hasClusterNodes
    ? nodesById(membership).map((name) => ({ name, id: String(membership.nodes[name]?.id) }))
    : [];
  const formatNode = ({ name, id }: { name: string; id: string }) => {
    if (options.has("bash-export")) return `export ${name}=${id}`;
    return options.has("quiet") ? name : `cluster node: ${name} (${id})`;
  };
  const xml = nodes.map(({ name, id }) => element("node", { type: "cluster", name, id }));
  return { lines: nodes.map(formatNode), xml: [element("nodes", {}, xml)] };
}

async function requireControllerState(session: Session, node: string, state: ClusterState): Promise<string> {
  if (state.status.nodes[node]?.state !== "member")
    throw new CommandError(ExitCode.disconnected, `${node} is not currently a member of the cluster`);
  if (node !== state.dc) return "S_NOT_DC";
  return session.isLive && (await withActivity(session, state)).work.text ? "S_TRANSITION_ENGINE" : "S_IDLE";
}
