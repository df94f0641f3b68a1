/**
 * `crm_attribute`: attributes of nodes, and cluster options; and `crm_master`, its older form for promotion scores.
 *
 * What an agent says its copy is worth when it is promoted is the attribute `master-RESOURCE` of its node, until that restarts
 * (crm_attribute(8), --promotion).
 */
import { effectiveProperty } from "../../core/cib/option-tables.js";
import { plainProperties, plainValues } from "../../core/cib/plain-values.js";
import { sortedKeys } from "../../core/model/names.js";
import { compilePattern, type Pattern } from "../../core/model/pattern.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { element } from "../../formats/xml/element.js";
import { noSuchObject, notSupported, usageError } from "../common/command-error.js";
import type { Given } from "../common/command-line.js";
import type { Answer } from "../common/command-result.js";
import { ExitCode } from "../common/exit-codes.js";
import type { Environment, Session } from "../operations/session.js";
import { type Caller, nodeName, onlyCommand, runTool, type Tool } from "../operations/tool.js";
import { attributeOf, changeAttribute, type Lifetime, own, readLifetime } from "./node-attribute.js";

const COMMANDS = ["query", "update", "delete"] as const;

const CRM_ATTRIBUTE: Tool = {
  name: "crm_attribute",
  usage: `usage: crm_attribute {-n NAME | -p [RSC]} {-G | -v VALUE | -D} [-N NODE] [-l reboot|forever] [-t SECTION] [-d DEFAULT] [-q]
  -n, --name NAME        the attribute of a node (with -N or -l), or else the cluster option
  -p, --promotion [RSC]  the promotion score of a resource, by default that of the agent that asks; until the node restarts
  -G, --query            print it (the default)
  -v, --update VALUE     set it
  -D, --delete           take it away
  -N, --node NODE        of that node; by default this one
  -l, --lifetime TIME    reboot: until the node restarts; forever: for good
  -P, --pattern REGEX    all attributes of a node whose names match
  -z, --utilization      what a node has to give: a capacity
  -t, --type SECTION     crm_config: a cluster option; rsc_defaults, op_defaults: of all resources or operations
  -s, --set-name SET     what an agent keeps for itself beside the cluster options, in a set of that name; else accepted
  -d, --default VALUE    printed when there is none
  -q, --quiet            print the value alone`,
  options: {
    name: { type: "string", short: "n", aliases: ["attr-name"] },
    promotion: { type: "string", short: "p", optional: true },
    query: { type: "boolean", short: "G", aliases: ["get-value"] },
    update: { type: "string", short: "v", aliases: ["attr-value"] },
    delete: { type: "boolean", short: "D" },
    node: { type: "string", short: "N", aliases: ["U", "node-uname"] },
    lifetime: { type: "string", short: "l" },
    type: { type: "string", short: "t" },
    "set-name": { type: "string", short: "s" },
    default: { type: "string", short: "d" },
    quiet: { type: "boolean", short: "q", aliases: ["Q"] },
    pattern: { type: "string", short: "P" },
    utilization: { type: "boolean", short: "z" },
  },
  run,
};

const CRM_MASTER: Tool = {
  name: "crm_master",
  usage: `usage: crm_master {-G | -v VALUE | -D} [-r RSC] [-N NODE] [-l reboot|forever] [-q]
The promotion score of a resource, by default that of the agent that asks; crm_attribute --promotion does the same.`,
  options: {
    resource: { type: "string", short: "r" },
    query: { type: "boolean", short: "G" },
    update: { type: "string", short: "v" },
    delete: { type: "boolean", short: "D" },
    node: { type: "string", short: "N" },
    lifetime: { type: "string", short: "l" },
    quiet: { type: "boolean", short: "q", aliases: ["Q"] },
  },
  run: (given, session) => run(new Map([...given, ["promotion", given.get("resource") ?? ""]]), session),
};

export function crmAttribute(argv: readonly string[], caller?: Caller): Promise<number> {
  return runTool(CRM_ATTRIBUTE, argv, caller);
}

export function crmMaster(argv: readonly string[], caller?: Caller): Promise<number> {
  return runTool(CRM_MASTER, argv, caller);
}

