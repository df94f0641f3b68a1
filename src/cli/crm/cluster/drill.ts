/**
 * `crm cluster drill`: tries every standby through the address. See docs/internals/changes.md.
 *
 * Never: the command ends without an attempt to take the services back, or exits with 0 although one was not tested.
 */

import { holderOf, type Placement } from "../../../core/change/drill-constraints.js";
import { type DrillPlan, type DrillResult, planDrill } from "../../../core/change/drill-plan.js";
import { portsToCarry } from "../../../core/change/moves.js";
import { usesProvider } from "../../../core/change/provider-moves.js";
import { hasExpired } from "../../../core/cib/constraints/constraint-expiry.js";
import { listDrillConstraints } from "../../../core/cib/constraints/drill-constraints.js";
import { isUdp } from "../../../core/cib/health/probe-results.js";
import { whyCommand } from "../../../core/cib/setups/resource-names.js";
import { listNames } from "../../../core/health/forecast/faults.js";
import { locateService } from "../../../core/health/forecast/service-location.js";
import type { JournalEntry } from "../../../core/journal/entry.js";
import type { Millis } from "../../../core/model/duration.js";
import type { NodeName } from "../../../core/model/names.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import type { ClusterView } from "../../../core/resources/scheduler/current.js";
import { findServices, type Service } from "../../../core/resources/scheduler/services.js";
import { describeSuspension } from "../../../core/resources/scheduler/suspension.js";
import { mayRunResources } from "../../../status/cluster/two-node.js";
import { findOutages, type Outage } from "../../../status/incidents/availability.js";
import { onSteadyClock } from "../../../status/incidents/timeline.js";
import { buildStatusModel } from "../../../status/model.js";
import {
  asCommandError,
  CommandError,
  commandFailed,
  Interrupted,
  ignoring,
  unsafe,
} from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import {
  describeActivity,
  describeActivityExceptDrains,
  type PolledState,
  withActivity,
} from "../../operations/activity.js";
import { probeAll, probeNow, probePlanOf } from "../../operations/address-probe.js";
import { readState, waitFor, waitUntilQuiet } from "../../operations/changes/wait.js";
import { requireNode } from "../../operations/object-names.js";
import { refreshComparisons, stateWithFreshReadiness } from "../../operations/readiness.js";
import type { Session } from "../../operations/session.js";
import type { Command, Invocation } from "../command.js";
import { DrillMoves } from "./drill-moves.js";

/** Nodes report the end of an outage a moment after it. */
const REPORT_TIMEOUT_MS: Millis = 10_000;
const OUTCOME_TEXTS = { passed: "passed", failed: "FAILED", untested: "not tested", skipped: "skipped" } as const;

export const DRILL: Command = {
  arguments: "[node]",
  summary:
    "Move each service (default: all; with a node, those that it holds) to every standby and back. Test it through its address there, and report the downtime.",
  run: drill,
};

async function drill({ args, session, line }: Invocation): Promise<void> {
  const initial = await session.state();
  const node = args[0] === undefined ? undefined : requireNode(initial, args[0]);
  requireReady(await withActivity(session, initial));
  const state = await stateWithFreshFindings(session);
  const view = viewOf(state);
  const plan = planDrill(state, node, Date.now(), session.options.force);
  requireSubjects(view, plan, node);
  if (plan.rounds.length === 0) {
    session.print(plan.results.map(describeResult));
    return requirePassed(plan.results);
  }

  session.print(describePlan(view, plan));
  const outdated = nodesOfOtherVersions(state);
  if (outdated.length > 0)
    session.warn(
      `if this command is killed, the cluster will not take the services back, because ${listNames(outdated)} and ${state.self} run different versions of Quorate`,
    );
  await session.approveLocal("move the services to their standbys and back", {
    question: "Do you want to move the services to each standby and back",
    notice: ["If a standby does not work, its clients are not served for several seconds."],
  });
  const send = await session.approveSteps([], []);
  const known = findOutages(onSteadyClock(await session.journal())).outages;
  const ports = await findAnsweringPorts(session, plan);
  const services = [...plan.homes.keys()];
  const moves = new DrillMoves({ session, line, send, view, services, ports, storesWayBack: outdated.length === 0 });
  const run = new Drill(session, plan, moves);
  // The administrator may be connected through an address that a standby does not serve.
  await session.interruption.ignoringHangup(() => session.interruption.catching(() => run.run()));
  await reportDowntime(session, known, run);
  if (run.errors.length > 0) throw commandFailed([...run.errors, ...summarize(run.results, "failed")].join("\n"));
  requirePassed(run.results);
  if (run.results.every(({ outcome }) => outcome === "passed" || outcome === "skipped"))
    session.print(["The drill has passed."]);
}

