/**
 * Parses cluster YAML, the YAML form of a Configuration.
 *
 *     properties: { stonith-enabled: true }
 *     resources:
 *       web:
 *         group:
 *           vip: { agent: ocf:quorate:vip, params: { ip: 198.18.0.100 }, op: { monitor: { interval: 1s } } }
 *     constraints:
 *       l-web: { location: web, node: lb1, score: 100 }
 *
 * This folder checks the syntax, and core/cib/validation checks the meaning. Both kinds are reported in
 * one run. Validation sees the document without the parts that have syntax errors.
 */

import * as z from "zod/mini";
import { ALERT_SUBJECTS, type Alert, type AlertRecipient, type Configuration } from "../../core/cib/configuration.js";
import { unlessEmpty } from "../../core/cib/options/attribute-sets.js";
import type { Path } from "../../core/cib/path.js";
import { operationPaths } from "../../core/cib/validation/resource-paths.js";
import { isRecord } from "../../core/model/records.js";
import { type ConfigurationContext, type ConfigurationResult, validateParsed } from "../common/configuration-result.js";
import { parseFencingTarget } from "../common/fencing-target.js";
import { mailAlert, webhookAlert } from "../common/named-alerts.js";
import { createProblemList, type ReportProblem } from "../common/problem.js";
import { integer, SettingsDocument, selected } from "../common/settings-schema.js";
import { addSourceComments, type ImportSource } from "../common/source-comments.js";
import { SourceMap } from "../common/source-map.js";
import { withTemplateAgents } from "../common/template-agents.js";
import { readYaml, type YamlItem } from "../common/yaml-item.js";
import { CONSTRAINT } from "./constraints.js";
import { byId, choice, convert, entries, object, present, TEXT, TEXTS, VALUES } from "./fields.js";
import { OPTIONS } from "./options.js";
import { printClusterYaml } from "./printer.js";
import { RESOURCE, TEMPLATE } from "./resources.js";

export { printClusterYaml };

const NODE = object(
  { attributes: OPTIONS, utilization: convert(OPTIONS, unlessEmpty), type: z.optional(choice(["member", "remote"])) },
  (fields) => present(fields),
);

/** A list of devices, or `{ id, index, devices }`. */
const LEVEL = selected<{ id?: string; index?: number; devices: string[] }>((value) =>
  isRecord(value)
    ? object({ id: TEXT, index: z.optional(integer(0, 999)), devices: z._default(TEXTS, []) }, (fields) =>
        present(fields),
      )
    : convert(TEXTS, (devices) => ({ devices })),
);

const ALERT_OPTIONS = { description: TEXT, attributes: VALUES, meta: VALUES };

const RECIPIENT = selected<AlertRecipient>((value) =>
  isRecord(value)
    ? object({ id: TEXT, value: z.string(), ...ALERT_OPTIONS }, (fields) => present(fields))
    : convert(z.string(), (text) => ({ value: text, attributes: {}, meta: {} })),
);

const PROGRAM_ALERT = object(
  {
    path: z.string(),
    select: z.optional(z.array(choice(ALERT_SUBJECTS))),
    "select-attributes": z.optional(TEXTS),
    recipients: z._default(z.array(RECIPIENT), []),
    ...ALERT_OPTIONS,
  },
  ({ "select-attributes": selectAttributes, ...fields }): Omit<Alert, "id"> => present({ ...fields, selectAttributes }),
);

/** The short forms have the options of `crm alert mail` and `crm alert webhook`. */
const MAIL_ALERT = object(
  {
    mail: selected((value) => (Array.isArray(value) ? TEXTS : convert(z.string(), (address) => [address]))),
    sender: TEXT,
    "smtp-server": TEXT,
    "smtp-user": TEXT,
    password: TEXT,
  },
  ({ mail, sender, "smtp-server": server, "smtp-user": user, password }) =>
    mailAlert(mail, { sender, server, user, password }),
);

const WEBHOOK_ALERT = object({ webhook: z.string(), format: TEXT }, ({ webhook, format }) =>
  webhookAlert(webhook, format),
);

const ALERT = selected<Omit<Alert, "id">>((value) => {
  if (isRecord(value) && "mail" in value) return MAIL_ALERT;
  return isRecord(value) && "webhook" in value ? WEBHOOK_ALERT : PROGRAM_ALERT;
});

