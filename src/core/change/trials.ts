/** Chooses the trials of a change, and judges their results. See docs/internals/changes.md. */

import { isAddressAgent, isHelperAgent, mayBeUnit, traitsOf } from "../cib/agent-traits.js";
import { type Configuration, isSameAgent, type Values } from "../cib/configuration.js";
import { checkAgentType, parseCheck } from "../cib/health/check-settings.js";
import { type ConfiguredCheck, findCheck, listChecks } from "../cib/health/checks.js";
import { mayProvideFor } from "../cib/health/readiness.js";
import { SERVER_STATES } from "../cib/health/server-states.js";
import type { OperationSpec } from "../cib/operations/operation-spec.js";
import { EXPOSED_PATH_RC, type Proposal, proposalParameters } from "../cib/operations/proposal.js";
import { jobTimeoutVariables } from "../cib/operations/unit-timeouts.js";
import { exclusivePrimitives } from "../cib/separate-primitives.js";
import { SETUP_META } from "../cib/setups/setup-owner.js";
import { addressesIn, addressesOf, findSetup, listSetups, setupContaining } from "../cib/setups/setups.js";
import { inputWithSecrets } from "../client/scheduler-input.js";
import { checksOf } from "../health/forecast/faults.js";
import { activeNodes, type TrialFailure } from "../health/forecast/forecast.js";
import { reachable } from "../model/collections.js";
import { deepEqual } from "../model/deep-equal.js";
import type { NodeName, ResourceId } from "../model/names.js";
import { describeExitCode, OcfRc } from "../model/ocf.js";
import { getOwn, memoize } from "../model/records.js";
import type { ClusterState, Response } from "../protocol/client-api.js";
import { type ClusterView, currentView } from "../resources/scheduler/current.js";
import { planReadiness, type ReadinessPlan } from "../resources/scheduler/readiness-plan.js";
import type { PrimitiveSettings, Settings } from "../resources/scheduler/resolve/settings.js";
import { findServices } from "../resources/scheduler/services.js";
import { withCheckResults } from "./check-results.js";
import { type DriverTrial, planDriverTrial } from "./driver-trials.js";

export interface Trial {
  /** `readiness` tests whether the resource could start. `check` makes one attempt of a health check. */
  readonly kind: "readiness" | "check";
  readonly resource: ResourceId;
  readonly node: NodeName;
  /** The `ready` operation, without the parameters of the proposal. */
  readonly operation: OperationSpec;
  readonly proposal: Partial<Proposal>;
  /** Follows the operation, if the change gives a provider's address another driver, endpoint, token or address. */
  readonly driverTrial?: DriverTrial;
}

export interface TrialPlan {
  readonly trials: readonly Trial[];
  /** The new and changed health checks that can be judged only after the commit. */
  readonly deferred: readonly ConfiguredCheck[];
}

/**
 * - `passed`: `reason` is empty, or a note on how the resource will run.
 * - `warning`: the resource could start, but something needs attention.
 * - `failed`: the resource could not start, or the attempt of the health check has failed.
 * - `exposed`: the agent has not tried it, because another user can change a file that root would run.
 * - `inconclusive`: the trial did not run, or did not finish.
 */
export interface TrialVerdict {
  readonly outcome: "passed" | "warning" | "failed" | "exposed" | "inconclusive";
  readonly reason: string;
  /** See `FailureDetails.leftover`. */
  readonly leftover?: string;
}

/** `isOfDriver`: the agent's trial has passed, and the verdict is that of `driverTrial`. */
export type TrialResult = Trial & TrialVerdict & { readonly isOfDriver?: true };

const CHECK_AGENT = { class: "ocf", provider: "quorate", type: "check" } as const;

