/** Decides which services a committed change is judged by, and for how long. See docs/internals/changes.md. */

import { providerAddresses } from "../cib/addresses/provider-addresses.js";
import type { Configuration } from "../cib/configuration.js";
import { parseCheck } from "../cib/health/check-settings.js";
import type { ConfiguredCheck } from "../cib/health/checks.js";
import { differingObjects } from "../cib/objects.js";
import { withoutOperatingState } from "../cib/operating-state.js";
import { addressesOf, findSetup, listSetups } from "../cib/setups/setups.js";
import { inputWithSecrets } from "../client/scheduler-input.js";
import type { ServiceAssessment } from "../health/forecast/assessment.js";
import { checksOf } from "../health/forecast/faults.js";
import { planAddressProbes } from "../health/probe/plan.js";
import type { Millis } from "../model/duration.js";
import type { ResourceId } from "../model/names.js";
import type { ClusterState } from "../protocol/client-api.js";
import { type ClusterView, currentView } from "../resources/scheduler/current.js";
import { findServices, type Service } from "../resources/scheduler/services.js";
import { type Consequence, subjectsOf } from "./consequence.js";
import { servicesThatWereUp } from "./service-identity.js";
import { unmanagedPrimitives } from "./services.js";
import { managedAddresses, redefinedChecks, redefinedPrimitives } from "./trials.js";

/** A proxy tests its servers within about 2 s, and its next monitor reports them. A misconfigured unit exits as soon. */
const SERVER_HOLD_MS: Millis = 5000;
/** For the result of a check to reach the status. */
const REPORT_MS: Millis = 500;
const MAX_HOLD_MS: Millis = 60_000;

export interface WatchedService extends Service {
  /** The service that it continues, as it was before the change. Undefined if it was not up. */
  readonly previous: ServiceAssessment | undefined;
  /** Its primitives that the change redefines, restarts or moves. Only these can be blamed for a lost backend or port. */
  readonly disturbed: readonly ResourceId[];
}

export interface Watch {
  /** The cluster before the change. */
  readonly before: ClusterState;
  /** The services that must be up afterwards. */
  readonly services: readonly WatchedService[];
  /** How long they must stay up, because a mistake would not show sooner. */
  readonly holdMs: Millis;
  /**
   * Whether operations that are due delay a verdict. False if the command waits for the cluster's activity instead, which
   * also ends for a user from whom ACLs hide constraints.
   */
  readonly awaitsOperations: boolean;
}

/** Returns whether the configurations differ in more than operating state, which is never undone (S13). */
export function changesDefinitions(before: Configuration, after: Configuration): boolean {
  return differingObjects(withoutOperatingState(before), withoutOperatingState(after)).length > 0;
}

/** Returns whether a running resource is managed again. A change that was made in maintenance takes effect then. */
export function endsMaintenance(before: ClusterState, after: ClusterState, now: number): boolean {
  const unmanagedIn = (state: ClusterState) => unmanagedPrimitives(currentView(inputWithSecrets(state, now)));
  const count = unmanagedIn(before).length;
  return count > 0 && unmanagedIn(after).length < count;
}

/**
 * Returns the watch of the services that were up and that the change touches, and of the new set-ups that no trial could
 * test. It omits a service whose end `impact` predicts. `now` is in milliseconds since 1970.
 */
export function planWatch(
  before: ClusterState,
  after: ClusterState,
  impact: readonly Consequence[],
  now: number,
): Watch {
  const current = currentView(inputWithSecrets(before, now));
  const next = currentView(inputWithSecrets(after, now));
  const ending = subjectsOf(impact, "stop", "demote", "unsound");
  const disturbed = [...redefinedPrimitives(current.settings, next.settings), ...subjectsOf(impact, "restart", "move")];
  const unproven = [
    ...disturbed.filter((id) => managedAddresses(next.settings, id).length === 0),
    ...withNewMonitors(current, next),
  ];
  const touched = [...disturbed, ...unproven, ...subjectsOf(impact, "start", "promote", "reload", "stop-instances")];
  const checks = redefinedChecks(current.input.configuration, next.input.configuration);

  const continued = servicesThatWereUp(before, current, next).filter((service) => {
    const earlier = checksOf(current, service.previous.parts).map(({ id }) => id);
    const hasNewCheck = checksOf(next, service.parts).some(
      (check) => checks.includes(check) || !earlier.includes(check.id),
    );
    return (hasNewCheck || includesAny(service, touched)) && !includesAny(service, ending);
  });
  const starting = subjectsOf(impact, "start");
  const servers = untestedServers(current.input.configuration, next.input.configuration);
  const untested = servers.filter((id) => starting.includes(id));
  const added = findServices(next)
    .filter((service) => includesAny(service, untested) && !continued.some(({ id }) => id === service.id))
    .map((service) => ({ ...service, previous: undefined }));

  const holds = continued.flatMap((service) => {
    const isUnproven = includesAny(service, unproven);
    const uncertain = checksOf(next, service.parts).filter((check) => isUnproven || checks.includes(check));
    return [isUnproven ? SERVER_HOLD_MS : 0, ...uncertain.map(timeToFail)];
  });
  const services = [...continued, ...added].map((service) => ({
    ...service,
    disturbed: service.parts.map(({ id }) => id).filter((id) => disturbed.includes(id)),
  }));
  return { before, services, holdMs: Math.min(MAX_HOLD_MS, Math.max(0, ...holds)), awaitsOperations: true };
}

