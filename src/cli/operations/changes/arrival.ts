/** Tries a service through its address on the node to which it has moved, for `--wait` and for a drill. */

import {
  type AddressMove,
  type Delays,
  describeLosses,
  expectedDelays,
  judgeArrival,
  portsToCarry,
} from "../../../core/change/moves.js";
import { portsToKeep } from "../../../core/change/watched-ports.js";
import { includesPort, isUdp, type ProbedPort } from "../../../core/cib/health/probe-results.js";
import { assessServices, type ServiceAssessment } from "../../../core/health/forecast/assessment.js";
import { adviseOnProbe } from "../../../core/health/forecast/fault-texts.js";
import type { ProbePlan } from "../../../core/health/probe/plan.js";
import { at } from "../../../core/model/collections.js";
import type { Millis } from "../../../core/model/duration.js";
import type { NodeName } from "../../../core/model/names.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import type { ClusterView } from "../../../core/resources/scheduler/current.js";
import { describePorts, probeResultOf } from "../../../status/health/address-probe.js";
import { buildStatusModel, type StatusModel } from "../../../status/model.js";
import { ignoring } from "../../common/command-error.js";
import { describeUntested, type ProbeRound, probeAll, probeNow, probePlanOf, whyNotProbed } from "../address-probe.js";
import type { SessionServices } from "../session-services.js";
import { waitFor } from "./wait.js";

const PROBE_PAUSE_MS: Millis = 1000;
/** A round that fails takes 2 s, in which the command would miss the verdict of the holder's own probe. */
const FAILING_PAUSE_MS: Millis = 10_000;

/** `reason` is a clause. A pending arrival has `isFailing` set if its last round has failed. */
export type Arrival =
  | { readonly kind: "passed" | "untested" | "failed"; readonly reason: string }
  | { readonly kind: "pending"; readonly reason: string; readonly isFailing: boolean };

/** A round on request. `round` is undefined if the user may not ask for one, or the holder does not answer. */
interface Attempt {
  readonly round: ProbeRound | undefined;
  readonly startedAt: Millis;
  /** How many ports the holder's own probe had reached by then. */
  readonly answeredCount: number;
}

/**
 * Returns a function that probes a service on its new holder, and returns the result so far. Call it in each poll while
 * the service is there. `selectPorts` returns the ports that must answer.
 */
export function trackArrival(
  session: SessionServices,
  selectPorts: (plan: ProbePlan) => readonly ProbedPort[],
  delays: Delays,
) {
  const { now } = session.clock;
  let arrivedAt: Millis | undefined;
  let last: Attempt | undefined;
  let arrival: Arrival | undefined;
  return async (model: StatusModel, service: ServiceAssessment): Promise<Arrival> => {
    if (arrival && arrival.kind !== "pending") return arrival;
    const plan = probePlanOf(model.view, service.id);
    if (!plan) return { kind: "untested", reason: "it has no address that can be probed" };
    arrivedAt ??= now();
    const required = selectPorts(plan);
    const answeredCount = probeResultOf(model.view, service)?.answered.length ?? 0;
    const pauseMs = arrival?.isFailing ? FAILING_PAUSE_MS : PROBE_PAUSE_MS;
    if (!last || last.answeredCount !== answeredCount || now() - last.startedAt >= pauseMs) {
      const startedAt = now();
      const round = await probeNow(session, model, service, () => required).catch(ignoring());
      last = { round, startedAt, answeredCount };
    }
    arrival = describeArrival(model, service, last.round, { required, elapsedMs: now() - arrivedAt }, delays);
    return arrival;
  };
}