function viewOf(state: ClusterState): ClusterView {
  return buildStatusModel(state, Date.now()).view;
}

/** Any node may become the DC. An earlier version would neither follow a way back, nor end it after a requested move. */
function nodesOfOtherVersions({ peers, version, status }: ClusterState): NodeName[] {
  return peers.flatMap((peer) =>
    peer.version !== version && status.nodes[peer.node]?.state === "member" ? peer.node : [],
  );
}

function requireReady(state: PolledState): void {
  if (!mayRunResources(buildStatusModel(state, Date.now())))
    throw new CommandError(ExitCode.noQuorum, "this partition has no quorum; see `crm status`");
  const activity = describeActivity(state);
  if (activity)
    throw new CommandError(ExitCode.temporary, `the cluster is busy (${activity}); try again when it is idle`);
  const other = listDrillConstraints(state.revision.configuration.constraints).find(
    (each) => !hasExpired(each, Date.now()),
  );
  if (other)
    throw new CommandError(
      ExitCode.temporary,
      `another drill is running; if it was killed, try again after ${other.until}, when its constraints expire`,
    );
}

async function stateWithFreshFindings(session: Session): Promise<ClusterState> {
  const state = await stateWithFreshReadiness(session);
  const view = viewOf(state);
  return findServices(view).some(({ id }) => probePlanOf(view, id)) ? refreshComparisons(session) : state;
}

function requireSubjects(view: ClusterView, { subjects, homes }: DrillPlan, node: NodeName | undefined): void {
  if (subjects.length === 0)
    throw commandFailed(
      node ? `${node} holds no service that could move; specify another node` : "there is no service that could move",
    );
  const suspensions = subjects.map(({ parts }) => parts.map(({ id }) => describeSuspension(view, id)).find(Boolean));
  if (suspensions.every(Boolean)) throw unsafe([...new Set(suspensions), "the drill was not started"].join("\n"));
  const available = view.observation.nodes.filter((each) => each.available);
  if (available.length < 2 && subjects.some((each) => homes.has(each)))
    throw unsafe("no other node can take over; start one, or take it out of standby or maintenance");
}

function describePlan(view: ClusterView, { rounds, homes, restarts }: DrillPlan): string[] {
  const visits = Map.groupBy(
    rounds.flatMap((round) => [...round]),
    ([service]) => service,
  );
  const routes = Map.groupBy(
    [...visits],
    ([service, own]) => `${own.map(([, node]) => node).join(", then to ")}, and back to ${homes.get(service)}`,
  );
  return [
    ...[...routes].map(([route, same]) => `${same.map(([{ id }]) => id).join(", ")} will move to ${route}.`),
    ...[...restarts].map(
      ([{ id }, count]) =>
        `${id} will restart ${count} times, which ends its sessions. A standby that fails can add a restart.`,
    ),
    ...[...visits.keys()]
      .filter((service) => !restarts.has(service) && service.parts.some(({ id }) => usesProvider(view, id)))
      .map(({ id }) => `A provider moves ${id}, so each move ends its sessions.`),
  ];
}

