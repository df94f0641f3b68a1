/** Lists the problems of the nodes, and of the safeguards that a failover needs. This needs no assessment of the services. */

import { blockedStops } from "../../core/change/predict.js";
import { confirmedOffNodes } from "../../core/cib/membership/membership-config.js";
import { stoppingMembers } from "../../core/cib/node-stops.js";
import { unmergedVersions } from "../../core/cib/revisions/unmerged-revisions.js";
import { forecast } from "../../core/health/forecast/forecast.js";
import { unlessThrown } from "../../core/model/invariant.js";
import { type NodeName, type ResourceId, sortedKeys } from "../../core/model/names.js";
import { getOwn } from "../../core/model/records.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { assessClusterFencing, assessNodeFencing } from "../cluster/fencing-readiness.js";
import { failedLinks, witnessWarning } from "../cluster/membership.js";
import { ticketWarnings } from "../cluster/ticket-warnings.js";
import { missingTickets, ticketViews } from "../cluster/tickets.js";
import { indispensableNodes, usesAvailabilityMode } from "../cluster/two-node.js";
import { listFaults } from "../health/faults.js";
import type { StatusModel } from "../model.js";
import { fileProblems } from "../resources/files.js";
import { resourcesLeftRunning, unsafeOptions } from "../resources/protection.js";
import { CLUSTER, ofNode, ofResource, type Problem } from "./problem.js";

export function clusterProblems(model: StatusModel): Problem[] {
  return [
    membershipProblems,
    stopProblems,
    summaryProblems,
    linkProblems,
    fencingProblems,
    alertProblems,
    ticketProblems,
    managedFileProblems,
    timingProblems,
  ].flatMap((list) => list(model));
}

function membershipProblems(model: StatusModel): Problem[] {
  const { state, view } = model;
  const problems: Problem[] = [];
  if (!state.quorate && usesAvailabilityMode(model))
    problems.push({
      ...CLUSTER,
      kind: "no-quorum",
      effect: "risk",
      node: view.nodes.find((each) => !each.online)?.name,
    });
  else if (!state.quorate) problems.push({ ...CLUSTER, kind: "no-quorum", effect: "outage" });
  else if (confirmedOffNodes(state.membership).length > 0)
    problems.push({ ...CLUSTER, kind: "forced-quorum", effect: "risk" });
  if (state.status.schedulerError !== undefined)
    problems.push({ ...CLUSTER, kind: "scheduler-error", effect: "outage" });
  if (state.dc === undefined) problems.push({ ...CLUSTER, kind: "no-dc", effect: "defect" });
  for (const { name, online, unclean } of view.nodes) {
    if (unclean !== undefined) problems.push({ ...ofNode(name), kind: "unclean-node", effect: "outage" });
    else if (!online) problems.push({ ...ofNode(name), kind: "offline-node", effect: "defect" });
  }
  return problems;
}

function stopProblems({ state, now }: StatusModel): Problem[] {
  const stopping = stoppingMembers(state.status);
  if (stopping.length === 0 || state.status.imported) return [];
  const allBlocks = unlessThrown(() => blockedStops(forecast(state, [], now))) ?? [];
  return stopping.map((node) => {
    const blocks = allBlocks.filter((each) => each.node === node);
    return {
      ...ofNode(node),
      kind: "stopping-node",
      effect: "risk",
      blocks,
      isPlanned: blocks.length === 0 || undefined,
    };
  });
}

/** Returns the problems that the summary of `crm_mon` shows too. */
export function summaryProblems(model: StatusModel): Problem[] {
  const { state, view } = model;
  const problems = pairProblems(model);
  for (const id of unmergedVersions(state.revision.configuration))
    problems.push({ kind: "unmerged-revision", subject: { kind: "revision", id }, effect: "risk" });
  for (const { option, message } of unsafeOptions(view)) {
    const subject = { kind: "setting", id: option } as const;
    problems.push({ kind: "unsafe-option", subject, effect: "risk", resources: fencedResources(model), message });
  }
  for (const { node, resources, isWaiting } of resourcesLeftRunning(view))
    problems.push({ ...ofNode(node), kind: "left-running", effect: isWaiting ? "outage" : "risk", resources });
  for (const { node, clockAheadMs: aheadMs } of state.peers)
    if (aheadMs !== 0) problems.push({ ...ofNode(node), kind: "clock", effect: "risk", aheadMs });
  if (state.keyRotation)
    problems.push({ ...CLUSTER, kind: "key-rotation", effect: "risk", resources: [], isPlanned: true });
  for (const { node, message } of state.etcd?.problems ?? [])
    problems.push({ ...CLUSTER, kind: "etcd", node, effect: "defect", message, isPlanned: false });
  for (const mismatch of state.mismatches ?? []) {
    const { node, setting: scope } = mismatch;
    // The file is edited on one node after another, and then applied.
    const isPlanned = scope === "file" || undefined;
    problems.push({ ...ofNode(node), kind: "mismatch", scope, effect: "defect", mismatch, isPlanned });
  }
  for (const { node, code: scope, message } of state.faults ?? [])
    problems.push({ ...ofNode(node), kind: "node-fault", scope, effect: "defect", message });
  return problems;
}

