/** `crmadmin`: which node decides, which nodes there are, and whether one of them is busy (crmadmin(8)). */
import { nodesById } from "../../core/cib/membership-config.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { element } from "../../formats/xml/element.js";
import { CommandError, usageError } from "../common/command-error.js";
import type { Given } from "../common/command-line.js";
import type { Answer } from "../common/command-result.js";
import { ExitCode } from "../common/exit-codes.js";
import { knownNode } from "../operations/object-names.js";
import { onlyCommand, runTool, type Tool } from "../operations/tool.js";
import { underWay } from "../operations/wait-idle.js";

const CRMADMIN: Tool = {
  name: "crmadmin",
  usage: `usage: crmadmin {-D | -N | -S NODE | -P} [-q]
  -D, --dc_lookup        the node that decides for the cluster (its DC)
  -N, --nodes            all nodes
  -S, --status NODE      what the daemon of a node does: S_IDLE, S_TRANSITION_ENGINE (the DC is busy), S_NOT_DC
  -P, --pacemakerd       whether this node's daemon answers
  -q, --quiet            print only what was asked for`,
  options: {
    dc_lookup: { type: "boolean", short: "D" },
    nodes: { type: "string", short: "N", optional: true },
    status: { type: "string", short: "S" },
    pacemakerd: { type: "boolean", short: "P" },
    "bash-export": { type: "boolean", short: "B" },
    timeout: { type: "string", short: "t" },
    "ipc-name": { type: "string", short: "i" },
    quiet: { type: "boolean", short: "q" },
  },
  run: async (given, session) => answer(given, await session.state()),
};

export function crmadmin(argv: readonly string[]): Promise<number> {
  return runTool(CRMADMIN, argv);
}

function answer(given: Given, state: ClusterState): Answer {
  const { dc, version } = state;
  const quiet = given.has("quiet");
  switch (onlyCommand(given, ["dc_lookup", "nodes", "status", "pacemakerd"])) {
    case "dc_lookup":
      if (dc === undefined) throw new CommandError(ExitCode.noSuchObject, "the cluster has no DC");
      return { lines: [quiet ? dc : `Designated Controller is: ${dc}`], xml: [element("dc", { node_name: dc })] };
    case "nodes":
      return nodesAnswer(given, state);
    case "status": {
      const node = knownNode(state, given.get("status") ?? "");
      const doing = activityOf(node, state);
      return {
        lines: [quiet ? doing : `Controller on ${node} in state ${doing}: ok`],
        xml: [element("crmd", { node_name: node, state: doing, result: "ok" })],
      };
    }
    case "pacemakerd":
      return {
        lines: [quiet ? "running" : `quorated ${version} is running on ${state.self}`],
        xml: [element("pacemakerd", { sys_from: "quorated", state: "running" })],
      };
    case undefined:
      throw usageError("what to show? --dc_lookup, --nodes, --status NODE or --pacemakerd");
  }
}

function nodesAnswer(given: Given, { layout }: ClusterState): Answer {
  const type = given.get("nodes") || "all";
  const types = type.split(",");
  const wrong = types.find((each) => !["all", "cluster", "guest", "remote"].includes(each));
  if (wrong !== undefined) throw usageError(`--nodes: '${wrong}' is no type: all, cluster, guest, remote`);
  const hasClusterNodes = types.some((each) => each === "all" || each === "cluster");
  const nodes = hasClusterNodes ? nodesById(layout).map((name) => ({ name, id: String(layout.nodes[name]?.id) })) : [];
  const lineOf = ({ name, id }: { name: string; id: string }) => {
    if (given.has("bash-export")) return `export ${name}=${id}`;
    return given.has("quiet") ? name : `cluster node: ${name} (${id})`;
  };
  const xml = nodes.map(({ name, id }) => element("node", { type: "cluster", name, id }));
  return { lines: nodes.map(lineOf), xml: [element("nodes", {}, xml)] };
}

function activityOf(node: string, state: ClusterState): string {
  if (state.status.nodes[node]?.state !== "member")
    throw new CommandError(ExitCode.disconnected, `${node} is no member of the cluster now`);
  if (node !== state.dc) return "S_NOT_DC";
  return underWay(state) === undefined ? "S_IDLE" : "S_TRANSITION_ENGINE";
}
