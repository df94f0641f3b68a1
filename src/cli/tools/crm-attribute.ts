/**
 * `crm_attribute`: queries and changes node attributes and cluster properties. See crm_attribute(8).
 *
 * `crm_master` is the older form of `--promotion`. A promotion score is the node attribute `master-RESOURCE`.
 */

import type { Values } from "../../core/cib/configuration.js";
import { isAgentPropertySet } from "../../core/cib/options/agent-properties.js";
import { configuredProperty, effectiveProperty } from "../../core/cib/options/registry.js";
import { sortedKeys } from "../../core/model/names.js";
import { compilePattern, type Pattern } from "../../core/model/pattern.js";
import { getOwn } from "../../core/model/records.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { element } from "../../formats/xml/element.js";
import { dcVersion } from "../../status/cluster/membership.js";
import { noSuchObject, notSupported, usageError } from "../common/command-error.js";
import { ParsedOptions } from "../common/command-line.js";
import { ExitCode } from "../common/exit-codes.js";
import { type CommandOutput, exactValue } from "../common/output.js";
import { currentValues } from "../operations/current-values.js";
import { requireNode } from "../operations/object-names.js";
import type { Environment, Session } from "../operations/session.js";
import { defineTool, targetNode } from "../operations/tool.js";
import { changeAttribute, readLifetime } from "./node-attribute.js";

const EXCLUSIVE_OPTIONS = [
  ["query", "update", "delete"],
  ["default", "update", "delete"],
  ["name", "pattern", "promotion"],
  ["utilization", "pattern", "promotion"],
];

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

const SCOPES = ["crm_config", "rsc_defaults", "op_defaults", "nodes", "status"] as const;

/** The values to query or change. */
interface AttributeTarget {
  readonly scope: (typeof SCOPES)[number];
  readonly name: string;
  /** Selects all node attributes whose names match. */
  readonly pattern: Pattern | undefined;
}

async function run(options: ParsedOptions, session: Session): Promise<CommandOutput | number> {
  for (const group of EXCLUSIVE_OPTIONS) {
    const [first, second] = group.filter((name) => options.has(name));
    if (second) throw usageError(`--${first} cannot be combined with --${second}`);
  }
  const target = readTarget(options, session.environment);
  if (!options.has("update") && !options.has("delete")) return query(options, target, session);
  await changeTarget(options, target, session);
  return ExitCode.ok;
}

function readTarget(options: ParsedOptions, environment: Environment): AttributeTarget {
  const resource = options.get("promotion");
  const name =
    resource === undefined
      ? options.get("name") || options.get("pattern")
      : promotionScoreAttribute(resource, environment);
  if (!name) throw usageError("no attribute name given: add --name NAME, or --promotion");
  const scope = readScope(options);
  const pattern = options.has("pattern") ? compilePattern(name) : undefined;
  if (options.has("pattern") && !pattern) throw usageError(`invalid --pattern '${name}': not a regular expression`);
  if (options.get("set-name") && scope !== "crm_config")
    throw notSupported("--set-name outside crm_config", "omit it to use the set that supplies the value");
  return { scope, name, pattern };
}

/** Refuses an option that would have no effect in the scope that the others select. */
function readScope(options: ParsedOptions): AttributeTarget["scope"] {
  const lifetime = options.has("lifetime") ? readLifetime(options.get("lifetime") ?? "") : undefined;
  const nodeOption = ["node", "pattern", "promotion", "utilization"].find((name) => options.has(name));
  const isTransient = lifetime ? lifetime === "reboot" : options.has("promotion");
  const type = options.get("type") ?? (isTransient ? "status" : lifetime || nodeOption ? "nodes" : "crm_config");
  if (type === "tickets") throw notSupported("--type tickets", "use crm_ticket");
  const scope = SCOPES.find((each) => each === type);
  if (!scope) throw notSupported(`--type ${type}`, "use crm_config, rsc_defaults, op_defaults, nodes or status");
  const unused = [
    lifetime && (lifetime === "reboot") !== (scope === "status") && `lifetime ${lifetime}`,
    scope === "status" ? options.has("utilization") && "utilization" : scope !== "nodes" && nodeOption,
  ].find(Boolean);
  if (unused) throw usageError(`--${unused} does not apply to the section ${scope}`);
  return scope;
}