/** Returns the trials of what differs between the states, for the online nodes. `now` is in milliseconds since 1970. */
export function planTrials(before: ClusterState, after: ClusterState, now: number): TrialPlan {
  const current = currentView(inputWithSecrets(before, now));
  // An address must be tried even where it is banned until its check passes.
  const { configuration } = after.revision;
  const ofSetups = listChecks(configuration).filter(({ id }) => setupContaining(configuration, id));
  const next = currentView(inputWithSecrets(withCheckResults(after, ofSetups, []), now));
  const checks = redefinedChecks(current.input.configuration, next.input.configuration);
  const attempts = checkTrials(checks, current, next);
  const secrets = Object.values(after.revision.secrets ?? {});
  const trials = [...readinessTrials(current, next), ...attempts].map((trial) => {
    const { params } = trial.operation;
    const secretNames = Object.keys(params).filter((name) =>
      secrets.some((each) => getOwn(each, name) === params[name]),
    );
    return { ...trial, proposal: { ...trial.proposal, secretNames } };
  });
  return { trials, deferred: checks.filter(({ id }) => !attempts.some(({ resource }) => resource === id)) };
}

/** Returns the operation that a node runs for the trial. */
export function operationOf({ operation, proposal }: Trial): OperationSpec {
  const params = {
    ...operation.params,
    ...proposalParameters(proposal),
    CRM_meta_timeout: String(operation.timeoutMs),
  };
  return { ...operation, params };
}

/** Returns what the agent's result means for the trial. */
export function judgeTrial(
  { kind, resource, operation: { agent } }: Trial,
  result: Pick<Extract<Response, { kind: "operation" }>, "rc" | "reason" | "timedOut" | "leftover">,
): TrialVerdict {
  const { rc, leftover } = result;
  if (result.timedOut) return { outcome: "inconclusive", reason: `the trial of ${resource} timed out` };
  if (rc === OcfRc.ok) {
    const hasNotes = agent.class === "systemd" || traitsOf(agent).role === "proxy";
    return { outcome: "passed", reason: hasNotes ? result.reason : "" };
  }
  // Some agents have no validation, and some report the state of the resource instead.
  if (rc === OcfRc.unimplemented || rc === OcfRc.notRunning) return { outcome: "passed", reason: "" };
  const reason = result.reason || describeExitCode(rc);
  if (agent.provider === "quorate" && rc === EXPOSED_PATH_RC) return { outcome: "exposed", reason };
  const outcome = rc === OcfRc.degraded && kind === "readiness" ? "warning" : "failed";
  return { outcome, reason, ...(leftover !== undefined && { leftover }) };
}

/** Returns the failed trials, in the form that a prediction takes. */
export function failuresOf(results: readonly TrialResult[]): TrialFailure[] {
  return results
    .filter(({ outcome }) => outcome === "failed")
    .map(({ kind, resource, node, reason, isOfDriver }) => ({
      kind: isOfDriver ? "driver" : kind,
      resource,
      node,
      reason,
    }));
}

/** Returns the checks of `after` that are new, or have other settings. */
export function redefinedChecks(before: Configuration, after: Configuration): ConfiguredCheck[] {
  return listChecks(after).filter(
    ({ id, params, isTimer }) => !isTimer && !deepEqual(params, findCheck(before, id)?.params),
  );
}

/**
 * Returns the primitives that are new, or have another agent or other parameters. Overrides of backend servers do not
 * count.
 */
export function redefinedPrimitives(before: Settings, after: Settings): ResourceId[] {
  const parameters = (primitive: PrimitiveSettings, settings: Settings) =>
    settings.nodes
      .filter(({ name }) => before.nodesByName.has(name) && after.nodesByName.has(name))
      .map((node) => ({ ...primitive.parametersOn(node), [SERVER_STATES]: "" }));
  return after.primitives.flatMap((primitive) => {
    const old = before.resourcesById.get(primitive.id);
    const isSame =
      old?.kind === "primitive" &&
      isSameAgent(old.agent, primitive.agent) &&
      deepEqual(parameters(old, before), parameters(primitive, after));
    return isSame ? [] : primitive.id;
  });
}

/** Returns the units whose start or stop gets another timeout. Their checks compare it with the unit's own. */
function unitsWithNewTimeouts(before: Settings, after: Settings): ResourceId[] {
  const timeouts = (primitive: PrimitiveSettings) =>
    jobTimeoutVariables(primitive.agent, (job) => primitive.operation(job, 0).meta);
  return after.primitives.flatMap((primitive) => {
    const old = before.resourcesById.get(primitive.id);
    return old?.kind === "primitive" && !deepEqual(timeouts(old), timeouts(primitive)) ? primitive.id : [];
  });
}