/** What is asked for or changed. */
type Subject =
  | { readonly kind: "node"; readonly name: string; readonly lifetime: Lifetime }
  /** All attributes of a node whose names match. */
  | { readonly kind: "pattern"; readonly name: string; readonly pattern: Pattern; readonly lifetime: Lifetime }
  | { readonly kind: "capacity"; readonly name: string }
  | { readonly kind: "option"; readonly name: string; readonly set?: string }
  | { readonly kind: "default"; readonly name: string; readonly section: "rsc_defaults" | "op_defaults" };

async function run(given: Given, session: Session): Promise<Answer | number> {
  const subject = readSubject(given, session.environment);
  const command = onlyCommand(given, COMMANDS) ?? "query";
  if (command === "query") return query(given, subject, session);
  await change(given, subject, command === "update" ? given.get("update") : undefined, session);
  return ExitCode.ok;
}

function readSubject(given: Given, environment: Environment): Subject {
  const lifetime = given.get("lifetime");
  const resource = given.get("promotion");
  if (resource !== undefined) {
    return { kind: "node", name: scoreName(resource, environment), lifetime: readLifetime(lifetime ?? "reboot") };
  }
  const name = given.get("name") || given.get("pattern");
  if (!name) throw usageError("the name of the attribute is missing: --name NAME, or --promotion");
  if (given.has("utilization")) return { kind: "capacity", name };
  const isOfNode = lifetime !== undefined || given.has("node") || given.has("pattern");
  const type = given.get("type") ?? (isOfNode ? "nodes" : "crm_config");
  const set = given.get("set-name");
  if (type === "crm_config") return { kind: "option", name, ...(set && { set }) };
  if (type === "rsc_defaults" || type === "op_defaults") return { kind: "default", name, section: type };
  if (type !== "nodes" && type !== "status") {
    throw notSupported(`--type ${type}`, "crm_config, rsc_defaults, op_defaults, nodes and status are");
  }
  const counts = readLifetime(lifetime ?? (type === "status" ? "reboot" : "forever"));
  if (given.has("name")) return { kind: "node", name, lifetime: counts };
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

async function query(given: Given, subject: Subject, session: Session): Promise<Answer> {
  const state = await session.state();
  const node = given.get("node") ?? session.environment.OCF_RESKEY_CRM_meta_on_node ?? state.self;
  const names = subject.kind === "pattern" ? namesMatching(state, node, subject) : [subject.name];
  const found = names.flatMap((name) => {
    const value = currentValue(state, node, subject, name) || given.get("default");
    return value === undefined ? [] : [{ name, value }];
  });
  if (found.length === 0) throw noSuchObject(`there is no attribute ${subject.name}`);
  const scope = scopeOf(subject);
  return {
    lines: found.map(({ name, value }) => (given.has("quiet") ? value : `scope=${scope}  name=${name} value=${value}`)),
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

/** Of the cluster, or what an agent keeps under that name. */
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

/** `value` undefined: to be removed. */
async function change(given: Given, subject: Subject, value: string | undefined, session: Session): Promise<void> {
  const { name } = subject;
  const edited = value === undefined ? { set: {}, remove: [name] } : { set: { [name]: value }, remove: [] };
  const comment = `crm_attribute ${name}`;
  switch (subject.kind) {
    case "option": {
      const { set: agentsSet } = subject;
      const edit = { kind: "property", ...edited, ...(agentsSet && { agentsSet }) } as const;
      await session.request({ kind: "edit", edit, comment });
      return;
    }
    case "capacity": {
      const node = await nodeName(given, session);
      await session.request({ kind: "edit", edit: { kind: "node-utilization", node, ...edited }, comment });
      return;
    }
    case "default": {
      const { runCrmCommand } = await import("../crm/main.js");
      await runCrmCommand("configure", subject.section, {
        words: [`${name}=${value ?? ""}`],
        options: {},
        line: comment,
        session,
      });
      return;
    }
    case "pattern": {
      const node = await nodeName(given, session);
      const state = await session.state();
      const names = namesMatching(state, node, subject);
      if (names.length === 0 && subject.lifetime === "forever") session.draft.keep(state);
      for (const each of names) await changeAttribute(session, node, each, subject.lifetime, value);
      return;
    }
    case "node":
      return changeAttribute(session, await nodeName(given, session), name, subject.lifetime, value);
  }
}
