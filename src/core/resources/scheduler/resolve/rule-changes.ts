/** Finds the next time at which the configuration can change its meaning without being edited. */
import {
  allResources,
  type Configuration,
  type Constraint,
  type Options,
  type Resource,
  type Rule,
  type Template,
} from "../../../cib/configuration.js";
import { expiryTime } from "../../../cib/constraints/constraint-expiry.js";
import { memoize } from "../../../model/records.js";
import { nextDateChange } from "./dates.js";
import { leafConditions } from "./rules.js";

/**
 * Returns the first time after `now` at which a date condition can change or a timed constraint expires, or undefined
 * if there is none. Times are in milliseconds since the epoch.
 */
export function nextRuleChange(configuration: Configuration, now: number): number | undefined {
  const next = [
    ...dateConditions(configuration).map((condition) => nextDateChange(condition, now)),
    ...configuration.constraints.flatMap((each) =>
      each.kind === "location" && each.until ? (expiryTime(each) ?? []) : [],
    ),
  ].reduce((earliest, time) => (time > now && time < earliest ? time : earliest), Number.POSITIVE_INFINITY);
  return Number.isFinite(next) ? next : undefined;
}

/** Returns whether any rule depends on the time. */
export function hasDateRules(configuration: Configuration): boolean {
  return dateConditions(configuration).length > 0;
}

const dateConditions = memoize((configuration: Configuration) => {
  const { properties, rscDefaults, opDefaults, nodes, templates = [], constraints } = configuration;
  const setLists = [
    properties,
    rscDefaults,
    opDefaults,
    ...Object.values(nodes).flatMap((node) => [node.attributes, node.utilization]),
    ...[...allResources(configuration), ...templates].flatMap(setListsOf),
  ];
  const sets = setLists.filter((list) => list !== undefined).flat();
  const rules = [...sets.map(({ rule }) => rule), ...constraints.flatMap(rulesOf)];
  return rules.flatMap(leafConditions).filter((condition) => condition.kind === "date");
});

function setListsOf(resource: Resource | Template): readonly (Options | undefined)[] {
  const lists = [resource.meta, resource.params];
  if (!("operations" in resource)) return lists;
  lists.push(resource.utilization);
  for (const { metaSets, paramSets } of resource.operations) lists.push(metaSets, paramSets);
  return lists;
}

function rulesOf(constraint: Constraint): readonly (Rule | undefined)[] {
  if (constraint.kind === "location-rule") return [...constraint.rules, constraint.lifetime];
  return constraint.kind === "colocation" ? [constraint.lifetime] : [];
}