/**
 * Returns the units of the set-ups that must not run twice, unless a set-up of `before` has that rule for the same unit.
 */
export function newlyExclusiveUnits(before: Configuration, after: Configuration): ResourceId[] {
  const unitsOf = (configuration: Configuration) =>
    listSetups(configuration).flatMap(({ server }) =>
      server?.agent.class === "systemd" && isExclusive(configuration, server.id)
        ? { id: server.id, unit: server.agent.type.replace(/\.service$/, "") }
        : [],
    );
  const known = unitsOf(before).map(({ unit }) => unit);
  return unitsOf(after).flatMap(({ id, unit }) => (known.includes(unit) ? [] : id));
}

function isExclusive(configuration: Configuration, id: ResourceId): boolean {
  return [...exclusivePrimitives(configuration)].some((each) => each.id === id);
}

/** Returns the proxies of the set-ups that gain an address. They have to listen there. */
function proxiesWithNewAddresses(before: Configuration, after: Configuration): ResourceId[] {
  return listSetups(after).flatMap(({ name, server, vips }) => {
    const known = findSetup(before, name)?.vips.flatMap(addressesOf) ?? [];
    const hasNewAddress = vips.flatMap(addressesOf).some((address) => !known.includes(address));
    return server?.agent.class === "ocf" && hasNewAddress ? server.id : [];
  });
}

/** Returns the trials of the redefined OCF resources and units, on each member where the result is conclusive. */
function readinessTrials(current: ClusterView, next: ClusterView): Trial[] {
  const { input, settings, nodes } = next;
  const changed = [
    ...redefinedPrimitives(current.settings, settings),
    ...unitsWithNewTimeouts(current.settings, settings),
    ...newlyExclusiveUnits(current.input.configuration, input.configuration),
    ...proxiesWithNewAddresses(current.input.configuration, input.configuration),
  ];
  const redefined = [...new Set(changed)];
  if (redefined.length === 0) return [];
  // A mistake that is made in maintenance would take effect when that ends.
  const setupParts = redefined.filter((id) => setupContaining(input.configuration, id));
  return nodes
    .filter(({ online }) => online)
    .flatMap(({ name: node }) => {
      const planNow = setupParts.length < redefined.length ? planReadiness(input, node) : undefined;
      const isActive = (id: ResourceId) => activeNodes(current, id).includes(node);
      return redefined.flatMap((resource): Trial[] => {
        const plan = planNow && !setupParts.includes(resource) ? planNow : eventualPlan(next, node);
        const spec = getOwn(plan.targets, resource)?.spec;
        if (!spec) return [];
        const { agent } = spec;
        // The trial of a unit reads only its settings, which do not lie on the disk of its set-up.
        const isUnitOfSetup = agent.class === "systemd" && setupParts.includes(resource);
        if (!isUnitOfSetup && !isConclusive(plan, resource, isActive)) return [];
        const operation = withExclusion(spec, resource, input.configuration);
        if (!["ocf", "systemd"].includes(agent.class) || checkAgentType(agent)) return [];
        const propose = isAddressAgent(agent) ? proposeAddress : proposeServer;
        const proposal = propose(resource, operation, current, next);
        const driverTrial = planDriverTrial(resource, current.input.configuration, input.configuration);
        return [{ kind: "readiness", resource, node, operation, proposal, ...(driverTrial && { driverTrial }) }];
      });
    });
}

/** Returns a trial for each online node that may run the unit, even if it is not new. A unit that may run twice has none. */
export function planUnitTrials(state: ClusterState, resource: ResourceId, now: number): Trial[] {
  if (!isExclusive(state.revision.configuration, resource)) return [];
  const view = currentView(inputWithSecrets(state, now));
  return view.nodes.flatMap(({ name: node, online }): Trial[] => {
    const spec = online ? getOwn(eventualPlan(view, node).targets, resource)?.spec : undefined;
    if (!spec) return [];
    const operation = withExclusion(spec, resource, view.input.configuration);
    return [{ kind: "readiness", resource, node, operation, proposal: { otherUnits: otherUnits(view, resource) } }];
  });
}

