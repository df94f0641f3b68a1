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
import type { Path } from "../../core/cib/path.js";
import { bundleRefusal } from "../../core/cib/validation/unsupported.js";
import { parseDuration } from "../../core/model/duration.js";
import { defined } from "../common/defined.js";
import { INVALID_AGENT, invalidAgentMessage } from "../common/invalid-agent.js";
import { quoted } from "../common/problem.js";
import type { YamlFields } from "../common/yaml-fields.js";
import { readText, type YamlEntry, type YamlItem } from "../common/yaml-item.js";
import type { OptionsReader } from "./options.js";

const COLLECTIVE_KEYS = ["params", "meta", "description"] as const;
type CollectiveFields = { readonly [K in (typeof COLLECTIVE_KEYS)[number]]?: YamlItem };

export class YamlResources {
  /** The agent of each template. Templates are parsed before the primitives that use them. */
  private readonly agents = new Map<string, AgentName>();

  constructor(
    private readonly fields: YamlFields,
    private readonly options: OptionsReader,
  ) {}

  readResource(entry: YamlEntry, path: Path): Resource {
    const keys = entry.value.kind === "mapping" ? entry.value.entries.map(({ key }) => key) : [];
    if (keys.includes("clone")) return this.readClone(entry, path);
    if (keys.includes("group")) return this.readGroup(entry, path);
    if (!keys.includes("bundle")) return this.readPrimitive(entry, path);
    this.fields.report(entry.at, bundleRefusal(entry.key));
    // A placeholder, so that references to the bundle cause no further errors.
    return { kind: "group", id: entry.key, members: [], meta: {} };
  }

  private readPrimitive(entry: YamlEntry, path: Path): Primitive {
    return { kind: "primitive", ...this.readBody(entry, path, "resource") };
  }

  template(entry: YamlEntry, path: Path): Template {
    const { template: _, ...body } = this.readBody(entry, path, "template");
    this.agents.set(entry.key, body.agent);
    return { kind: "template", ...body };
  }

  private readBody(entry: YamlEntry, path: Path, kind: string): Omit<Primitive, "kind"> {
    const keys = ["agent", "template", "params", "meta", "utilization", "op", "description"] as const;
    const record = this.fields.record(entry.value, `${kind} ${entry.key}`, path, keys);
    const params = this.options.readValuesOrSets(record.params, "params", [...path, "params"]);
    const meta = this.options.readValuesOrSets(record.meta, "meta", [...path, "meta"]);
    const template = this.fields.text(record.template, "template");
    return {
      id: entry.key,
      agent: (template === undefined ? undefined : this.agents.get(template)) ?? this.readAgent(entry, record),
      params: params.plain,
      meta: meta.plain,
      operations: this.readOperations(record.op, [...path, "op"]),
      ...defined({
        template,
        description: this.fields.text(record.description, "description"),
        paramSets: params.sets,
        metaSets: meta.sets,
        ...this.options.readUtilization(record.utilization, path),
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
    const record = this.fields.record(entry.value, `group ${entry.key}`, path, ["group", ...COLLECTIVE_KEYS]);
    const members = this.fields.entries(record.group, `the members of group ${entry.key}`, path);
    return {
      kind: "group",
      id: entry.key,
      members: members.map((member) => this.readPrimitive(member, [...path, member.key])),
      ...this.readCollectiveOptions(record, path),
    };
  }

  /** The options of a group or clone. `params` is set only if the text has it. */
  private readCollectiveOptions(record: CollectiveFields, path: Path) {
    const params = this.options.readValuesOrSets(record.params, "params", [...path, "params"]);
    const meta = this.options.readValuesOrSets(record.meta, "meta", [...path, "meta"]);
    return {
      meta: meta.plain,
      ...defined({
        params: record.params && !params.sets ? params.plain : undefined,
        paramSets: params.sets,
        metaSets: meta.sets,
        description: this.fields.text(record.description, "description"),
      }),
    };
  }

  private readClone(entry: YamlEntry, path: Path): Resource {
    const record = this.fields.record(entry.value, `clone ${entry.key}`, path, ["clone", ...COLLECTIVE_KEYS]);
    const children = this.fields.entries(record.clone, `clone ${entry.key}`, path);
    const [first] = children;
    if (!first || children.length > 1) {
      this.fields.report(record.clone?.at ?? entry.at, `clone ${entry.key} must contain exactly one resource`);
      if (!first) return { kind: "group", id: entry.key, members: [], meta: {} };
    }
    const child = this.readCloneChild(first, [...path, first.key]);
    return { kind: "clone", id: entry.key, child, ...this.readCollectiveOptions(record, path) };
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
        .map(([each, operationPath]) => this.readOperation(key, each, operationPath));
    });
  }

  private readOperationList(items: readonly YamlItem[], path: Path): OperationConfig[] {
    const operationName = (item: YamlItem) => {
      const record = item.kind === "mapping" ? item.entries.find(({ key }) => key === "name")?.value : undefined;
      return record?.kind === "scalar" ? record.text : "";
    };
    return items.flatMap((item, index) => {
      const name = operationName(item);
      if (!name || item.kind !== "mapping") {
        this.fields.report(item.at, "an operation in a list must be a mapping with a `name` key");
        return [];
      }
      const number = items.slice(0, index).filter((other) => operationName(other) === name).length;
      const several = items.filter((other) => operationName(other) === name).length > 1;
      const operationPath = [...path, name, ...(several ? [String(number)] : [])];
      this.fields.sourceMap.record(operationPath, item.at);
      const others = item.entries.filter(({ key }) => key !== "name");
      return [this.readOperation(name, { ...item, entries: others }, operationPath)];
    });
  }

  private readOperation(name: string, item: YamlItem, path: Path): OperationConfig {
    const { fields } = this;
    const entries = fields.entries(item, `operation ${name}`, path);
    const setsOf = (key: string) => {
      const sets = entries.find((entry) => entry.key === key && entry.value.kind === "list");
      return sets && this.options.readSets(sets.value, key, [...path, key]);
    };
    const [paramSets, metaSets] = [setsOf("params"), setsOf("meta")];
    const plain = entries.filter(({ value }) => value.kind !== "list");
    const written = fields.values({ kind: "mapping", entries: plain, at: item.at }, `operation ${name}`, path);
    const { id, interval, ...options } = written;
    const ms = parseDuration(interval ?? "0");
    if (ms === undefined) {
      const message = `interval is ${quoted(interval ?? "")}, but must be a duration such as 10s or 500ms`;
      fields.report(fields.sourceMap.find([...path, "interval"]), message);
    }
    return { name, interval: ms ?? 0, options, ...defined({ id, paramSets, metaSets }) };
  }
}
