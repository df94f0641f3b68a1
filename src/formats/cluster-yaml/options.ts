/**
 * Parses options in cluster YAML: either a mapping, or a list of attribute sets with scores and rules.
 *
 *     meta: { priority: 5 }
 *     meta:
 *       - values: { resource-stickiness: 100 }
 *       - id: by-day
 *         score: 10
 *         rule: { and: [{ date: date_spec, spec: { hours: 9-16 } }] }
 *         values: { resource-stickiness: INFINITY }
 */

import type { AttributeSet, Condition, Options, Rule } from "../../core/cib/configuration.js";
import { optionsOf, unlessEmpty } from "../../core/cib/options/attribute-sets.js";
import type { Path } from "../../core/cib/path.js";
import { ATTRIBUTE_OPERATIONS, DATE_OPERATIONS, VALUE_SOURCES, VALUE_TYPES } from "../common/choices.js";
import { defined } from "../common/defined.js";
import type { YamlFields } from "../common/yaml-fields.js";
import type { YamlItem, YamlMapping } from "../common/yaml-item.js";

export class OptionsReader {
  constructor(private readonly fields: YamlFields) {}

  readOptions(item: YamlItem | undefined, label: string, path: Path): Options {
    return item?.kind === "list" ? this.readSets(item, label, path) : optionsOf(this.fields.values(item, label, path));
  }

  readUtilization(item: YamlItem | undefined, path: Path): Options | undefined {
    return unlessEmpty(this.readOptions(item, "utilization", [...path, "utilization"]));
  }

  readSets(item: YamlItem | undefined, label: string, path: Path): readonly AttributeSet[] {
    return this.fields.list(item, label, path).map(([child, itemPath]) => this.readSet(child, label, itemPath));
  }

  private readSet(item: YamlItem, label: string, path: Path): AttributeSet {
    const record = this.fields.record(item, `a set of ${label}`, path, ["id", "score", "rule", "values"]);
    const values = this.fields.values(record.values, label, path);
    const rule = record.rule && this.readRule(record.rule, [...path, "rule"]);
    const id = this.fields.text(record.id, "id") ?? "";
    return { id, score: this.fields.score(record.score) ?? 0, ...defined({ rule }), values };
  }

  readRule(item: YamlItem, path: Path): Rule {
    const keys = ["id", "score", "score-attribute", "role", "and", "or"] as const;
    const record = this.fields.record(item, "a rule", path, keys);
    const { fields } = this;
    if (!record.and === !record.or)
      fields.report(item.at, "a rule must have either an `and` key or an `or` key, with a list of conditions");
    const conditions = fields.list(record.and ?? record.or, "the conditions of a rule", path);
    return {
      kind: "rule",
      id: fields.text(record.id, "id") ?? "",
      boolean: record.or ? "or" : "and",
      ...defined({
        score: fields.score(record.score),
        scoreAttribute: fields.text(record["score-attribute"], "score-attribute"),
        role: fields.role(record.role, "role"),
      }),
      conditions: conditions.flatMap(([child, itemPath]) => this.readCondition(child, itemPath) ?? []),
    };
  }

  private readCondition(item: YamlItem, path: Path): Condition | undefined {
    const keys = item.kind === "mapping" ? item.entries.map(({ key }) => key) : [];
    if (item.kind === "mapping") {
      if (keys.includes("attribute")) return this.readAttributeCondition(item, path);
      if (keys.includes("date")) return this.readDateCondition(item, path);
      if (keys.includes("resource")) return this.readResourceCondition(item, path);
      if (keys.includes("op")) return this.readOperationCondition(item, path);
      if (keys.includes("and") || keys.includes("or")) return this.readRule(item, path);
    }
    this.fields.report(
      item.at,
      "a condition must be a mapping with one of these keys: attribute, date, resource, op, and, or",
    );
    return undefined;
  }

  private readAttributeCondition(item: YamlMapping, path: Path): Condition {
    const keys = ["id", "attribute", "operation", "value", "type", "value-source"] as const;
    const { fields } = this;
    const record = fields.record(item, "a condition", path, keys);
    return {
      kind: "attribute",
      id: fields.text(record.id, "id") ?? "",
      attribute: fields.text(record.attribute, "attribute") ?? "",
      operation:
        fields.choice(record.operation, "operation", ATTRIBUTE_OPERATIONS) ??
        this.reportMissing(item, "operation", "eq"),
      ...defined({
        type: fields.choice(record.type, "type", VALUE_TYPES),
        value: fields.text(record.value, "value"),
        valueSource: fields.choice(record["value-source"], "value-source", VALUE_SOURCES),
      }),
    };
  }

  /** Reports `key` only if it is absent, because an invalid value has been reported already. */
  private reportMissing<T>(item: YamlMapping, key: string, fallback: T): T {
    if (!item.entries.some((entry) => entry.key === key)) this.fields.report(item.at, `"${key}" is missing`);
    return fallback;
  }

  private readDateCondition(item: YamlMapping, path: Path): Condition {
    const { fields } = this;
    const record = fields.record(item, "a condition", path, ["id", "date", "start", "end", "duration", "spec"]);
    return {
      kind: "date",
      id: fields.text(record.id, "id") ?? "",
      operation: fields.choice(record.date, "date", DATE_OPERATIONS) ?? "in_range",
      ...defined({
        start: fields.text(record.start, "start"),
        end: fields.text(record.end, "end"),
        duration: record.duration && fields.values(record.duration, "duration", [...path, "duration"]),
        spec: record.spec && fields.values(record.spec, "spec", [...path, "spec"]),
      }),
    };
  }

  private readResourceCondition(item: YamlMapping, path: Path): Condition {
    const { fields } = this;
    const record = fields.record(item, "a condition", path, ["id", "resource"]);
    const keys = ["class", "provider", "type"] as const;
    const agentFields: { [K in (typeof keys)[number]]?: YamlItem } = record.resource
      ? fields.record(record.resource, "resource", [...path, "resource"], keys)
      : {};
    return {
      kind: "resource",
      id: fields.text(record.id, "id") ?? "",
      ...defined({
        class: fields.text(agentFields.class, "class"),
        provider: fields.text(agentFields.provider, "provider"),
        type: fields.text(agentFields.type, "type"),
      }),
    };
  }

  private readOperationCondition(item: YamlMapping, path: Path): Condition {
    const { fields } = this;
    const record = fields.record(item, "a condition", path, ["id", "op", "interval"]);
    const name = fields.text(record.op, "op") ?? "";
    const interval = fields.interval(record.interval);
    return { kind: "operation", id: fields.text(record.id, "id") ?? "", name, ...defined({ interval }) };
  }
}
