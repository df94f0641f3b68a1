/**
 * Remembers the definition, that is the agent and the parameters, with which each resource runs on this node.
 *
 * The DC knows only the current parameters. After a change of address, for example, the stop must remove the old
 * one, and a deleted resource has no parameters at all. A definition therefore holds from the beginning of a start
 * until a stop has succeeded or a probe has found nothing. A failed monitor does not end it, because a stop follows.
 *
 * Safety argument: docs/internals/changes.md, "Changes during an operation".
 */

import { traitsOf } from "../../cib/agent-traits.js";
import { isSameAgent, type Values } from "../../cib/configuration.js";
import { configuredOptions, withTimeoutFrom } from "../../cib/operations/configured-operations.js";
import { isProbe } from "../../cib/operations/operation-result.js";
import type { OperationSpec } from "../../cib/operations/operation-spec.js";
import { effectiveValues } from "../../cib/options/attribute-sets.js";
import type { Revision } from "../../cib/revisions/revision.js";
import { hangUpVariable } from "../../cib/setups/storage.js";
import type { StatusChange } from "../../cib/status-changes.js";
import { primitiveId, type ResourceId } from "../../model/names.js";
import { type ExitCode, OcfRc } from "../../model/ocf.js";
import { getOwn, withoutKey } from "../../model/records.js";
import type { OperationResult } from "../../protocol/host-io.js";
import { computeDigest } from "../../resources/scheduler/resolve/digest.js";
import { newestRevision } from "../context/queries.js";
import { ACTIVE_CODES, STARTS } from "./active-resources.js";
import { knownRevisions } from "./deleted-definitions.js";
import { findParameters, findPrimitive, operationParameterNames, parametersIn } from "./revision-lookup.js";
import type { Call, Definition, NodeState, StepContext } from "./state.js";
import { setExecutorState } from "./writer.js";

const CLONE_VARIABLE = /^CRM_meta_(clone|notify|globally_unique|(clone|promoted|master)_(node_)?max)$/;
/** The exit codes of a probe that the scheduler reads as "stopped". */
const INACTIVE_CODES: readonly ExitCode[] = [OcfRc.notRunning, OcfRc.invalidParameter, OcfRc.notInstalled];
const REJECTION_CODES: readonly ExitCode[] = [OcfRc.invalidParameter, OcfRc.notInstalled, OcfRc.notConfigured];

/** Returns whether the agent is missing, or has refused to work with its parameters. */
export function isRejection({ kind, rc }: OperationResult): boolean {
  return kind !== "timed-out" && REJECTION_CODES.includes(rc);
}

/** Returns whether this result of a probe means that the resource is stopped. */
export function foundNothing({ kind, rc }: OperationResult): boolean {
  return kind !== "timed-out" && INACTIVE_CODES.includes(rc);
}

export function definitionOf(state: NodeState, resource: ResourceId): Definition | undefined {
  return getOwn(state.executor.definitions, resource);
}

/** Records the resource's definition, or forgets it if `definition` is undefined. */
export function setDefinition(context: StepContext, resource: ResourceId, definition: Definition | undefined): void {
  const definitions = withoutKey(context.state.executor.definitions, resource);
  if (definition) definitions[resource] = definition;
  setExecutorState(context, { definitions });
}

/**
 * Records what the result shows about the resource's definition. Call it with the result of every operation, before
 * `trackActiveResource`.
 */
export function trackDefinition(context: StepContext, { spec, isExcused }: Call, result: OperationResult): void {
  const before = definitionOf(context.state, spec.resource);
  // Keep the definition of the failed start. A later probe needs it to find any process that the start has left running.
  if (isExcused && hasFailedToStart(before)) return;
  const kind = nextKind(context.state, before, spec, result);
  if (kind) setDefinition(context, spec.resource, { kind, spec });
}

