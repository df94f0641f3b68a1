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
import { agentComplaint, UNREADABLE_AGENT } from "../common/invalid-agent.js";
import { quoted } from "../common/problem.js";
import type { YamlFields } from "../common/yaml-fields.js";
import { readText, type YamlEntry, type YamlItem } from "../common/yaml-item.js";
import type { OptionsReader } from "./options.js";

const WRAPPING_KEYS = ["params", "meta", "description"] as const;
type Wrapping = { readonly [K in (typeof WRAPPING_KEYS)[number]]?: YamlItem };

export class YamlResources {
  /** The agent of each template. Templates are parsed before the primitives that use them. */
  private readonly agents = new Map<string, AgentName>();

  constructor(
    private readonly fields: YamlFields,
    private readonly options: OptionsReader,
  ) {}

  resource(entry: YamlEntry, path: Path): Resource {
    const keys = entry.value.kind === "mapping" ? entry.value.entries.map(({ key }) => key) : [];
    if (keys.includes("clone")) return this.clone(entry, path);
    if (keys.includes("group")) return this.group(entry, path);
    if (!keys.includes("bundle")) return this.primitive(entry, path);
    this.fields.report(entry.at, bundleRefusal(entry.key));
    // A placeholder, so that references to the bundle cause no further errors.
    return { kind: "group", id: entry.key, members: [], meta: {} };
  }

  private primitive(entry: YamlEntry, path: Path): Primitive {
    return { kind: "primitive", ...this.body(entry, path, "resource") };
  }

  template(entry: YamlEntry, path: Path): Template {
    const { template: _, ...body } = this.body(entry, path, "template");
    this.agents.set(entry.key, body.agent);
    return { kind: "template", ...body };
  }

  private body(entry: YamlEntry, path: Path, kind: string): Omit<Primitive, "kind"> {
    const keys = ["agent", "template", "params", "meta", "utilization", "op", "description"] as const;
    const found = this.fields.record(entry.value, `${kind} ${entry.key}`, path, keys);
    const params = this.options.valuesOrSets(found.params, "params", [...path, "params"]);
    const meta = this.options.valuesOrSets(found.meta, "meta", [...path, "meta"]);
    const template = this.fields.text(found.template, "template");
    return {
      id: entry.key,
      agent: (template === undefined ? undefined : this.agents.get(template)) ?? this.agent(entry, found),
      params: params.plain,
      meta: meta.plain,
      operations: this.operations(found.op, [...path, "op"]),
      ...defined({
        template,
        description: this.fields.text(found.description, "description"),
        paramSets: params.sets,
        metaSets: meta.sets,
        ...this.options.utilization(found.utilization, path),
      }),
    };
  }

  /** An unknown template is reported later, by validation. */
  private agent(entry: YamlEntry, { agent: item, template }: { agent?: YamlItem; template?: YamlItem }): AgentName {
    if (!item) {
      const message = `resource ${entry.key} needs an agent, a template, a group or a clone`;
      if (!template) this.fields.report(entry.at, message);
      return template ? { class: "ocf", provider: "heartbeat", type: "unknown" } : UNREADABLE_AGENT;
    }
    const text = readText(item, "agent", this.fields.report);
    const agent = text === undefined ? undefined : parseAgent(text);
    if (text !== undefined && !agent) this.fields.report(item.at, agentComplaint(text));
    return agent ?? UNREADABLE_AGENT;
  }

  private group(entry: YamlEntry, path: Path): Group {
    const found = this.fields.record(entry.value, `group ${entry.key}`, path, ["group", ...WRAPPING_KEYS]);
    const members = this.fields.named(found.group, `the members of group ${entry.key}`, path);
    return {
      kind: "group",
      id: entry.key,
      members: members.map((member) => this.primitive(member, [...path, member.key])),
      ...this.wrapping(found, path),
    };
  }

