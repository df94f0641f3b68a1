/** Predicts the results of the health checks that a change adds or redefines. See docs/internals/changes.md. */

import { allResources, type Configuration, primitivesOf, type Resource } from "../cib/configuration.js";
import { type ConfiguredCheck, findCheck, isNeededBy, listChecks } from "../cib/health/checks.js";
import { activeNodes, type Forecast, type TrialFailure } from "../health/forecast/forecast.js";
import { locateService } from "../health/forecast/service-location.js";
import { deepEqual } from "../model/deep-equal.js";
import type { NodeName, ResourceId } from "../model/names.js";
import { getOwn } from "../model/records.js";
import type { ClusterState } from "../protocol/client-api.js";
import type { ClusterView } from "../resources/scheduler/current.js";
import type { Service } from "../resources/scheduler/services.js";
import type { Impact } from "./consequence.js";
import { servicesThatWereUp } from "./service-identity.js";

/**
 * Returns the new top-level checks on which existing resources will depend. Those would stop until the checks have a
 * result.
 */
export function checksToStartFirst(before: Configuration, after: Configuration): Resource[] {
  const existing = new Set([...allResources(before), ...(before.templates ?? [])].map(({ id }) => id));
  const isAwaited = (id: ResourceId) => findCheck(after, id)?.dependents.some(({ resource }) => existing.has(resource));
  return after.resources.filter(
    (resource) =>
      !existing.has(resource.id) &&
      primitivesOf(resource).every(
        ({ id, template }) => !existing.has(id) && isAwaited(id) && (template === undefined || existing.has(template)),
      ),
  );
}

/**
 * Reports the checks that failed their trial, and failing ones that gain a dependent. `state` and `current` are the cluster
 * before the change. A check is dangerous if it leaves no node for a service that is up.
 */
export function failingChecks(
  state: ClusterState,
  current: ClusterView,
  future: Forecast,
  trials: readonly TrialFailure[],
): Impact {
  const { view } = future;
  let served: readonly Service[] | undefined;
  return listChecks(view.input.configuration).flatMap((check) => {
    const failures = [...trials.filter(({ resource }) => resource === check.id), ...adoptedFailures(check, current)];
    if (failures.length === 0) return [];
    const fails = (node: NodeName) => failures.some((each) => each.node === node);
    const hosts = activeNodes(check.owner === "resource" ? current : view, check.id);
    const members = view.nodes.flatMap(({ name, online }) => (online ? name : []));
    // A node in standby may have had no trial, and cannot take the service.
    const isInStandby = (node: NodeName) => view.nodes.some(({ name, standby }) => name === node && standby);
    const failsEverywhere = (hosts.length > 0 ? hosts : members).every((node) => fails(node) || isInStandby(node));
    // A check that has no result yet stops its dependents only for a moment.
    const hasResults = view.settings.nodes.some(({ conditions }) => getOwn(conditions.checks, check.id));
    const isDown = (service: Service) => hasResults && locateService(service, view).nodes.length === 0;
    served ??= servicesThatWereUp(state, current, view);
    const isOutage = served
      .filter(({ parts }) => parts.some(({ id, mustBePromoted }) => isNeededBy(check, id, mustBePromoted)))
      .some((service) => failsEverywhere || isDown(service));
    const isExpected = check.isReversed || (check.passesOn === "one" && !failsEverywhere);
    const otherwise = isExpected ? "harmless" : "harmful";
    return {
      kind: "check-will-fail",
      resource: check.id,
      nodes: failures.map(({ node }) => node),
      reason: failures[0]?.reason ?? "",
      severity: isOutage ? "dangerous" : otherwise,
    } as const;
  });
}

/** Returns the present failures of an unchanged check on which another resource is going to depend. */
function adoptedFailures(check: ConfiguredCheck, { input, settings }: ClusterView): TrialFailure[] {
  const old = findCheck(input.configuration, check.id);
  if (!old || !deepEqual(old.params, check.params)) return [];
  if (check.dependents.every(({ resource }) => old.dependents.some((each) => each.resource === resource))) return [];
  return settings.nodes.flatMap(({ name: node, conditions }) => {
    const result = getOwn(conditions.checks, check.id);
    return result?.state === "failing" ? { kind: "check", resource: check.id, node, reason: result.reason } : [];
  });
}
