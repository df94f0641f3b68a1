/** Warns of resources that need fencing in a cluster that cannot fence. */
import type { Configuration, Primitive, Resource, Values } from "../configuration.js";
import { readOption } from "../options/option.js";
import { CLUSTER_PROPERTIES, usesWatchdogFencing } from "../options/registry.js";
import type { Issues } from "./issue.js";

interface Requirement {
  readonly primitive: Primitive;
  readonly requires: string | undefined;
}

const WITHOUT_FENCING: readonly (string | undefined)[] = ["lease", "quorum", "nothing"];

export function warnOfMissingFencing(issues: Issues, configuration: Configuration): void {
  const properties = merge(configuration.properties, configuration.propertySets);
  if (!readOption(CLUSTER_PROPERTIES, properties, "stonith-enabled") || usesWatchdogFencing(configuration)) return;
  const byDefault = merge(configuration.rscDefaults, configuration.rscDefaultSets).requires;
  const all = configuration.resources.flatMap((resource) => requirements(configuration, resource, byDefault));
  if (all.length === 0 || all.some(({ primitive }) => primitive.agent.class === "stonith")) return;
  if (!all.some(({ requires }) => requires === "lease")) {
    const message =
      "no fence device is configured: the resources of a lost node are not recovered until an administrator confirms that it is off";
    issues.warning(["resources"], message);
    return;
  }
  const waiting = all
    .filter(({ requires }) => !WITHOUT_FENCING.includes(requires))
    .map(({ primitive }) => primitive.id);
  if (waiting.length > 0) issues.warning(["resources"], describeWaitForDevice(waiting));
}

/** Names the resources that wait for a fence device in a cluster with leases, and both remedies. */
export function describeWaitForDevice(ids: readonly string[]): string {
  const subject = ids.length === 1 ? `${ids[0]} needs fencing and waits` : `${ids.join(", ")} need fencing and wait`;
  return (
    `${subject} for a fence device; add one: crm configure primitive fence-NODE stonith:AGENT params ...; ` +
    `or, if ${ids[0]} may run on two nodes at once: crm resource meta ${ids[0]} set requires quorum`
  );
}

function requirements(configuration: Configuration, resource: Resource, inherited: string | undefined): Requirement[] {
  const own = merge(resource.meta, resource.metaSets).requires;
  if (resource.kind !== "primitive") {
    const children = resource.kind === "group" ? resource.members : [resource.child];
    return children.flatMap((child) => requirements(configuration, child, own ?? inherited));
  }
  const template = configuration.templates?.find(({ id }) => id === resource.template);
  const requires = own ?? merge(template?.meta, template?.metaSets).requires ?? inherited;
  return [{ primitive: resource, requires: requires?.toLowerCase() }];
}

/** Disregards rules, which only the scheduler evaluates. */
function merge(values: Values = {}, sets: readonly { readonly values: Values }[] = []): Values {
  return Object.assign({}, values, ...sets.toReversed().map((set) => set.values));
}
