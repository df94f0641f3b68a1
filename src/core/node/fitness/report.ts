/**
 * Computes the fitness that this node reports to the witness.
 *
 * Never: a node looks better because it has lost quorum and stopped what was failing. The votes would go back and forth.
 */

import type { Configuration } from "../../cib/configuration.js";
import { requiredBackends } from "../../cib/health/backend-states.js";
import { obstacleToStart, servesNobody } from "../../cib/health/node-faults.js";
import { latestRecords, showsRunning } from "../../cib/operations/latest-records.js";
import { isFailedOperation } from "../../cib/operations/operation-result.js";
import type { NodeStatus, OperationRecord } from "../../cib/status.js";
import { memberNames } from "../../cluster/membership/view.js";
import type { Millis } from "../../model/duration.js";
import type { ResourceId } from "../../model/names.js";
import { areIdentical, getOwn } from "../../model/records.js";
import { isInMaintenance, isInStandby, newestRevision } from "../context/queries.js";
import { computePlan } from "../context/readiness-plan.js";
import { hasNoCarrier } from "../peers/links.js";
import {
  type AddressService,
  type FitnessSlice,
  INITIAL_FITNESS_STATE,
  type ServiceCatalog,
  type StepContext,
} from "./state.js";
import { setFitnessState } from "./writer.js";

/** A failing node is better than one that cannot run the service at all, because its checks may be wrong. */
const PENALTIES = { none: 0, failing: 1, excluded: 2 } as const;
/** The time by which two nodes usually differ in noticing a shared failure, or its end. */
const CHECK_SETTLE_MS: Millis = 2000;
const BACKEND_SETTLE_MS: Millis = 6000;

type Health = "sound" | "faulty" | "unknown";

/** This node's status, with the latest record of each primitive. */
type OwnStatus = NodeStatus & { readonly records: ReadonlyMap<ResourceId, OperationRecord> };

export function updateReport(context: StepContext): void {
  const { state, self, now } = context;
  const before = state.fitness;
  const { catalog } = before;
  const status = state.status.nodes[self];
  if (!state.membershipConfig.quorum.witness || !catalog?.services.length || !status) {
    if (before.report) setFitnessState(context, { ...INITIAL_FITNESS_STATE, catalog });
    return;
  }
  const inputs = [catalog, status, state.membership.view, hasNoCarrier(state)];
  const hasSettled = before.settlesAt !== undefined && now.mono >= before.settlesAt;
  if (areIdentical(inputs, before.inputs) && !hasSettled) return;

  const own = { ...status, records: latestRecords(status) };
  setFitnessState(context, {
    inputs,
    faulty: findFaulty(context, catalog, own),
    bans: findBans(context, catalog, own),
  });
  const penalty = catalog.services.reduce((sum, service) => sum + PENALTIES[judge(context, service, own)], 0);
  const settleMs =
    requiredBackends(catalog.configuration, own.attributes).length > 0 ? BACKEND_SETTLE_MS : CHECK_SETTLE_MS;
  const pending = hasSettled ? undefined : before.settlesAt;
  const settlesAt = penalty === before.report?.penalty ? pending : now.mono + settleMs;
  const report = {
    penalty,
    activeServices: catalog.services.filter((service) => holdsAddress(service, own)).length,
    allowsTransfer: catalog.allowsVoteTransfer && settlesAt === undefined && !isInMaintenance(state, self),
  };
  setFitnessState(context, { report, settlesAt });
}

function judge(context: StepContext, service: AddressService, own: OwnStatus): keyof typeof PENALTIES {
  const { state, self } = context;
  const { catalog, faulty } = state.fitness;
  const { parts, checks, isManaged } = service;
  const isHolder = holdsAddress(service, own);
  // The peer of a node in maintenance would take its services over, so that node must not look worse.
  if (isManaged && isInMaintenance(state, self)) return isHolder ? "none" : "excluded";
  if (!(isManaged ? mayStart(context, service, own) : isHolder)) return "excluded";
  if ([...parts, ...checks.map(({ id }) => id)].some((id) => faulty.includes(id))) return "failing";
  // The witness chooses before a check can notice a pulled cable. If that choice is final, the carrier must predict it.
  const backends = requiredBackends(newestRevision(state).configuration, own.attributes);
  const hasBackends = backends.some(({ resource }) => parts.includes(resource));
  const mayFailSoon = (checks.length > 0 || hasBackends) && hasNoCarrier(state);
  return mayFailSoon && !catalog?.allowsVoteTransfer ? "failing" : "none";
}