/** Returns the ports that answer now. For a user who may not probe on request, the status has them. */
async function findAnsweringPorts(session: Session, { subjects }: DrillPlan) {
  const model = buildStatusModel(await readState(session), Date.now());
  const entries = await probeAll(session, subjects, async (service) => {
    const { passed = [] } = (await probeNow(session, model, service).catch(ignoring())) ?? {};
    const carried = portsToCarry(model.view, service.id, service.nodes[0] ?? "");
    const ports = passed.length > 0 ? [...passed, ...carried.filter(isUdp)] : carried;
    return [service as Service, ports] as const;
  });
  return new Map(entries);
}

class Drill {
  readonly results: DrillResult[] = [];
  /** The errors other than failures of standbys. */
  readonly errors: string[] = [];

  constructor(
    private readonly session: Session,
    private readonly plan: DrillPlan,
    private readonly moves: DrillMoves,
  ) {}

  async run(): Promise<void> {
    this.report(this.plan.results);
    try {
      for (const round of this.plan.rounds) if (this.errors.length === 0) await this.testRound(round);
    } catch (error) {
      this.errors.push(error instanceof Interrupted ? "the drill was interrupted" : asCommandError(error).message);
    }
    await this.session.interruption
      .deferring(() => this.finish())
      .catch((error: unknown) => {
        const advice = "check `crm status` in a minute, when the constraints of the drill have expired";
        this.errors.push(`the services may not be back: ${asCommandError(error).message}; ${advice}`);
      });
  }

  private async testRound(round: Placement): Promise<void> {
    this.announce("moving", new Map([...round].filter(([service]) => !this.moves.yielded.has(service))));
    const results = await this.moves.test(round, this.plan.homes);
    this.report(results);
    const failed = results.flatMap(({ service, outcome }) => (outcome === "failed" ? service : []));
    await this.bringBack(failed);
  }

  /** Takes all services back, removes the constraints, and tests each service that then moves again. */
  private async finish(): Promise<void> {
    const { session, plan, moves } = this;
    const displacedIn = (view: ClusterView) =>
      [...plan.homes.keys()].filter(
        (each) => holderOf(each, view) !== plan.homes.get(each) && !moves.yielded.has(each),
      );
    try {
      // A service that is still at home may be about to leave.
      const away = displacedIn(viewOf(await readState(session)));
      await this.bringBack([...new Set([...away, ...moves.placedAwayFrom(plan.homes)])]);
    } finally {
      await moves.release();
    }
    const view = viewOf(await waitUntilQuiet(session, describeActivityExceptDrains));
    for (const service of displacedIn(view)) {
      const holder = holderOf(service, view);
      const hasPassed = this.passedStandbys(service).includes(holder ?? "");
      const place = holder ? `on ${holder}` : "down";
      const problem = `${service.id} is ${place} after the drill, not on ${plan.homes.get(service)}; see \`${whyCommand(view.input.configuration, service.id)}\``;
      if (hasPassed || service.kind === "optional") session.warn(problem);
      else this.errors.push(problem);
    }
  }

  /** Returns the services to where they began. One that no longer works there goes to a standby that has passed. */
  private async bringBack(services: readonly Service[]): Promise<void> {
    const homes = new Map([...this.plan.homes].filter(([service]) => services.includes(service)));
    if (homes.size === 0) return;
    this.announce("returning", homes);
    const refuges = new Map(
      services.flatMap((service) => this.passedStandbys(service).map((node) => [service, node] as const)),
    );
    const failures = await this.testReturn(homes, refuges);
    await this.testReturn(new Map([...refuges].filter(([service]) => failures.includes(service))));
  }

  /** Returns the services that do not work on their nodes, and notes the errors. */
  private async testReturn(placement: Placement, refuges?: Placement): Promise<Service[]> {
    if (placement.size === 0) return [];
    const failures = (await this.moves.test(placement, refuges)).filter(({ outcome }) => outcome === "failed");
    for (const { service, node, reason } of failures)
      this.errors.push(`${service.id} does not work after its return to ${node}: ${reason}`);
    return failures.map(({ service }) => service);
  }

