/** Waits for a lasting verdict on the services of a command. The watch of a change also tries them through their addresses. */

import {
  firstVerdict,
  type JudgedService,
  type Judgement,
  lostNodes,
  type ServiceVerdict,
  worstVerdict,
} from "../../../core/change/verdict.js";
import type { Watch } from "../../../core/change/watch.js";
import { portGrace, portsToKeep } from "../../../core/change/watched-ports.js";
import { includesPort, isSamePort, type ProbedPort } from "../../../core/cib/health/probe-results.js";
import { whyCommand } from "../../../core/cib/setups/resource-names.js";
import { worseReplies } from "../../../core/health/canary/site-losses.js";
import { assessServices } from "../../../core/health/forecast/assessment.js";
import type { ProbePlan } from "../../../core/health/probe/plan.js";
import { NO_REPEATS, requestsToRepeat, type Survey } from "../../../core/health/survey/survey.js";
import type { Millis } from "../../../core/model/duration.js";
import type { ResourceId } from "../../../core/model/names.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { buildStatusModel } from "../../../status/model.js";
import { commandFailed, ignoring } from "../../common/command-error.js";
import { describeActivity, type PolledState } from "../activity.js";
import { type ProbeRound, probeAll, probeNow, surveyHolder } from "../address-probe.js";
import type { SessionServices } from "../session-services.js";
import { SwitchTimer } from "./switches.js";
import { waitFor } from "./wait.js";

/** A service may be waiting for something that the scheduler does not show, such as the `rise` of a check. */
const DOWN_GRACE_MS: Millis = 5000;
const PROBE_PAUSE_MS: Millis = 1000;

/** The ports that another node reached through the addresses of a service just before the change. */
export interface ReachedPorts {
  /** The id of the service after the change. */
  readonly service: ResourceId;
  readonly plan: ProbePlan;
  readonly ports: readonly ProbedPort[];
  /** The proxy's replies, if the change disturbs it. */
  readonly survey: Survey | undefined;
}

/**
 * Returns the ports that answer now, before the commit. The status would not do, because it reports a failure only after
 * several seconds. Omits a service whose nodes cannot be asked.
 */
export async function findReachedPorts(session: SessionServices, { before, services }: Watch): Promise<ReachedPorts[]> {
  const model = buildStatusModel(before, Date.now());
  return probeAll(session, services, async ({ id, previous, disturbed }) => {
    if (!previous || disturbed.length === 0) return undefined;
    const round = await probeNow(session, model, previous).catch(ignoring());
    if (!round) return undefined;
    const disturbsServer = round.plan.servers.some(({ resource }) => disturbed.includes(resource));
    const survey = disturbsServer ? await surveyHolder(session, round, NO_REPEATS) : undefined;
    return round.passed.length > 0 || survey
      ? { service: id, plan: round.plan, ports: round.passed, survey }
      : undefined;
  });
}

/** Returns a function that takes each verdict in turn. It returns a reason to wait until one kind has lasted long enough. */
function trackVerdicts({ clock: { now } }: SessionServices, { holdMs }: Watch) {
  const certainAfterMs: Record<ServiceVerdict["kind"], Millis> = {
    up: holdMs,
    failed: 0,
    down: DOWN_GRACE_MS,
    inconclusive: DOWN_GRACE_MS,
    unserved: DOWN_GRACE_MS,
    pending: Number.POSITIVE_INFINITY,
  };
  let streak: { readonly kind: ServiceVerdict["kind"]; readonly since: Millis } | undefined;
  return (verdict: ServiceVerdict): string | undefined => {
    if (streak?.kind !== verdict.kind) streak = { kind: verdict.kind, since: now() };
    if (now() - streak.since >= certainAfterMs[verdict.kind]) return undefined;
    return verdict.kind === "up" ? "the services are up, but their checks may still fail" : verdict.reason;
  };
}

interface ResultOptions {
  /** Selects the services whose outage fails the command. By default, all do. */
  readonly mustServe?: (service: JudgedService) => boolean;
  /** Replaces the activity of the whole cluster as the work that delays a verdict. */
  readonly describeWork?: (state: PolledState) => string | undefined;
}

/**
 * Returns the state and the services once their verdicts have lasted. Throws CommandError (exit code 1) if one that must
 * serve clients does not, and warns of the others. `prefix` begins each error. Also throws like `waitFor`.
 */
