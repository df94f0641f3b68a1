/**
 * `crm_attribute`: queries and changes node attributes and cluster properties. See crm_attribute(8).
 *
 * `crm_master` is the older form of `--promotion`. A promotion score is the node attribute `master-RESOURCE`.
 */

import { isAgentPropertySet } from "../../core/cib/options/agent-properties.js";
import { configuredProperty, effectiveProperty } from "../../core/cib/options/registry.js";
import { sortedKeys } from "../../core/model/names.js";
import { compilePattern, type Pattern } from "../../core/model/pattern.js";
import { getOwn } from "../../core/model/records.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { element } from "../../formats/xml/element.js";
import { noSuchObject, notSupported, usageError } from "../common/command-error.js";
import { lastCommand, ParsedOptions } from "../common/command-line.js";
import { ExitCode } from "../common/exit-codes.js";
import { type CommandOutput, exactValue } from "../common/output.js";
import { currentValues } from "../operations/current-values.js";
import type { Environment, Session } from "../operations/session.js";
import { defineTool, targetNode } from "../operations/tool.js";
import { changeAttribute, type Lifetime, readAttribute, readLifetime } from "./node-attribute.js";

const COMMANDS = ["query", "update", "delete"] as const;

export const crmAttribute = defineTool({
  name: "crm_attribute",
  usage: "{-n NAME | -p [RSC]} [-G | -v VALUE | -D] [options]",
  description: "Query and change node attributes and cluster properties.",
  options: {
    Commands: [
      ["-G, --query", "Print the value (default).", ["--get-value"]],
      ["-v, --update <value>", "Set the value.", ["--attr-value"]],
      ["-D, --delete", "Delete the value.", ["--delete-attr"]],
    ],
    Options: [
      ["-n, --name <name>", "A node attribute if -N or -l is given, otherwise a cluster property.", ["--attr-name"]],
      ["-p, --promotion [rsc]", "The promotion score of a resource (default: the calling agent's resource)."],
      ["-P, --pattern <regex>", "All node attributes whose names match."],
      ["-N, --node <node>", "The node (default: the local node).", ["-U", "--node-uname"]],
      ["-l, --lifetime <lifetime>", "reboot (until the node restarts) or forever."],
      ["-z, --utilization", "A utilization attribute (capacity) of the node."],
      ["-t, --type <section>", "crm_config, rsc_defaults, op_defaults, nodes or status."],
      ["-s, --set-name <set>", "The property set in which an agent stores its own values."],
      ["-d, --default <value>", "With --query: the value to print if none is set."],
      ["-q, --quiet", "Print only the value.", ["-Q"]],
    ],
  },
  run,
});

export const crmMaster = defineTool({
  name: "crm_master",
  usage: "[-G | -v VALUE | -D] [options]",
  description: "Query and change promotion scores. Like crm_attribute --promotion, but permanent by default.",
  allowsAbbreviations: true,
  options: {
    Commands: [
      ["-G, --query", "Print the score (default).", ["--get-value"]],
      ["-v, --update <value>", "Set the score.", ["--attr-value"]],
      ["-D, --delete", "Delete the score.", ["--delete-attr"]],
    ],
    Options: [
      ["-r, --resource <rsc>", "The resource (default: the calling agent's resource)."],
      ["-N, --node <node>", "The node (default: the local node).", ["-U", "--uname"]],
      ["-l, --lifetime <lifetime>", "reboot (until the node restarts) or forever (default)."],
      ["-q, --quiet", "Print only the value.", ["-Q"]],
    ],
  },
  run: (options, session) => {
    const promotion = ["promotion", options.get("resource") ?? ""] as const;
    return run(new ParsedOptions([["lifetime", "forever"], ...options.entries, promotion]), session);
  },
});

/** The value to query or change. */
type AttributeTarget =
  | { readonly kind: "node"; readonly name: string; readonly lifetime: Lifetime }
  /** All node attributes whose names match. */
  | { readonly kind: "pattern"; readonly name: string; readonly pattern: Pattern; readonly lifetime: Lifetime }
  | { readonly kind: "capacity"; readonly name: string }
  | { readonly kind: "option"; readonly name: string; readonly set?: string }
  | { readonly kind: "default"; readonly name: string; readonly section: "rsc_defaults" | "op_defaults" };

async function run(options: ParsedOptions, session: Session): Promise<CommandOutput | number> {
  const target = readTarget(options, session.environment);
  if (options.get("set-name") && target.kind !== "option")
    throw notSupported("--set-name outside crm_config", "omit it to use the set that supplies the value");
  const command = lastCommand(options, COMMANDS) ?? "query";
  if (command === "query") return query(options, target, session);
  await changeTarget(options, target, command === "update" ? options.get("update") : undefined, session);
  return ExitCode.ok;
}

function readTarget(options: ParsedOptions, environment: Environment): AttributeTarget {
  const lifetime = options.get("lifetime");
  const resource = options.get("promotion");
  if (resource !== undefined) {
    return {
      kind: "node",
      name: promotionScoreAttribute(resource, environment),
      lifetime: readLifetime(lifetime ?? "reboot"),
    };
  }
  const name = options.get("name") || options.get("pattern");
  if (!name) throw usageError("no attribute name given: add --name NAME, or --promotion");
  if (options.has("utilization")) return { kind: "capacity", name };
  const isNodeAttribute = lifetime !== undefined || options.has("node") || options.has("pattern");
  const type = options.get("type") ?? (isNodeAttribute ? "nodes" : "crm_config");
  const set = options.get("set-name");
  if (type === "crm_config") return { kind: "option", name, ...(set && { set }) };
  if (type === "rsc_defaults" || type === "op_defaults") return { kind: "default", name, section: type };
  if (type === "tickets") throw notSupported("--type tickets", "use crm_ticket");
  if (type !== "nodes" && type !== "status")
    throw notSupported(`--type ${type}`, "use crm_config, rsc_defaults, op_defaults, nodes or status");
  const effectiveLifetime = readLifetime(lifetime ?? (type === "status" ? "reboot" : "forever"));
  if (options.has("name")) return { kind: "node", name, lifetime: effectiveLifetime };
  const pattern = compilePattern(name);
  if (!pattern) throw usageError(`invalid --pattern '${name}': not a regular expression`);
  return { kind: "pattern", name, pattern, lifetime: effectiveLifetime };
}

