/**
 * Predicts what Quorate would change in a cluster that it takes over from Pacemaker, and finds settings that prevent it.
 *
 * The two schedulers can prefer different placements (docs/concepts/scheduler.md). Fail counts are not carried over either,
 * so a resource would return to a node that Pacemaker had banned.
 */
import { allResources, type Configuration, type LocationConstraint, type Values } from "../cib/configuration.js";
import { mapResources } from "../cib/editing/map-resources.js";
import { failureAttributeResource } from "../cib/operations/failure-attributes.js";
import { changeUnconditionalSets, type ValueChanges } from "../cib/options/changes.js";
import { type NodeStatus, type OperationRecord, operationKey } from "../cib/status.js";
import { inputWithSecrets } from "../client/scheduler-input.js";
import { activeNodes, forecast } from "../health/forecast/forecast.js";
import { primitiveId, type ResourceId } from "../model/names.js";
import { OcfRc } from "../model/ocf.js";
import { mapValues } from "../model/records.js";
import { INFINITY, type Score } from "../model/score.js";
import type { ClusterState } from "../protocol/client-api.js";
import { type ClusterView, currentView } from "../resources/scheduler/current.js";
import type { ResourceAction } from "../resources/scheduler/graph.js";

/** An addition to the configuration that keeps a resource as it is. */
type Pin =
  | Omit<LocationConstraint, "id">
  | { readonly kind: "meta"; readonly resource: ResourceId; readonly name: string; readonly value: string };

export interface KeptPlacement {
  readonly configuration: Configuration;
  /** Location constraints have their ids here. */
  readonly pins: readonly (LocationConstraint | Extract<Pin, { kind: "meta" }>)[];
}

/** An action that changes where or in which role a resource runs. */
export type PlacementChange = Pick<ResourceAction, "resource" | "node" | "operation">;

const INTERRUPTIONS = ["stop", "demote", "migrate_to"];
const CHANGES = [...INTERRUPTIONS, "start", "promote"];
/** Limits the time spent on lowering single scores. Every result is valid, whether or not the limit is reached. */
const MAX_FORECASTS = 400;

/**
 * Returns the transient attributes of a node that still mean something after the takeover, such as promotion scores.
 */
