/**
 * Validates a configuration against the node list: unknown names, invalid options, duplicate ids and unsatisfiable
 * constraints. All issues are reported at once, each with a path that the format readers map to a source position.
 *
 * No change may introduce an error, but a configuration stored by an older version can have some. Agent parameters are
 * validated in src/agents, which has the agents' metadata.
 */

import type { NodeName } from "../../model/names.js";
import { type Permission, parsePermission } from "../acl/permission.js";
import type { Configuration } from "../configuration.js";
import { translateOption } from "../legacy/options.js";
import { mentionedNodes } from "../mentioned-nodes.js";
import { configurationObjects } from "../objects.js";
import { isAgentPropertySet } from "../options/agent-properties.js";
import { isPlain } from "../options/attribute-sets.js";
import { findOption } from "../options/option.js";
import {
  CLUSTER_PROPERTIES,
  IGNORED_PROPERTIES,
  INFORMATIONAL_PROPERTIES,
  NODE_ATTRIBUTES,
  OPERATION_OPTIONS,
  RESOURCE_META,
} from "../options/registry.js";
import type { Path } from "../path.js";
import { checkAlert } from "./alerts.js";
import { checkHealthChecks } from "./checks.js";
import { checkClientPorts } from "./client-ports.js";
import { checkConstraint, checkTags, checkTopology, knownNames } from "./constraints.js";
import { checkCycles } from "./cycles.js";
import { checkRequirements } from "./fencing.js";
import { checkGuardedAddresses } from "./guarded-addresses.js";
import { type Issue, Issues, quoteInput, reportUnknownName } from "./issue.js";
import { limitIssues } from "./limits.js";
import { checkMeta } from "./meta.js";
import {
  checkAllText,
  checkCustomOption,
  checkId,
  checkOption,
  checkOptions,
  checkOptionValue,
  checkText,
  checkUserDefinedValues,
} from "./options.js";
import { checkProviderAddresses } from "./provider-addresses.js";
import { resourcesWithPaths } from "./resource-paths.js";
import { checkResource, checkTemplate, checkUtilization } from "./resources.js";
import { checkAttributeSets } from "./rules.js";
import { checkSelfColocations } from "./self-colocation.js";

export interface ValidationContext {
  /** Every node of the cluster. If empty, the cluster is not known, and any node name is accepted. */
  readonly nodes: readonly NodeName[];
}

export function validateConfiguration(configuration: Configuration, context: ValidationContext): readonly Issue[] {
  const nodes = context.nodes.length > 0 ? context.nodes : mentionedNodes(configuration);
  const exceededLimits = limitIssues(configuration, nodes.length);
  if (exceededLimits.length > 0) return exceededLimits;
  const issues = new Issues();
  const known = knownNames(configuration, nodes);
  checkProperties(issues, configuration);
  checkDefaults(issues, configuration);
  checkNodes(issues, configuration, nodes);
  for (const template of configuration.templates ?? [])
    checkTemplate(issues, ["templates", template.id], template, nodes);
  for (const resource of configuration.resources) checkResource(issues, ["resources", resource.id], resource, known);
  checkHealthChecks(issues, configuration);
  checkGuardedAddresses(issues, configuration);
  checkClientPorts(issues, configuration);
  checkProviderAddresses(issues, configuration);
  checkTags(issues, configuration, known);
  for (const constraint of configuration.constraints) checkConstraint(issues, constraint, known);
  checkSelfColocations(issues, configuration);
  checkDuplicateIds(issues, configuration);
  checkCycles(issues, configuration, known);
  checkTopology(issues, configuration.fencingTopology, known);
  for (const alert of configuration.alerts ?? []) checkAlert(issues, configuration, alert);
  checkAcls(issues, configuration);
  checkRequirements(issues, configuration);
  for (const { path, value } of configurationObjects(configuration)) checkAllText(issues, path, [value, path]);
  return issues.list;
}

/**
 * Validates a change. Errors that `before` already had are returned as warnings, so that a stored configuration that an
 * older version accepted does not block unrelated changes. `beforeContext` differs if the change removes nodes.
 */
export function validateChange(
  before: Configuration,
  after: Configuration,
  context: ValidationContext,
  beforeContext = context,
): readonly Issue[] {
  const issues = validateConfiguration(after, context);
  if (!issues.some(isError)) return issues;
  const existingErrorCounts = new Map<string, number>();
  for (const key of validateConfiguration(before, beforeContext).filter(isError).map(issueKey))
    existingErrorCounts.set(key, (existingErrorCounts.get(key) ?? 0) + 1);
  const rated = issues.map((issue): Issue => {
    const count = existingErrorCounts.get(issueKey(issue));
    if (!count) return issue;
    existingErrorCounts.set(issueKey(issue), count - 1);
    return { ...issue, severity: "warning" };
  });
  // One excess usually causes others, such as too many instances after too high a clone-max.
  const excess = rated.find((issue) => issue.exceedsLimit && isError(issue));
  return excess ? [excess] : rated;
}

export function isError({ severity }: Issue): boolean {
  return severity === "error";
}

/** Identifies an issue without list positions, which shift when a neighbour is added or removed. */
function issueKey({ path, message }: Issue): string {
  return JSON.stringify([path.filter((key) => !/^\d+$/.test(key)), message]);
}

