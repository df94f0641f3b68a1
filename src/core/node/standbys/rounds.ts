/** A round of the comparison: every member surveys itself, then they try each other's ports, and the DC judges. */

import type { Comparison, Difference } from "../../cib/health/comparisons.js";
import { isUnreachable } from "../../cib/health/probe-results.js";
import type { ClusterStatus, NodeStatus } from "../../cib/status.js";
import { memberNames } from "../../cluster/membership/view.js";
import { ATTEMPT_TIMEOUT_MS } from "../../health/probe/tasks.js";
import { findExpiringCertificates } from "../../health/standbys/certificates.js";
import { findClosedPorts, planFirewallTests } from "../../health/standbys/firewalls.js";
import { unreachablePorts } from "../../health/standbys/holder-records.js";
import { judgeService } from "../../health/standbys/judge.js";
import type { Observations } from "../../health/standbys/observations.js";
import { findProbeDoubts } from "../../health/standbys/probe-doubts.js";
import type { Endpoint } from "../../health/survey/survey.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName, ResourceId } from "../../model/names.js";
import { getOwn } from "../../model/records.js";
import type { MessageOf } from "../../protocol/peer-messages.js";
import { newestRevision } from "../context/queries.js";
import { hasHungExecutor } from "../peers/fault-reports.js";
import { changeStatus, setCondition } from "../replication/broadcast.js";
import { currentPlan } from "./plan.js";
import { holderRecords, saveRecords, storeComparisons } from "./records.js";
import type { Round, StepContext } from "./state.js";
import { setStandbysState } from "./writer.js";

export const INTERVAL_MS: Millis = 30_000;
/** The interval while a difference is new, or no client reaches a holder. */
const SHORT_INTERVAL_MS: Millis = 5000;
/** A request to a site reaches the user's servers and logs, so it is rare. */
const THOROUGH_INTERVAL_MS: Millis = 600_000;
/** Any user who may read the status can ask for a round. */
const MIN_THOROUGH_INTERVAL_MS: Millis = 3000;
const SURVEY_TIMEOUT_MS: Millis = 6000;
const TEST_TIMEOUT_MS: Millis = 2 * ATTEMPT_TIMEOUT_MS;

export function startRound(context: StepContext): void {
  const { state, now, dc } = context;
  const { clients, lastNumber, thoroughAt } = dc.standbys;
  const members = memberNames(dc.view);
  // A remembered reply may be out of date on either node. HAProxy can replace a certificate without a reload.
  const doubtsReplies =
    showsExpiredCertificate(context) ||
    storedDifferences(context).some(({ kind }) => kind === "sites" || kind === "certificates");
  const pause = clients.length > 0 || doubtsReplies ? MIN_THOROUGH_INTERVAL_MS : THOROUGH_INTERVAL_MS;
  const isThorough = now.mono >= thoroughAt + pause;
  const plan = currentPlan(context, isThorough);
  const waitingFor = plan.services.length > 0 ? members.filter((node) => !hasHungExecutor(state, node)) : [];
  const round: Round = {
    number: lastNumber + 1,
    step: "surveying",
    waitingFor,
    until: now.mono + SURVEY_TIMEOUT_MS,
    clients,
    initialStatus: state.status,
    surveys: {},
    firewalls: {},
    closed: isThorough ? [] : context.dc.standbys.closed,
  };
  setStandbysState(context, { lastNumber: round.number, clients: [], due: Infinity, dueIfIdle: Infinity });
  if (isThorough) setStandbysState(context, { thoroughAt: now.mono });
  for (const node of waitingFor) {
    const { groups = [], addresses = [] } = getOwn(plan.requests, node) ?? {};
    const request = { groups, addresses, isThorough, watched: deadPorts(state.status.nodes[node]) };
    context.send([node], { kind: "survey-node", view: dc.view.id, round: round.number, request });
  }
  continueRound(context, round);
}

export function hasFailingProbe(nodes: ClusterStatus["nodes"]): boolean {
  return Object.values(nodes).some(({ conditions }) =>
    Object.values(conditions?.probes ?? {}).some(({ failures }) => failures.length > 0),
  );
}

/** Returns the ports of the node's services that no client seems to reach. */
function deadPorts(status: NodeStatus | undefined): Endpoint[] {
  return Object.values(status?.conditions?.probes ?? {})
    .filter(isUnreachable)
    .flatMap(unreachablePorts);
}

