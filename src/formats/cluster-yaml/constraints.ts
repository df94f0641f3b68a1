/**
 * Parses constraints in cluster YAML.
 *
 *     l-web: { location: web, node: lb1, score: 100 }
 *     l-net:
 *       location: { pattern: ^web }
 *       rules: [{ score: -INFINITY, and: [{ attribute: pingd, operation: not_defined }] }]
 *     c-web: { colocation: web, with: cl-api, score: INFINITY }
 *     o-all: { order: { sets: [{ resources: [a, b], sequential: false }, { resources: [c] }] } }
 *     t-web: { ticket: site-a, resource: web, loss-policy: stop }
 */

import type { Constraint, LocationSubject, OrderAction, ResourceSet } from "../../core/cib/configuration.js";
import type { Path } from "../../core/cib/path.js";
import { nearestName } from "../../core/model/nearest-name.js";
import type { Score } from "../../core/model/score.js";
import { DISCOVERY_MODES, LOSS_POLICIES, ORDER_ACTIONS, ORDER_KINDS } from "../common/choices.js";
import { defined } from "../common/defined.js";
import { quoted } from "../common/problem.js";
import type { YamlFields } from "../common/yaml-fields.js";
import { readText, type YamlEntry, type YamlItem, type YamlMapping } from "../common/yaml-item.js";
import type { OptionsReader } from "./options.js";

const SET_KEYS = [
  ...(["id", "resources", "sequential", "require-all", "ordering", "action", "role", "score", "kind"] as const),
];

export class YamlConstraintReader {
  constructor(
    private readonly fields: YamlFields,
    private readonly optionsReader: OptionsReader,
  ) {}

  readConstraint({ key: id, at, value: item }: YamlEntry, path: Path): Constraint | undefined {
    if (item.kind === "mapping") {
      const keys = item.entries.map(({ key }) => key);
      if (keys.includes("location")) return this.readLocation(id, item, path);
      if (keys.includes("colocation")) return this.readColocation(id, item, path);
      if (keys.includes("order")) return this.readOrder(id, item, path);
      if (keys.includes("ticket")) return this.readTicket(id, item, path);
    }
    this.fields.report(at, `constraint ${id} must be a mapping with location, colocation, order or ticket`);
    return undefined;
  }

  private readLocation(id: string, item: YamlMapping, path: Path): Constraint | undefined {
    const { fields } = this;
    const keys = ["location", "node", "score", "role", "until", "discovery", "rules", "lifetime"] as const;
    const record = fields.record(item, `location ${id}`, path, keys);
    const subject = record.location && this.readSubject(record.location, [...path, "location"]);
    const options = defined({
      role: fields.role(record.role, "role"),
      discovery: fields.choice(record.discovery, "discovery", DISCOVERY_MODES),
    });
    const isPlainLocation = subject?.kind === "resource" && !record.rules && !record.lifetime;
    if (isPlainLocation || record.until) {
      const node = fields.required(item, record.node, "node");
      const score = this.readRequiredScore(item, record.score);
      const until = fields.text(record.until, "until");
      if (subject?.kind !== "resource" || node === undefined || score === undefined) return undefined;
      return { kind: "location", id, resource: subject.id, node, score, ...options, ...defined({ until }) };
    }
    const rules = fields.list(record.rules, "rules", [...path, "rules"]);
    const optionalFields = defined({
      node: fields.text(record.node, "node"),
      score: fields.score(record.score),
      lifetime: record.lifetime && this.optionsReader.readRule(record.lifetime, [...path, "lifetime"]),
    });
    if (!subject) return undefined;
    return {
      kind: "location-rule",
      id,
      of: subject,
      rules: rules.map(([rule, itemPath]) => this.optionsReader.readRule(rule, itemPath)),
      ...optionalFields,
      ...options,
    };
  }

  /** A resource id, `{ pattern: REGEX }` or `{ sets: [...] }`. */
  private readSubject(item: YamlItem, path: Path): LocationSubject | undefined {
    if (item.kind !== "mapping") {
      const id = readText(item, "location", this.fields.report);
      return id === undefined ? undefined : { kind: "resource", id };
    }
    const record = this.fields.record(item, "location", path, ["pattern", "sets"]);
    if (record.sets) return { kind: "sets", sets: this.readSets(record.sets, path) };
    const pattern = this.fields.required(item, record.pattern, "pattern");
    return pattern === undefined ? undefined : { kind: "pattern", pattern };
  }

  private readColocation(id: string, item: YamlMapping, path: Path): Constraint | undefined {
    const { fields } = this;
    const keys = [
      ...(["colocation", "with", "score", "role", "with-role", "node-attribute", "influence", "lifetime"] as const),
    ];
    const record = fields.record(item, `colocation ${id}`, path, keys);
    const sets = record.colocation && this.readSetsMapping(record.colocation, "colocation", path);
    const score = this.readRequiredScore(item, record.score);
    const commonFields = defined({
      nodeAttribute: fields.text(record["node-attribute"], "node-attribute"),
      influence: fields.flag(record.influence, "influence"),
    });
    if (sets) return score === undefined ? undefined : { kind: "colocation-set", id, score, sets, ...commonFields };
    const resource = fields.required(item, record.colocation, "colocation");
    const primary = fields.required(item, record.with, "with");
    const options = defined({
      role: fields.role(record.role, "role"),
      withRole: fields.role(record["with-role"], "with-role"),
      lifetime: record.lifetime && this.optionsReader.readRule(record.lifetime, [...path, "lifetime"]),
    });
    if (resource === undefined || primary === undefined || score === undefined) return undefined;
    return { kind: "colocation", id, score, resource, with: primary, ...options, ...commonFields };
  }

