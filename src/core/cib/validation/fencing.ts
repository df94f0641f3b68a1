/** Checks that the cluster can provide what each resource `requires`: a lease or fencing. */

import { implementsLease, isRoutedAddress, LEASE_AGENTS } from "../address-agents.js";
import {
  type Configuration,
  childResources,
  formatAgent,
  type Options,
  type Primitive,
  primitivesOf,
  type Resource,
} from "../configuration.js";
import { effectiveValues, inPrecedenceOrder } from "../options/attribute-sets.js";
import { readOption } from "../options/option.js";
import { CLUSTER_PROPERTIES, usesWatchdogFencing } from "../options/registry.js";
import { type Path, setPath } from "../path.js";
import { isStateless } from "../stateless-agents.js";
import type { Issues } from "./issue.js";

/** A value of `requires`, in lower case, and the place where it is written. */
interface Requires {
  readonly value: string;
  readonly path: Path;
  readonly hasRule: boolean;
}

interface Requirement {
  readonly primitive: Primitive;
  /** The values that can apply, nearest first. There are several only if rules choose between them. */
  readonly candidates: readonly Requires[];
}

export function checkRequirements(issues: Issues, configuration: Configuration): void {
  const { resources, rscDefaults } = configuration;
  // A rule in rsc_defaults can select resources by their agent, and only the scheduler evaluates it.
  const defaults = findRequires(["rsc_defaults"], rscDefaults).filter(({ hasRule }) => !hasRule);
  const all = resources.flatMap((resource) => requirements(configuration, ["resources"], resource, defaults));
  for (const requirement of all) checkLease(issues, requirement);
  warnOfMissingFencing(issues, configuration, all);
  for (const resource of resources) warnOfClonedAddress(issues, resource);
}

function checkLease(issues: Issues, { primitive, candidates }: Requirement): void {
  const lease = candidates.find(({ value }) => value === "lease");
  if (!lease || implementsLease(primitive.agent)) return;
  issues.error(
    lease.path,
    `requires=lease cannot apply to ${primitive.id}, because a lease does not stop ${formatAgent(primitive.agent)}; ` +
      `set it only on ${LEASE_AGENTS.join(" and ")} resources`,
  );
}

/** The instances of a clone are meant to run at once, so no lease keeps them apart. A rule can give each its own address. */
function warnOfClonedAddress(issues: Issues, resource: Resource): void {
  if (resource.kind !== "clone") return;
  for (const { id, agent, params } of primitivesOf(resource)) {
    if (!implementsLease(agent) || isRoutedAddress(agent) || params.some(({ rule }) => rule)) continue;
    issues.warning(
      ["resources", resource.id],
      `every instance of ${resource.id} would hold the address of ${id}, but only one node may answer for it; ` +
        `take ${id} out of the clone`,
    );
  }
}

function warnOfMissingFencing(issues: Issues, configuration: Configuration, all: readonly Requirement[]): void {
  const properties = effectiveValues(configuration.properties);
  if (!readOption(CLUSTER_PROPERTIES, properties, "stonith-enabled") || usesWatchdogFencing(configuration)) return;
  if (all.length === 0 || all.some(({ primitive }) => primitive.agent.class === "stonith")) return;
  if (!all.some(isLeased)) {
    const message =
      "no fence device is configured: the resources of a lost node are not recovered until an administrator confirms that it is off";
    issues.warning(["resources"], message);
    return;
  }
  const waiting = all.filter(needsFencing).map(({ primitive }) => primitive.id);
  if (waiting.length > 0) issues.warning(["resources"], describeWaitForDevice(waiting));
}

function isLeased({ primitive, candidates }: Requirement): boolean {
  return candidates[0]?.value === "lease" && implementsLease(primitive.agent);
}

function needsFencing(requirement: Requirement): boolean {
  const value = requirement.candidates[0]?.value;
  if (value === undefined) return !isStateless(requirement.primitive.agent);
  return !isLeased(requirement) && value !== "quorum" && value !== "nothing";
}

/** Names the resources that wait for a fence device in a cluster with leases, and both remedies. */
export function describeWaitForDevice(ids: readonly string[]): string {
  const subject = ids.length === 1 ? `${ids[0]} needs fencing and waits` : `${ids.join(", ")} need fencing and wait`;
  return (
    `${subject} for a fence device; add one: crm configure primitive fence-NODE stonith:AGENT params ...; ` +
    `or, if ${ids[0]} may run on two nodes at once: crm resource meta ${ids[0]} set requires quorum`
  );
}

function requirements(
  configuration: Configuration,
  parent: Path,
  resource: Resource,
  inherited: readonly Requires[],
): Requirement[] {
  const path = [...parent, resource.id];
  const own = findRequires([...path, "meta"], resource.meta);
  if (resource.kind !== "primitive") {
    return childResources(resource).flatMap((child) =>
      requirements(configuration, path, child, [...own, ...inherited]),
    );
  }
  const template = configuration.templates?.find(({ id }) => id === resource.template);
  const fromTemplate = template ? findRequires(["templates", template.id, "meta"], template.meta) : [];
  const values = [...own, ...fromTemplate, ...inherited];
  const last = values.findIndex(({ hasRule }) => !hasRule);
  return [{ primitive: resource, candidates: last < 0 ? values : values.slice(0, last + 1) }];
}

/** In order of decreasing precedence. */
function findRequires(path: Path, options: Options): Requires[] {
  return inPrecedenceOrder(options)
    .toReversed()
    .flatMap((set) => {
      const value = set.values.requires?.toLowerCase();
      const at = [...setPath(path, options, options.indexOf(set)), "requires"];
      return value === undefined ? [] : { value, path: at, hasRule: set.rule !== undefined };
    });
}