function pairProblems(model: StatusModel): Problem[] {
  if (!usesAvailabilityMode(model)) {
    const nodes = indispensableNodes(model);
    return nodes.length > 0 ? [{ ...CLUSTER, kind: "no-third-vote", effect: "risk", nodes }] : [];
  }
  const problems: Problem[] = [];
  for (const [node, { state, conditions }] of Object.entries(model.state.status.nodes))
    for (const { id } of state === "member" ? model.view.settings.primitives : []) {
      const { gateway, use } = getOwn(conditions?.addresses, id) ?? {};
      const problem = { ...ofResource(id, node), effect: "risk", isPlanned: false } as const;
      if (gateway === "unreachable") problems.push({ ...problem, kind: "unreachable-gateway" });
      if (use === "in-use") problems.push({ ...problem, kind: "address-in-use" });
    }
  return problems;
}

function linkProblems({ state }: StatusModel): Problem[] {
  const problems = failedLinks(state).map(
    ({ link, peer }): Problem => ({ ...ofNode(peer), kind: "failed-link", scope: String(link), effect: "defect" }),
  );
  const message = witnessWarning(state);
  return message === undefined ? problems : [...problems, { ...CLUSTER, kind: "witness", effect: "defect", message }];
}

/** Returns a problem for each node whose fencing might not work, or else one for the cluster. */
function fencingProblems(model: StatusModel): Problem[] {
  const { style = "good", text: message = "" } = assessClusterFencing(model) ?? {};
  if (style === "good") return [];
  const problem = { kind: "fencing", resources: fencedResources(model), message } as const;
  const effects = { warning: "risk", bad: "defect" } as const;
  const ofNodes = sortedKeys(model.state.membership.nodes).flatMap((id): Problem | [] => {
    const own = assessNodeFencing(id, model);
    if (!own || own.style === "good") return [];
    return { ...problem, subject: { kind: "node", id }, effect: effects[own.style], ownMessage: `${id}: ${own.text}` };
  });
  return ofNodes.length > 0 ? ofNodes : [{ ...problem, ...CLUSTER, effect: effects[style], ownMessage: message }];
}

function fencedResources({ view }: StatusModel): ResourceId[] {
  return view.settings.primitives.flatMap(({ id, isExclusive, requires }) =>
    isExclusive && requires !== "lease" ? id : [],
  );
}

/** The public view has no ids of alerts, so all its failures have the same subject. */
function alertProblems({ state, view }: StatusModel): Problem[] {
  return view.nodes.flatMap(({ name: node, online }) =>
    ((online && state.status.nodes[node]?.conditions?.alerts) || []).map(
      (failure): Problem => ({
        kind: "failing-alert",
        subject: { kind: "alert", id: failure.alert },
        node,
        effect: "defect",
        resources: [],
        failure,
      }),
    ),
  );
}

/** A site is passive only while another one is active. That is known only for an automatic ticket. */
function ticketProblems({ state, now }: StatusModel): Problem[] {
  const ofTicket = (id: string) => ({ subject: { kind: "ticket", id } as const, resources: dependentsOf(state, id) });
  const problems: Problem[] = [];
  for (const { name, granted, arbitration } of missingTickets(state))
    if (!granted && arbitration && arbitration.holder === undefined)
      problems.push({ ...ofTicket(name), kind: "vacant-ticket", effect: "outage" });
  for (const ticket of ticketViews(state))
    for (const { code: scope, message } of ticketWarnings(state, ticket, now))
      problems.push({ ...ofTicket(ticket.name), kind: "ticket", scope, effect: "risk", message });
  return problems;
}

function dependentsOf({ revision }: ClusterState, ticket: string): ResourceId[] {
  return revision.configuration.constraints.flatMap((each) =>
    each.kind === "ticket" && each.ticket === ticket
      ? (each.resource ?? each.sets?.flatMap(({ members }) => members) ?? [])
      : [],
  );
}

/** Omits the expiry of certificates, whose effect depends on the services. */
function managedFileProblems({ state, now }: StatusModel): Problem[] {
  return fileProblems(state, now).flatMap(({ kind: scope, path, node, resources, text, remedy }): Problem | [] => {
    if (scope === "expiring" || scope === "expired") return [];
    // If an edit keeps a node from taking over, its readiness test reports that.
    const isPlanned = scope === "drifted" || scope === "unloaded" || undefined;
    const subject = { kind: "file", id: path } as const;
    return { kind: "file", subject, scope, node, effect: "risk", resources, isPlanned, message: text, remedy };
  });
}

/** Returns the stalls of daemons, and the nodes, links and witnesses that confirm leases too late. */
function timingProblems({ view, state }: StatusModel): Problem[] {
  const slowHolders = listFaults(view, "slow-holder").map(({ node }) => node);
  const online = view.nodes.flatMap(({ name, online }) => (online ? name : []));
  // Only its own report of a stall tells a slow voter from a link that loses packets.
  const hasStalled = (voter: NodeName) => state.stalls.some(({ node }) => node === voter);
  const problems = state.stalls.map(
    (stall): Problem => ({ ...ofNode(stall.node), kind: "stall", effect: "risk", stall }),
  );
  for (const holder of online) {
    const { nodes = [], hasWitness } = view.settings.nodesByName.get(holder)?.conditions.lateVoters ?? {};
    for (const voter of nodes.filter((each) => online.includes(each) && !slowHolders.includes(each)))
      problems.push(
        hasStalled(voter)
          ? { ...ofNode(voter), kind: "slow-voter", effect: "risk" }
          : { kind: "slow-link", subject: { kind: "node", id: voter }, scope: holder, effect: "risk" },
      );
    if (hasWitness) problems.push({ ...CLUSTER, kind: "slow-witness", effect: "risk" });
  }
  return problems;
}
