/** Predicts the results of the health checks that a change adds or redefines. See docs/internals/changes.md. */

import { allResources, type Configuration, primitivesOf, type Resource } from "../cib/configuration.js";
import { applyAttempt, type CheckResult } from "../cib/health/check-results.js";
import { parseCheck } from "../cib/health/check-settings.js";
import { type ConfiguredCheck, findCheck, listChecks } from "../cib/health/checks.js";
import type { OperationSpec } from "../cib/operations/operation-spec.js";
import { withSecretValues } from "../cib/secrets/secret-values.js";
import { inputWithSecrets } from "../client/scheduler-input.js";
import { deepEqual } from "../model/deep-equal.js";
import type { NodeName, ResourceId } from "../model/names.js";
import { publicText } from "../model/public-text.js";
import { getOwn } from "../model/records.js";
import type { ClusterState } from "../protocol/client-api.js";
import { type ClusterView, currentView } from "../scheduler/current.js";
import { planReadiness } from "../scheduler/readiness-plan.js";
import { findServices, type Service } from "../scheduler/services.js";
import { withAssumedResults } from "../services/assumed-results.js";
import { checksOf } from "../services/faults.js";
import { type Forecast, locations, type TrialFailure } from "../services/forecast.js";
import { locateService } from "../services/service-location.js";
import type { Impact } from "./consequence.js";
import { servicesThatWereUp } from "./service-identity.js";
import { managedAddresses, redefinedPrimitives, type Trial } from "./trials.js";

const CHECK_AGENT = { class: "ocf", provider: "quorate", type: "check" } as const;

/** The checks of `after` that are new, or have other settings. */
export function redefinedChecks(before: Configuration, after: Configuration): ConfiguredCheck[] {
  return listChecks(after).filter(
    ({ id, params, isTimer }) => !isTimer && !deepEqual(params, findCheck(before, id)?.params),
  );
}

/** The new top-level checks on which existing resources will depend. Those would stop until the checks have a result. */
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

/** One attempt of each redefined check, on the members that will run it. */
export function checkTrials(before: ClusterState, after: ClusterState, now: number): Trial[] {
  const redefined = redefinedChecks(withSecretValues(before.revision), withSecretValues(after.revision));
  if (redefined.length === 0) return [];
  const current = currentView(inputWithSecrets(before, now));
  const next = currentView(inputWithSecrets(after, now));
  const checks = redefined.filter((check) => !mayDependOnChange(check, current, next));
  const placed = locations(current);
  return next.nodes
    .filter(({ online }) => online)
    .flatMap(({ name: node }) => {
      // A mistake that is made in maintenance would take effect when that ends.
      const { targets } = planReadiness(next.input, node, "eventually");
      return checks.flatMap((check) => {
        const spec = getOwn(targets, check.id)?.spec;
        const hasSubject = check.owner !== "resource" || placed.get(check.id)?.active.includes(node);
        const operation = spec && hasSubject && attemptOf(check, spec);
        return operation ? ({ kind: "check", node, operation } as const) : [];
      });
    });
}

/** A failure proves nothing if the same change redefines what the check may test: a server, or an address that it names. */
function mayDependOnChange(check: ConfiguredCheck, current: ClusterView, next: ClusterView): boolean {
  const redefined = redefinedPrimitives(current.settings, next.settings);
  const isNamed = (address: string) => Object.values(check.params).some((value) => value.includes(address));
  return findServices(next)
    .filter((service) => needs(next, service, check))
    .flatMap(({ parts }) => parts.filter(({ id }) => redefined.includes(id)))
    .some(({ id }) => {
      const addresses = managedAddresses(next.settings, id);
      return addresses.length === 0 || addresses.some(isNamed);
    });
}

function needs(view: ClusterView, { parts }: Service, check: ConfiguredCheck): boolean {
  return checksOf(view, parts).some(({ id }) => id === check.id);
}

/** `spec` is the `ready` operation of the check's resource. Undefined if the check cannot be tried by itself. */
function attemptOf(check: ConfiguredCheck, spec: OperationSpec): OperationSpec | undefined {
  const proposal = { CRM_meta_proposed: "true", CRM_meta_timeout: String(spec.timeoutMs) };
  if (check.owner !== "resource") return { ...spec, params: { ...spec.params, ...proposal } };
  // A command of root may read the parameters of its resource, which the check agent does not have.
  const parsed = parseCheck(check.owner, check.id, check.params);
  if (!parsed.ok) return undefined;
  const { target } = parsed.settings;
  if (target.kind === "command" && target.user === "root" && spec.agent.class === "ocf") return undefined;
  return { ...spec, agent: CHECK_AGENT, params: { ...check.params, ...proposal, CRM_meta_check_owner: check.owner } };
}

/** The state in which `checks` pass on every member, except for the `failures`. */
export function withCheckResults(
  state: ClusterState,
  checks: readonly ConfiguredCheck[],
  failures: readonly Pick<TrialFailure, "resource" | "node">[],
): ClusterState {
  if (checks.length === 0) return state;
  return withAssumedResults(state, (_, node) => {
    const results: Record<ResourceId, CheckResult> = {};
    for (const check of checks) {
      const result = resultOf(check, !failures.some((each) => each.resource === check.id && each.node === node));
      if (result) results[check.id] = result;
    }
    return results;
  });
}

/** The result that the check reaches if all attempts end alike. */
function resultOf({ owner, id, params }: ConfiguredCheck, hasPassed: boolean): CheckResult | undefined {
  const parsed = parseCheck(owner, id, params);
  if (!parsed.ok) return undefined;
  const { settings } = parsed;
  const answers = hasPassed && settings.target.kind === "ping" ? settings.target.hosts.length : 0;
  const attempt = { hasPassed, answers, reason: publicText`tried before the change` };
  return applyAttempt({ startedAt: 0 }, attempt, 0, { ...settings, startsFailing: false, startPeriodMs: 0 }).result;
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
  return listChecks(view.input.configuration).flatMap((check) => {
    const failures = [...trials.filter(({ resource }) => resource === check.id), ...adoptedFailures(check, current)];
    if (failures.length === 0) return [];
    const fails = (node: NodeName) => failures.some((each) => each.node === node);
    const hosts = locations(check.owner === "resource" ? current : view).get(check.id)?.active ?? [];
    const members = view.nodes.flatMap(({ name, online }) => (online ? name : []));
    const failsEverywhere = (hosts.length > 0 ? hosts : members).every(fails);
    // A check that has no result yet stops its dependents only for a moment.
    const hasResults = view.settings.nodes.some(({ conditions }) => getOwn(conditions.checks, check.id));
    const isDown = (service: Service) => hasResults && locateService(service, view).nodes.length === 0;
    const isOutage = servicesThatWereUp(state, current, view)
      .filter((service) => needs(view, service, check))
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

/** The present failures of an unchanged check on which another resource is going to depend. */
function adoptedFailures(check: ConfiguredCheck, { input, settings }: ClusterView): TrialFailure[] {
  const old = findCheck(input.configuration, check.id);
  if (!old || !deepEqual(old.params, check.params)) return [];
  if (check.dependents.every(({ resource }) => old.dependents.some((each) => each.resource === resource))) return [];
  return settings.nodes.flatMap(({ name: node, conditions }) => {
    const result = getOwn(conditions.checks, check.id);
    return result?.state === "failing"
      ? ({ kind: "check", resource: check.id, node, reason: result.reason } as const)
      : [];
  });
}