function promotionScoreAttribute(resource: string, environment: Environment): string {
  const name = resource || environment.OCF_RESOURCE_INSTANCE;
  if (!name) throw usageError("no resource given: outside an agent, use --promotion RSC (crm_master: --resource RSC)");
  return `master-${name}`;
}

// ---- queries ----

async function query(options: ParsedOptions, target: AttributeTarget, session: Session): Promise<CommandOutput> {
  const state = await session.state();
  const node = await targetNode(options, session, state);
  const names = target.kind === "pattern" ? namesMatching(state, node, target) : [target.name];
  const attributes = names.flatMap((name) => {
    const value = currentValue(state, node, target, name) ?? options.get("default") ?? builtInDefault(target);
    return value === undefined ? [] : [{ name, value }];
  });
  if (attributes.length === 0) throw noSuchObject(`attribute ${target.name} not found`);
  const scope = scopeName(target);
  return {
    lines: attributes.map(({ name, value }) =>
      options.has("quiet") ? exactValue(value) : `scope=${scope}  name=${name} value=${value}`,
    ),
    xml: attributes.map((attribute) => element("attribute", { ...attribute, scope })),
  };
}

function scopeName(target: AttributeTarget): string {
  switch (target.kind) {
    case "option":
      return "crm_config";
    case "default":
      return target.section;
    case "capacity":
      return "nodes";
    default:
      return target.lifetime === "reboot" ? "status" : "nodes";
  }
}

function currentValue(state: ClusterState, node: string, target: AttributeTarget, name: string): string | undefined {
  const { configuration } = state.revision;
  switch (target.kind) {
    case "option":
      return propertyValue(state, name, target.set);
    case "capacity":
      return getOwn(currentValues(configuration.nodes[node]?.utilization), name);
    case "default":
      return getOwn(
        currentValues(configuration[target.section === "rsc_defaults" ? "rscDefaults" : "opDefaults"]),
        name,
      );
    default:
      return readAttribute(state, node, name, target.lifetime);
  }
}

/** The value of a cluster property, or of a value that an agent stores among the properties. */
function propertyValue({ revision, cluster, version }: ClusterState, name: string, setId?: string): string | undefined {
  const { properties } = revision.configuration;
  const agentSet = properties.find((set) => set.id === setId && isAgentPropertySet(set));
  const values = { ...currentValues(properties), ...agentSet?.values };
  // Pacemaker stores these facts as properties.
  const facts = { "cluster-name": cluster, "dc-version": version, "cluster-infrastructure": "quorate" };
  return configuredProperty(values, name) ?? getOwn(values, name) ?? getOwn(facts, name);
}

function builtInDefault({ kind, name }: AttributeTarget): string | undefined {
  return kind === "option" ? effectiveProperty({}, name) : undefined;
}

function namesMatching(
  { revision, status }: ClusterState,
  node: string,
  { pattern, lifetime }: Extract<AttributeTarget, { kind: "pattern" }>,
): readonly string[] {
  const config = revision.configuration.nodes[node];
  const values = lifetime === "reboot" ? status.nodes[node]?.attributes : currentValues(config?.attributes);
  return sortedKeys(values ?? {}).filter((name) => pattern.test(name));
}

// ---- changes ----

/** An undefined `value` deletes the attribute. */
async function changeTarget(
  options: ParsedOptions,
  target: AttributeTarget,
  value: string | undefined,
  session: Session,
): Promise<void> {
  const { name } = target;
  const valueChanges = value === undefined ? { set: {}, remove: [name] } : { set: { [name]: value }, remove: [] };
  const comment = `crm_attribute ${name}`;
  switch (target.kind) {
    case "option": {
      const { set: propertySet } = target;
      const edit = { kind: "property", ...valueChanges, ...(propertySet && { propertySet }) } as const;
      const { requestEdit } = await import("../operations/edit-request.js");
      await requestEdit({ session, line: comment }, await session.state(), edit);
      return;
    }
    case "capacity": {
      const node = await targetNode(options, session);
      await session.request({ kind: "edit", edit: { kind: "node-utilization", node, ...valueChanges }, comment });
      return;
    }
    case "default": {
      const { applyOptionChanges } = await import("../operations/cluster-options.js");
      const { validateAndStage } = await import("../operations/staging.js");
      const state = await session.pendingChanges.state();
      // As in `crm configure`, an empty value restores the default.
      const changes = value ? valueChanges : { set: {}, remove: [name] };
      await validateAndStage(
        { session, line: comment },
        state,
        applyOptionChanges(state.revision.configuration, target.section, changes),
      );
      return;
    }
    case "pattern": {
      const node = await targetNode(options, session);
      const state = await session.state();
      const names = namesMatching(state, node, target);
      if (names.length === 0 && target.lifetime === "forever") session.pendingChanges.confirmUnchanged(state);
      for (const attributeName of names) await changeAttribute(session, node, attributeName, target.lifetime, value);
      return;
    }
    case "node":
      return changeAttribute(session, await targetNode(options, session), name, target.lifetime, value);
  }
}
