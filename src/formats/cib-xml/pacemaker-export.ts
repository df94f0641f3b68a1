/** Prints a configuration for Pacemaker 2.1. What only Quorate has is translated or dropped, with a warning. */

import { NAMED_AGENTS, subjectsOf } from "../../core/cib/alert-agents.js";
import { ALERT_USER } from "../../core/cib/alert-users.js";
import {
  type Alert,
  allResources,
  type Condition,
  type Configuration,
  type Rule,
} from "../../core/cib/configuration.js";
import { mapResources } from "../../core/cib/editing/map-resources.js";
import { type ConfiguredCheck, listChecks } from "../../core/cib/health/checks.js";
import { changeOptions } from "../../core/cib/options/changes.js";
import { findOption } from "../../core/cib/options/option.js";
import { CLUSTER_PROPERTIES } from "../../core/cib/options/registry.js";
import { banCondition } from "../../core/cib/setups/check-rules.js";
import { element, type XmlElement } from "../xml/element.js";
import { printXml } from "../xml/printer.js";
import { CIB_SCHEMA, configurationElement, type PrintContext } from "./printer.js";
import { findQuorateOption } from "./quorate-options.js";

const NEEDS_SBD = "Pacemaker needs sbd for watchdog fencing; set it again once sbd runs";

type Warn = (message: string) => void;

export function exportForPacemaker(
  configuration: Configuration,
  context: PrintContext,
): { readonly text: string; readonly warnings: readonly string[] } {
  const failOpen = listChecks(configuration).filter(({ dependents }) =>
    dependents.some(({ kind }) => kind === "fail-open"),
  );
  const warnings = [
    ...agentWarnings(configuration),
    ...verdictWarnings(configuration),
    ...alertUserWarnings(configuration),
    ...failOpen.map(
      ({ id }) => `${id}: made strict: under Pacemaker, the address stops when the check fails on every node`,
    ),
  ];
  const exported = failOpen.reduce(withStrictCheck, withoutAlertUsers(configuration));
  const section = translate(configurationElement(exported, context), "", (message) => warnings.push(message));
  const version = { admin_epoch: 0, epoch: 1, num_updates: 0, "validate-with": CIB_SCHEMA };
  return { text: printXml(element("cib", version, [section, element("status")])), warnings };
}

function agentWarnings(configuration: Configuration): string[] {
  const resources = allResources(configuration).flatMap((each) =>
    each.kind === "primitive" && each.agent.provider === "quorate"
      ? `${each.id}: the agent ocf:quorate:${each.agent.type}`
      : [],
  );
  const alerts = withoutVerdictAlerts(configuration).flatMap(({ id, path }) =>
    path.includes("/alert-agents/") ? `${id}: the agent ${path}` : [],
  );
  return [...resources, ...alerts].map((subject) => `${subject} is removed with Quorate's package: replace it first`);
}

/** Pacemaker has no verdict, and its schema refuses an alert that selects one. */
function verdictWarnings({ alerts = [] }: Configuration): string[] {
  return alerts.flatMap((alert) => {
    if (!subjectsOf(alert).includes("verdict")) return [];
    return isOnlyForQuorate(alert)
      ? `${alert.id}: dropped, because Pacemaker has no verdict to report`
      : `${alert.id}: reports no outages under Pacemaker, only operations`;
  });
}

function isOnlyForQuorate(alert: Alert): boolean {
  return NAMED_AGENTS.includes(alert.path) || subjectsOf(alert).every((subject) => subject === "verdict");
}

function withoutVerdictAlerts({ alerts = [] }: Configuration): Alert[] {
  return alerts
    .filter((alert) => !isOnlyForQuorate(alert))
    .map((alert) => (alert.select ? { ...alert, select: alert.select.filter((each) => each !== "verdict") } : alert));
}

function alertUserWarnings(configuration: Configuration): string[] {
  return withoutVerdictAlerts(configuration).flatMap(({ id, meta: { user = ALERT_USER } }) => {
    const option = findQuorateOption("user", user, "alert");
    return option ? `${id}: dropped user=${user}: ${option.consequence}` : [];
  });
}

function withoutAlertUsers(configuration: Configuration): Configuration {
  const alerts = withoutVerdictAlerts(configuration).map(({ meta: { user: _, ...meta }, ...alert }) => ({
    ...alert,
    meta,
  }));
  return { ...configuration, alerts };
}

/**
 * Returns the configuration with the check made strict, so that its rules ban a node on which it fails. Pacemaker has
 * no penalty for a failed check. Without a ban, it would leave the address on a node that fails.
 */
function withStrictCheck(configuration: Configuration, { id, attribute, dependents }: ConfiguredCheck): Configuration {
  const strictRule = (rule: Rule): Rule => ({ ...rule, conditions: rule.conditions.map(strictCondition) });
  const strictCondition = (test: Condition): Condition => {
    if (test.kind === "rule") return strictRule(test);
    const isLenient = test.kind === "attribute" && test.attribute === attribute && test.operation === "not_defined";
    return isLenient ? { ...banCondition(test.attribute, true), id: test.id } : test;
  };
  const lenient = dependents.flatMap(({ kind, constraint }) => (kind === "fail-open" ? constraint : []));
  const constraints = configuration.constraints.map((each) =>
    each.kind === "location-rule" && lenient.includes(each.id) ? { ...each, rules: each.rules.map(strictRule) } : each,
  );
  return mapResources({ ...configuration, constraints }, (each) =>
    each.id === id
      ? { ...each, params: changeOptions(each.params ?? [], { set: { strict: "true" }, remove: [] }) }
      : each,
  );
}

/**
 * Returns the element with Quorate's own options translated for Pacemaker, or dropped. `outerOwner` names the enclosing
 * object in warnings.
 */
function translate(parent: XmlElement, outerOwner: string, warn: Warn): XmlElement {
  const { tag } = parent;
  const isSet = tag.endsWith("_attributes") || tag === "cluster_property_set";
  const owner = isSet ? outerOwner : (parent.attributes.id ?? tag);
  const warnAbout = (message: string) => warn(`${owner}: ${message}`);
  const attributes = Object.entries(parent.attributes).filter(
    ([name, value]) => tag !== "op" || !isDropped(name, value, warnAbout),
  );
  const children = parent.children.flatMap((child) =>
    child.tag === "nvpair" ? translatePair(child, tag, warnAbout) : translate(child, owner, warn),
  );
  return { ...parent, attributes: Object.fromEntries(attributes), children };
}

function translatePair(pair: XmlElement, setTag: string, warn: Warn): XmlElement | [] {
  const { name = "", value = "" } = pair.attributes;
  if (setTag === "meta_attributes") return isDropped(name, value, warn) ? [] : pair;
  if (setTag !== "cluster_property_set") return pair;
  // Pacemaker 2.1 ignores the names and values that Pacemaker 3 introduced.
  const oldName = findOption(CLUSTER_PROPERTIES, name)?.name ?? name;
  const oldValue = oldName === "no-quorum-policy" && value === "fence" ? "suicide" : value;
  return isDropped(oldName, value, warn)
    ? []
    : { ...pair, attributes: { ...pair.attributes, name: oldName, value: oldValue } };
}

function isDropped(name: string, value: string, warn: Warn): boolean {
  const consequence = name === "stonith-watchdog-timeout" ? NEEDS_SBD : findQuorateOption(name, value)?.consequence;
  if (consequence !== undefined) warn(`dropped ${name}=${value}: ${consequence}`);
  return consequence !== undefined;
}
