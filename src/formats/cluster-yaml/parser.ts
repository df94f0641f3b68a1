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
 * one run. An object with an error is kept as far as it was parsed, so that references to it cause no further errors.
 */
import {
  type Configuration,
  EMPTY_CONFIGURATION,
  type FencingLevel,
  type NodeConfig,
  type Tag,
} from "../../core/cib/configuration.js";
import type { Path } from "../../core/cib/path.js";
import { type ConfigurationContext, type ConfigurationResult, validateParsed } from "../common/configuration-result.js";
import { defined } from "../common/defined.js";
import { parseFencingTarget } from "../common/fencing-target.js";
import { createProblemList, type Problem, quoted, type ReportProblem } from "../common/problem.js";
import { addSourceComments, type ImportSource } from "../common/source-comments.js";
import { YamlFields } from "../common/yaml-fields.js";
import { readYaml, type YamlEntry, type YamlItem } from "../common/yaml-item.js";
import { readAlert } from "./alerts.js";
import { YamlConstraintReader } from "./constraints.js";
import { OptionsReader } from "./options.js";
import { printClusterYaml } from "./printer.js";
import { YamlResourceReader } from "./resources.js";

export { printClusterYaml };

const SECTIONS = [
  "properties",
  "rsc_defaults",
  "op_defaults",
  "nodes",
  "templates",
  "resources",
  "constraints",
  "fencing_topology",
  "tags",
  "acl_roles",
  "acl_targets",
  "alerts",
] as const;

export function parseClusterYaml(text: string, file: string, context: ConfigurationContext): ConfigurationResult {
  const { problems, report } = createProblemList(file);
  const document = readDocument(text, report);
  if (!document) return { kind: "problems", problems };
  return validateParsed(document.configuration, context, { file, sourceMap: document.sourceMap, problems, report });
}

/** Parses without validating. The configuration is empty if there are syntax errors. */
export function readClusterYaml(
  text: string,
  file: string,
): { readonly configuration: Configuration; readonly problems: readonly Problem[] } {
  const { problems, report } = createProblemList(file);
  const document = readDocument(text, report);
  return { configuration: problems.length === 0 && document ? document.configuration : EMPTY_CONFIGURATION, problems };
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

function readDocument(text: string, report: ReportProblem) {
  const root = readYaml(text, report);
  if (!root) return undefined;
  const fields = new YamlFields(report);
  return { configuration: new ClusterReader(fields).readConfiguration(root), sourceMap: fields.sourceMap };
}

class ClusterReader {
  private readonly options: OptionsReader;
  private readonly constraints: YamlConstraintReader;
  private readonly resources: YamlResourceReader;

  constructor(private readonly fields: YamlFields) {
    this.options = new OptionsReader(fields);
    this.constraints = new YamlConstraintReader(fields, this.options);
    this.resources = new YamlResourceReader(fields, this.options);
  }

  readConfiguration(root: YamlItem): Configuration {
    const record = this.fields.record(root, "the cluster configuration", [], SECTIONS);
    const properties = this.options.readOptions(record.properties, "properties", ["properties"]);
    const rscDefaults = this.options.readOptions(record.rsc_defaults, "rsc_defaults", ["rsc_defaults"]);
    const opDefaults = this.options.readOptions(record.op_defaults, "op_defaults", ["op_defaults"]);
    const templates = this.readSection(record.templates, "templates", (entry, path) =>
      this.resources.readTemplate(entry, path),
    );
    const tags = this.readSection(record.tags, "tags", (entry, path) => this.readTag(entry, path));
    const aclRoles = this.readSection(record.acl_roles, "acl_roles", ({ key: id, value }, path) => {
      return { id, permissions: this.fields.texts(value, `the permissions of ${id}`, path) };
    });
    const aclTargets = this.readSection(record.acl_targets, "acl_targets", ({ key: id, value }, path) => {
      return { id, roles: this.fields.texts(value, `the roles of ${id}`, path) };
    });
    const alerts = this.readSection(record.alerts, "alerts", (entry, path) => readAlert(this.fields, entry, path));
    return {
      properties,
      rscDefaults,
      opDefaults,
      nodes: Object.fromEntries(
        this.readSection(record.nodes, "nodes", ({ key, value }, path) => [key, this.readNode(key, value, path)]),
      ),
      resources: this.readSection(record.resources, "resources", (entry, path) =>
        this.resources.readResource(entry, path),
      ),
      constraints: this.readSection(
        record.constraints,
        "constraints",
        (entry, path) => this.constraints.readConstraint(entry, path) ?? [],
      ).flat(),
      fencingTopology: this.readSection(record.fencing_topology, "fencing_topology", (entry, path) =>
        this.readFencingLevels(entry, path),
      ).flat(),
      ...defined({
        templates: templates.length > 0 ? templates : undefined,
        tags: tags.length > 0 ? tags : undefined,
        aclRoles: aclRoles.length > 0 ? aclRoles : undefined,
        aclTargets: aclTargets.length > 0 ? aclTargets : undefined,
        alerts: alerts.length > 0 ? alerts : undefined,
      }),
    };
  }

  private readSection<T>(
    item: YamlItem | undefined,
    section: string,
    readEntry: (entry: YamlEntry, path: Path) => T,
  ): T[] {
    return this.fields.entries(item, section, [section]).map((entry) => readEntry(entry, [section, entry.key]));
  }

  // ---- nodes and tags ----

  private readNode(name: string, item: YamlItem, path: Path): NodeConfig {
    const record = this.fields.record(item, `node ${name}`, path, ["attributes", "utilization", "type"]);
    const attributes = this.options.readOptions(record.attributes, "attributes", [...path, "attributes"]);
    return {
      attributes,
      ...defined({
        utilization: this.options.readUtilization(record.utilization, path),
        type: this.fields.choice(record.type, "type", ["member", "remote"]),
      }),
    };
  }

  private readTag({ key, value }: YamlEntry, path: Path): Tag {
    return { id: key, members: this.fields.texts(value, `the members of tag ${key}`, path) };
  }

  // ---- fencing topology ----

  /** `NODE`, `pattern:REGEX` or `attr:NAME=VALUE`, with a list of levels: devices, or `{ id, index, devices }`. */
  private readFencingLevels({ key, value }: YamlEntry, path: Path): FencingLevel[] {
    const { fields } = this;
    const levels = fields.list(value, `the levels of ${key}`, path);
    return levels.map(([level, levelPath], index) => {
      const isMapping = level.kind === "mapping";
      const record = isMapping ? fields.record(level, "a level", levelPath, ["id", "index", "devices"]) : {};
      const label = "the devices of a fencing level";
      const devices = fields.texts(isMapping ? record.devices : level, label, levelPath);
      const indexText = fields.text(record.index, "index");
      if (indexText !== undefined && !/^\d{1,3}$/.test(indexText))
        fields.report(level.at, `index is ${quoted(indexText)}, but must be a whole number`);
      return {
        ...parseFencingTarget(key),
        index: indexText === undefined ? index + 1 : Number(indexText) || 0,
        devices,
        ...defined({ id: fields.text(record.id, "id") }),
      };
    });
  }
}
