/**
 * Parses primitives, templates, groups and clones in cluster YAML.
 *
 *     db: { template: t-db, params: { port: 5432 }, utilization: { memory: 4096 } }
 *     cl-api: { clone: { api: { agent: ocf:heartbeat:nginx } }, meta: { interleave: true } }
 */

import {
  type AgentName,
  type Clone,
  type Group,
  type OperationConfig,
  type Primitive,
  parseAgent,
  type Resource,
  type Template,
} from "../../core/cib/configuration.js";
import { unlessEmpty } from "../../core/cib/options/attribute-sets.js";
import type { Path } from "../../core/cib/path.js";
import { bundleRefusal } from "../../core/cib/validation/unsupported.js";
import { parseDuration } from "../../core/model/duration.js";
import { defined } from "../common/defined.js";
import { INVALID_AGENT, invalidAgentMessage } from "../common/invalid-agent.js";
import { quoted } from "../common/problem.js";
import type { YamlFields } from "../common/yaml-fields.js";
import { readText, type YamlEntry, type YamlItem } from "../common/yaml-item.js";
import type { OptionsReader } from "./options.js";

const GROUP_OR_CLONE_KEYS = ["params", "meta", "description"] as const;
type GroupOrCloneFields = { readonly [K in (typeof GROUP_OR_CLONE_KEYS)[number]]?: YamlItem };

export class YamlResourceReader {
  /** The agent of each template. Templates are parsed before the primitives that use them. */
  private readonly agents = new Map<string, AgentName>();

  constructor(
    private readonly fields: YamlFields,
    private readonly optionsReader: OptionsReader,
  ) {}

  readResource(entry: YamlEntry, path: Path): Resource {
    const keys = entry.value.kind === "mapping" ? entry.value.entries.map(({ key }) => key) : [];
    if (keys.includes("clone")) return this.readClone(entry, path);
    if (keys.includes("group")) return this.readGroup(entry, path);
    if (!keys.includes("bundle")) return this.readPrimitive(entry, path);
    this.fields.report(entry.at, bundleRefusal(entry.key));
    // A placeholder, so that references to the bundle cause no further errors.
    return { kind: "group", id: entry.key, members: [], meta: [] };
  }

  private readPrimitive(entry: YamlEntry, path: Path): Primitive {
    return { kind: "primitive", ...this.readPrimitiveFields(entry, path, "resource") };
  }

  readTemplate(entry: YamlEntry, path: Path): Template {
    const { template: _, ...body } = this.readPrimitiveFields(entry, path, "template");
    this.agents.set(entry.key, body.agent);
    return { kind: "template", ...body };
  }

  private readPrimitiveFields(entry: YamlEntry, path: Path, kind: string): Omit<Primitive, "kind"> {
    const keys = ["agent", "template", "params", "meta", "utilization", "op", "description"] as const;
    const record = this.fields.record(entry.value, `${kind} ${entry.key}`, path, keys);
    const params = this.optionsReader.readOptions(record.params, "params", [...path, "params"]);
    const meta = this.optionsReader.readOptions(record.meta, "meta", [...path, "meta"]);
    const template = this.fields.text(record.template, "template");
    return {
      id: entry.key,
      agent: (template === undefined ? undefined : this.agents.get(template)) ?? this.readAgent(entry, record),
      params,
      meta,
      operations: this.readOperations(record.op, [...path, "op"]),
      ...defined({
        template,
        description: this.fields.text(record.description, "description"),
        utilization: this.optionsReader.readUtilization(record.utilization, path),
      }),
    };
  }

  /** An unknown template is reported later, by validation. */
  private readAgent(entry: YamlEntry, { agent: item, template }: { agent?: YamlItem; template?: YamlItem }): AgentName {
    if (!item) {
      const message = `resource ${entry.key} needs an agent, a template, a group or a clone`;
      if (!template) this.fields.report(entry.at, message);
      return template ? { class: "ocf", provider: "heartbeat", type: "unknown" } : INVALID_AGENT;
    }
    const text = readText(item, "agent", this.fields.report);
    const agent = text === undefined ? undefined : parseAgent(text);
    if (text !== undefined && !agent) this.fields.report(item.at, invalidAgentMessage(text));
    return agent ?? INVALID_AGENT;
  }

  private readGroup(entry: YamlEntry, path: Path): Group {
    const record = this.fields.record(entry.value, `group ${entry.key}`, path, ["group", ...GROUP_OR_CLONE_KEYS]);
    const members = this.fields.entries(record.group, `the members of group ${entry.key}`, path);
    return {
      kind: "group",
      id: entry.key,
      members: members.map((member) => this.readPrimitive(member, [...path, member.key])),
      ...this.readGroupOrCloneOptions(record, path),
    };
  }

