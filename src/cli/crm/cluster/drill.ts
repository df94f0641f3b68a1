import { applyChange, type Change } from "../../../core/change/change.js";
import { describeImpact } from "../../../core/change/consequence.js";
import { deferredRequests } from "../../../core/change/shortfalls.js";
import { includesAny, planResult, type Watch, type WatchedService } from "../../../core/change/watch.js";
import type { JournalEntry } from "../../../core/journal/entry.js";
import { errorMessage } from "../../../core/model/invariant.js";
import { type NodeName, sortedKeys, sortedNames } from "../../../core/model/names.js";
import { shellQuote } from "../../../core/model/shell.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { type ClusterView, instanceViews } from "../../../core/scheduler/current.js";
import { findServices } from "../../../core/scheduler/services.js";
import { forecast } from "../../../core/services/forecast.js";
import { mayRunResources } from "../../../status/cluster/two-node.js";
import { findOutages, type Outage } from "../../../status/incidents/availability.js";
import { buildStatusModel } from "../../../status/model.js";
import { CommandError, commandFailed, Interrupted, unsafe } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { describeActivity } from "../../operations/activity.js";
import { requireCarriedOut } from "../../operations/changes/result.js";
import { waitFor, waitUntilQuiet } from "../../operations/changes/wait.js";
import { requireServed } from "../../operations/changes/watch.js";
import { standbyRequest } from "../../operations/node-attributes.js";
import { requireNode } from "../../operations/object-names.js";
import type { Session } from "../../operations/session.js";
import type { Command, Invocation } from "../command.js";

/** Nodes report the end of an outage a moment after it. */
const REPORT_TIMEOUT_MS = 10_000;
/** Clients may be waiting for the node's return, so a service gets no more than the default `start_period` of a check. */
const VERDICT_TIMEOUT_MS = 30_000;

export const DRILL: Command = {
  arguments: "[node]",
  summary: "Rehearse a failover: put a node (default: the busiest) in standby and back, and report the downtime.",
  run: drill,
};

async function drill({ args, session, line }: Invocation): Promise<void> {
  const state = await session.state();
  const node = args[0] === undefined ? busiestNode(state) : requireNode(state, args[0]);
  const services = servicesOn(clusterView(state), node);
  checkReady(state, node, services);
  const notice = `${services.join(" ")} will move off ${node} and be briefly unavailable.`;
  const request = standbyRequest(node, true, line);
  const deferred = deferredRequests([request], forecast(applyChange(state, request, Date.now()), [], Date.now()).view);
  if (deferred.length > 0) throw unsafe([...describeImpact(deferred), "the drill was not started"].join("\n"));
  const question = `Do you want to put ${node} in standby and then bring it back online`;
  await session.approve([request], { question, notice: [notice] });
  // Ending the standby is part of what the user has agreed to.
  session.beginCommand({ ...session.options, force: true });
  // Services on other nodes may depend on those that move.
  const ids = findServices(clusterView(state)).map(({ id }) => id);
  const all = planResult(state, state, { ids }, Date.now());
  const isAtStake = (service: WatchedService) => includesAny(service, services) || service.previous?.state === "up";
  const watch = { ...all, services: all.services.filter(isAtStake) };
  const known = [...findOutages(await session.journal()).outages];
  const report = async (phase: string, ...changes: Change[]) =>
    known.push(...(await reportPhase(session, watch, phase, changes, known)));

  const departure = `putting ${node} in standby`;
  const comeback = `bringing ${node} back online`;
  const failures: unknown[] = [];
  const leave = async () => {
    session.info(departure);
    await session.request(request);
    await report(departure, request);
  };
  await session.interruption.catching(leave).catch((error) => failures.push(error));
  session.info(comeback);
  await session.request({ kind: "set-status-attributes", node, set: {}, remove: ["standby"] });
  if (failures[0] instanceof Interrupted) throw commandFailed("the drill was interrupted");
  await report(comeback).catch((error) => failures.push(error));
  if (failures.length > 0) throw commandFailed(failures.map(errorMessage).join("\n"));
}