export function lastingAttributes({ attributes }: NodeStatus): Values {
  const isInternal = (name: string) => /^(#(?!health)|(shutdown|terminate|probe_complete)$)/.test(name);
  return Object.fromEntries(
    Object.entries(attributes).filter(([name]) => !isInternal(name) && failureAttributeResource(name) === undefined),
  );
}

/**
 * Returns the cluster in a saved CIB as Quorate finds it: with the results of probes instead of a history, and without
 * failures. `now` is in milliseconds since 1970.
 */
export function stateAfterProbes(saved: ClusterState, now: number): ClusterState {
  const { observation } = currentView(inputWithSecrets(saved, now));
  const instances = observation.instances.filter(({ kind }) => kind !== "orphan");
  const nodes = mapValues(saved.status.nodes, (status, name) => {
    if (status.state !== "member") return status;
    const index = observation.nodes.findIndex((node) => node.name === name);
    const probes = instances
      .filter(({ node }) => (node ?? index) === index)
      .map(({ historyId, resource, active }) => {
        const role = active.find(({ node, failure }) => node === index && !failure)?.role;
        const rc = role === undefined ? OcfRc.notRunning : role === "Promoted" ? OcfRc.promoted : OcfRc.ok;
        return [operationKey(historyId, "monitor", 0), probeRecord(historyId, resource.agent, rc)];
      });
    // The nodes are unfenced while the resources are still in maintenance, so nothing restarts for that.
    const attributes = { ...lastingAttributes(status), "#node-unfenced": "1" };
    return { ...status, attributes, operations: Object.fromEntries(probes) };
  });
  return { ...saved, status: { ...saved.status, nodes } };
}

function probeRecord(resource: ResourceId, agent: OperationRecord["agent"], rc: number): OperationRecord {
  const times = { interval: 0, lastRcChange: 0, execMs: 0, queueMs: 0 };
  const result = { outcome: "complete", rc, expectedRc: rc, exitReason: "" } as const;
  return { resource, agent, operation: "monitor", callId: 1, digest: "", ...times, ...result };
}

export function withMaintenance(configuration: Configuration, isOn: boolean): Configuration {
  const name = "maintenance-mode";
  const change: ValueChanges = isOn ? { set: { [name]: "true" }, remove: [] } : { set: {}, remove: [name] };
  return { ...configuration, properties: changeUnconditionalSets(configuration.properties, change) };
}

export function interrupts({ operation }: PlacementChange): boolean {
  return INTERRUPTIONS.includes(operation);
}

/** Runs the cluster with this configuration until it has settled, as it would once maintenance mode has ended. */
export function forecastTakeover(state: ClusterState, configuration: Configuration, now: number) {
  const revision = { ...state.revision, configuration: withMaintenance(configuration, false) };
  const future = forecast({ ...state, revision }, [], now);
  // Moving a fence device only moves its monitor.
  const changes = future.actions.filter(
    (action): action is ResourceAction =>
      action.kind === "resource" && action.agent.class !== "stonith" && CHANGES.includes(action.operation),
  );
  return { ...future, changes, interruptions: changes.filter(interrupts) };
}

/**
 * Adds as little as possible to the configuration, so that no running resource is stopped, moved or demoted. A stop that
 * a mandatory constraint requires remains. `state` comes from `stateAfterProbes`. `predictChanges` stands for the scheduler that
 * will manage the resources.
 */
export function keepPlacement(
  state: ClusterState,
  configuration: Configuration,
  now: number,
  predictChanges = (candidate: Configuration): readonly PlacementChange[] =>
    forecastTakeover(state, candidate, now).changes,
): KeptPlacement {
  const view = currentView(inputWithSecrets(state, now));
  let forecasts = 0;
  const predict = (pins: readonly Pin[]) => {
    forecasts++;
    const changes = predictChanges(withPins(configuration, pins).configuration);
    return { changes, interruptions: changes.filter(interrupts) };
  };
  let pins: readonly Pin[] = [];
  let outcome = predict(pins);
  // One pin can shift the problem to another resource. A stronger kind is used only when the weaker ones add nothing.
  while (outcome.interruptions.length > 0) {
    const { interruptions, changes } = outcome;
    const known = new Set(pins.map((pin) => JSON.stringify(pin)));
    const added = [
      interruptions.flatMap((action) => preferences(view, action)),
      interruptions.map(({ resource }) => metaPin(primitiveId(resource), "resource-stickiness", "INFINITY")),
      changes.flatMap((action) => restraints(view, action)),
    ]
      .map((candidates) =>
        candidates.filter((pin) => !known.has(JSON.stringify(pin)) && known.add(JSON.stringify(pin))),
      )
      .find((candidates) => candidates.length > 0);
    if (!added) break;
    pins = [...pins, ...added];
    outcome = predict(pins);
  }
  const suffices = (candidate: readonly Pin[]) =>
    predict(candidate).interruptions.length <= outcome.interruptions.length;
  for (const pin of pins.toReversed()) {
    const others = pins.filter((each) => each !== pin);
    if (suffices(others)) pins = others;
  }
  pins = lowerScores(pins, () => true, suffices);
  for (let index = 0; pins.length > 1 && index < pins.length && forecasts < MAX_FORECASTS; index++)
    pins = lowerScores(pins, (each) => each === index, suffices);
  return withPins(configuration, pins);
}

/** Returns a preference for the node on which the action would interrupt the resource. */
function preferences({ settings }: ClusterView, { resource: id, node, operation }: PlacementChange): Pin[] {
  const primitive = settings.resourcesById.get(primitiveId(id));
  if (primitive?.kind !== "primitive") return [];
  const resource = (primitive.clone ?? primitive.group ?? primitive).id;
  return [{ kind: "location", resource, node, score: INFINITY, ...(operation === "demote" && { role: "Promoted" }) }];
}

/** Returns the pins that prevent a start or promotion for which a running resource would have to make room. */
function restraints(view: ClusterView, { resource: id, node, operation }: PlacementChange): Pin[] {
  const primitive = view.settings.resourcesById.get(primitiveId(id));
  if (primitive?.kind !== "primitive" || INTERRUPTIONS.includes(operation)) return [];
  const ban = { kind: "location", resource: primitive.clone?.id ?? primitive.id, node, score: -INFINITY } as const;
  if (operation === "promote") return [{ ...ban, role: "Promoted" }];
  const active = activeNodes(view, primitive.id);
  if (active.length === 0) return [metaPin(primitive.id, "target-role", "Stopped")];
  return primitive.clone && !active.includes(node) ? [ban] : [];
}

function metaPin(resource: ResourceId, name: string, value: string): Pin {
  return { kind: "meta", resource, name, value };
}

/**
 * Bisects for the lowest score that suffices for the selected preferences. The present placement then only ties with the
 * best other one, so the preference gives a resource no reason to fail back.
 */
function lowerScores(
  pins: readonly Pin[],
  isSelected: (index: number) => boolean,
  suffices: (pins: readonly Pin[]) => boolean,
): readonly Pin[] {
  const limitedTo = (limit: Score) =>
    pins.map((pin, index) =>
      pin.kind === "location" && isSelected(index) ? { ...pin, score: Math.min(pin.score, limit) } : pin,
    );
  let tooLow = 0;
  let enough = Math.max(0, ...pins.map((pin, index) => (pin.kind === "location" && isSelected(index) ? pin.score : 0)));
  while (enough - tooLow > 1) {
    const middle = Math.floor((tooLow + enough) / 2);
    if (suffices(limitedTo(middle))) enough = middle;
    else tooLow = middle;
  }
  return limitedTo(enough);
}

function withPins(original: Configuration, pins: readonly Pin[]): KeptPlacement {
  const ids = new Set([...allResources(original), ...original.constraints].map(({ id }) => id));
  const named = pins.map((pin) => {
    if (pin.kind === "meta") return pin;
    const base = `keep-${pin.resource}-${pin.role ? "promoted-" : ""}${pin.score < 0 ? "off" : "on"}-${pin.node}`;
    let id = base;
    for (let number = 2; ids.has(id); number++) id = `${base}-${number}`;
    ids.add(id);
    return { ...pin, id };
  });
  const changed = mapResources(original, (resource) => {
    const set = named.flatMap((pin) =>
      pin.kind === "meta" && pin.resource === resource.id ? [[pin.name, pin.value]] : [],
    );
    if (set.length === 0) return resource;
    return { ...resource, meta: changeUnconditionalSets(resource.meta, { set: Object.fromEntries(set), remove: [] }) };
  });
  const constraints = [...original.constraints, ...named.filter((pin) => pin.kind === "location")];
  return { configuration: { ...changed, constraints }, pins: named };
}
