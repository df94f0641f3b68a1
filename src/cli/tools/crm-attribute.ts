/**
 * `crm_attribute`: queries and changes node attributes and cluster properties. See crm_attribute(8).
 *
 * `crm_master` is the older form of `--promotion`. A promotion score is the transient node attribute `master-RESOURCE`.
 */

import { plainProperties, plainValues } from "../../core/cib/options/plain-values.js";
import { effectiveProperty } from "../../core/cib/options/registry.js";
import { sortedKeys } from "../../core/model/names.js";
import { compilePattern, type Pattern } from "../../core/model/pattern.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { element } from "../../formats/xml/element.js";
import { noSuchObject, notSupported, usageError } from "../common/command-error.js";
import { ParsedOptions, selectCommand } from "../common/command-line.js";
import type { Answer } from "../common/command-result.js";
import { ExitCode } from "../common/exit-codes.js";
import type { Environment, Session } from "../operations/session.js";
import { type Caller, runTool, type Tool, targetNode } from "../operations/tool.js";
import { attributeOf, changeAttribute, type Lifetime, own, readLifetime } from "./node-attribute.js";

const COMMANDS = ["query", "update", "delete"] as const;

const CRM_ATTRIBUTE: Tool = {
  name: "crm_attribute",
  usage: "{-n NAME | -p [RSC]} [-G | -v VALUE | -D] [options]",
  description: "Query and change node attributes and cluster properties.",
  options: {
    Commands: [
      ["-G, --query", "Print the value (default).", ["--get-value"]],
      ["-v, --update <value>", "Set the value.", ["--attr-value"]],
      ["-D, --delete", "Delete the value."],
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
};

const CRM_MASTER: Tool = {
  name: "crm_master",
  usage: "[-G | -v VALUE | -D] [options]",
  description: "Query and change promotion scores. Same as crm_attribute --promotion.",
  options: {
    Commands: [
      ["-G, --query", "Print the score (default)."],
      ["-v, --update <value>", "Set the score."],
      ["-D, --delete", "Delete the score."],
    ],
    Options: [
      ["-r, --resource <rsc>", "The resource (default: the calling agent's resource)."],
      ["-N, --node <node>", "The node (default: the local node)."],
      ["-l, --lifetime <lifetime>", "reboot (until the node restarts; default) or forever."],
      ["-q, --quiet", "Print only the value.", ["-Q"]],
    ],
  },
  run: (options, session) =>
    run(new ParsedOptions([...options.entries, ["promotion", options.get("resource") ?? ""]]), session),
};

export function crmAttribute(argv: readonly string[], caller?: Caller): Promise<number> {
  return runTool(CRM_ATTRIBUTE, argv, caller);
}

export function crmMaster(argv: readonly string[], caller?: Caller): Promise<number> {
  return runTool(CRM_MASTER, argv, caller);
}

/** The value to query or change. */
type Subject =
  | { readonly kind: "node"; readonly name: string; readonly lifetime: Lifetime }
  /** All node attributes whose names match. */
  | { readonly kind: "pattern"; readonly name: string; readonly pattern: Pattern; readonly lifetime: Lifetime }
  | { readonly kind: "capacity"; readonly name: string }
  | { readonly kind: "option"; readonly name: string; readonly set?: string }
  | { readonly kind: "default"; readonly name: string; readonly section: "rsc_defaults" | "op_defaults" };

async function run(options: ParsedOptions, session: Session): Promise<Answer | number> {
  const subject = readSubject(options, session.environment);
  const command = selectCommand(options, COMMANDS) ?? "query";
  if (command === "query") return query(options, subject, session);
  await change(options, subject, command === "update" ? options.get("update") : undefined, session);
  return ExitCode.ok;
}

function readSubject(options: ParsedOptions, environment: Environment): Subject {
  const lifetime = options.get("lifetime");
  const resource = options.get("promotion");
  if (resource !== undefined) {
    return { kind: "node", name: scoreName(resource, environment), lifetime: readLifetime(lifetime ?? "reboot") };
  }
  const name = options.get("name") || options.get("pattern");
  if (!name) throw usageError("the name of the attribute is missing: --name NAME, or --promotion");
  if (options.has("utilization")) return { kind: "capacity", name };
  const isOfNode = lifetime !== undefined || options.has("node") || options.has("pattern");
  const type = options.get("type") ?? (isOfNode ? "nodes" : "crm_config");
  const set = options.get("set-name");
  if (type === "crm_config") return { kind: "option", name, ...(set && { set }) };
  if (type === "rsc_defaults" || type === "op_defaults") return { kind: "default", name, section: type };
  if (type !== "nodes" && type !== "status") {
    throw notSupported(`--type ${type}`, "crm_config, rsc_defaults, op_defaults, nodes and status are");
  }
  const counts = readLifetime(lifetime ?? (type === "status" ? "reboot" : "forever"));
  if (options.has("name")) return { kind: "node", name, lifetime: counts };
  const pattern = compilePattern(name);
  if (!pattern) throw usageError(`--pattern: '${name}' is no regular expression`);
  return { kind: "pattern", name, pattern, lifetime: counts };
}

function scoreName(resource: string, environment: Environment): string {
  const name = resource || environment.OCF_RESOURCE_INSTANCE;
  if (!name) throw usageError("whose promotion score? --promotion RSC; only an agent's own is known without");
  return `master-${name}`;
}

// ---- queries ----

async function query(options: ParsedOptions, subject: Subject, session: Session): Promise<Answer> {
  const state = await session.state();
  const node = options.get("node") ?? session.environment.OCF_RESKEY_CRM_meta_on_node ?? state.self;
  const names = subject.kind === "pattern" ? namesMatching(state, node, subject) : [subject.name];
  const found = names.flatMap((name) => {
    const value = currentValue(state, node, subject, name) || options.get("default");
    return value === undefined ? [] : [{ name, value }];
  });
  if (found.length === 0) throw noSuchObject(`there is no attribute ${subject.name}`);
  const scope = scopeOf(subject);
  return {
    lines: found.map(({ name, value }) =>
      options.has("quiet") ? value : `scope=${scope}  name=${name} value=${value}`,
    ),
    xml: found.map((attribute) => element("attribute", { ...attribute, scope })),
  };
}

function scopeOf(subject: Subject): string {
  switch (subject.kind) {
    case "option":
      return "crm_config";
    case "default":
      return subject.section;
    case "capacity":
      return "nodes";
    default:
      return subject.lifetime === "reboot" ? "status" : "nodes";
  }
}

function currentValue(state: ClusterState, node: string, subject: Subject, name: string): string | undefined {
  const { configuration } = state.revision;
  switch (subject.kind) {
    case "option":
      return propertyValue(state, name);
    case "capacity": {
      const config = configuration.nodes[node];
      return own(plainValues(config?.utilization, config?.utilizationSets), name);
    }
    case "default": {
      const { rscDefaults, rscDefaultSets, opDefaults, opDefaultSets } = configuration;
      const ofResources = subject.section === "rsc_defaults";
      return own(ofResources ? plainValues(rscDefaults, rscDefaultSets) : plainValues(opDefaults, opDefaultSets), name);
    }
    default:
      return attributeOf(state, node, name, subject.lifetime);
  }
}

/** The value of a cluster property, or of a value that an agent stores among the properties. */
function propertyValue({ revision }: ClusterState, name: string): string | undefined {
  const values = plainProperties(revision.configuration);
  return effectiveProperty(values, name) ?? own(values, name);
}

function namesMatching(
  { revision, status }: ClusterState,
  node: string,
  { pattern, lifetime }: Extract<Subject, { kind: "pattern" }>,
): readonly string[] {
  const config = revision.configuration.nodes[node];
  const values =
    lifetime === "reboot" ? status.nodes[node]?.attributes : plainValues(config?.attributes, config?.attributeSets);
  return sortedKeys(values ?? {}).filter((name) => pattern.test(name));
}

// ---- changes ----

/** An undefined `value` deletes the attribute. */
async function change(
  options: ParsedOptions,
  subject: Subject,
  value: string | undefined,
  session: Session,
): Promise<void> {
  const { name } = subject;
  const edited = value === undefined ? { set: {}, remove: [name] } : { set: { [name]: value }, remove: [] };
  const comment = `crm_attribute ${name}`;
  switch (subject.kind) {
    case "option": {
      const { set: propertySet } = subject;
      const edit = { kind: "property", ...edited, ...(propertySet && { propertySet }) } as const;
      await session.request({ kind: "edit", edit, comment });
      return;
    }
    case "capacity": {
      const node = await targetNode(options, session);
      await session.request({ kind: "edit", edit: { kind: "node-utilization", node, ...edited }, comment });
      return;
    }
    case "default": {
      const { changedOptions } = await import("../operations/cluster-options.js");
      const { validateAndStage } = await import("../operations/staging.js");
      const state = await session.draft.state();
      // As in `crm configure`, an empty value restores the default.
      const changes = value ? edited : { set: {}, remove: [name] };
      await validateAndStage(
        { session, line: comment },
        state,
        changedOptions(state.revision.configuration, subject.section, changes),
      );
      return;
    }
    case "pattern": {
      const node = await targetNode(options, session);
      const state = await session.state();
      const names = namesMatching(state, node, subject);
      if (names.length === 0 && subject.lifetime === "forever") session.draft.keep(state);
      for (const each of names) await changeAttribute(session, node, each, subject.lifetime, value);
      return;
    }
    case "node":
      return changeAttribute(session, await targetNode(options, session), name, subject.lifetime, value);
  }
}