function mayStart({ state, self }: StepContext, { parts, addresses }: AddressService, own: OwnStatus): boolean {
  if (isInStandby(state, self) || addresses.some((id) => state.fitness.bans.addresses.includes(id))) return false;
  return parts.every((id) => isRunning(id, own) || !obstacleToStart(newestRevision(state).configuration, own, id));
}

function findFaulty({ state }: StepContext, { configuration, services }: ServiceCatalog, own: OwnStatus): ResourceId[] {
  const isViewComplete = memberNames(state.membership.view).length === Object.keys(state.nodeIds).length;
  const remembered = isViewComplete ? [] : state.fitness.faulty;
  const isFaulty = (id: ResourceId, health: Health) =>
    health === "unknown" ? remembered.includes(id) : health === "faulty";
  return services.flatMap((service) => {
    const parts = service.parts.filter((id) => isFaulty(id, partHealth(configuration, id, service, own)));
    const checks = service.failOpenChecks.filter((check) => {
      const health = servesNobody(configuration, own, check.id) ? "faulty" : "sound";
      return isFaulty(check.id, hasCheckResults(service, own) ? health : "unknown");
    });
    return [...parts, ...checks.map(({ id }) => id)];
  });
}

function partHealth(configuration: Configuration, id: ResourceId, { checks }: AddressService, own: OwnStatus): Health {
  const record = own.records.get(id);
  const result = getOwn(own.conditions?.checks, id);
  if ((record && isFailedOperation(record)) || servesNobody(configuration, own, id)) return "faulty";
  const awaitsResult = !result && checks.some((check) => check.id === id);
  return isRunning(id, own) && !awaitsResult ? "sound" : "unknown";
}

/**
 * Returns the addresses that are banned from this node, and the inputs of that result. Planning takes time in a large
 * cluster, so of all node attributes only those of checks cause a new plan.
 */
function findBans(context: StepContext, catalog: ServiceCatalog, own: OwnStatus): FitnessSlice["bans"] {
  const { fitness, membership } = context.state;
  const results = catalog.services.flatMap((service) => [hasCheckResults(service, own), ...checkValues(service, own)]);
  const inputs = [catalog, membership.view, ...results];
  if (areIdentical(inputs, fitness.bans.inputs)) return fitness.bans;
  const { targets } = computePlan(context, "eventually");
  const addresses = catalog.services.flatMap((service) =>
    service.addresses.filter((id) => {
      // The rule of a check also bans a node that merely has no result.
      const isCertain = hasCheckResults(service, own) || fitness.bans.addresses.includes(id);
      return isCertain && !Object.hasOwn(targets, id);
    }),
  );
  return { addresses, inputs };
}

/**
 * Returns whether every check of the service has a meaningful result. A check may test the proxy, so its result means
 * nothing while that is stopped.
 */
function hasCheckResults(service: AddressService, own: OwnStatus): boolean {
  const isProxyRunning = service.clonedParts.every((id) => isRunning(id, own));
  return checkValues(service, own).every((value) => value !== undefined && isProxyRunning);
}

function checkValues({ checks }: AddressService, { attributes }: OwnStatus): (string | undefined)[] {
  return checks.flatMap(({ attribute }) => (attribute === undefined ? [] : [getOwn(attributes, attribute)]));
}

function holdsAddress({ addresses }: AddressService, own: OwnStatus): boolean {
  return addresses.some((id) => isRunning(id, own));
}

function isRunning(id: ResourceId, { records }: OwnStatus): boolean {
  const record = records.get(id);
  return record !== undefined && !isFailedOperation(record) && showsRunning(record, false);
}
