import { includesAny } from "../../../core/change/watch.js";
import type { Primitive } from "../../../core/cib/configuration.js";
import { preventsStart, readinessProblem } from "../../../core/cib/health/readiness.js";
import { isDegraded } from "../../../core/cib/operations/operation-result.js";
import { effectiveValues } from "../../../core/cib/options/attribute-sets.js";
import { nameInCommand, whyCommand } from "../../../core/cib/setups/resource-names.js";
import { addressesOf, findSetup } from "../../../core/cib/setups/setups.js";
import { inputWithSecrets } from "../../../core/client/scheduler-input.js";
import { nodesSeenRunning } from "../../../core/health/forecast/service-location.js";
import { type NodeName, sortedKeys } from "../../../core/model/names.js";
import { shellQuote } from "../../../core/model/shell.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { activeNodeNames, currentView, instanceViews } from "../../../core/resources/scheduler/current.js";
import { unmonitoredNodes } from "../../../core/resources/scheduler/suspension.js";
import type { SetupPlan } from "../../../formats/setups/configuration.js";
import type { Setup } from "../../../formats/setups/options.js";
import { commandFailed } from "../../common/command-error.js";
import { proxyFile } from "../../operations/changes/proxy-files.js";
import type { Session } from "../../operations/session.js";
import { manageCommand } from "../file/inputs.js";
import type { Mode } from "./mode.js";
import type { SetupResult } from "./review.js";
import { section } from "./steps.js";

/** Prints where the set-up runs, and the next steps. Throws CommandError if one of its addresses is disabled. */
export function reportResult(
  session: Session,
  { state, services, probed }: SetupResult,
  setup: Setup,
  plan: SetupPlan,
  mode: Mode,
): void {
  const { vips, server } = plan;
  const { configuration } = state.revision;
  const disabled = vips.find((vip) => !services.some((service) => includesAny(service, [vip.id])));
  if (disabled)
    throw commandFailed(
      `${disabled.id} is configured, but not running: run \`${whyCommand(configuration, disabled.id)}\``,
    );
  const isRestricted = setup.kind === "service" && setup.nodes.length > 0;
  const nodes = isRestricted ? setup.nodes : sortedKeys(state.membership.nodes);
  const proxy = setup.kind === "load-balancer" ? server : undefined;
  const view = currentView(inputWithSecrets(state, Date.now()));
  const running = server ? nodesSeenRunning(view, server.id).sort() : [];
  const unmonitored = server ? unmonitoredNodes(view, server.id) : [];
  const candidates = proxy ? running : nodes;
  const withoutProxy = nodes.filter((node) => !candidates.includes(node) && !unmonitored.includes(node));
  if (proxy && withoutProxy.length > 0)
    session.warn(
      `${proxy.agent.type} is not running on ${withoutProxy.join(", ")}: run \`${whyCommand(configuration, proxy.id)}\``,
    );
  if (proxy) warnIfDegraded(session, state, proxy);
  const [holder] = vips.flatMap((vip) => nodesOf(state, vip));
  const unready = warnOfUnready(session, state, setup.name);
  const standby = candidates.find((node) => node !== holder && !unready.includes(node));
  const isMovable = standby && !setup.prefer && !setup.checks.some((check) => check.passes_on === "one");
  const movable = vips[0] && nameInCommand(configuration, vips[0].id, "leader");
  const mayNotServe =
    services.some(({ state }) => state === "down" || state === "unknown") ||
    unmonitored.some((node) => node === holder);
  const verb = mayNotServe ? "holds" : "serves";
  const runs = server && running.length > 0 ? `, and ${server.agent.type} runs on ${running.join(", ")}` : "";
  session.print([
    `${holder} ${verb} ${vips.flatMap(addressesOf).join(", ")}${runs}.`,
    ...probed,
    "",
    ...section("Next steps:", [
      ...mode.advice,
      "Watch the cluster: crm_mon",
      ...(isMovable && movable
        ? [`Try a planned move: crm resource move ${shellQuote(movable)} ${shellQuote(standby)}`]
        : []),
      ...(standby && suitsFastTiming(state) ? ["Fail over faster: crm cluster timing fast"] : []),
      ...(proxy ? fileAdvice(state, proxy) : []),
      `Remove it again: crm setup remove ${shellQuote(setup.name)}`,
    ]).slice(0, -1),
  ]);
}

/** Warns of each node that could not start the set-up's disk, and returns those nodes. */
function warnOfUnready(session: Session, { revision, status }: ClusterState, name: string): NodeName[] {
  const { mounts = [], drbd } = findSetup(revision.configuration, name) ?? {};
  return sortedKeys(status.nodes).filter((node) => {
    const problems = [...mounts, drbd].map((part) => part && readinessProblem(status.nodes[node]?.conditions, part.id));
    const problem = problems.find(preventsStart);
    if (problem) session.warn(`${node} cannot take over ${name}: ${problem.reason}`);
    return problem !== undefined;
  });
}

/**
 * Warns of each node on which the proxy is degraded. An adopted proxy keeps running even if it could not load its
 * configuration.
 */
function warnIfDegraded(session: Session, { status }: ClusterState, proxy: Primitive): void {
  for (const [node, { operations }] of Object.entries(status.nodes)) {
    const monitors = Object.values(operations).filter(
      ({ resource, interval }) => resource === proxy.id && interval > 0,
    );
    for (const { exitReason } of monitors.filter(isDegraded)) session.warn(`${proxy.id} on ${node}: ${exitReason}`);
  }
}

/**
 * Returns whether no timing is set and no node is virtual. A hypervisor can pause a virtual machine for longer than the
 * fast profile waits.
 */
export function suitsFastTiming({ revision, status }: ClusterState): boolean {
  const hasVirtualNode = Object.values(status.nodes).some(({ conditions }) => conditions?.machine?.virtual);
  return !hasVirtualNode && !effectiveValues(revision.configuration.properties).timing;
}

function fileAdvice(state: ClusterState, proxy: Primitive): string[] {
  const conf = proxyFile(proxy);
  const add = `Keep the proxy's configuration the same on all nodes: ${manageCommand(state, proxy.id)}`;
  const isManaged = state.revision.files?.current.some(({ path }) => path === conf || path.startsWith(`${conf}/`));
  return [...(isManaged ? [] : [add]), "Roll out an edited configuration: crm file push"];
}

function nodesOf(state: ClusterState, resource: Primitive): NodeName[] {
  return instancesOf(state, resource).flatMap(activeNodeNames).sort();
}

function instancesOf(state: ClusterState, { id }: Primitive) {
  const { resources } = currentView(inputWithSecrets(state, Date.now()));
  return resources.flatMap(instanceViews).filter(({ historyId }) => historyId === id);
}