  private passedStandbys(wanted: Service): NodeName[] {
    return this.results.flatMap(({ service, node, outcome }) =>
      service === wanted && outcome === "passed" ? (node ?? []) : [],
    );
  }

  private announce(verb: string, placement: Placement): void {
    for (const [node, same] of Map.groupBy([...placement], ([, node]) => node))
      this.session.info(`${verb} ${listNames(same.map(([{ id }]) => id))} to ${node}`);
  }

  private report(results: readonly DrillResult[]): void {
    this.results.push(...results);
    for (const result of results) this.session.terminal.print(describeResult(result));
  }
}

function describeSubject({ service, node }: DrillResult): string {
  return node ? `${service.id} on ${node}` : service.id;
}

function describeResult(result: DrillResult): string {
  return `${describeSubject(result)}: ${OUTCOME_TEXTS[result.outcome]}: ${result.reason}`;
}

/** Returns a line about the results with this outcome, if any. An optional service counts only if all are optional. */
function summarize(results: readonly DrillResult[], wanted: "failed" | "untested"): string[] {
  const critical = results.filter(({ service }) => service.kind !== "optional");
  const subjects = (critical.length > 0 ? critical : results)
    .filter(({ outcome }) => outcome === wanted)
    .map(describeSubject);
  const finding = wanted === "failed" ? "has failed for" : "has found no fault, but could not test";
  return subjects.length > 0 ? [`the drill ${finding} ${listNames(subjects)}`] : [];
}

function requirePassed(results: readonly DrillResult[]): void {
  for (const failure of summarize(results, "failed")) throw commandFailed(failure);
  for (const gap of summarize(results, "untested")) throw new CommandError(ExitCode.untested, gap);
}

/** Prints the outages that are not among `known`, once the journal has caught up with the cluster. */
async function reportDowntime(session: Session, known: readonly Outage[], { results, errors }: Drill): Promise<void> {
  const isNews = ({ service, start }: Outage) =>
    !known.some((each) => each.service === service && each.start === start);
  let outages: readonly Outage[] = [];
  const describeLag = async (state: ClusterState) => {
    const entries = await session.journal();
    outages = findOutages(onSteadyClock(entries)).outages.filter(isNews);
    const isBehind = outages.some(({ end }) => end === undefined) || namesStoppedService(entries, viewOf(state));
    return isBehind ? "the nodes have not reported the downtime" : undefined;
  };
  const isComplete = await waitFor(session, describeLag, { timeoutMs: REPORT_TIMEOUT_MS }).then(() => true, ignoring());
  session.print(
    outages.map(({ service, start, end }) =>
      end === undefined ? `${service}: still down` : `${service}: down for ${((end - start) / 1000).toFixed(2)} s`,
    ),
  );
  if (!isComplete) return session.warn("the downtime may be incomplete; see `crm history`");
  if (outages.length > 0 || errors.length > 0 || results.some(({ outcome }) => outcome === "failed")) return;
  const isProven = results.every(({ outcome }) => outcome !== "untested");
  session.print([isProven ? "No service was interrupted." : "The nodes have recorded no downtime."]);
}

/** Returns true if the last report of an online node names a service that no longer runs there. */
function namesStoppedService(entries: readonly JournalEntry[], view: ClusterView): boolean {
  const services = findServices(view);
  return view.nodes.some(({ name, online }) => {
    const report = entries.findLast(({ node, event }) => node === name && event.kind === "serving")?.event;
    if (!online || report?.kind !== "serving") return false;
    return report.periods.some(({ service, end }) => {
      const current = services.find(({ id }) => id === service);
      return end === undefined && current !== undefined && !locateService(current, view).nodes.includes(name);
    });
  });
}