  private readOrder(id: string, item: YamlMapping, path: Path): Constraint | undefined {
    const { fields } = this;
    const record = fields.record(item, `order ${id}`, path, ["order", "kind", "symmetrical", "require-all"]);
    const orderKind = fields.choice(record.kind, "kind", ORDER_KINDS) ?? "Mandatory";
    const symmetrical = fields.flag(record.symmetrical, "symmetrical") ?? orderKind !== "Serialize";
    const sets = record.order && this.readSetsMapping(record.order, "order", path);
    if (sets) return { kind: "order-set", id, orderKind, symmetrical, sets };
    const firstAndThen = this.readFirstAndThen(record.order, path);
    const requireAll = fields.flag(record["require-all"], "require-all");
    return firstAndThen && { kind: "order", id, orderKind, ...firstAndThen, symmetrical, ...defined({ requireAll }) };
  }

  private readFirstAndThen(item: YamlItem | undefined, path: Path) {
    const list = this.fields.list(item, "order", [...path, "order"]);
    const [first, then, ...extraItems] = list;
    if (!first || !then || extraItems.length > 0) {
      const message = "order must name two resources; for more, use a set: { sets: [{ resources: [a, b, c] }] }";
      if (item?.kind === "list") this.fields.report(item.at, message);
      return undefined;
    }
    const firstStep = this.readResourceAction(first[0]);
    // The second action defaults to the first (Pacemaker Explained, "Ordering Properties").
    const thenStep = this.readResourceAction(then[0], firstStep?.action);
    if (!firstStep || !thenStep) return undefined;
    return {
      first: firstStep.resource,
      firstAction: firstStep.action,
      then: thenStep.resource,
      thenAction: thenStep.action,
    };
  }

  /** `RSC` or `RSC:ACTION`. */
  private readResourceAction(item: YamlItem, defaultAction: OrderAction = "start") {
    const text = readText(item, "a resource in order", this.fields.report);
    if (text === undefined) return undefined;
    const [resource = "", actionName, ...rest] = text.split(":");
    const action = actionName === undefined ? defaultAction : ORDER_ACTIONS.find((name) => name === actionName);
    if (action && rest.length === 0) return { resource, action };
    const message = `${quoted(text)} must be RESOURCE or RESOURCE:ACTION, where ACTION is one of ${ORDER_ACTIONS.join(", ")}`;
    this.fields.report(item.at, message, nearestName(actionName ?? "", ORDER_ACTIONS));
    return undefined;
  }

  private readTicket(id: string, item: YamlMapping, path: Path): Constraint | undefined {
    const { fields } = this;
    const record = fields.record(item, `ticket ${id}`, path, ["ticket", "resource", "role", "sets", "loss-policy"]);
    const ticket = fields.text(record.ticket, "ticket");
    const options = defined({
      resource: fields.text(record.resource, "resource"),
      role: fields.role(record.role, "role"),
      sets: record.sets && this.readSets(record.sets, path),
      lossPolicy: fields.choice(record["loss-policy"], "loss-policy", LOSS_POLICIES),
    });
    return ticket === undefined ? undefined : { kind: "ticket", id, ticket, ...options };
  }

  private readRequiredScore(parent: YamlItem, item: YamlItem | undefined): Score | undefined {
    if (!item) this.fields.report(parent.at, '"score" is missing');
    return this.fields.score(item);
  }

  /** Returns undefined if the item is not a mapping, in which case it names resources directly. */
  private readSetsMapping(item: YamlItem, label: string, path: Path): readonly ResourceSet[] | undefined {
    if (item.kind !== "mapping") return undefined;
    const record = this.fields.record(item, label, [...path, label], ["sets"]);
    return this.readSets(record.sets, [...path, label]);
  }

  private readSets(item: YamlItem | undefined, parentPath: Path): readonly ResourceSet[] {
    return this.fields.list(item, "sets", [...parentPath, "sets"]).map(([setItem, path]): ResourceSet => {
      const { fields } = this;
      const record = fields.record(setItem, "a set", path, SET_KEYS);
      return {
        id: fields.text(record.id, "id") ?? "",
        members: fields.texts(record.resources, "resources", path),
        ...defined({
          sequential: fields.flag(record.sequential, "sequential"),
          requireAll: fields.flag(record["require-all"], "require-all"),
          ordering: fields.choice(record.ordering, "ordering", ["group", "listed"]),
          action: fields.choice(record.action, "action", ORDER_ACTIONS),
          role: fields.role(record.role, "role"),
          score: fields.score(record.score),
          kind: fields.choice(record.kind, "kind", ORDER_KINDS),
        }),
      };
    });
  }
}