/**
 * Returns the watch for the result of a command, which undoes nothing. It has the services of `planWatch`, and all others
 * that include one of `ids`, even if they were down. It omits those whose outage the command has announced.
 */
export function planResult(
  before: ClusterState,
  after: ClusterState,
  { ids, impact = [] }: { readonly ids: readonly ResourceId[]; readonly impact?: readonly Consequence[] },
  now: number,
): Watch {
  const planned = planWatch(before, after, impact, now);
  const next = currentView(inputWithSecrets(after, now));
  const served = servicesThatWereUp(before, currentView(inputWithSecrets(before, now)), next);
  const ending = subjectsOf(impact, "stop", "demote", "empty-backend");
  const services = findServices(next).flatMap((service): WatchedService | [] => {
    if (includesAny(service, ending)) return [];
    const isSame = ({ id }: Service) => id === service.id;
    const added = { ...service, previous: served.find(isSame)?.previous, disturbed: [] };
    return planned.services.find(isSame) ?? (includesAny(service, ids) ? added : []);
  });
  // A server is often restarted because it was down, and then seems to work for a moment.
  const restartsServer = subjectsOf(impact, "restart").some((id) => managedAddresses(next.settings, id).length === 0);
  const holdMs = Math.max(planned.holdMs, restartsServer && services.length > 0 ? SERVER_HOLD_MS : 0);
  return { before, services, holdMs, awaitsOperations: false };
}

/** Returns the watch that follows an undo. `state` has the failures that no longer count. */
export function planRecovery({ services }: Watch, state: ClusterState): Watch {
  const restored = services.flatMap(({ previous }) => (previous ? { ...previous, previous, disturbed: [] } : []));
  return { before: state, services: restored, holdMs: 0, awaitsOperations: true };
}

/** Returns the names of the new set-ups, and of the running ones that may have other ports or backends after the change. */
export function setupsToReview(before: ClusterState, after: ClusterState, now: number): string[] {
  const setups = listSetups(after.revision.configuration);
  if (setups.length === 0) return [];
  const current = currentView(inputWithSecrets(before, now));
  const next = currentView(inputWithSecrets(after, now));
  const digests = planAddressProbes(current.input.configuration, findServices(current)).map(({ digest }) => digest);
  const changed = planAddressProbes(next.input.configuration, servicesThatWereUp(before, current, next))
    .filter(({ digest }) => !digests.includes(digest))
    .flatMap(({ addresses }) => addresses.map(({ resource }) => resource));
  return setups
    .filter(
      ({ name, vips }) => !findSetup(current.input.configuration, name) || vips.some(({ id }) => changed.includes(id)),
    )
    .map(({ name }) => name);
}

/** Returns the names of the set-ups that have an address which the cluster has not asked a provider for yet. */
export function setupsWithNewDelivery(before: Configuration, after: Configuration): string[] {
  const known = providerAddresses(before).flatMap(addressesOf);
  const added = providerAddresses(after).filter((vip) => addressesOf(vip).some((each) => !known.includes(each)));
  return listSetups(after).flatMap(({ name, vips }) => (vips.some((vip) => added.includes(vip)) ? name : []));
}

/** Returns the units of new set-ups, and their proxies with checks. Neither can be tested before it runs. */
function untestedServers(before: Configuration, after: Configuration): ResourceId[] {
  return listSetups(after).flatMap(({ name, server, checks }) => {
    if (!server || findSetup(before, name)?.server) return [];
    return server.agent.class === "systemd" || checks.length > 0 ? server.id : [];
  });
}

/** Returns the primitives that gain a monitor, or whose monitor gets less time. Such a monitor can fail a sound resource. */
function withNewMonitors(current: ClusterView, next: ClusterView): ResourceId[] {
  return next.settings.primitives.flatMap(({ id, recurring }) => {
    const old = current.settings.resourcesById.get(id);
    if (old?.kind !== "primitive") return [];
    const areProven = recurring.every(({ timeout }) => old.recurring.some((each) => each.timeout <= timeout));
    return areProven ? [] : id;
  });
}

/** Returns whether the service or one of its primitives is among `ids`. */
export function includesAny({ id, parts }: Service, ids: readonly ResourceId[]): boolean {
  return ids.includes(id) || parts.some((part) => ids.includes(part.id));
}

/**
 * Returns how long a check needs to report a failure, or 0 if its settings are invalid. A redefined check keeps its old
 * result until it has failed `fall` times.
 */
function timeToFail({ owner, id, params, monitorMs }: ConfiguredCheck): Millis {
  const parsed = parseCheck(owner, id, params, monitorMs);
  return parsed.ok ? parsed.settings.fall * parsed.settings.intervalMs + REPORT_MS : 0;
}