function showsExpiredCertificate({ state, dc, now }: StepContext): boolean {
  return memberNames(dc.view)
    .flatMap((node) => Object.values(state.status.nodes[node]?.conditions?.certificates ?? {}))
    .some(({ expiring }) => expiring.some(({ expiresAt }) => expiresAt < now.wall));
}

function storedDifferences({ state, dc }: StepContext): Difference[] {
  return memberNames(dc.view)
    .flatMap((node) => Object.values(state.status.nodes[node]?.conditions?.comparisons ?? {}))
    .flatMap(({ differences }) => differences);
}

export function handleSurvey(context: StepContext, from: NodeName, message: MessageOf<"node-surveyed">): void {
  const round = awaitedRound(context, from, message.round, "surveying");
  const { survey } = message;
  if (round) continueRound(context, survey ? { ...round, surveys: { ...round.surveys, [from]: survey } } : round);
}

export function handleFirewallResults(
  context: StepContext,
  from: NodeName,
  message: MessageOf<"firewalls-tested">,
): void {
  const round = awaitedRound(context, from, message.round, "testing-firewalls");
  if (round) continueRound(context, { ...round, firewalls: { ...round.firewalls, [from]: message.results } });
}

/** Returns the round after the node's answer, or undefined if it does not wait for that. */
function awaitedRound({ dc }: StepContext, node: NodeName, number: number, step: Round["step"]): Round | undefined {
  const { round } = dc.standbys;
  if (round?.number !== number || round.step !== step || !round.waitingFor.includes(node)) return undefined;
  return { ...round, waitingFor: round.waitingFor.filter((each) => each !== node) };
}

function continueRound(context: StepContext, round: Round): void {
  setStandbysState(context, { round });
  if (round.waitingFor.length === 0) advanceRound(context);
}

/** Ends the current step with the answers that have arrived. */
export function advanceRound(context: StepContext): void {
  const { state, now, dc } = context;
  const { round, plan } = dc.standbys;
  if (!round) return;
  const seen = { ...round, configuration: newestRevision(state).configuration, status: state.status, now: now.wall };
  // The surveys may be enough for a doubt, which should be known before an alert reports the outage.
  for (const node of memberNames(dc.view))
    setCondition(context, node, "probeDoubts", findProbeDoubts(seen, plan.services, node));
  if (round.step === "testing-firewalls") {
    finishRound(context, round, seen);
    return;
  }
  const testsByProber = planFirewallTests(seen, plan.services);
  for (const [prober, tests] of testsByProber)
    context.send([prober], { kind: "test-firewalls", view: dc.view.id, round: round.number, tests });
  const waitingFor = [...testsByProber.keys()].filter((node) => !hasHungExecutor(state, node));
  continueRound(context, { ...round, step: "testing-firewalls", waitingFor, until: now.mono + TEST_TIMEOUT_MS });
}

function finishRound(context: StepContext, { clients }: Round, seen: Observations): void {
  const { services } = context.dc.standbys.plan;
  const members = memberNames(context.dc.view);
  const before = Map.groupBy(holderRecords(context), ({ service }) => service);
  const judgements = new Map(
    services.map((plan) => [plan.service, judgeService(seen, plan, before.get(plan.service) ?? [])]),
  );
  const comparisonsOf = (node: NodeName) =>
    [...judgements].flatMap(([service, { comparisons }]): [ResourceId, Comparison][] => {
      const comparison = comparisons.get(node);
      return comparison ? [[service, comparison]] : [];
    });
  for (const node of members) {
    storeComparisons(context, node, Object.fromEntries(comparisonsOf(node)));
    setCondition(context, node, "certificates", findExpiringCertificates(seen, services, node));
  }
  // A service that is disabled keeps its records.
  const idle = [...before].flatMap(([service, records]) => (judgements.has(service) ? [] : records));
  saveRecords(context, [...idle, ...[...judgements.values()].flatMap(({ records }) => records)]);
  const isUrgent =
    storedDifferences(context).some(({ isConfirmed, since }) => !isConfirmed && seen.now - since < INTERVAL_MS) ||
    members.some((node) => deadPorts(seen.status.nodes[node]).length > 0);
  const interval = services.length === 0 ? Infinity : isUrgent ? SHORT_INTERVAL_MS : INTERVAL_MS;
  const due = Math.min(context.dc.standbys.due, context.now.mono + interval);
  setStandbysState(context, { round: undefined, due, closed: findClosedPorts(seen, services) });
  for (const client of clients) changeStatus(context, [], { kind: "reply", to: client, message: "" });
}
