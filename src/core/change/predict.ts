/**
 * Predicts the impact of a change, by comparing the cluster's future with and without it.
 * docs/internals/changes.md describes the method and its limits.
 *
 * Never: the impact includes something that the cluster would do anyway.
 */

import { findCheck } from "../cib/health/checks.js";
import { inputWithSecrets } from "../client/scheduler-input.js";
import { activeNodes, type Forecast, forecast, type TrialFailure } from "../health/forecast/forecast.js";
import { at } from "../model/collections.js";
import { deepEqual } from "../model/deep-equal.js";
import { type ResourceId, sortedKeys } from "../model/names.js";
import { mapValues } from "../model/records.js";
import type { ClusterState } from "../protocol/client-api.js";
import { assertWithinLimits } from "../resources/scheduler/checked-view.js";
import { type ClusterView, currentView } from "../resources/scheduler/current.js";
import { allowsFailover } from "../resources/scheduler/protection.js";
import { rootId, type Settings } from "../resources/scheduler/resolve/settings.js";
import { isHelper } from "../resources/scheduler/services.js";
import { repairableFailures, resumedFailures } from "../resources/scheduler/suspended-failures.js";
import { applyChange, type Change } from "./change.js";
import { withCheckResults } from "./check-results.js";
import type { Consequence, Impact, Severity } from "./consequence.js";
import { disksRemovedInUse, isDiskOfSetup } from "./disk-removal.js";
import { droppedAddresses, reassignedAddresses, withSuccessors } from "./dropped-addresses.js";
import { failingChecks } from "./health-checks.js";
import { asksForInterruption, asksForMove, markUnaskedOutages } from "./intent.js";
import { movesToWorseNodes } from "./moves.js";
import { movesWithoutAccess } from "./provider-moves.js";
import { predictReloads } from "./reloads.js";
import { lostProtection, lostService } from "./resilience.js";
import { deferredStops, serviceChanges, unmanagedPrimitives, withReasons } from "./services.js";
import { deferredRequests, deferredStarts } from "./shortfalls.js";
import { limitedDrains } from "./standby-drains.js";
import { isActiveInSetup, redefinedChecks, redefinedPrimitives } from "./trials.js";
import { movesAwaitingFencing } from "./unfenced-moves.js";

/**
 * Returns the predicted consequences of the changes. `failures` are those of the trials (trials.ts), and `now` is in
 * milliseconds since 1970. Throws if the scheduler cannot read the configuration before or after the changes.
 */
export function predictImpact(
  state: ClusterState,
  changes: readonly Change[],
  failures: readonly TrialFailure[],
  now: number,
): Impact {
  const changed = applyChanges(state, changes, now);
  if (changed === state) return changes.flatMap((change) => predictReloads(state, change, now));
  const input = inputWithSecrets(changed, now);
  assertWithinLimits(input);
  const current = currentView(inputWithSecrets(state, now));
  const next = currentView(input);
  const { settings } = next;
  const redefined = redefinedPrimitives(current.settings, settings);
  const checks = failures.filter(({ kind }) => kind === "readiness");
  const unhealthy = failures.filter(({ kind }) => kind === "check");
  // A check that only the last change adds has no result at first, which stops the resources that run already.
  const { configuration: prepared } = applyChanges(state, changes.slice(0, -1), now).revision;
  const running = redefinedChecks(current.input.configuration, input.configuration).filter(
    ({ id, owner, dependents }) =>
      owner === "resource" ||
      findCheck(prepared, id) ||
      dependents.every(({ resource }) => !current.settings.resourcesById.has(resource)),
  );
  const checked = withCheckResults(changed, running, unhealthy);
  const future = forecast(withoutProblems(applyChanges(checked, cleanups(current, next), now), redefined), checks, now);
  let unchanged: Forecast | undefined;
  const baseline = () => (unchanged ??= forecast(state, [], now));

  const all = serviceChanges(current, future);
  const anyway = all.length > 0 ? serviceChanges(current, baseline()) : [];
  const services = all.filter((each) => !anyway.some((other) => deepEqual(each, other)));
  const interrupted = services.flatMap((each) => (isInterruption(each) ? each.resource : []));
  const remaining = sortedKeys(future.state.status.nodes).filter(
    (node) => future.state.status.nodes[node]?.state === "member",
  );
  const losesQuorum = !future.state.quorate && remaining.length > 0 && baseline().state.quorate;
  const rate = (consequence: Consequence) => ({
    ...consequence,
    severity: severityOf(consequence, changes, state, current.settings),
  });
  const failedChecks = [...new Set([...future.failures, ...checks])].flatMap((check) => {
    const isNew = !current.settings.resourcesById.has(check.resource);
    const isToBlame = (id: ResourceId) => isNew || rootId(settings, id) === rootId(settings, check.resource);
    const causesOutage = future.failures.includes(check) && interrupted.some(isToBlame);
    if (!causesOutage && !checks.includes(check)) return [];
    // In maintenance, the outage would come only when that ends.
    const failsOn = (node: string) => checks.some((each) => each.resource === check.resource && each.node === node);
    const leavesNoNode = isActiveInSetup(check.resource, current) && remaining.every(failsOn);
    const isDangerous = causesOutage || leavesNoNode;
    return { ...check, kind: "cannot-start", severity: isDangerous ? "dangerous" : "harmful" } as const;
  });
  // The nodes have tested their access with the earlier token and driver.
  const tested = services.filter((each) => !("resource" in each && redefined.includes(each.resource)));
  const explained = withSuccessors(withReasons(services, current, future), state.revision.configuration, future.view);
  return [
    ...(losesQuorum
      ? [{ kind: "lose-quorum", remaining, severity: interrupted.length > 0 ? "dangerous" : "harmful" } as const]
      : []),
    ...(changes.some(({ kind }) => kind === "stop-nodes") ? blockedStops(future).map(rate) : []),
    ...failedChecks,
    ...(changes.some(isEmergency) ? [] : movesAwaitingFencing(settings, services, anyway)),
    ...disksRemovedInUse(current.input.configuration, input.configuration, (id) => activeNodes(current, id).length > 0),
    ...failedDrivers(failures),
    ...limitedDrains(current.settings, next.settings),
    ...failingChecks(state, current, future, unhealthy),
    ...markUnaskedOutages(explained, changes, state, current.settings, at(future.runs, 0).model).map(rate),
    ...movesToWorseNodes(current, services).map(rate),
    ...movesWithoutAccess(current, tested).map(rate),
    ...droppedAddresses(current, state.revision.configuration, changed.revision.configuration).map(rate),
    ...reassignedAddresses(current, state.revision.configuration, changed.revision.configuration).map(rate),
    ...[...new Set(unmanagedPrimitives(next))]
      .filter((resource) => redefined.includes(resource) && current.settings.resourcesById.has(resource))
      .map((resource) => rate({ kind: "deferred-change", resource })),
    ...deferredRequests(changes, future.view).map(rate),
    ...deferredStarts(current, future.view).map(rate),
    ...deferredStops(future.view)
      .filter(({ resource }) => current.settings.resourcesById.has(resource))
      .map(rate),
    ...[...lostProtection(future, baseline), ...lostService(future, baseline, checks)].map(rate),
  ];
}

