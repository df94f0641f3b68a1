/**
 * The DC has nodes fenced, and switched on: what a transition asks for goes to the fencer (core/fencing), and what that wants is carried out.
 *
 * Never: a device is told to shoot before every member knows of the shot; a node that is alone shoots itself.
 */

import { unconfirmedFromSource } from "../../cib/migrations.js";
import { withSecretValues } from "../../cib/secret-values.js";
import { type FencingAction, NEW_NODE_STATUS, type NodeStatus, type OneShotRequest } from "../../cib/status.js";
import type { StatusChange } from "../../cib/status-changes.js";
import type { FenceAgentSpec } from "../../fencing/agent-call.js";
import { retire, stepFencer } from "../../fencing/fencer.js";
import type { FencerEffect, FencerInput, FencerWorld } from "../../fencing/fencer-state.js";
import { resetBackoff } from "../../fencing/outcome.js";
import { memberNames } from "../../membership/view.js";
import { assertNever } from "../../model/invariant.js";
import type { NodeName } from "../../model/names.js";
import { cause } from "../../model/trace.js";
import type { Action, FenceAction } from "../../scheduler/graph.js";
import type { TableFacts } from "../../scheduler/table-input.js";
import { runningActions } from "../../transition/transition.js";
import { unfencedAttributes } from "../../transition/unfencing.js";
import type { StepContext } from "../context/step-context.js";
import { reprobeMigrationTargets } from "../executor/interrupted-migrations.js";
import { journalFencing } from "../journal/dc-events.js";
import { changeStatus } from "../replication/broadcast.js";
import { fenceDelays } from "./race-delay.js";
import { setFencerState } from "./writer.js";

export function fence(turn: StepContext, action: FenceAction, schedulerInput: TableFacts): void {
  if (action.node === turn.self && isLastOne(turn)) {
    turn.trace("warn", "fencing.no-peer-left", {}, `nobody is left to fence ${turn.self}: it stops what it runs`);
    turn.completeAction(action.id, false);
    return;
  }
  const incarnation = turn.state.table.nodes[action.node]?.incarnation ?? 0;
  const { node: target, reason } = action;
  const what: FencingAction = action.action === "on" ? "on" : (wishedAction(turn, target) ?? action.action);
  const request = {
    target,
    incarnation,
    action: what,
    reason,
    origin: `quorated@${turn.self}`,
    delays: fenceDelays(turn, action, schedulerInput),
  };
  driveFencer(turn, { kind: "request", request });
}

function wishedAction(turn: StepContext, node: NodeName): "reboot" | "off" | undefined {
  const wish = turn.state.table.wishes.find((each) => each.kind === "fence" && each.node === node);
  return wish?.kind === "fence" ? wish.action : undefined;
}

/** All other members have been shot: the view without them is on its way. */
function isLastOne(turn: StepContext): boolean {
  const others = memberNames(turn.dc.view).filter((node) => node !== turn.self);
  return others.every((node) => turn.state.table.nodes[node]?.state === "fenced");
}

export function driveFencer(turn: StepContext, input: FencerInput): void {
  const { revision, view } = turn.dc;
  const others = memberNames(view).filter((node) => node !== turn.self);
  const world: FencerWorld = {
    configuration: withSecretValues(revision),
    status: turn.state.table,
    members: [turn.self, ...others],
    tokenMs: turn.state.settings.tokenMs,
    twoNode: turn.state.layout.quorum.twoNode,
    quorateSince: turn.dc.quorateSince,
  };
  const { state, effects } = stepFencer(turn.state.fencer, input, world, turn.now);
  setFencerState(turn, { fencer: state });
  for (const effect of effects) carryOut(turn, effect);
}

function carryOut(turn: StepContext, effect: FencerEffect): void {
  switch (effect.kind) {
    case "run": {
      const { node, ticket, run } = effect;
      if (isHarmless(run)) orderFence(turn, node, ticket, run);
      else changeStatus(turn, [], { kind: "order-fence", node, ticket, run });
      return;
    }
    case "record":
      journalFencing(turn, effect.record);
      changeStatus(turn, [{ kind: "fencing", record: effect.record }], { kind: "nothing" });
      return;
    case "progress":
      changeStatus(turn, [{ kind: "fencing", record: effect.record }], { kind: "nothing" });
      return;
    case "tell":
      turn.send([effect.target], { kind: "tell-fenced", incarnation: effect.incarnation });
      return;
    case "trace":
      turn.emit(effect);
      return;
    case "ended":
      fencingEnded(turn, effect);
      return;
    default:
      assertNever(effect);
  }
}