const CONFIGURATION = object(
  {
    properties: OPTIONS,
    rsc_defaults: OPTIONS,
    op_defaults: OPTIONS,
    nodes: entries(NODE, (name, node) => [name, node] as const),
    templates: byId(TEMPLATE),
    resources: byId(RESOURCE),
    constraints: byId(CONSTRAINT),
    fencing_topology: entries(z.array(LEVEL), (target, levels) =>
      levels.map((level, index) => ({ ...parseFencingTarget(target), index: index + 1, ...level })),
    ),
    tags: entries(TEXTS, (id, members) => ({ id, members })),
    acl_roles: entries(TEXTS, (id, permissions) => ({ id, permissions })),
    acl_targets: entries(TEXTS, (id, roles) => ({ id, roles })),
    alerts: byId(ALERT),
  },
  (sections): Configuration =>
    present({
      properties: sections.properties,
      rscDefaults: sections.rsc_defaults,
      opDefaults: sections.op_defaults,
      nodes: Object.fromEntries(sections.nodes),
      resources: sections.resources,
      constraints: sections.constraints,
      fencingTopology: sections.fencing_topology.flat(),
      templates: unlessEmpty(sections.templates),
      tags: unlessEmpty(sections.tags),
      aclRoles: unlessEmpty(sections.acl_roles),
      aclTargets: unlessEmpty(sections.acl_targets),
      alerts: unlessEmpty(sections.alerts),
    }),
);

export function parseClusterYaml(text: string, file: string, context: ConfigurationContext): ConfigurationResult {
  const { problems, report } = createProblemList(file);
  const document = readDocument(text, report);
  if (!document) return { kind: "problems", problems };
  return validateParsed(document.configuration, context, { file, sourceMap: document.sourceMap, problems, report });
}

/** Prints the configuration with a comment on each line that names its source. `findSource` takes validation paths. */
export function printWithSources(
  configuration: Configuration,
  findSource: (path: Path) => ImportSource | undefined,
): string {
  const text = printClusterYaml(configuration);
  const document = readDocument(text, () => undefined);
  return document ? addSourceComments(text, document.sourceMap.keys(), findSource) : text;
}

/** Parses without validating. */
export function readDocument(text: string, report: ReportProblem) {
  const root = readYaml(text, report);
  return root && readConfigurationItem(root, report);
}

/** Reads a configuration without validating it. `root` may be part of a larger document. */
export function readConfigurationItem(root: YamlItem, report: ReportProblem) {
  const document = new SettingsDocument(root, "the cluster configuration", report);
  const configuration = document.validate(CONFIGURATION) ?? document.salvage(CONFIGURATION);
  const sourceMap = new SourceMap();
  recordPositions(sourceMap, root, [], false);
  return configuration && { configuration: withTemplateAgents(configuration), sourceMap };
}

/** The keys that a configuration path omits. */
const CONTAINER_KEYS = ["group", "clone", "values", "resources", "devices", "and", "or"];

/**
 * Records the source positions of everything below `item`. `hasNames` says that the keys of the item are chosen by the
 * user.
 */
function recordPositions(sourceMap: SourceMap, item: YamlItem, path: Path, hasNames: boolean): void {
  if (item.kind === "list") {
    const paths = path.at(-1) === "op" ? operationPaths(path.slice(0, -1), item.items.map(operationName)) : [];
    for (const [index, child] of item.items.entries()) {
      const childPath = paths[index] ?? [...path, String(index)];
      sourceMap.record(childPath, child.at);
      recordPositions(sourceMap, child, childPath, false);
    }
  }
  for (const { key, at, value } of item.kind === "mapping" ? item.entries : []) {
    const isContainer = !hasNames && path.length > 0 && CONTAINER_KEYS.includes(key);
    sourceMap.record([...path, key], at, value.at);
    recordPositions(sourceMap, value, isContainer ? path : [...path, key], isContainer || path.length === 0);
  }
}

function operationName(item: YamlItem): { readonly name: string } {
  const name = item.kind === "mapping" ? item.entries.find(({ key }) => key === "name")?.value : undefined;
  return { name: name?.kind === "scalar" ? name.text : "" };
}