/** Returns the kind of definition that `spec` becomes, or undefined if the previous definition still holds. */
function nextKind(
  state: NodeState,
  before: Definition | undefined,
  spec: OperationSpec,
  result: OperationResult,
): Definition["kind"] | undefined {
  const { operation } = spec;
  const isActive = result.kind === "exited" && ACTIVE_CODES.includes(result.rc);
  if (STARTS.includes(operation)) {
    const wasStopped = operation === "start" && !getOwn(state.executor.execution.active, spec.resource);
    if (wasStopped && isRejection(result)) return "start-rejected";
    return wasStopped && result.kind === "exited" && !isActive ? "start-failed" : "started";
  }
  if (operation === "reload-agent") return isActive ? "started" : undefined;
  if (operation === "stop") {
    if (result.kind === "exited" && result.rc === OcfRc.ok) return "not-started";
    if (before?.kind !== "probe-failed") return "stop-failed";
    const isDefinitionWrong =
      isRejection(result) || (result.kind === "exited" && !worksOnAnyNode(state, spec.resource));
    return isDefinitionWrong ? undefined : "stop-failed";
  }
  if (operation !== "monitor") return undefined;
  if (!isProbe(spec)) return isActive && !mayHaveStarted(before) ? "started" : undefined;
  // A stop that is queued behind the probe already has the previous definition.
  if (foundNothing(result)) return isStopQueued(state, spec.resource) ? undefined : "not-started";
  if (before?.kind === "started") return undefined;
  // A wrong parameter may be what made a stop fail. The probe after the cleanup then brings the corrected one.
  if (isActive || before?.kind === "stop-failed") return "started";
  if (hasFailedToStart(before)) return undefined;
  return "probe-failed";
}

function isStopQueued({ executor }: NodeState, resource: ResourceId): boolean {
  return Object.values(executor.execution.calls).some(
    ({ spec }) => spec.resource === resource && spec.operation === "stop",
  );
}

/** Returns whether the status shows a successful operation of the resource, or a probe that has found it stopped. */
function worksOnAnyNode({ status }: NodeState, resource: ResourceId): boolean {
  return Object.values(status.nodes)
    .flatMap(({ operations }) => Object.values(operations))
    .filter((record) => primitiveId(record.resource) === primitiveId(resource) && record.outcome === "complete")
    .some(({ rc }) => ACTIVE_CODES.includes(rc) || rc === OcfRc.notRunning);
}

export function hasFailedToStart(definition: Definition | undefined): boolean {
  return definition?.kind === "start-rejected" || definition?.kind === "start-failed";
}

/** Returns whether the resource needs a stop or a probe here before it can start on another node. */
export function mayHaveStarted(definition: Definition | undefined): boolean {
  return definition !== undefined && definition.kind !== "not-started" && definition.kind !== "probe-failed";
}

/**
 * Records the definitions of resources that are migrating to this node. `migrate_to` can make a resource active here
 * without any local operation. Call it with the DC's status changes.
 */
export function trackIncomingMigrations(context: StepContext, changes: readonly StatusChange[]): void {
  for (const change of changes) {
    if (change.kind !== "operation" || change.record.migrateTarget !== context.self) continue;
    const { resource, agent, operation, outcome, digest } = change.record;
    if (operation !== "migrate_to" || outcome !== "pending") continue;
    const params = findParameters(context.state, resource, digest);
    if (!params) continue;
    const spec = { resource, agent, operation, interval: 0, timeoutMs: 0, params };
    setDefinition(context, resource, { kind: "started", spec });
  }
}

/**
 * Returns a stop, a demote or the notification of a deleted resource with the definition of the start, a proxy's
 * monitor with the files of the start, and any other operation unchanged. A resource that this node has not started gets the configured definition, or that of its probe if
 * it has been deleted or replaced.
 */
export function withStartDefinition(state: NodeState, spec: OperationSpec): OperationSpec {
  const definition = definitionOf(state, spec.resource);
  if (definition?.kind === "started" && spec.interval > 0) return withStartParameters(spec, definition.spec);
  if (!definition || !["stop", "demote", "notify"].includes(spec.operation)) return spec;
  const configured = findPrimitive(newestRevision(state), spec.resource);
  const isConfigured = configured !== undefined && isSameAgent(configured.agent, spec.agent);
  // The DC may have planned the stop before the resource was created again.
  const hasParameters = Object.keys(spec.params).some((name) => !isMeta(name));
  if (isConfigured && hasParameters && (spec.operation === "notify" || !mayHaveStarted(definition))) return spec;
  return withDefinition(isConfigured ? spec : withLastOptions(state, spec), definition.spec);
}

