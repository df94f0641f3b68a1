/** Runs one round of the address probe on request, for `crm why` and for changes. Only root may do that. */

import { setTimeout as delay } from "node:timers/promises";
import { traitsOf } from "../../core/cib/agent-traits.js";
import type { Configuration } from "../../core/cib/configuration.js";
import {
  includesEndpoint,
  includesPort,
  type ProbedPort,
  type ProbeFailure,
} from "../../core/cib/health/probe-results.js";
import type { ServiceAssessment } from "../../core/health/forecast/assessment.js";
import { portCommand } from "../../core/health/forecast/fault-texts.js";
import {
  judgeAttempts,
  judgeInspection,
  lacksUdpListener,
  possibleProbers,
  withoutIsolatedFailures,
} from "../../core/health/probe/judge.js";
import {
  candidatePorts,
  expectedPorts,
  inspectionRequest,
  isTestable,
  learnUdpPorts,
  mergePorts,
  type ProbePlan,
  planAddressProbes,
  portRequest,
} from "../../core/health/probe/plan.js";
import { toSurveyed } from "../../core/health/probe/service.js";
import type { Inspection, PortAttempt, PortRequest } from "../../core/health/probe/tasks.js";
import type { Survey, SurveyRequest } from "../../core/health/survey/survey.js";
import { at } from "../../core/model/collections.js";
import type { Millis } from "../../core/model/duration.js";
import type { NodeName, ResourceId } from "../../core/model/names.js";
import { memoize } from "../../core/model/records.js";
import type { ClusterView } from "../../core/resources/scheduler/current.js";
import { findServices } from "../../core/resources/scheduler/services.js";
import { describePorts, probeResultOf } from "../../status/health/address-probe.js";
import type { StatusModel } from "../../status/model.js";
import { CommandError, ignoring } from "../common/command-error.js";
import { mapConcurrently } from "../common/concurrency.js";
import { ExitCode } from "../common/exit-codes.js";
import type { SessionServices } from "./session-services.js";

/** The node that is asked may be the one that hangs. */
const TIMEOUT_MS: Millis = 6000;
/** Keeps the open requests below the limit of a connection. */
const MAX_ROUNDS = 30;

export interface ProbeRound {
  readonly plan: ProbePlan;
  readonly holder: NodeName;
  /** Undefined if no other node could try a port. */
  readonly prober: NodeName | undefined;
  readonly expected: readonly ProbedPort[];
  readonly passed: readonly ProbedPort[];
  /** The UDP ports that no node can try, and that have not failed. */
  readonly untested: readonly (ProbedPort & { readonly lacksListener: boolean })[];
  /** The failures that the status reports if they last. */
  readonly failures: readonly ProbeFailure[];
  /** The failures of ports that have never answered and are not stated, so that clients may not use them. */
  readonly doubts: readonly ProbeFailure[];
}

const plansOf = memoize((view: ClusterView) => planAddressProbes(view.input.configuration, findServices(view)));

/** Returns undefined if the service has no address to probe. */
export function probePlanOf(view: ClusterView, service: ResourceId): ProbePlan | undefined {
  return plansOf(view).find((each) => each.service === service);
}

/** Returns undefined if the service does not run, or has no address to probe. Throws CommandError if a node cannot be asked. */
export async function probeNow(
  session: SessionServices,
  { view }: StatusModel,
  service: ServiceAssessment,
  alsoExpected: (plan: ProbePlan) => readonly ProbedPort[] = () => [],
): Promise<ProbeRound | undefined> {
  const { configuration, status } = view.input;
  const plan = probePlanOf(view, service.id);
  const [holder] = service.nodes;
  if (!plan || !holder) return undefined;
  const { ports = [], answered = [], failures: confirmed = [] } = probeResultOf(view, service) ?? {};
  // The result lists a stated port even if it has never worked.
  const stated = expectedPorts(plan, []);
  const proven = ports.filter(
    (port) => !includesPort(stated, port) || includesEndpoint([...answered, ...confirmed], port),
  );
  const known = [...alsoExpected(plan).filter((port) => isTestable(plan, port)), ...proven];
  const request = inspectionRequest(plan, expectedPorts(plan, known), { discovers: true, testsNetwork: true });
  const inspection = await ask<Inspection>(session, holder, "inspect-service", request);
  const learned = learnUdpPorts(plan, known, inspection);
  const expected = expectedPorts(plan, learned);
  const requests = mergePorts(expected, candidatePorts(plan, inspection)).flatMap((port) =>
    isTestable(plan, port) ? portRequest(plan, port) : [],
  );
  const { prober, attempts = [] } =
    (await tryFromTwo(session, possibleProbers(configuration, status, plan, holder), requests, inspection)) ?? {};
  const passed = attempts.filter(({ outcome }) => outcome === "passed");
  const now = Date.now();
  const required = attempts.filter((each) => includesPort(expected, each));
  const others = attempts.filter((each) => !includesEndpoint([...expected, ...stated], each));
  const failures = [
    ...judgeInspection(plan, inspection, learned, now),
    ...judgeAttempts(plan, inspection, required, now),
  ];
  const untested = expected
    .filter((port) => !isTestable(plan, port) && !includesEndpoint(failures, port))
    .map((port) => ({ ...port, lacksListener: lacksUdpListener(inspection, port) }));
  const doubts = judgeAttempts(plan, inspection, others, now);
  return { plan, holder, prober, expected, passed, untested, failures, doubts };
}

/** Returns the results of `probe` that are not undefined. It works on several subjects at a time. Throws Interrupted. */
export async function probeAll<Subject, Result>(
  session: SessionServices,
  subjects: readonly Subject[],
  probe: (subject: Subject) => Promise<Result | undefined>,
): Promise<Result[]> {
  const results = await mapConcurrently(subjects, MAX_ROUNDS, (each) => session.interruption.race(() => probe(each)));
  return results.filter((each) => each !== undefined);
}