export async function requireServed(
  session: SessionServices,
  watch: Watch,
  prefix: string,
  { mustServe = () => true, describeWork = describeActivity }: ResultOptions = {},
) {
  const describeDoubt = trackVerdicts(session, watch);
  const switches = new SwitchTimer(session);
  let judgements: readonly Judgement[] = [];
  const judge = (state: PolledState) => {
    judgements = switches.judgeWatch(watch, state).map(withoutWaitForQuorum);
    const verdict = firstVerdict(judgements, ["failed", "pending", "down", "inconclusive", "unserved"]);
    // The recoveries of a service that keeps failing would never end, and neither might a wait for quorum.
    const isFinal = verdict.kind === "failed" || (verdict.kind === "inconclusive" && state.work.text === "");
    const work = isFinal ? undefined : describeWork(state);
    return describeDoubt(work ? { kind: "pending", reason: work } : verdict);
  };
  const state = await waitFor(session, judge, { announces: true });
  const errors: string[] = [];
  for (const { service, verdict } of judgements) {
    if (verdict.kind === "up") continue;
    // The reason for a failure has its own advice.
    const advice = verdict.kind === "failed" ? undefined : service.nextStep;
    const problem = `${verdict.reason}; ${advice ?? `see \`${whyCommand(state.revision.configuration, service.id)}\``}`;
    if (mustServe(service)) errors.push(`${prefix} ${problem}`);
    else session.warnOnce(problem);
  }
  if (errors.length > 0) throw commandFailed(errors.join("\n"));
  return { state, services: judgements.map(({ service }) => service) };
}

/** Gives up on a service that this partition cannot see. Only a command that may have to undo a change waits for that. */
function withoutWaitForQuorum({ service, verdict }: Judgement): Judgement {
  const reason = `the state of ${service.id} is unknown: ${service.cause}`;
  const isUnseen = service.state === "unknown" && service.nodes.length === 0;
  return { service, verdict: isUnseen ? { kind: "inconclusive", reason } : verdict };
}

/**
 * Returns what the change has broken, or undefined once all services certainly work. Throws like `waitFor`, and throws
 * CommandError if the loss of a node has taken a service down.
 */
export async function findOutage(
  session: SessionServices,
  watch: Watch,
  reached: readonly ReachedPorts[] = [],
): Promise<string | undefined> {
  const { now, sleep } = session.clock;
  const describeDoubt = trackVerdicts(session, watch);
  const switches = new SwitchTimer(session);
  const failingSince = new Map<ResourceId, Millis>();
  let outage: string | undefined;

  const describePorts = async (state: ClusterState) => {
    const problems = await findPortProblems(session, watch, reached, state);
    for (const problem of problems.filter((each) => each.kind === "lost")) {
      const since = failingSince.getOrInsertComputed(problem.service, now);
      if (now() - since >= problem.graceMs) outage ??= problem.reason;
    }
    if (outage || problems.length === 0) return undefined;
    await sleep(PROBE_PAUSE_MS);
    return problems[0]?.reason;
  };
  const describeWork = (state: ClusterState) => {
    const verdict = worstVerdict(state, switches.judgeWatch(watch, state));
    if (verdict.kind !== "up") failingSince.clear();
    const doubt = describeDoubt(verdict);
    if (doubt) return doubt;
    if (verdict.kind === "up") return describePorts(state);
    if (verdict.kind === "inconclusive") throw commandFailed(verdict.reason);
    outage = verdict.reason;
    return undefined;
  };
  await waitFor(session, describeWork, { announces: true });
  return outage;
}

type PortProblem =
  | { readonly kind: "lost"; readonly reason: string; readonly service: ResourceId; readonly graceMs: Millis }
  /** The holder may have failed without the cluster having noticed yet. */
  | { readonly kind: "unknown"; readonly reason: string };

async function findPortProblems(
  session: SessionServices,
  { before }: Watch,
  reached: readonly ReachedPorts[],
  state: ClusterState,
): Promise<PortProblem[]> {
  if (reached.length === 0) return [];
  const model = buildStatusModel(state, Date.now());
  const services = assessServices(state, model.view, { maxSize: 0 });
  // After the loss of a node, the probe takes another path, whose firewall may always have blocked it.
  const hasOtherPath = lostNodes(before, state).length > 0;
  return probeAll(session, reached, async ({ service: id, plan, ports, survey }): Promise<PortProblem | undefined> => {
    const service = services.find((each) => each.id === id);
    if (!service) return undefined;
    const required = (next: ProbePlan) => portsToKeep(plan, next, ports);
    const answer = await probeNow(session, model, service, required).then((round) => ({ round }), ignoring());
    if (!answer) return { kind: "unknown", reason: `${id} cannot be probed on ${service.nodes[0]}` };
    const { round } = answer;
    if (!round) return undefined;
    const missing = required(round.plan).filter((port) => !includesPort(round.passed, port));
    const failure = round.failures.find(
      (each) => missing.some((port) => isSamePort(port, each)) && !(hasOtherPath && each.cause === "blocked"),
    );
    const reason = failure ? `has lost a port: ${failure.reason}` : await describeWorseReply(session, round, survey);
    if (reason === undefined) return undefined;
    return { kind: "lost", service: id, graceMs: portGrace(round.plan), reason: `${id} ${reason}` };
  });
}

/** Judges the replies as the canary test of a rollout does, so another `conf` fares like an edit of the file. */
async function describeWorseReply(session: SessionServices, round: ProbeRound, before: Survey | undefined) {
  const after = before && (await surveyHolder(session, round, requestsToRepeat(before)));
  const [loss] = after ? worseReplies(before, after) : [];
  return loss && `fails its clients: ${loss.reason}`;
}