export function blockedStops({ obstacles }: Forecast): Extract<Consequence, { kind: "blocked-stop" }>[] {
  return obstacles.map((obstacle) => ({ kind: "blocked-stop", ...obstacle }));
}

/** Returns one consequence for each way in which a driver has failed. The address would start, but get no packets. */
function failedDrivers(failures: readonly TrialFailure[]): Impact {
  const failed = failures.filter(({ kind }) => kind === "driver");
  return [...Map.groupBy(failed, ({ resource, reason }) => `${resource} ${reason}`).values()].map((alike) => {
    const { resource: setup, reason } = at(alike, 0);
    const nodes = alike.map(({ node }) => node).join(", ");
    const failure = `the test of its provider fails on ${nodes}: ${reason}`;
    return { kind: "broken-setup", setup, reason: failure, severity: "dangerous" };
  });
}

export function applyChanges(state: ClusterState, changes: readonly Change[], now: number): ClusterState {
  return changes.reduce((each, change) => applyChange(each, change, now), state);
}

/** Returns the cleanups that the DC makes by itself when the change ends some maintenance. */
function cleanups(before: ClusterView, after: ClusterView): Change[] {
  const resumed = resumedFailures(repairableFailures(before), repairableFailures(after));
  return resumed.map(({ resource, node }) => ({ kind: "cleanup", resource, node }));
}

/** Returns whether the change deals with a node that is lost or hangs. Such a change is no planned work. */
export function isEmergency({ kind }: Change): boolean {
  return kind === "fence" || kind === "confirm-fenced" || kind === "force-quorum";
}

/** Returns whether a service leaves its place, even if only for a moment. */
export function isInterruption(
  consequence: Consequence,
): consequence is Consequence & { readonly resource: ResourceId } {
  return ["stop", "demote", "restart", "move"].includes(consequence.kind);
}

/**
 * Returns the state without the readiness problems of `resources`. The nodes checked the earlier definitions of these
 * resources, so their results no longer apply.
 */
function withoutProblems(state: ClusterState, resources: readonly ResourceId[]): ClusterState {
  const nodes = mapValues(state.status.nodes, (node) => {
    if (!node.conditions) return node;
    const kept = Object.entries(node.conditions.readiness).filter(([id]) => !resources.includes(id));
    return { ...node, conditions: { ...node.conditions, readiness: Object.fromEntries(kept) } };
  });
  return { ...state, status: { ...state.status, nodes } };
}

function severityOf(
  consequence: Consequence,
  changes: readonly Change[],
  state: ClusterState,
  settings: Settings,
): Severity {
  switch (consequence.kind) {
    case "start":
    case "promote":
    case "reload":
    case "stop-instances":
      return "harmless";
    case "move": {
      if (consequence.keepsSessions) return consequence.stopLimit ? "expected" : "harmless";
      if (!changes.some((change) => asksForMove(change, consequence, state))) return "harmful";
      const moved = settings.resourcesById.get(consequence.resource);
      return moved?.kind === "primitive" && isHelper(moved) ? "harmless" : "expected";
    }
    case "stop":
    case "demote":
    case "restart":
      // The administrator expects maintenance to keep the address up.
      if (consequence.endsLease) return "dangerous";
      if (changes.some((change) => asksForInterruption(change, consequence.resource, state))) return "requested";
      return consequence.isRolling ? "expected" : "harmful";
    case "blocked-stop":
    case "reassign-address":
      return "dangerous";
    case "no-access":
      return changes.some(isEmergency) ? "harmful" : "dangerous";
    case "unprotected": {
      // Without a failover, the disk is still never mounted twice.
      const mayMountTwice = allowsFailover(consequence.protection);
      return mayMountTwice && isDiskOfSetup(state.revision.configuration, consequence.resource)
        ? "dangerous"
        : "harmful";
    }
    case "no-failover":
      return consequence.unmanaged ? "harmless" : "harmful";
    default:
      return "harmful";
  }
}