function isHarmless({ action }: FenceAgentSpec): boolean {
  return action !== "reboot" && action !== "off" && action !== "on";
}

/**
 * Every member knows of the shot: its record, which says `pending`, went before. So whoever is DC next knows it, too.
 * Nothing is ordered that the fencer has given up meanwhile.
 */
export function orderFence(turn: StepContext, node: NodeName, ticket: number, run: FenceAgentSpec): void {
  const wanted = Object.values(turn.state.fencer.attempts).some(
    ({ phase }) => phase.kind === "running" && phase.ticket === ticket,
  );
  if (wanted) turn.send([node], { kind: "execute-fence", view: turn.dc.view.id, ticket, run });
}

/**
 * A shot may go on after the node came back (its devices turn it on again, one after another), and the node may be lost
 * anew meanwhile: that shot says nothing of the daemon that ran since.
 */
function fencingEnded(turn: StepContext, end: Extract<FencerEffect, { kind: "ended" }>): void {
  const { target, incarnation } = end.request;
  if (end.request.action === "on") {
    unfencingEnded(turn, end);
    return;
  }
  const outlived = turn.state.table.nodes[target] && turn.state.table.nodes[target].incarnation !== incarnation;
  if (end.succeeded) markFenced(turn, target, incarnation);
  const action = turn.dc.walk && runningActions(turn.dc.walk).find((a: Action) => isShotAt(a, target));
  if (action) turn.completeAction(action.id, end.succeeded && !outlived);
  if (action && outlived)
    turn.abortTransition(cause("rejoined-after-fencing", [target], `${target} came back after it was shot`));
  if (!action && end.succeeded) turn.abortTransition(cause("fenced", [target], `${target} is fenced`));
}

function isShotAt(action: Action, target: NodeName): boolean {
  return action.kind === "fence" && action.node === target && action.action !== "on";
}

/** The node says so itself from now on: until it restarts, nobody need ask for it again. */
function unfencingEnded(
  turn: StepContext,
  { request: { target }, succeeded }: Extract<FencerEffect, { kind: "ended" }>,
): void {
  const action = turn.dc.walk && runningActions(turn.dc.walk).find((a) => isUnfencing(a) && a.node === target);
  if (succeeded && action && isUnfencing(action)) {
    const set = unfencedAttributes(action, turn.now.wall);
    changeStatus(turn, [{ kind: "attributes", node: target, set, remove: [] }], { kind: "nothing" });
  }
  if (action) turn.completeAction(action.id, succeeded);
}

function isUnfencing(action: Action): action is FenceAction {
  return action.kind === "fence" && action.action === "on";
}

/** A daemon that started on the node after the shot was ordered is another one: it answers for itself. */
export function markFenced(turn: StepContext, node: NodeName, incarnation: number): void {
  const known = turn.state.table.nodes[node];
  const wishes = turn.state.table.wishes.filter((wish: OneShotRequest) => wish.kind !== "fence" || wish.node !== node);
  const changes: StatusChange[] = [{ kind: "wishes", wishes }];
  if (!known || known.incarnation === incarnation) {
    turn.evictions.push({ node, incarnation });
    const { awaited: _awaited, watchdogMs: _watchdog, ...row } = known ?? NEW_NODE_STATUS;
    const status: NodeStatus = { ...row, state: "fenced", attributes: {}, operations: {} };
    changes.push({ kind: "node", node, status });
    if (known) changes.push(...reprobeMigrationTargets(turn, unconfirmedFromSource(turn.state.table.nodes, known)));
  }
  changeStatus(turn, changes, { kind: "nothing" });
}

/** Called when another node becomes the DC. */
export function retireFencer(turn: StepContext): void {
  setFencerState(turn, { fencer: retire(turn.state.fencer) });
}

/** Allows the next attempt to fence `target` to start at once. */
export function clearFencingBackoff(turn: StepContext, target: NodeName): void {
  setFencerState(turn, { fencer: resetBackoff(turn.state.fencer, target) });
}