/** Tells the trial of a unit that it must not run twice, as the node does for its readiness test. */
function withExclusion(spec: OperationSpec, id: ResourceId, configuration: Configuration): OperationSpec {
  if (!mayBeUnit(spec.agent) || !isExclusive(configuration, id)) return spec;
  return { ...spec, params: { ...spec.params, CRM_meta_exclusive: "true" } };
}

function otherUnits({ settings }: ClusterView, id: ResourceId): string[] {
  return settings.primitives.flatMap((each) => (each.id !== id && mayBeUnit(each.agent) ? each.agent.type : []));
}

const eventualPlans = memoize(({ input, nodes }: ClusterView) => {
  const members = nodes.filter(({ online }) => online);
  return new Map(members.map(({ name }) => [name, planReadiness(input, name, "eventually")]));
});

/** Returns what an online node will have to be ready for once all maintenance has ended. */
function eventualPlan(view: ClusterView, node: NodeName): ReadinessPlan {
  return eventualPlans(view).get(node) as ReadinessPlan;
}

/**
 * Returns whether a failed readiness test of the resource would show a real problem. A test may fail merely because
 * something that the resource depends on has not started on the node.
 */
function isConclusive({ targets }: ReadinessPlan, id: ResourceId, isActive: (id: ResourceId) => boolean): boolean {
  const { spec, dependencies } = targets[id] as ReadinessPlan["targets"][string];
  const reached = reachable(dependencies, (each) => targets[each]?.dependencies ?? []);
  return [...reached].every((each) => {
    const agent = targets[each]?.spec.agent;
    // Only units and our own agents have checks that are written for standbys.
    const suitsStandbys = spec.agent.provider === "quorate" || spec.agent.class === "systemd";
    return !agent || isActive(each) || (suitsStandbys && !mayProvideFor(agent, spec.agent));
  });
}

/** Returns which addresses are new, so that the agent does not take a foreign address for its own. */
function proposeAddress(
  id: ResourceId,
  { params }: OperationSpec,
  { settings: before }: ClusterView,
  { settings: after }: ClusterView,
): Partial<Proposal> {
  // An address that another resource keeps on another interface is a different address.
  const isElsewhere = (each: ResourceId, { nic }: Values) =>
    each !== id && after.resourcesById.has(each) && nic && params.nic && nic !== params.nic;
  const known = before.primitives.flatMap((each) =>
    before.nodes
      .map((node) => each.parametersOn(node))
      .flatMap((values) => (isElsewhere(each.id, values) ? [] : addressesIn(values))),
  );
  const newAddresses = addressesIn(params).filter((address) => !known.includes(address));
  return { isStrict: newAddresses.length > 0, newAddresses };
}

/** Returns what is new about a server, so that the agent does not take its predecessor for a rival. */
function proposeServer(
  id: ResourceId,
  { agent, params }: OperationSpec,
  current: ClusterView,
  next: ClusterView,
): Partial<Proposal> {
  const { primitives, nodes } = current.settings;
  const old = primitives.find((each) => each.id === id);
  const replaced = primitives.find((each) => {
    if (each === old) return each.agent.type !== agent.type;
    return !next.settings.resourcesById.has(each.id) && !isAddressAgent(each.agent) && !isHelperAgent(each.agent);
  });
  // A server would start with its last good configuration, which would hide a mistake in the path of a new one.
  const hasNewFile = old !== undefined && !nodes.some((node) => old.parametersOn(node).conf === params.conf);
  const setup = listSetups(next.input.configuration).find(({ server }) => server?.id === id);
  // A server that the cluster has already is expected to run, even if it gets another name.
  const isNewProgram = !primitives.some((each) => isSameAgent(each.agent, agent));
  const hasNewAddress = proxiesWithNewAddresses(current.input.configuration, next.input.configuration).includes(id);
  const isStrict = setup !== undefined && (isNewProgram || hasNewFile || (hasNewAddress && !replaced));
  return {
    isStrict,
    isAdded: (!old || hasNewFile) && traitsOf(agent).role === "proxy",
    isCandidate: hasNewFile && !isStrict,
    replaces: replaced?.agent.type,
    servedAddresses: setup?.vips.flatMap(addressesOf) ?? [],
    ...(mayBeUnit(agent) && { otherUnits: otherUnits(next, id) }),
  };
}

