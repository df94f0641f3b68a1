/**
 * Tests a membership change on the members before the DC writes it.
 *
 * Each member checks that it can listen on its new addresses, that it reaches its peers on every path that changes, and
 * that a new witness or etcd accepts it. The DC writes no revision meanwhile. A view change cancels the test and the
 * change.
 *
 * Never: the address of a member changes without a passed test, even if the change is forced.
 */

import { isEtcdWitness, linkCount, type MembershipConfig } from "../../cib/membership/membership-config.js";
import { memberNames } from "../../cluster/membership/view.js";
import { deepEqual } from "../../model/deep-equal.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import type { Refusal } from "../../model/refusal.js";
import { viewKey } from "../../model/view-id.js";
import type { MessageOf } from "../../protocol/peer-messages.js";
import { ETCD_TEST_TIMEOUT_MS, PREFLIGHT_TIMEOUT_MS, type PreflightLink } from "../../protocol/preflight.js";
import { currentMembershipConfig } from "../context/queries.js";
import { findEtcdObstacle } from "../etcd/connection.js";
import type { MembershipChange, StepContext } from "./state.js";
import { setConfigDcState, setConfigState } from "./writer.js";

/** Refuses the address changes that no test can cover. */
export function findAddressObstacle(
  context: StepContext,
  target: MembershipConfig,
  force: boolean,
): Refusal | undefined {
  const current = currentMembershipConfig(context.state);
  const reassigned = findReassignedAddress(current, target);
  if (reassigned) {
    const message = `${reassigned} is in use on another link or node: replace it there first`;
    return { code: "unsafe", message };
  }
  const offline = nodesMissingAddressChange(context, target).join(", ");
  if (offline === "" || force) return undefined;
  const message =
    `the new addresses cannot be tested on ${offline} (offline), which might be unable to rejoin: ` +
    "start all nodes first, or use crm --force and then `quorated --repair-addresses` there";
  return { code: "unsafe", message };
}

/** Returns the offline nodes, if the change gives any node other addresses. */
export function nodesMissingAddressChange(context: StepContext, target: MembershipConfig): readonly NodeName[] {
  const { nodes } = currentMembershipConfig(context.state);
  const kept = sortedKeys(target.nodes).filter((node) => Object.hasOwn(nodes, node));
  if (kept.every((node) => deepEqual(nodes[node]?.addresses, target.nodes[node]?.addresses))) return [];
  return kept.filter((node) => !memberNames(context.dc.view).includes(node));
}

/**
 * Returns an address that the change moves to another link or node, if any. That is not allowed, because old and new
 * addresses are in use together during a change.
 */
function findReassignedAddress(current: MembershipConfig, target: MembershipConfig): string | undefined {
  const inUse = sortedKeys(target.nodes).flatMap((node) => current.nodes[node]?.addresses ?? []);
  return Object.entries(target.nodes)
    .flatMap(([node, { addresses }]) => addresses.filter((each, link) => current.nodes[node]?.addresses[link] !== each))
    .find((address) => inUse.includes(address));
}

/** Asks the members to test the change. Returns false if there is nothing to test. `force` skips the witness and etcd. */
export function startPreflight(context: StepContext, change: MembershipChange, force: boolean): boolean {
  const current = currentMembershipConfig(context.state);
  const { view } = context.dc;
  const members = memberNames(view).filter((node) => Object.hasOwn(change.target.nodes, node));
  const { witness } = change.target.quorum;
  const newWitness =
    witness && !isEtcdWitness(witness) && !force && !deepEqual(witness, current.quorum.witness)
      ? { witness }
      : undefined;
  const options = change.target.etcd;
  const isRegistered = findEtcdObstacle(context.state) === undefined;
  const isNewDevice = isEtcdWitness(witness) && !isEtcdWitness(current.quorum.witness);
  const newEtcd =
    options && !force && (isNewDevice || !deepEqual(options, current.etcd))
      ? { etcd: { options, isRegistered } }
      : undefined;
  const tests = members
    .map((node) => ({ node, links: changedLinks(node, members, current, change.target) }))
    .filter(({ links }) => links.length > 0 || newWitness || newEtcd);
  if (tests.length === 0) return false;
  const id = `${viewKey(view.id)} ${context.allocateCorrelationId()}`;
  const waitingFor = tests.map(({ node }) => node);
  const until = context.now.mono + (newEtcd ? ETCD_TEST_TIMEOUT_MS : PREFLIGHT_TIMEOUT_MS) + PREFLIGHT_TIMEOUT_MS;
  setConfigDcState(context, { writing: true, preflight: { id, change, waitingFor, until, problem: "" } });
  for (const { node, links } of tests)
    context.send([node], { kind: "run-preflight", view: view.id, preflight: { id, links, ...newWitness, ...newEtcd } });
  return true;
}

/**
 * Returns the links of `node` with a changed address at either end. If a link is removed, all remaining ones must work.
 */
function changedLinks(
  node: NodeName,
  members: readonly NodeName[],
  current: MembershipConfig,
  target: MembershipConfig,
): readonly PreflightLink[] {
  const addressOf = (name: NodeName, link: number) => target.nodes[name]?.addresses[link] ?? "";
  const hasChanged = (name: NodeName, link: number) =>
    linkCount(target) < linkCount(current) || current.nodes[name]?.addresses[link] !== addressOf(name, link);
  return (target.nodes[node]?.addresses ?? []).flatMap((address, link) => {
    const peers = members
      .filter((peer) => peer !== node && (hasChanged(node, link) || hasChanged(peer, link)))
      .map((peer) => ({ node: peer, address: addressOf(peer, link) }));
    return hasChanged(node, link) || peers.length > 0 ? [{ link, address, peers }] : [];
  });
}

export function recordPreflightResult(
  context: StepContext,
  from: NodeName,
  { id, problem }: MessageOf<"preflight-result">,
): void {
  const { preflight } = context.dc.config;
  if (preflight?.id !== id) return;
  const waitingFor = preflight.waitingFor.filter((node) => node !== from);
  setConfigDcState(context, { preflight: { ...preflight, waitingFor, problem: preflight.problem || problem } });
}

/** Ends the test once all members have passed it, one has failed it, or it has timed out. `problem` is "" if passed. */
export function takeFinishedPreflight(context: StepContext): { change: MembershipChange; problem: string } | undefined {
  if (!context.dc.config.preflight) return undefined;
  const { change, waitingFor, until, problem } = context.dc.config.preflight;
  const isComplete = problem !== "" || waitingFor.length === 0;
  if (!isComplete && context.now.mono < until) return undefined;
  setConfigDcState(context, { writing: false, preflight: undefined });
  const timeout = `${waitingFor.join(", ")} did not test it in time; check the log there`;
  return { change, problem: isComplete ? problem : timeout };
}

// --- On every member ---

export function runPreflight(context: StepContext, { view, preflight }: MessageOf<"run-preflight">): void {
  const correlationId = context.allocateCorrelationId();
  setConfigState(context, { runningPreflight: { correlationId, view, id: preflight.id } });
  context.emit({ kind: "run-preflight", correlationId, preflight });
}

export function reportPreflight(context: StepContext, correlationId: number, problem = ""): void {
  const running = context.state.config.runningPreflight;
  if (running?.correlationId !== correlationId) return;
  const { view, id } = running;
  setConfigState(context, { runningPreflight: undefined });
  context.send([view.node], { kind: "preflight-result", view, id, problem });
}