  /** The options of a group or clone. `params` is set only if there are any. */
  private readGroupOrCloneOptions(record: GroupOrCloneFields, path: Path) {
    const params = this.optionsReader.readOptions(record.params, "params", [...path, "params"]);
    const meta = this.optionsReader.readOptions(record.meta, "meta", [...path, "meta"]);
    return {
      meta,
      ...defined({
        params: unlessEmpty(params),
        description: this.fields.text(record.description, "description"),
      }),
    };
  }

  private readClone(entry: YamlEntry, path: Path): Resource {
    const record = this.fields.record(entry.value, `clone ${entry.key}`, path, ["clone", ...GROUP_OR_CLONE_KEYS]);
    const children = this.fields.entries(record.clone, `clone ${entry.key}`, path);
    const [first] = children;
    if (!first || children.length > 1) {
      this.fields.report(record.clone?.at ?? entry.at, `clone ${entry.key} must contain exactly one resource`);
      if (!first) return { kind: "group", id: entry.key, members: [], meta: [] };
    }
    const child = this.readCloneChild(first, [...path, first.key]);
    return { kind: "clone", id: entry.key, child, ...this.readGroupOrCloneOptions(record, path) };
  }

  private readCloneChild(entry: YamlEntry, path: Path): Clone["child"] {
    const isGroup = entry.value.kind === "mapping" && entry.value.entries.some(({ key }) => key === "group");
    return isGroup ? this.readGroup(entry, path) : this.readPrimitive(entry, path);
  }

  // ---- operations ----

  /**
   * Accepts a mapping from operation name to one operation or to a list (several monitors). Also accepts a flat list of
   * operations with `name` keys, which preserves their order.
   */
  private readOperations(item: YamlItem | undefined, path: Path): OperationConfig[] {
    if (item?.kind === "list") return this.readOperationList(item.items, path);
    return this.fields.entries(item, "op", path).flatMap(({ key, value }) => {
      if (value.kind !== "list") return [this.readOperation(key, value, [...path, key])];
      return this.fields
        .list(value, `operation ${key}`, [...path, key])
        .map(([operationItem, operationPath]) => this.readOperation(key, operationItem, operationPath));
    });
  }

  private readOperationList(items: readonly YamlItem[], path: Path): OperationConfig[] {
    const operationName = (item: YamlItem) => {
      const nameItem = item.kind === "mapping" ? item.entries.find(({ key }) => key === "name")?.value : undefined;
      return nameItem?.kind === "scalar" ? nameItem.text : "";
    };
    return items.flatMap((item, index) => {
      const name = operationName(item);
      if (!name || item.kind !== "mapping") {
        this.fields.report(item.at, "an operation in a list must be a mapping with a `name` key");
        return [];
      }
      const occurrence = items.slice(0, index).filter((other) => operationName(other) === name).length;
      const isNameRepeated = items.filter((other) => operationName(other) === name).length > 1;
      const operationPath = [...path, name, ...(isNameRepeated ? [String(occurrence)] : [])];
      this.fields.sourceMap.record(operationPath, item.at);
      const optionEntries = item.entries.filter(({ key }) => key !== "name");
      return [this.readOperation(name, { ...item, entries: optionEntries }, operationPath)];
    });
  }

  private readOperation(name: string, item: YamlItem, path: Path): OperationConfig {
    const { fields } = this;
    const entries = fields.entries(item, `operation ${name}`, path);
    const readSetsUnder = (key: string) => {
      const sets = entries.find((entry) => entry.key === key && entry.value.kind === "list");
      return sets && this.optionsReader.readSets(sets.value, key, [...path, key]);
    };
    const [paramSets, metaSets] = [readSetsUnder("params"), readSetsUnder("meta")];
    const scalarEntries = entries.filter(({ value }) => value.kind !== "list");
    const values = fields.values({ kind: "mapping", entries: scalarEntries, at: item.at }, `operation ${name}`, path);
    const { id, interval, ...options } = values;
    const intervalMs = parseDuration(interval ?? "0");
    if (intervalMs === undefined) {
      const message = `interval is ${quoted(interval ?? "")}, but must be a duration such as 10s or 500ms`;
      fields.report(fields.sourceMap.find([...path, "interval"]), message);
    }
    return { name, interval: intervalMs ?? 0, options, ...defined({ id, paramSets, metaSets }) };
  }
}
