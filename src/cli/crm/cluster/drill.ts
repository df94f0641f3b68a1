/**
 * `crm cluster drill`: rehearses a failover by putting a node in standby and back, and reports each service's downtime.
 *
 * The standby attribute is transient, so it ends with the node's daemon, and it is also removed after an error or
 * Ctrl-C. Downtime is measured from this node's view of the status and may differ from what clients see.
 */
import { type NodeName, sortedKeys } from "../../../core/model/names.js";
import type { ClusterState, Request } from "../../../core/protocol/client-api.js";
import { takePicture } from "../../../status/model.js";
import { CommandError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { standbyRequest } from "../../operations/node-attributes.js";
import { knownNode } from "../../operations/object-names.js";
import type { Session } from "../../operations/session.js";
import { followStates, underWay } from "../../operations/wait-idle.js";
import { type Call, type Command, reportDeclined } from "../command.js";
import { Absences, servicesOn, servingIn } from "./downtime.js";

export const DRILL: Command = {
  arguments: "[node]",
  summary: "Rehearse a failover: put a node (default: the busiest) in standby and back, and report the downtime.",
  run: drill,
};

async function drill({ words, session, line }: Call): Promise<number> {
  const state = await session.state();
  const node = words[0] === undefined ? busiestNode(state) : knownNode(state, words[0]);
  const services = servicesOn(picture(state), node);
  refuseUnready(state, node, services);
  const notice = `${services.join(" ")} will move off ${node} and be briefly unavailable.`;
  if (!(await session.confirm(`Do you want to put ${node} in standby and then bring it back online`, [notice])))
    return reportDeclined(session);
  const isServed = await play(session, services, [
    { what: `putting ${node} in standby`, request: standbyRequest(node, true, line) },
    { what: `bringing ${node} back online`, request: { ...NO_STANDBY, node } },
  ]);
  return isServed ? ExitCode.ok : ExitCode.error;
}

const NO_STANDBY = { kind: "set-status-attributes", set: {}, remove: ["standby"] } as const;

interface Scene {
  readonly what: string;
  readonly request: Request;
}

/** Runs both phases. The second, which ends the standby, runs even if the first fails. */
async function play(session: Session, services: readonly string[], scenes: readonly [Scene, Scene]): Promise<boolean> {
  const [away, back] = scenes;
  try {
    await untilSettled(session, services, away);
  } catch (error) {
    session.info(back.what);
    await session.request(back.request);
    throw error;
  }
  return untilSettled(session, services, back);
}

/** Sends the request and waits until the cluster is idle. Returns whether all services are running again. */
async function untilSettled(session: Session, services: readonly string[], { what, request }: Scene): Promise<boolean> {
  const absences = new Absences(services, servingIn(picture(await session.state())), performance.now());
  session.info(what);
  await session.request(request);
  const settled = followStates(session, (state) => {
    absences.note(servingIn(picture(state)), performance.now());
    return underWay(state);
  });
  await breakable(settled);
  for (const { service, awayMs } of absences.over) {
    session.print([`${service}: down for ${(awayMs / 1000).toFixed(2)} s`]);
  }
  for (const service of absences.missing)
    session.warn(`${service} is not running; for the reason, run: crm why ${service}`);
  return absences.missing.length === 0;
}

/** Makes Ctrl-C reject the wait instead of killing the process, so that the standby can still be removed. */
async function breakable(waiting: Promise<unknown>): Promise<void> {
  let breakOff = () => {};
  const broken = new Promise<never>((_resolve, reject) => {
    breakOff = () => reject(new CommandError(ExitCode.error, "the drill was interrupted"));
  });
  process.once("SIGINT", breakOff);
  await Promise.race([waiting, broken]).finally(() => process.off("SIGINT", breakOff));
}

function busiestNode(state: ClusterState): NodeName {
  const view = picture(state);
  const [first = state.self, ...others] = sortedKeys(state.layout.nodes);
  const count = (node: NodeName) => servicesOn(view, node).length;
  return others.reduce((best, node) => (count(node) > count(best) ? node : best), first);
}

function refuseUnready(state: ClusterState, node: NodeName, services: readonly string[]): void {
  if (services.length === 0)
    throw new CommandError(ExitCode.error, `no resources are running on ${node}; specify another node`);
  const busy = underWay(state);
  if (busy) throw new CommandError(ExitCode.temporary, `the cluster is busy (${busy}); try again when it is idle`);
  const ready = picture(state).nodes.filter(({ name, online, standby }) => name !== node && online && !standby);
  if (ready.length === 0)
    throw new CommandError(ExitCode.unsafe, `no other node is available to take over the resources of ${node}`);
}

function picture(state: ClusterState) {
  return takePicture(state, Date.now()).view;
}
