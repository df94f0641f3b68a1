/** Describes the nodes that hear each other but disagree about the node list or the key, in the same words on both sides. */

import { compareNames, type Name, type NodeName } from "../../model/names.js";
import { type PublicText, publicText } from "../../model/public-text.js";
import { mayAdoptFrom } from "../../protocol/announcement.js";
import type { Mismatch } from "../../protocol/client-api.js";
import { hasConfiguration } from "../context/queries.js";
import { foundCluster } from "./discovery.js";
import { isRemoved } from "./removal.js";
import type { NodeState, Rejection } from "./state.js";

/** Returns one report for each node that needs a repair, which may be this one. */
export function rejectionReports(state: NodeState): readonly Mismatch[] {
  const { self, cluster } = state.settings;
  if (isRemoved(state)) return [{ node: self, setting: "node-list", message: describeRemoval(state) }];
  const reports = Object.values(state.peers.rejections).map((each) => describeRejection(state, each));
  const byNode = new Map(reports.map((report) => [report.node, report]));
  const found = foundCluster(state);
  if (found?.kind === "rejecting" && !byNode.has(self)) byNode.set(self, notListed(self, cluster));
  if (found?.kind === "unconfirmed" && !mayAdoptFrom(state.membershipConfig, self, found.from))
    byNode.set(self, unlistedSender(state, found.from));
  if (state.peers.retiredKeyDigest !== undefined)
    byNode.set(self, { node: self, setting: "key", message: describeRetiredKey(state) });
  return [...byNode.values()].sort((a, b) => compareNames(a.node, b.node));
}

/** Tells the administrator of a node with a removal notice what has happened, and what to do. */
export function describeRemoval({ settings: { self, cluster } }: NodeState): PublicText {
  return publicText`${self} is running, but was removed from ${cluster}, so it starts no resources and accepts no changes; to add it again, ${joinAgain(self)}; otherwise run \`crm cluster stop\` and \`crm cluster disable\` on ${self}`;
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
    case "retired-key":
      return { node: rejected, setting: "key", message: describeRetiredKey(state, rejected) };
    case "outdated-list": {
      const message = publicText`${rejecting} is running apart from ${rejected}, with a node list that lacks it, and may be a second cluster; to replace its state, ${joinAgain(rejecting)}`;
      return { node: rejecting, setting: "node-list", message };
    }
  }
}

/** Returns the problem of a node whose key is retired, by default this one, and the remedy. */
export function describeRetiredKey({ settings }: NodeState, node: NodeName = settings.self): PublicText {
  return publicText`${node} is running with a former key of ${settings.cluster}; copy the key file from a member and restart quorated on ${node}, or ${joinAgain(node)}`;
}

function unlistedSender({ settings: { self, cluster } }: NodeState, sender: NodeName): Mismatch {
  const message = publicText`${sender} claims to belong to ${cluster}, but quorate.yaml on ${self} does not list it; start a node that the file lists, or copy quorate.yaml and the key file from a member and restart quorated on ${self}; if ${sender} was removed, stop it first`;
  return { node: self, setting: "node-list", message };
}

function notListed(node: NodeName, cluster: Name): Mismatch {
  const message = publicText`${node} is running, but was removed from ${cluster} or has not been added; to add it, ${joinAgain(node)}; otherwise run \`crm cluster stop\` and \`crm cluster disable\` on ${node}`;
  return { node, setting: "node-list", message };
}

function joinAgain(node: NodeName): PublicText {
  return publicText`run \`crm cluster token\` on a member and \`crm cluster join\` on ${node}`;
}