function describeArrival(
  { view }: StatusModel,
  service: ServiceAssessment,
  round: ProbeRound | undefined,
  progress: { readonly required: readonly ProbedPort[]; readonly elapsedMs: Millis },
  delays: Delays,
): Arrival {
  const { configuration } = view.input;
  const holder = at(service.nodes, 0);
  const { answered = [], failures: confirmed = [] } = probeResultOf(view, service) ?? {};
  // Only root may probe on request. The holder's own probe shows the same a few seconds later.
  const { passed, failures } = round ?? { passed: answered, failures: confirmed };
  // A UDP port is as good as it can be shown to be if it has a listener. Without one, the holder's own probe decides.
  const listening = round?.untested.filter(({ lacksListener }) => !lacksListener);
  const required = progress.required.filter((port) => !(listening ? includesPort(listening, port) : isUdp(port)));
  const verdict = judgeArrival({ ...progress, required, passed, failures, confirmed }, delays);
  if (verdict.kind === "passed") {
    const reached = `${round?.prober ?? "another node"} reaches ${describePorts(passed)}`;
    return { kind: "passed", reason: [reached, ...(round ? describeUntested(round) : [])].join("; ") };
  }
  if (verdict.kind === "failed") {
    const { failure } = verdict;
    return { kind: "failed", reason: `${failure.reason}; ${adviseOnProbe(configuration, failure, holder)}` };
  }
  const lacksProber = round !== undefined && round.prober === undefined;
  if (verdict.kind === "pending" && (verdict.failure || !lacksProber)) {
    const reason = verdict.failure?.reason ?? `${service.id} has not been probed on ${holder} yet`;
    return { kind: "pending", reason, isFailing: verdict.failure !== undefined };
  }
  return { kind: "untested", reason: round ? whyNotProbed(configuration, round) : "no node has tried its address" };
}

/** The result of the address probe after a move. */
export interface MoveResult {
  readonly move: AddressMove;
  readonly holder: NodeName;
  readonly arrival: Arrival;
}

/**
 * Waits for the address probe on the new holder of each service, and returns the results. `before` is the cluster
 * before the moves. Omits a service that no node provides. Throws like `waitFor`.
 */
export async function awaitArrivals(
  session: SessionServices,
  before: ClusterView,
  moves: readonly AddressMove[],
): Promise<MoveResult[]> {
  const followers = moves.map((move) => followMove(session, before, move));
  let results: MoveResult[] = [];
  const describeWork = async (state: ClusterState) => {
    const model = buildStatusModel(state, Date.now());
    const services = assessServices(state, model.view, { maxSize: 0 });
    results = await probeAll(session, followers, (follow) => follow(model, services));
    return results.find(({ arrival }) => arrival.kind === "pending")?.arrival.reason;
  };
  await waitFor(session, describeWork, { announces: true });
  return results;
}

/** Returns a function that returns the result of a move so far. The DC may take the address off a node that fails. */
function followMove(session: SessionServices, before: ClusterView, move: AddressMove) {
  const { service, plan, from, to } = move;
  const ports = portsToCarry(before, service.id, from);
  let probe: ReturnType<typeof trackArrival> | undefined;
  let last: MoveResult | undefined;
  return async (model: StatusModel, services: readonly ServiceAssessment[]): Promise<MoveResult | undefined> => {
    if (last && last.arrival.kind !== "pending") return last;
    const assessed = services.find(({ id }) => id === service.id);
    const holder = assessed?.nodes[0];
    if (last?.arrival.kind === "pending" && last.holder !== holder) {
      const { reason, isFailing } = last.arrival;
      last = isFailing ? { ...last, arrival: { kind: "failed", reason } } : undefined;
      probe = undefined;
      if (last) return last;
    }
    if (!assessed || !holder) return undefined;
    const losses = holder === from ? describeLosses(model.view, service.id, to) : undefined;
    if (losses) return { move, holder: to, arrival: { kind: "failed", reason: `it loses ${losses}` } };
    probe ??= trackArrival(session, (next) => portsToKeep(plan, next, ports), expectedDelays(before, service, holder));
    last = { move, holder, arrival: await probe(model, assessed) };
    return last;
  };
}
