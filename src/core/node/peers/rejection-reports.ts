/** Describes the nodes that hear each other but disagree about the node list or the key, in the same words on both sides. */

import { compareNames, type Name, type NodeName } from "../../model/names.js";
import { type PublicText, publicText } from "../../model/public-text.js";
import type { Mismatch } from "../../protocol/client-api.js";
import { hasConfiguration } from "../context/queries.js";
import { foundCluster } from "./discovery.js";
import type { NodeState, Rejection } from "./state.js";

/** One report for each node that needs a repair, which may be this one. */
export function rejectionReports(state: NodeState): readonly Mismatch[] {
  const { self, cluster } = state.settings;
  const reports = Object.values(state.peers.rejections).map((each) => describeRejection(state, each));
  const byNode = new Map(reports.map((report) => [report.node, report]));
  if (foundCluster(state)?.acceptsNode === false && !byNode.has(self)) byNode.set(self, notListed(self, cluster));
  return [...byNode.values()].sort((a, b) => compareNames(a.node, b.node));
}

function describeRejection(state: NodeState, { peer, by, reason, isConfigured }: Rejection): Mismatch {
  const { self, cluster } = state.settings;
  const rejecting: NodeName = by === "self" ? self : peer.node;
  const rejected: NodeName = by === "self" ? peer.node : self;
  switch (reason) {
    case "not-listed": {
      if (isConfigured || hasConfiguration(state)) return notListed(rejected, cluster);
      const message = publicText`quorate.yaml on ${rejecting} does not list ${rejected}, which is running; install the same file on all nodes, and run \`crm cluster restart\` on them`;
      return { node: rejecting, setting: "node-list", message };
    }
    case "retired-key": {
      const message = publicText`${rejected} is running with a former key of ${cluster}; copy the key file from a member and restart quorated on ${rejected}, or ${joinAgain(rejected)}`;
      return { node: rejected, setting: "key", message };
    }
    case "outdated-list": {
      const message = publicText`${rejecting} is running apart from ${rejected}, with a node list that lacks it, and may be a second cluster; to replace its state, ${joinAgain(rejecting)}`;
      return { node: rejecting, setting: "node-list", message };
    }
  }
}

function notListed(node: NodeName, cluster: Name): Mismatch {
  const message = publicText`${node} is running, but was removed from ${cluster} or has not been added; to add it, ${joinAgain(node)}; otherwise run \`crm cluster stop\` and \`crm cluster disable\` on ${node}`;
  return { node, setting: "node-list", message };
}

function joinAgain(node: NodeName): PublicText {
  return publicText`run \`crm cluster token\` on a member and \`crm cluster join\` on ${node}`;
}