/** Returns the better of two nodes' attempts, because a failure counts only if a second node confirms it. */
async function tryFromTwo(
  session: SessionServices,
  probers: readonly NodeName[],
  requests: readonly PortRequest[],
  inspection: Inspection,
) {
  const answers = await Promise.allSettled(
    probers.slice(0, 2).map(async (prober) => ({
      prober,
      attempts: withoutIsolatedFailures(inspection, await tryFrom(session, prober, requests)),
    })),
  );
  const count = (attempts: readonly PortAttempt[], wanted: PortAttempt["outcome"]) =>
    attempts.filter(({ outcome }) => outcome === wanted).length;
  return answers
    .flatMap((each) => (each.status === "fulfilled" ? each.value : []))
    .filter(({ attempts }) => attempts.length === 0 || count(attempts, "untried") < attempts.length)
    .sort((a, b) => count(b.attempts, "passed") - count(a.attempts, "passed"))[0];
}

/** Returns one attempt for each request. Throws CommandError if the node cannot be asked. */
export function tryFrom(
  session: SessionServices,
  node: NodeName,
  requests: readonly PortRequest[],
): Promise<PortAttempt[]> {
  return ask(session, node, "try-ports", requests);
}

/** Returns the survey of the canary test from the holder. Returns undefined without a proxy, or if the holder cannot be asked. */
export async function surveyHolder(
  session: SessionServices,
  { holder, plan }: ProbeRound,
  requests: SurveyRequest["requests"],
): Promise<Survey | undefined> {
  const servers = plan.servers.filter(({ agent }) => traitsOf(agent).role === "proxy");
  if (servers.length === 0) return undefined;
  return surveyNode(session, holder, { servers, addresses: plan.addresses.map(toSurveyed), requests });
}

/** Returns the survey, or undefined if the node cannot be asked. */
export function surveyNode(
  session: SessionServices,
  node: NodeName,
  request: SurveyRequest,
): Promise<Survey | undefined> {
  return ask<Survey>(session, node, "survey-servers", request).catch(ignoring());
}

async function ask<T>(
  session: SessionServices,
  node: NodeName,
  task: "inspect-service" | "try-ports" | "survey-servers",
  subject: unknown,
): Promise<T> {
  const request = session.requestLive({ kind: "inspect-host", node, task, subject: JSON.stringify(subject) });
  const reply = await Promise.race([request, delay(TIMEOUT_MS, undefined, { ref: false })]);
  if (reply === undefined) throw new CommandError(ExitCode.timeout, `${node} does not answer`);
  return JSON.parse(reply);
}

/** Returns clauses about the UDP ports that no node can try, and about their listeners. */
export function describeUntested({ holder, untested }: ProbeRound): string[] {
  return [...Map.groupBy(untested, ({ lacksListener }) => lacksListener)].map(([lacksListener, ports]) =>
    lacksListener
      ? `UDP is not tested, and on ${holder} nothing listens on ${describePorts(ports)}; unless the kernel forwards the traffic, check the server`
      : `UDP is not tested, because it has no handshake; ${holder} listens on ${describePorts(ports)}`,
  );
}

/** Returns sentences that say which ports have answered, and why the others were not tried. Returns none if all have failed. */
export function describeRound(configuration: Configuration, round: ProbeRound): string[] {
  const { plan, prober, passed, failures, doubts } = round;
  const sound = passed.filter((port) => !includesEndpoint(failures, port));
  const untested = describeUntested(round).map((clause) => `${clause}.`);
  if (sound.length > 0) return [`${prober} reaches ${describePorts(sound)}.`, ...untested];
  if (failures.length + doubts.length > 0 || hasOnlyUntested(round)) return untested;
  const { address, resource, statedPorts } = at(plan.addresses, 0);
  if (!prober) return [`${address} is not probed, because no other node can try.`, ...untested];
  if (statedPorts) return [`${address} is not probed, because its port is set to none.`];
  return [
    `${address} is not probed. To name the port that its clients use, such as 443 or 514/udp: ${portCommand(configuration, resource, "PORT")}`,
  ];
}

function hasOnlyUntested({ expected, untested }: ProbeRound): boolean {
  return untested.length > 0 && untested.length === expected.length;
}

/** Returns a clause that says why a round without failures proves nothing. */
export function whyNotProbed(configuration: Configuration, round: ProbeRound): string {
  const { plan, prober, expected, passed, untested } = round;
  if (hasOnlyUntested(round) || (passed.length > 0 && untested.length > 0)) return describeUntested(round).join("; ");
  const { address, resource, statedPorts } = at(plan.addresses, 0);
  if (statedPorts?.length === 0) return `the port of ${address} is set to none`;
  if (!prober || expected.length > 0) return `no other node can try ${address}`;
  return `no port of ${address} has ever answered; to name the port that its clients use, such as 443 or 514/udp, run \`${portCommand(configuration, resource, "PORT")}\``;
}

/** Returns what to say about one of `doubts`, without a final full stop. */
export function describeDoubt(
  configuration: Configuration,
  { prober, holder, passed }: ProbeRound,
  { reason, resource, port }: ProbeFailure,
): string {
  const ports = new Set([...passed.map((each) => each.port), port]);
  return (
    `seen from ${prober}, ${reason}; if clients use port ${port}, check the firewall of ${holder}, and that the service listens on that address. ` +
    `The status ignores a port that has never answered, unless you run \`${portCommand(configuration, resource, [...ports].join())}\``
  );
}
