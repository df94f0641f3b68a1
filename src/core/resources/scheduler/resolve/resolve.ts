/** The first stage of the scheduler: applies templates, inheritance, defaults and rules to the configuration. */
import { findDeletedPrimitive } from "../../../cib/revisions/deletion.js";
import { memoizeRecent } from "../../../model/records.js";
import { choosesAvailability } from "../../fencing/availability-mode.js";
import { hasEnabledDevice } from "../../fencing/plan.js";
import { unfencingAgents } from "../../fencing/profile.js";
import { clusterNodes, hasWatchdog, type ScheduleInput } from "../input.js";
import { clusterOptions } from "./cluster-options.js";
import { resolveNodes } from "./nodes.js";
import { optionSplitter } from "./operations.js";
import { type ClusterScope, resolveOrphan, resolveResource } from "./resources.js";
import { hasDateRules, nextRuleChange } from "./rule-changes.js";
import { needsFencing, primitivesIn, type ResourceSettings, type Settings } from "./settings.js";
import { refuseRemote, refuseRemoteNodes } from "./unsupported.js";

/**
 * Returns the effective settings of the cluster, its nodes and its resources. An invalid option counts as its default.
 * Throws `UnsupportedConfigurationError` for remote and guest nodes.
 */
export function resolve(input: ScheduleInput): Settings {
  const { configuration, now } = input;
  const options = clusterOptions(configuration, now);
  const nodes = resolveNodes(input, options);
  const { scope, resources, primitives } = resolveResourcesOnce({
    input,
    options,
    templates: new Map(configuration.templates?.map((template) => [template.id, template])),
    splitOptions: optionSplitter(),
    hasFenceDevice: hasWatchdog(input) || nodes.some(({ name }) => hasEnabledDevice(configuration, name)),
    unfencing: false,
    runsWithoutDevice: false,
    isAvailabilityMode:
      input.twoNode === true &&
      choosesAvailability(
        configuration,
        nodes.map(({ name }) => name),
      ),
  });
  primitives.forEach(refuseRemote);
  refuseRemoteNodes(input.status);
  return {
    now,
    options,
    nodes,
    nodesByName: new Map(nodes.map((node) => [node.name, node])),
    resources,
    primitives,
    resourcesById: new Map(resources.flatMap(withDescendants).map((resource) => [resource.id, resource])),
    hasFenceDevice: scope.hasFenceDevice,
    recoversBeforeFencing: scope.runsWithoutDevice || hasLeases(primitives),
    runsWithoutDevice: scope.runsWithoutDevice,
    unfencing: scope.unfencing,
    nextRuleChange: nextRuleChange(configuration, now),
    orphan: (id, agent) => resolveOrphan(id, agent, scope, findDeletedPrimitive(input.deletions, id)),
  };
}

/**
 * Returns a cached `resolveResources`. A fault or a standby does not change the cache key, so the runs of a failover
 * reuse the resources and their digests.
 */
const resolveResourcesOnce = memoizeRecent(({ input, hasFenceDevice, isAvailabilityMode }: ClusterScope) => {
  const { configuration, leases, now } = input;
  const { resources, templates, properties, rscDefaults, opDefaults } = configuration;
  const cluster = [clusterNodes(input).length, hasFenceDevice, leases !== undefined, isAvailabilityMode];
  const sections = [resources, templates, properties, rscDefaults, opDefaults];
  return [...sections, hasDateRules(configuration) && now, unfencingAgents(input.status).join(), ...cluster];
}, resolveResources);

/**
 * Returns the settings of all resources, and the scope in which they were resolved. Unfencing changes the default of
 * `requires`, and running without a device that of `on-fail`, but only the resolved resources show whether either
 * applies. If so, the resources are resolved a second time.
 */
function resolveResources(scope: ClusterScope): Pick<Settings, "resources" | "primitives"> & { scope: ClusterScope } {
  const resources = scope.input.configuration.resources.map((resource) => resolveResource(resource, scope));
  const primitives = resources.flatMap(primitivesIn);
  const unfencing =
    scope.options["stonith-enabled"] &&
    primitives.some(({ providesUnfencing, meta }) => providesUnfencing || meta.requires === "unfencing");
  const runsWithoutDevice =
    scope.options["stonith-enabled"] &&
    !scope.hasFenceDevice &&
    (scope.input.leases !== undefined || scope.isAvailabilityMode) &&
    !primitives.every(needsFencing);
  if (unfencing === scope.unfencing && runsWithoutDevice === scope.runsWithoutDevice)
    return { scope, resources, primitives };
  return resolveResources({ ...scope, unfencing, runsWithoutDevice });
}

function hasLeases(primitives: Settings["primitives"]): boolean {
  return primitives.some(({ requires, availability }) => requires === "lease" || availability === "address");
}

function withDescendants(resource: ResourceSettings): readonly ResourceSettings[] {
  if (resource.kind === "clone") return [resource, ...withDescendants(resource.child)];
  return resource.kind === "group" ? [resource, ...resource.members] : [resource];
}