/**
 * Prints and returns the outages that are not among `known`, once the journal has caught up with the cluster. Throws
 * CommandError unless the changes were carried out, and all services but the optional ones serve their clients.
 */
async function reportPhase(
  session: Session,
  watch: Watch,
  phase: string,
  changes: readonly Change[],
  known: readonly Outage[],
): Promise<readonly Outage[]> {
  await waitUntilQuiet(session, describeActivity);
  const { state: after, services } = await requireServed(session, watch, `after ${phase},`, {
    mustServe: ({ kind }) => kind !== "optional",
    softTimeoutMs: VERDICT_TIMEOUT_MS,
  });
  requireCarriedOut({ changes }, after, `after ${phase},`);
  const down = services.flatMap(({ id, state }) => (state === "down" ? id : []));
  const isNews = ({ service, start }: Outage) =>
    !down.includes(service) && !known.some((each) => each.service === service && each.start === start);
  let outages: readonly Outage[] = [];
  const describeLag = async (state: ClusterState) => {
    const entries = await session.journal();
    outages = findOutages(entries).outages.filter(isNews);
    const open = outages.find(({ end }) => end === undefined);
    if (open)
      return `the outage of ${open.service} has not ended; for the reason, run: crm why ${shellQuote(open.service)}`;
    return namesStoppedService(entries, clusterView(state)) ? "the nodes have not reported the downtime" : undefined;
  };
  await waitFor(session, describeLag, { timeoutMs: REPORT_TIMEOUT_MS });
  session.print(
    outages.map(({ service, start, end = start }) => `${service}: down for ${((end - start) / 1000).toFixed(2)} s`),
  );
  if (outages.length === 0 && down.length === 0) session.print([`No service was interrupted by ${phase}.`]);
  return outages;
}

/** Returns true if the last report of an online node names a service that no longer runs there. */
function namesStoppedService(entries: readonly JournalEntry[], view: ClusterView): boolean {
  return view.nodes.some(({ name, online }) => {
    const report = entries.findLast(({ node, event }) => node === name && event.kind === "serving")?.event;
    if (!online || report?.kind !== "serving") return false;
    return report.periods.some(({ service, end }) => {
      const resources = view.resources.filter(({ id }) => id === service);
      return end === undefined && servicesOn({ ...view, resources }, name).length === 0;
    });
  });
}

/** Returns the resource IDs (`historyId`) of the primitives that are active on `node`, sorted. Omits fence devices. */
function servicesOn({ resources }: ClusterView, node: NodeName): readonly string[] {
  const onNode = resources
    .flatMap(instanceViews)
    .filter(({ agent, on }) => agent.class !== "stonith" && on.some((location) => location.node === node));
  return sortedNames(new Set(onNode.map(({ historyId }) => historyId)));
}

function busiestNode(state: ClusterState): NodeName {
  const view = clusterView(state);
  const [first = state.self, ...others] = sortedKeys(state.membership.nodes);
  const serviceCount = (node: NodeName) => servicesOn(view, node).length;
  return others.reduce((busiest, node) => (serviceCount(node) > serviceCount(busiest) ? node : busiest), first);
}

function checkReady(state: ClusterState, node: NodeName, services: readonly string[]): void {
  if (!mayRunResources(buildStatusModel(state, Date.now())))
    throw new CommandError(ExitCode.noQuorum, "this partition has no quorum; see `crm status`");
  if (services.length === 0) throw commandFailed(`no resources are running on ${node}; specify another node`);
  const activity = describeActivity(state);
  if (activity)
    throw new CommandError(ExitCode.temporary, `the cluster is busy (${activity}); try again when it is idle`);
  const takeoverNodes = clusterView(state).nodes.filter(
    ({ name, online, standby }) => name !== node && online && !standby,
  );
  if (takeoverNodes.length === 0)
    throw unsafe(`no other node can take over the resources of ${node}; start one or take it out of standby`);
}

function clusterView(state: ClusterState) {
  return buildStatusModel(state, Date.now()).view;
}
