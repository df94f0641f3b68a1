/**
 * What a node does that was fenced and is alive all the same: a device lied, or cut off something else than the machine, or
 * an administrator was wrong when he said that it is off. What ran on it runs elsewhere by now, or is about to.
 *
 * Who acts in a view with quorum and hears a daemon that counts as fenced tells it so. That daemon leaves, stops all that it
 * runs, all at once, and ends; it is not to be started again by itself (`fence-reaction: stop`). With `panic` it resets its machine, and stops
 * everything in case that fails.
 * It must be heard for a token: what it said before the shot may be on its way.
 * A guarded node that shall be fenced is told the same before it is: it feeds its watchdog no more (watchdog.ts).
 * Never: a daemon that started after the shot is meant; anything is begun but these stops.
 * Source: Pacemaker Explained, "Cluster Options", fence-reaction.
 */

import { type Configuration, type Primitive, primitivesOf } from "../../cib/configuration.js";
import { mayHaveArrived, pendingMigrationsTo } from "../../cib/migrations.js";
import { clusterProperty } from "../../cib/options/registry.js";
import type { FencingRecord } from "../../cib/status.js";
import { WATCHDOG } from "../../fencing/watchdog.js";
import type { Heartbeat } from "../../membership/heartbeat.js";
import { actingView } from "../../membership/membership.js";
import { memberNames } from "../../membership/view.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import { cause, traceCause } from "../../model/trace.js";
import { isQuorate, newestRevision } from "../context/queries.js";
import type { StepContext } from "../context/step-context.js";
import { isEmptied, stopEverything } from "../executor/operations.js";
import { journalFencing } from "../journal/dc-events.js";
import { changeStatus } from "../replication/broadcast.js";
import { setFencerState } from "./writer.js";

/** Tokens. */
const TELL_AGAIN = 2;

export function tellFenced(context: StepContext, node: NodeName, { incarnation }: Heartbeat): void {
  const { status, settings, fencedButAlive, membership } = context.state;
  const row = status.nodes[node];
  if (row?.state !== "fenced" || row.incarnation !== incarnation || !isQuorate(context.state)) return;
  if (memberNames(actingView(membership)).includes(node)) return;
  const known = fencedButAlive[node];
  const heard =
    known?.incarnation === incarnation ? known : { incarnation, tellAt: context.now.mono + settings.tokenMs };
  const due = heard.tellAt <= context.now.mono;
  if (known === heard && !due) return;
  const tellAt = due ? context.now.mono + TELL_AGAIN * settings.tokenMs : heard.tellAt;
  setFencerState(context, { fencedButAlive: { ...fencedButAlive, [node]: { incarnation, tellAt } } });
  if (!due) return;
  context.trace(
    "error",
    "fencing.target-alive",
    { node },
    `${node} counts as fenced and is alive: it is told to stop everything`,
  );
  context.send([node], { kind: "notify-fenced", incarnation });
  if (context.state.dc) noteLie(context, node);
}

/** What was taken for a success was none, and a device that did it once is not to be relied on. */
function noteLie(context: StepContext, node: NodeName): void {
  const record = context.state.status.fencing.findLast(({ target, action }) => target === node && action !== "on");
  if (record?.state !== "succeeded") return;
  const who = record.device === "" ? record.origin : record.device;
  const belief = who === WATCHDOG ? "its watchdog was to have reset it" : `${who} said that it is off`;
  const lie: FencingRecord = {
    ...record,
    state: "failed",
    reason: traceCause(context, cause("target-alive", [who], `${node} is alive, though ${belief}`)),
  };
  journalFencing(context, lie);
  changeStatus(context, [{ kind: "fencing", record: lie }], { kind: "nothing" });
}

/** Whether this daemon is meant, and hears it for the first time: then it acts in no view any more. */
export function isFencedHere(context: StepContext, incarnation: number): boolean {
  return incarnation === context.state.settings.incarnation && !context.state.fenced;
}

export function beginToEnd(context: StepContext, from: NodeName): void {
  setFencerState(context, { fenced: true });
  context.trace(
    "error",
    "fencing.self-fenced",
    { by: from },
    `${from} says that this node was fenced: it stops everything, and ends`,
  );
  if (reactsByPanic(newestRevision(context.state).configuration)) panic(context);
  stopEverything(context);
  endIfEmptied(context);
}

function panic(context: StepContext): void {
  if (context.state.settings.canReboot) context.emit({ kind: "reboot" });
  else context.trace("error", "fencing.cannot-reboot", {}, NO_REBOOT);
}

const NO_REBOOT = "fence-reaction is panic, but quorate.yaml does not say how this machine is reset (reboot)";

function reactsByPanic(configuration: Configuration): boolean {
  return clusterProperty(configuration, "fence-reaction") === "panic";
}

/** Of other nodes the DC does not know it. */
export function panicObstacle(context: StepContext, configuration: Configuration): string | undefined {
  const isNew = reactsByPanic(configuration) && !reactsByPanic(context.dc.revision.configuration);
  if (!isNew || context.state.settings.canReboot) return undefined;
  return `fence-reaction: panic needs \`reboot\` in quorate.yaml on every node, such as \`reboot: systemctl reboot --force --force\`; ${context.self} has none`;
}

/** Something was sent here, or may have been: a DC that wants to look here again has forgotten what was known. */
function mayRunUnknown({ state, self }: StepContext): boolean {
  const known = Object.values(state.status.nodes[self]?.operations ?? {}).map(({ resource }) => resource);
  const isKnown = ({ id, agent }: Primitive) =>
    agent?.class === "stonith" || known.some((resource) => resource === id || resource.startsWith(`${id}:`));
  const { resources } = newestRevision(state).configuration;
  // A stop here does not rule out an arrival while the source is still sending.
  const isMigrationTarget =
    mayHaveArrived(state.status.nodes, self) || pendingMigrationsTo(state.status.nodes, self).length > 0;
  return isMigrationTarget || !resources.flatMap(primitivesOf).every(isKnown);
}

export function endIfEmptied(context: StepContext): void {
  if (!context.state.fenced || !isEmptied(context)) return;
  const others = sortedKeys(context.state.nodeIds).filter((node) => node !== context.self);
  // where a stop has failed, or something may run of which this node knows nothing, its silence has to do
  const runs = Object.keys(context.state.execution.active).length > 0 || mayRunUnknown(context);
  if (!runs) context.send(others, { kind: "leave" });
  context.emit({
    kind: "exit",
    code: "fenced",
    reason: "this node was fenced, and is not to run before somebody has seen why",
    final: true,
  });
}
