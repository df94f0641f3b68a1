import type { JournalEntry } from "../../../core/journal/entry.js";
import { type NodeName, sortedKeys, sortedNames } from "../../../core/model/names.js";
import type { ClusterState, Request } from "../../../core/protocol/client-api.js";
import { type ClusterView, instanceViews } from "../../../core/scheduler/current.js";
import { findOutages, type Outage } from "../../../status/incidents/availability.js";
import { buildStatusModel } from "../../../status/model.js";
import { CommandError, commandFailed, Interrupted, unsafe } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { describeActivity } from "../../operations/activity.js";
import { waitUntilQuiet } from "../../operations/changes/wait.js";
import { standbyRequest } from "../../operations/node-attributes.js";
import { requireNode } from "../../operations/object-names.js";
import type { Session } from "../../operations/session.js";
import type { Command, Invocation } from "../command.js";

/** Nodes report the end of an outage a moment after it. A service that stays down is never reported. */
const REPORT_TIMEOUT_MS = 10_000;
const POLL_INTERVAL_MS = 200;

export const DRILL: Command = {
  arguments: "[node]",
  summary: "Rehearse a failover: put a node (default: the busiest) in standby and back, and report the downtime.",
  run: drill,
};

async function drill({ args, session, line }: Invocation): Promise<number> {
  const state = await session.state();
  const node = args[0] === undefined ? busiestNode(state) : requireNode(state, args[0]);
  const services = servicesOn(clusterView(state), node);
  checkReady(state, node, services);
  const notice = `${services.join(" ")} will move off ${node} and be briefly unavailable.`;
  const request = standbyRequest(node, true, line);
  const question = `Do you want to put ${node} in standby and then bring it back online`;
  await session.approve([request], { question, notice: [notice] });
  // Ending the standby is part of what the user has agreed to.
  session.beginCommand({ ...session.options, force: true });
  const allRunning = await runPhases(session, services, [
    { description: `putting ${node} in standby`, request },
    { description: `bringing ${node} back online`, request: { ...CLEAR_STANDBY_REQUEST, node } },
  ]);
  return allRunning ? ExitCode.ok : ExitCode.error;
}

const CLEAR_STANDBY_REQUEST = { kind: "set-status-attributes", set: {}, remove: ["standby"] } as const;

interface DrillPhase {
  readonly description: string;
  readonly request: Request;
}

/** Runs both phases. The second, which ends the standby, runs even if the first fails. */
async function runPhases(
  session: Session,
  services: readonly string[],
  phases: readonly [DrillPhase, DrillPhase],
): Promise<boolean> {
  const [enterStandby, leaveStandby] = phases;
  try {
    await session.interruption.catching(() => runPhase(session, services, enterStandby));
  } catch (error) {
    session.info(leaveStandby.description);
    await session.request(leaveStandby.request);
    throw error instanceof Interrupted ? commandFailed("the drill was interrupted") : error;
  }
  return runPhase(session, services, leaveStandby);
}

/** Sends the request and waits until the cluster is idle. Returns whether all services are running again. */
async function runPhase(
  session: Session,
  services: readonly string[],
  { description, request }: DrillPhase,
): Promise<boolean> {
  const earlier = findOutages(await session.journal()).outages;
  session.info(description);
  await session.request(request);
  await waitUntilQuiet(session, describeActivity);
  const view = clusterView(await session.state());
  const outages = await waitForOutages(session, view, earlier);
  for (const { service, start, end } of outages)
    if (end !== undefined) session.print([`${service}: down for ${((end - start) / 1000).toFixed(2)} s`]);
  const running = view.nodes.flatMap(({ name }) => servicesOn(view, name));
  const stopped = services.filter((id) => !running.includes(id));
  const down = new Set([...stopped, ...outages.flatMap(({ service, end }) => (end === undefined ? service : []))]);
  for (const id of down) session.warn(`${id} is down; for the reason, run: crm why ${id}`);
  if (outages.length === 0 && down.size === 0) session.print([`No service was interrupted by ${description}.`]);
  return down.size === 0;
}

/** Returns the outages that are not among `earlier`, once the journal has caught up with `view`. */
async function waitForOutages(session: Session, view: ClusterView, earlier: readonly Outage[]): Promise<Outage[]> {
  const deadline = session.clock.now() + REPORT_TIMEOUT_MS;
  for (;;) {
    const entries = await session.journal();
    const outages = findOutages(entries).outages.filter(
      ({ service, start }) => !earlier.some((each) => each.service === service && each.start === start),
    );
    const isComplete = !namesStoppedService(entries, view) && outages.every(({ end }) => end !== undefined);
    if (isComplete || session.clock.now() > deadline) return outages;
    await session.interruption.race(() => session.clock.sleep(POLL_INTERVAL_MS));
  }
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