  /** The options of a group or clone. `params` is set only if the text has it. */
  private wrapping(found: Wrapping, path: Path) {
    const params = this.options.valuesOrSets(found.params, "params", [...path, "params"]);
    const meta = this.options.valuesOrSets(found.meta, "meta", [...path, "meta"]);
    return {
      meta: meta.plain,
      ...defined({
        params: found.params && !params.sets ? params.plain : undefined,
        paramSets: params.sets,
        metaSets: meta.sets,
        description: this.fields.text(found.description, "description"),
      }),
    };
  }

  private clone(entry: YamlEntry, path: Path): Resource {
    const found = this.fields.record(entry.value, `clone ${entry.key}`, path, ["clone", ...WRAPPING_KEYS]);
    const children = this.fields.named(found.clone, `clone ${entry.key}`, path);
    const [first] = children;
    if (!first || children.length > 1) {
      this.fields.report(found.clone?.at ?? entry.at, `clone ${entry.key} must hold exactly one resource`);
      if (!first) return { kind: "group", id: entry.key, members: [], meta: {} };
    }
    const child = this.cloned(first, [...path, first.key]);
    return { kind: "clone", id: entry.key, child, ...this.wrapping(found, path) };
  }

  private cloned(entry: YamlEntry, path: Path): Clone["child"] {
    const isGroup = entry.value.kind === "mapping" && entry.value.entries.some(({ key }) => key === "group");
    return isGroup ? this.group(entry, path) : this.primitive(entry, path);
  }

  // ---- operations ----

  /**
   * Accepts a mapping from operation name to one operation or to a list (several monitors). Also accepts a flat list of
   * operations with `name` keys, which preserves their order.
   */
  private operations(item: YamlItem | undefined, path: Path): OperationConfig[] {
    if (item?.kind === "list") return this.listedOperations(item.items, path);
    return this.fields.named(item, "op", path).flatMap(({ key, value }) => {
      if (value.kind !== "list") return [this.operation(key, value, [...path, key])];
      return this.fields
        .list(value, `operation ${key}`, [...path, key])
        .map(([each, place]) => this.operation(key, each, place));
    });
  }

  private listedOperations(items: readonly YamlItem[], path: Path): OperationConfig[] {
    const nameOf = (item: YamlItem) => {
      const found = item.kind === "mapping" ? item.entries.find(({ key }) => key === "name")?.value : undefined;
      return found?.kind === "scalar" ? found.text : "";
    };
    return items.flatMap((item, index) => {
      const name = nameOf(item);
      if (!name || item.kind !== "mapping") {
        this.fields.report(item.at, "an operation in a list must be a mapping with its name");
        return [];
      }
      const number = items.slice(0, index).filter((other) => nameOf(other) === name).length;
      const several = items.filter((other) => nameOf(other) === name).length > 1;
      const place = [...path, name, ...(several ? [String(number)] : [])];
      this.fields.places.note(place, item.at);
      const others = item.entries.filter(({ key }) => key !== "name");
      return [this.operation(name, { ...item, entries: others }, place)];
    });
  }

  private operation(name: string, item: YamlItem, path: Path): OperationConfig {
    const { fields } = this;
    const entries = fields.named(item, `operation ${name}`, path);
    const setsOf = (key: string) => {
      const sets = entries.find((entry) => entry.key === key && entry.value.kind === "list");
      return sets && this.options.sets(sets.value, key, [...path, key]);
    };
    const [paramSets, metaSets] = [setsOf("params"), setsOf("meta")];
    const plain = entries.filter(({ value }) => value.kind !== "list");
    const written = fields.values({ kind: "mapping", entries: plain, at: item.at }, `operation ${name}`, path);
    const { id, interval, ...options } = written;
    const ms = parseDuration(interval ?? "0");
    if (ms === undefined) {
      const message = `interval is ${quoted(interval ?? "")}, which is no duration such as 10s or 500ms`;
      fields.report(fields.places.find([...path, "interval"]), message);
    }
    return { name, interval: ms ?? 0, options, ...defined({ id, paramSets, metaSets }) };
  }
}
