/**
 * `crm cluster drill`: rehearses a failover by putting a node in standby and back, and reports each service's downtime.
 *
 * The standby attribute is transient, so it ends with the node's daemon, and it is also removed after an error or
 * Ctrl-C. Downtime is measured from this node's view of the status and may differ from what clients see.
 */
import { type NodeName, sortedKeys } from "../../../core/model/names.js";
import type { ClusterState, Request } from "../../../core/protocol/client-api.js";
import { buildStatusModel } from "../../../status/model.js";
import { CommandError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { standbyRequest } from "../../operations/node-attributes.js";
import { requireNode } from "../../operations/object-names.js";
import type { Session } from "../../operations/session.js";
import { describeActivity, waitUntilQuiet } from "../../operations/wait-idle.js";
import type { Command, Invocation } from "../command.js";
import { availableServices, DowntimeTracker, servicesOn } from "./downtime.js";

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
    await runPhase(session, services, enterStandby);
  } catch (error) {
    session.info(leaveStandby.description);
    await session.request(leaveStandby.request);
    throw error;
  }
  return runPhase(session, services, leaveStandby);
}

/** Sends the request and waits until the cluster is idle. Returns whether all services are running again. */
async function runPhase(
  session: Session,
  services: readonly string[],
  { description, request }: DrillPhase,
): Promise<boolean> {
  const downtime = new DowntimeTracker(
    services,
    availableServices(clusterView(await session.state())),
    performance.now(),
  );
  session.info(description);
  await session.request(request);
  const idle = waitUntilQuiet(session, (state) => {
    downtime.observe(availableServices(clusterView(state)), performance.now());
    return describeActivity(state);
  });
  await interruptible(idle);
  for (const { service, downtimeMs } of downtime.outages) {
    session.print([`${service}: down for ${(downtimeMs / 1000).toFixed(2)} s`]);
  }
  for (const service of downtime.stillDown)
    session.warn(`${service} is not running; for the reason, run: crm why ${service}`);
  return downtime.stillDown.length === 0;
}

/** Makes Ctrl-C reject the wait instead of killing the process, so that the standby can still be removed. */
async function interruptible(waiting: Promise<unknown>): Promise<void> {
  let interrupt = () => {};
  const interrupted = new Promise<never>((_resolve, reject) => {
    interrupt = () => reject(new CommandError(ExitCode.error, "the drill was interrupted"));
  });
  process.once("SIGINT", interrupt);
  await Promise.race([waiting, interrupted]).finally(() => process.off("SIGINT", interrupt));
}

function busiestNode(state: ClusterState): NodeName {
  const view = clusterView(state);
  const [first = state.self, ...others] = sortedKeys(state.membership.nodes);
  const serviceCount = (node: NodeName) => servicesOn(view, node).length;
  return others.reduce((busiest, node) => (serviceCount(node) > serviceCount(busiest) ? node : busiest), first);
}

function checkReady(state: ClusterState, node: NodeName, services: readonly string[]): void {
  if (services.length === 0)
    throw new CommandError(ExitCode.error, `no resources are running on ${node}; specify another node`);
  const activity = describeActivity(state);
  if (activity)
    throw new CommandError(ExitCode.temporary, `the cluster is busy (${activity}); try again when it is idle`);
  const takeoverNodes = clusterView(state).nodes.filter(
    ({ name, online, standby }) => name !== node && online && !standby,
  );
  if (takeoverNodes.length === 0)
    throw new CommandError(
      ExitCode.unsafe,
      `no other node can take over the resources of ${node}; start one or take it out of standby`,
    );
}

function clusterView(state: ClusterState) {
  return buildStatusModel(state, Date.now()).view;
}