/** Returns one attempt of each redefined check, on the members that will run it. */
function checkTrials(redefined: readonly ConfiguredCheck[], current: ClusterView, next: ClusterView): Trial[] {
  if (redefined.length === 0) return [];
  const dependent = checksThatMayDependOnChange(current, next);
  const checks = redefined.filter(({ id }) => !dependent.has(id));
  if (checks.length === 0) return [];
  const ofServers = checksOfServers(next);
  const standbys = current.observation.nodes.flatMap(({ name, standby }) => (standby ? name : []));
  return next.nodes
    .filter(({ online }) => online)
    .flatMap(({ name: node }) => {
      // A mistake that is made in maintenance would take effect when that ends.
      const { targets } = eventualPlan(next, node);
      return checks.flatMap((check): Trial[] => {
        // The cluster itself has stopped the server there, so a failure would prove nothing.
        if (standbys.includes(node) && ofServers.has(check.id)) return [];
        const spec = getOwn(targets, check.id)?.spec;
        const isCheckOfResource = check.owner === "resource";
        const hasSubject = !isCheckOfResource || activeNodes(current, check.id).includes(node);
        const operation = spec && hasSubject && attemptOf(check, spec);
        const proposal = { isStrict: true, isCheckOfResource };
        return operation ? [{ kind: "check", resource: check.id, node, operation, proposal }] : [];
      });
    });
}

/** Returns the ids of the checks of those services that have more than addresses. */
function checksOfServers(view: ClusterView): Set<ResourceId> {
  const checks = findServices(view)
    .filter(({ parts }) => parts.some(({ id }) => managedAddresses(view.settings, id).length === 0))
    .flatMap(({ parts }) => checksOf(view, parts));
  return new Set(checks.map(({ id }) => id));
}

/**
 * Returns the ids of the checks whose result the change itself may alter. A failure proves nothing if the same change
 * redefines what the check may test: a server, or an address that it names.
 */
function checksThatMayDependOnChange(current: ClusterView, next: ClusterView): Set<ResourceId> {
  const redefined = new Set(redefinedPrimitives(current.settings, next.settings));
  const mayTest = ({ params }: ConfiguredCheck, part: ResourceId) => {
    const addresses = managedAddresses(next.settings, part);
    const isNamed = (address: string) => Object.values(params).some((value) => value.includes(address));
    return addresses.length === 0 || addresses.some(isNamed);
  };
  const checks = findServices(next).flatMap(({ parts }) =>
    checksOf(next, parts).filter((check) => parts.some(({ id }) => redefined.has(id) && mayTest(check, id))),
  );
  return new Set(checks.map(({ id }) => id));
}

/** Returns the operation that tries the check, if it can be tried by itself. `spec` is the `ready` of its resource. */
function attemptOf(check: ConfiguredCheck, spec: OperationSpec): OperationSpec | undefined {
  if (check.owner !== "resource") return spec;
  // A command of root may read the parameters of its resource, which the check agent does not have.
  const parsed = parseCheck(check.owner, check.id, check.params);
  if (!parsed.ok) return undefined;
  const { target } = parsed.settings;
  if (target.kind === "command" && target.user === "root" && spec.agent.class === "ocf") return undefined;
  return { ...spec, agent: CHECK_AGENT, params: check.params };
}

/** Returns whether this primitive is a part of a set-up, and runs on some node. */
export function isActiveInSetup(id: ResourceId, view: ClusterView): boolean {
  const isInSetup = view.settings.resourcesById.get(id)?.meta[SETUP_META] !== undefined;
  return isInSetup && activeNodes(view, id).length > 0;
}

/** Returns the addresses that a primitive manages on any node, in canonical form. */
export function managedAddresses({ resourcesById, nodes }: Settings, id: ResourceId): string[] {
  const primitive = resourcesById.get(id);
  if (primitive?.kind !== "primitive" || !isAddressAgent(primitive.agent)) return [];
  return nodes.flatMap((node) => addressesIn(primitive.parametersOn(node)));
}