function checkProperties(issues: Issues, { properties }: Configuration): void {
  checkAttributeSets(issues, ["properties"], properties, (path, values, set) => {
    if (!isPlain(properties) && isAgentPropertySet(set)) {
      if (set.id !== "") checkId(issues, path, "property set", set.id);
      for (const entry of Object.entries(values))
        checkCustomOption(issues, [...path, entry[0]], "property", CLUSTER_PROPERTIES, entry);
      return;
    }
    for (const [name, value] of Object.entries(values)) {
      const itemPath = [...path, name];
      const isIgnored = IGNORED_PROPERTIES.includes(name);
      if (isIgnored || INFORMATIONAL_PROPERTIES.includes(name)) checkText(issues, itemPath, name, value);
      else checkOption(issues, itemPath, "property", CLUSTER_PROPERTIES, name, values);
      if (set.rule && "destination" in (translateOption("property", name, value) ?? {}))
        issues.keyError(itemPath, `${name} is obsolete: move it and its rule to rsc_defaults or op_defaults`);
      if (isIgnored) issues.warning(itemPath, `${name} has no effect: it configures Pacemaker's own daemons`);
      if (set.rule && findOption(CLUSTER_PROPERTIES, name)?.ignoresRules)
        issues.warning(itemPath, `${name} does not take full effect under a rule: set it without one`);
    }
  });
}

function checkDefaults(issues: Issues, configuration: Configuration): void {
  const { rscDefaults, opDefaults } = configuration;
  checkAttributeSets(issues, ["rsc_defaults"], rscDefaults, (path, values) =>
    checkMeta(issues, path, "rsc_defaults", values),
  );
  checkAttributeSets(issues, ["op_defaults"], opDefaults, (path, values) => {
    checkOptions(issues, path, "operation", OPERATION_OPTIONS, values);
    for (const name of ["enabled", "role", "interval", "OCF_CHECK_LEVEL"].filter((each) => Object.hasOwn(values, each)))
      issues.warning([...path, name], `${name} has no effect in op_defaults: set it on the operation`);
  });
}

function checkNodes(issues: Issues, { nodes }: Configuration, names: readonly NodeName[]): void {
  for (const [name, node] of Object.entries(nodes)) {
    const path = ["nodes", name];
    if (node.type === "remote") issues.unsupported(path, `${name}: remote nodes are not supported yet`);
    else if (!names.includes(name)) reportUnknownName(issues, path, "key", "node", name, names);
    checkAttributeSets(issues, [...path, "attributes"], node.attributes, (itemPath, values) => {
      checkUserDefinedValues(issues, itemPath, values);
      for (const [attribute, value] of Object.entries(values)) {
        const spec = findOption(NODE_ATTRIBUTES, attribute);
        if (spec) checkOptionValue(issues, [...itemPath, attribute], attribute, spec.value, value);
      }
    });
    checkUtilization(issues, path, node);
  }
}

/**
 * Reports each id that is used twice. Resources, templates, tags, constraints, alerts and roles share one id namespace,
 * as in the CIB.
 */
function checkDuplicateIds(issues: Issues, configuration: Configuration): void {
  const seen = new Set<string>();
  const idsWithPaths: (readonly [string, Path])[] = [
    ...resourcesWithPaths(configuration).map(({ resource, path }) => [resource.id, path] as const),
    ...(configuration.templates ?? []).map(({ id }) => [id, ["templates", id]] as const),
    ...(configuration.tags ?? []).map(({ id }) => [id, ["tags", id]] as const),
    ...configuration.constraints.map(({ id }) => [id, ["constraints", id]] as const),
    ...(configuration.alerts ?? []).map(({ id }) => [id, ["alerts", id]] as const),
    ...(configuration.aclRoles ?? []).map(({ id }) => [id, ["acl_roles", id]] as const),
  ];
  for (const [id, path] of idsWithPaths) {
    if (seen.has(id)) issues.keyError(path, `the id ${id} is used twice`);
    seen.add(id);
  }
}

/** Validates ACL roles and targets. Users need not exist, because accounts can differ between nodes. */
function checkAcls(issues: Issues, { aclRoles = [], aclTargets = [] }: Configuration): void {
  const roles = aclRoles.map(({ id }) => id);
  for (const { id, permissions } of aclRoles) {
    checkId(issues, ["acl_roles", id], "role", id);
    for (const [index, text] of permissions.entries()) {
      const itemPath = ["acl_roles", id, String(index)];
      const parsed = parsePermission(text);
      if (checkText(issues, itemPath, "a permission", text) && "problem" in parsed)
        issues.error(itemPath, `${quoteInput(text)} ${parsed.problem}`);
      else if ("kind" in parsed && namesPrivilegedOption(parsed))
        issues.warning(itemPath, `${quoteInput(text)} has no effect: only \`write cib\` allows changing this option`);
    }
  }
  for (const target of aclTargets) {
    const path = ["acl_targets", target.id];
    if (!/^[a-z_][a-z0-9_.-]*\$?$/i.test(target.id))
      issues.keyError(path, `${quoteInput(target.id)} is not a valid user name`);
    for (const [index, role] of target.roles.entries())
      if (!roles.includes(role)) reportUnknownName(issues, [...path, String(index)], "value", "role", role, roles);
  }
}

function namesPrivilegedOption({ kind, xpath }: Permission): boolean {
  const [parent, last] = xpath.slice(-2);
  const option = last?.conditions.find(({ name }) => name === "name")?.value;
  const table = parent?.tag === "crm_config" ? CLUSTER_PROPERTIES : RESOURCE_META;
  const isOption = parent?.tag === "crm_config" || (parent?.tag === "meta_attributes" && xpath[0]?.tag === "*");
  return kind === "write" && isOption && option !== undefined && !findOption(table, option)?.delegable;
}
