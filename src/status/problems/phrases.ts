/** The texts of texts.ts that depend on several circumstances. */

import { describeImpact } from "../../core/change/consequence.js";
import { WITNESS } from "../../core/cib/membership/credentials.js";
import { confirmedOffNodes } from "../../core/cib/membership/membership-config.js";
import { isWithdrawable, stopPhaseOf, stoppingMembers } from "../../core/cib/node-stops.js";
import { cleanupCommand, nameInStatement, whyCommand } from "../../core/cib/setups/resource-names.js";
import { countedMembership, isKeptApart } from "../../core/client/missing-votes.js";
import { nonVotersOf } from "../../core/cluster/quorum/quorum.js";
import { isOutOfSight, type ServiceAssessment } from "../../core/health/forecast/assessment.js";
import { adviseOnDifference, adviseOnFaults } from "../../core/health/forecast/fault-texts.js";
import { type LocatedFault, listNames } from "../../core/health/forecast/faults.js";
import { comparisonOf, listReasons, listSubjects } from "../../core/health/forecast/standbys.js";
import { type NodeName, primitiveId, type ResourceId } from "../../core/model/names.js";
import { shellLine, shellQuote } from "../../core/model/shell.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { currentFencing } from "../../core/resources/fencing/summary.js";
import { isUnreachable, mayRunElsewhere } from "../cluster/membership.js";
import { usesAvailabilityMode } from "../cluster/two-node.js";
import { describeResult } from "../health/checks.js";
import { awaitedNodes, type StatusModel } from "../model.js";
import { failureBans } from "../resources/history.js";
import { isCritical, type LineFacts, type Problem, type ProblemKind, type ProblemOf } from "./problem.js";

type Facts<Kind extends ProblemKind = ProblemKind> = LineFacts<ProblemOf<Kind>>;
type WithFault = { readonly fault: LocatedFault };

export const ONE_PRIMARY = "only one node should be the primary";
export const DEMOTE = "demote all primaries but one, or correct the check";

export function whyOf({ configuration, name }: Facts): string {
  return whyCommand(configuration, primitiveId(name));
}

export function referToWhy(line: Facts): string {
  return `\`${whyOf(line)}\` says what to do`;
}

export function adviseOnForcedQuorum(state: ClusterState): string {
  const nodes = confirmedOffNodes(state.membership);
  const advice = `boot a missing node only when it can reach ${state.self}, or services may run twice`;
  return nonVotersOf(countedMembership(state)).some((node) => nodes.includes(node))
    ? `${advice}; forced quorum ends with a reboot, so remove nodes that will not return with \`crm cluster remove\``
    : advice;
}

export function describeOfflineNode(node: NodeName, model: StatusModel): string {
  const { status } = model.state;
  const cause = currentFencing(status, node)?.cause;
  const text = `${isPending(node, model) ? "pending" : "offline"} node: ${node}`;
  if (cause) return `${text} (fenced: ${cause})`;
  if (isPending(node, model) || hasMismatch(node, model) || !isStoppedByQuorum(model)) return text;
  if (status.nodes[node]?.state === "left") return `${text} (its daemon was stopped)`;
  return status.nodes[node]?.state === "lost" ? `${text} (lost without a shutdown)` : text;
}

/** Returns undefined if the advice on a mismatch, or on the lack of quorum, applies. */
export function adviseOnOfflineNode(node: NodeName, model: StatusModel): string | undefined {
  const { state } = model;
  if (hasMismatch(node, model) || isStoppedByQuorum(model)) return undefined;
  if (isPending(node, model)) return "if it does not join, run `crm cluster health`";
  const start = "run `crm cluster start` on it";
  if (awaitedNodes(state).includes(node)) return `the new cluster is waiting for it: ${start}`;
  if (state.status.nodes[node]?.state === "left") return `its daemon was stopped: ${start}`;
  return `check its power and network, and ${start}`;
}

function isPending(node: NodeName, { view }: StatusModel): boolean {
  return view.nodes.some(({ name, pending }) => name === node && pending);
}

/** This node may also have reported that it waits for `node` before it loads its quorate.yaml. */
function hasMismatch(node: NodeName, { state }: StatusModel): boolean {
  const waits = state.mismatches?.some((each) => each.node === state.self && each.setting === "file") === true;
  return isKeptApart(state, node) || (waits && awaitedNodes(state).includes(node));
}

export function isStoppedByQuorum(model: StatusModel): boolean {
  return !model.state.quorate && !usesAvailabilityMode(model);
}

export function adviseOnStop({ blocks }: ProblemOf<"stopping-node">, { name, state: { status } }: Facts): string {
  const steps = [...describeImpact(blocks)];
  if (stopPhaseOf(status, name) === "ready") steps.push(`to finish the stop, run \`crm cluster stop\` on ${name}`);
  const withdrawable = stoppingMembers(status).filter((node) => isWithdrawable(status, node));
  if (withdrawable.includes(name))
    steps.push(`to withdraw the stop, run \`${shellLine(["crm", "cluster", "start", ...withdrawable])}\``);
  return steps.join("; ") || "its daemon exits when its resources have stopped or moved";
}

