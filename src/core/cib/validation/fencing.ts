/** Checks that the cluster can provide what each resource `requires`: a lease or fencing. */

import { shellQuote } from "../../model/shell.js";
import { defaultRequires } from "../agent-defaults.js";
import { implementsLease, isAddressAgent, isRoutedAddress, leaseAgents } from "../agent-traits.js";
import {
  type AgentName,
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
import { hasDisk, listSetups, setupContaining } from "../setups/setups.js";
import { isDrbdAgent, isMountAgent } from "../setups/storage.js";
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
      `set it only on ${leaseAgents().join(", ")} resources`,
  );
}

/**
 * Warns of a leased address in a clone. The instances of a clone are meant to run at once, so no lease keeps them
 * apart. A rule can give each its own address.
 */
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
  if (all.some(({ primitive }) => primitive.agent.class === "stonith")) return;
  const waiting = all.filter(needsFencing).map(({ primitive }) => primitive);
  const [first] = waiting;
  if (first) issues.warning(["resources"], describeWaitForDevice(waiting, alternativeToDevice(configuration, first)));
}

function needsFencing({ primitive: { agent }, candidates }: Requirement): boolean {
  const value = candidates[0]?.value ?? defaultRequires(agent);
  return value === "lease" ? !implementsLease(agent) : value !== "quorum" && value !== "nothing";
}

const MAX_LISTED_RESOURCES = 5;

const ADD_DEVICE = "crm fence add AGENT ...";

/** Names the resources that wait for a fence device, and both remedies. */
export function describeWaitForDevice(waiting: readonly { readonly id: string }[], alternative: string): string {
  const verb = waiting.length === 1 ? "needs fencing and waits" : "need fencing and wait";
  return `${listIds(waiting)} ${verb} for a fence device; add one: ${ADD_DEVICE}; ${alternative}`;
}

/** Names the resources that need no fence device, except in a pair. They may be running already. */
export function describeUnprotectedPair(waiting: readonly { readonly id: string }[], remedies: string): string {
  return `a pair has no majority, so ${listIds(waiting)} cannot start or fail over; ${remedies}; or add a fence device: ${ADD_DEVICE}`;
}

export function listIds(resources: readonly { readonly id: string }[]): string {
  const ids = resources.slice(0, MAX_LISTED_RESOURCES).map(({ id }) => id);
  return ids.join(", ") + (resources.length > ids.length ? ` and ${resources.length - ids.length} more` : "");
}

/** Says how a resource that needs fencing could run without a device, in a cluster that has a majority. */
export function alternativeToDevice(
  configuration: Configuration,
  { id, agent }: { readonly id: string; readonly agent: AgentName },
): string {
  if (implementsLease(agent))
    return `or protect ${id} with a lease: crm resource meta ${shellQuote(id)} set requires lease`;
  if (isAddressAgent(agent))
    return `or change the agent of ${id} to ocf:quorate:vip, which a lease protects: crm configure edit ${shellQuote(id)}`;
  const setup = setupContaining(configuration, id);
  const isBelowDisk = listSetups(configuration).some((each) => hasDisk(each) && each.needs.includes(id));
  if (isMountAgent(agent) || isDrbdAgent(agent) || isBelowDisk || (setup && hasDisk(setup)))
    return "a disk must never be used on two nodes at once";
  const command =
    setup?.kind === "service" && setup.server?.id === id
      ? `crm setup service --name ${shellQuote(setup.name)} --may-run-twice (in a file, may-run-twice: true)`
      : `crm resource meta ${shellQuote(id)} set requires quorum`;
  return `or, if ${id} may run on two nodes at once: ${command}`;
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

/** Returns the values of `requires` in the options with their paths, in order of decreasing precedence. */
function findRequires(path: Path, options: Options): Requires[] {
  return inPrecedenceOrder(options)
    .toReversed()
    .flatMap((set) => {
      const value = set.values.requires?.toLowerCase();
      const at = [...setPath(path, options, options.indexOf(set)), "requires"];
      return value === undefined ? [] : { value, path: at, hasRule: set.rule !== undefined };
    });
}