/** A proxy may wait for its turn to restart. With the new parameters, its monitor would look for another instance. */
function withStartParameters(spec: OperationSpec, start: OperationSpec): OperationSpec {
  const names = traitsOf(spec.agent).startParameters;
  if (!names || !isSameAgent(spec.agent, start.agent)) return spec;
  const started = filterNames(start.params, (name) => names.includes(name));
  return { ...spec, params: { ...filterNames(spec.params, (name) => !names.includes(name)), ...started } };
}

/**
 * Returns the operation of a deleted resource with its last `timeout` and `on-fail`, for which a DC of version 0.3 or earlier
 * sends the defaults. No DC knows whether a deleted mount has belonged to a set-up.
 */
function withLastOptions(state: NodeState, spec: OperationSpec): OperationSpec {
  for (const revision of knownRevisions(state).toReversed()) {
    const primitive = findPrimitive(revision, spec.resource);
    if (!primitive || !isSameAgent(primitive.agent, spec.agent)) continue;
    const options = configuredOptions(revision.configuration, primitive.id, spec.operation);
    const timed = options.timeout === undefined ? spec : withTimeoutFrom(options, spec);
    const onFail = options["on-fail"];
    const hangUp = hangUpVariable(spec.agent, effectiveValues(primitive.meta), spec.operation);
    const params = { ...timed.params, ...hangUp };
    return { ...timed, params: onFail === undefined ? params : { ...params, CRM_meta_on_fail: onFail } };
  }
  return spec;
}

/**
 * Returns a probe for the definition of the start if that is no longer the configured one, and otherwise `call`. The
 * configured definition might not find the running instance. The digest tells the scheduler to apply the change.
 */
export function probeStartDefinition(state: NodeState, call: Call): Call {
  const { spec } = call;
  const definition = definitionOf(state, spec.resource);
  if (!isProbe(spec) || !definition || (definition.kind !== "started" && !hasFailedToStart(definition))) return call;
  const digest = definitionDigest(state, definition.spec);
  if (digest === definitionDigest(state, spec) && isSameAgent(definition.spec.agent, spec.agent)) return call;
  return { ...call, spec: withDefinition(spec, definition.spec), digest, configuredProbe: call };
}

/** Returns the digest of the operation's parameters, without those that are set for single operations. */
export function definitionDigest(state: NodeState, { resource, params }: OperationSpec): string {
  const ignored = operationParameterNames(newestRevision(state), resource);
  return computeDigest(filterNames(params, (name) => !isMeta(name) && !ignored.includes(name)));
}

/** Returns whether both operations have the same agent and parameters, even if their resources differ. */
export function isSameDefinition(state: NodeState, a: OperationSpec, b: OperationSpec): boolean {
  return isSameAgent(a.agent, b.agent) && definitionDigest(state, a) === definitionDigest(state, b);
}

/** Returns whether the revision gives the resource the definition of this operation. Rules are not evaluated. */
export function isDefinedBy(state: NodeState, revision: Revision, spec: OperationSpec): boolean {
  const primitive = findPrimitive(revision, spec.resource);
  const params = primitive && isSameAgent(primitive.agent, spec.agent) && parametersIn(revision, spec.resource);
  return params ? definitionDigest(state, { ...spec, params }) === definitionDigest(state, spec) : false;
}

/**
 * Returns `spec` with the agent and parameters of another operation, but with its own meta variables. Some agents
 * refuse every action outside a clone, so a former clone instance keeps those variables.
 */
function withDefinition(spec: OperationSpec, { agent, params }: OperationSpec): OperationSpec {
  const kept = filterNames(params, (name) => !isMeta(name) || CLONE_VARIABLE.test(name));
  return { ...spec, agent, params: { ...kept, ...filterNames(spec.params, isMeta) } };
}

function isMeta(name: string): boolean {
  return name.startsWith("CRM_meta_");
}

function filterNames(params: Values, isKept: (name: string) => boolean): Values {
  return Object.fromEntries(Object.entries(params).filter(([name]) => isKept(name)));
}
