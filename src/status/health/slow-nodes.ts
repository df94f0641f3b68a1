/** Warnings about leases that keep lapsing. Each names the node, the link or the witness that is too slow. */

import type { NodeName } from "../../core/model/names.js";
import { FAULT_TEXTS } from "../../core/services/fault-texts.js";
import type { StatusModel } from "../model.js";
import { advise, clusterWarning, detailedByWhy, type HealthProblem, nodeProblem } from "../problems/problem.js";
import { listFaults } from "./faults.js";

const { statement, cure } = FAULT_TEXTS["slow-holder"];
const CONFIRMED_LATE = "addresses have been silent because it confirmed their leases too late";

export function slowNodeWarnings({ view, state }: StatusModel): HealthProblem[] {
  const slowHolders = listFaults(view, "slow-holder").map(({ node }) => node);
  const online = view.nodes.flatMap(({ name, online }) => (online ? name : []));
  const reports = online.flatMap((holder) => {
    const voters = view.settings.nodesByName.get(holder)?.conditions.lateVoters;
    return voters ? { holder, voters } : [];
  });
  const late = reports
    .flatMap(({ holder, voters }) => voters.nodes.map((voter) => ({ holder, voter })))
    .filter(({ voter }) => online.includes(voter) && !slowHolders.includes(voter));
  // Only its own report of a stall tells a slow voter from a link that loses packets.
  const hasStalled = (voter: NodeName) => state.stalls.some(({ node }) => node === voter);
  const slowVoters = new Set(late.map(({ voter }) => voter).filter(hasStalled));
  return [
    ...slowHolders.map((node) => detailedByWhy(slowNode(node, statement("", "")))),
    ...[...slowVoters].map((node) => slowNode(node, CONFIRMED_LATE)),
    ...late.flatMap(({ holder, voter }) => (slowVoters.has(voter) ? [] : slowLink(holder, voter))),
    ...(reports.some(({ voters }) => voters.hasWitness) ? [slowWitness()] : []),
  ];
}

function slowNode(node: NodeName, reason: string): HealthProblem {
  return advise(nodeProblem(`slow node: ${node} (${reason})`, node), cure(` on ${node}`));
}

function slowLink(holder: NodeName, voter: NodeName): HealthProblem {
  const reason = "addresses have been silent because the confirmations of their leases arrived too late";
  return advise(clusterWarning(`slow link: ${holder} to ${voter} (${reason})`), cure(" between these nodes"));
}

function slowWitness(): HealthProblem {
  return advise(clusterWarning(`slow witness (${CONFIRMED_LATE})`), cure(" on the witness and on the way to it"));
}