/** Returns the line of the check that keeps a service down. It has all nodes of the check, and its output. */
export function quotedCheck({ faults: [first] }: ServiceAssessment, line: Facts) {
  return first?.kind === "check" ? line.checkLine(first.resource) : undefined;
}

export function adviseOnService({ service }: ProblemOf<"service">, line: Facts): string | undefined {
  const kind = service.faults[0]?.kind;
  const failed = kind === "address-probe" || kind === "undelivered" ? [] : service.faults.map((each) => each.resource);
  return quotedCheck(service, line)?.advice ?? line.failureOf(failed) ?? service.nextStep;
}

export function labelOfStopped({ model, services }: Facts): string {
  const isPartial = mayRunElsewhere(model) || (model.view.nodes.some(isUnreachable) && services.some(isOutOfSight));
  return isPartial ? "not running in this partition" : "stopped resource";
}

export function bannedInstances({ instances }: ProblemOf<"stopped-resource">, model: StatusModel): ResourceId[] {
  const bans = failureBans(model).filter(({ isConflict }) => !isConflict);
  return instances.map(({ historyId }) => historyId).filter((id) => bans.some(({ resource }) => resource === id));
}

export function adviseOnStopped(problem: ProblemOf<"stopped-resource">, line: Facts): string | undefined {
  if (isStoppedByQuorum(line.model)) return undefined;
  const failure = line.failureOf(bannedInstances(problem, line.model));
  return failure ?? (isCritical(problem) ? line.explain(line.name) : undefined) ?? referToWhy(line);
}

export function adviseOnFault({ fault }: WithFault, { all, configuration }: LineFacts<Problem & WithFault>): string {
  const faults = all.map((each) => each.fault);
  // The servers in one line may be down for different reasons.
  const alike = fault.kind === "server-down" ? faults : [fault];
  const reasons = listNames(alike.flatMap((each) => ("reason" in each ? describeResult(each) : [])));
  const cure = adviseOnFaults(configuration, faults);
  return reasons ? `${reasons}; ${cure}` : cure;
}

export function adviseOnConflict(_: Problem, { name }: Facts): string {
  return (
    "remove the address from the other host that answers for it; the cluster tries again by itself. " +
    `If that is a router with proxy ARP, run \`crm resource param ${shellQuote(primitiveId(name))} set conflict_wait 0\``
  );
}

export function describeDifferences(
  { scope: service, node }: ProblemOf<"difference">,
  line: Facts<"difference">,
): string {
  const differences = line.all.map((each) => each.difference);
  const services = listNames(line.all.map((each) => nameInStatement(line.configuration, each.scope)));
  const verb = comparisonOf(line.model.view, service, node)?.isInherited
    ? `${line.all.every((each) => each.scope === service) ? "has" : "have"} probably lost`
    : "would lose";
  return `${services} ${verb} ${listSubjects(differences)} on ${node}: ${listReasons(differences)}`;
}

export function adviseOnDifferences(
  { scope: service, node }: ProblemOf<"difference">,
  line: Facts<"difference">,
): string {
  const { all, configuration, model } = line;
  const [cure = "", other] = new Set(all.map((each) => adviseOnDifference(configuration, each.difference, node)));
  if (!comparisonOf(model.view, service, node)?.isInherited)
    return other ? `${cure}; likewise for the others: see \`${whyCommand(configuration, service)}\`` : cure;
  const isSingle = all.every((each) => each.scope === service);
  const cleanup = isSingle ? cleanupCommand(configuration, service) : "crm resource cleanup";
  return `${cure}; if no other node can test the repair, end this warning with \`${cleanup}\``;
}

export function describeBacklog(problems: readonly ProblemOf<"failing-alert">[]): string {
  if (problems.some(({ failure }) => failure.isRetrying)) return " (a message is waiting)";
  return problems.some(({ failure }) => failure.hasSkipped) ? " (a refused message was skipped)" : "";
}

export function adviseOnAlert({ failure }: ProblemOf<"failing-alert">, { name, all }: Facts<"failing-alert">): string {
  const test = `\`crm alert ${shellLine(name ? ["test", name] : ["test"])}\``;
  return all.some((each) => each.failure.isRetrying)
    ? `${failure.reason}; the cluster keeps trying, and ${test} makes it try at once`
    : `${failure.reason}; after the repair, run ${test}`;
}

export function describeKeyRotation({ keyRotation, quorate }: ClusterState): string {
  const warning = "the old cluster key is still valid: key rotation";
  const waitingFor = keyRotation?.waitingFor ?? [];
  // Without quorum, `rotate-key --exclude-offline` would be refused.
  if (!quorate) {
    const remedy = waitingFor.includes(WITNESS)
      ? "the witness is offline; if it is gone for good, run: crm --force cluster remove --qdevice"
      : "see: crm cluster quorum";
    return `${warning} is waiting for quorum; ${remedy}`;
  }
  if (waitingFor.length === 0) return `${warning} is in progress`;
  const advice = "to finish it now, run: crm cluster rotate-key --exclude-offline";
  return `${warning} is waiting for ${waitingFor.join(", ")} to come online; ${advice}`;
}