function promotionScoreAttribute(resource: string, environment: Environment): string {
  const name = resource || environment.OCF_RESOURCE_INSTANCE;
  if (!name) throw usageError("no resource given: outside an agent, use --promotion RSC (crm_master: --resource RSC)");
  return `master-${name}`;
}

// ---- queries ----

async function query(options: ParsedOptions, target: AttributeTarget, session: Session): Promise<CommandOutput> {
  const { scope, pattern } = target;
  const state = await session.state({ kind: "nodes" });
  const values = await valuesIn(options, scope, session, state);
  const names = pattern ? sortedKeys(values).filter((name) => pattern.test(name)) : [target.name];
  const attributes = names.flatMap((name) => {
    const value =
      scope === "crm_config"
        ? (configuredProperty(values, name) ??
          getOwn(values, name) ??
          options.get("default") ??
          effectiveProperty({}, name))
        : (getOwn(values, name) ?? options.get("default"));
    return value === undefined ? [] : [{ name, value }];
  });
  if (attributes.length === 0) throw noSuchObject(`attribute ${target.name} not found`);
  return {
    lines: attributes.map(({ name, value }) =>
      options.has("quiet") ? exactValue(value) : `scope=${scope}  name=${name} value=${value}`,
    ),
    xml: attributes.map((attribute) => element("attribute", { ...attribute, scope })),
  };
}

/** Returns all values in the scope. Throws CommandError if the node is unknown. */
async function valuesIn(
  options: ParsedOptions,
  scope: AttributeTarget["scope"],
  session: Session,
  state: ClusterState,
): Promise<Values> {
  const { properties, rscDefaults, opDefaults, nodes } = state.revision.configuration;
  if (scope === "crm_config") {
    const agentSet = properties.find((set) => set.id === options.get("set-name") && isAgentPropertySet(set));
    // Pacemaker stores these facts as properties.
    const facts = {
      "cluster-name": state.cluster,
      "dc-version": dcVersion(state),
      "cluster-infrastructure": "quorate",
    };
    return { ...facts, ...currentValues(properties), ...agentSet?.values };
  }
  if (scope !== "nodes" && scope !== "status")
    return currentValues(scope === "rsc_defaults" ? rscDefaults : opDefaults);
  const node = requireNode(state, await targetNode(options, session, state));
  if (scope === "status") return state.status.nodes[node]?.attributes ?? {};
  return currentValues(nodes[node]?.[options.has("utilization") ? "utilization" : "attributes"]);
}

// ---- changes ----

async function changeTarget(options: ParsedOptions, target: AttributeTarget, session: Session): Promise<void> {
  const { scope, name, pattern } = target;
  const value = options.get("update");
  const valueChanges = value === undefined ? { set: {}, remove: [name] } : { set: { [name]: value }, remove: [] };
  const call = { session, line: `crm_attribute ${name}` };
  if (scope === "crm_config") {
    const propertySet = options.get("set-name");
    const edit = { kind: "property", ...valueChanges, ...(propertySet && { propertySet }) } as const;
    const { requestEdit } = await import("../operations/edit-request.js");
    await requestEdit(call, await session.state(), edit);
    return;
  }
  if (scope !== "nodes" && scope !== "status") {
    const { applyOptionChanges } = await import("../operations/cluster-options.js");
    const { validateAndStage } = await import("../operations/staging.js");
    const state = await session.pendingChanges.state();
    // As in `crm configure`, an empty value restores the default.
    const changes = value ? valueChanges : { set: {}, remove: [name] };
    await validateAndStage(call, state, applyOptionChanges(state.revision.configuration, scope, changes));
    return;
  }
  const node = await targetNode(options, session);
  const lifetime = scope === "status" ? "reboot" : "forever";
  if (options.has("utilization")) {
    await session.request({
      kind: "edit",
      edit: { kind: "node-utilization", node, ...valueChanges },
      comment: call.line,
    });
  } else if (pattern) {
    const state = await session.state();
    const names = sortedKeys(await valuesIn(options, scope, session, state)).filter((each) => pattern.test(each));
    if (names.length === 0 && lifetime === "forever") session.pendingChanges.confirmUnchanged(state);
    for (const each of names) await changeAttribute(session, node, each, lifetime, value);
  } else await changeAttribute(session, node, name, lifetime, value);
}
