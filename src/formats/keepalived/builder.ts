/** Builds the imported configuration, assigning unique ids and recording the source line of each object. */

import {
  type Alert,
  type AttributeSet,
  type Configuration,
  type Constraint,
  EMPTY_CONFIGURATION,
  type Primitive,
  type Resource,
  type Values,
} from "../../core/cib/configuration.js";
import { INITIAL_FAILURE_TIMEOUT } from "../../core/cib/operations/failure-attributes.js";
import { optionsOf } from "../../core/cib/options/attribute-sets.js";
import { changeOptions } from "../../core/cib/options/changes.js";
import type { Path } from "../../core/cib/path.js";
import { NEW_CLUSTER_PROPERTIES } from "../../core/cluster/joining/initial-configuration.js";
import type { NodeName, ResourceId } from "../../core/model/names.js";
import { INFINITY } from "../../core/model/score.js";
import type { ImportNote } from "../common/import-notes.js";
import { ImportSources } from "../common/source-comments.js";
import { startOrder } from "../setups/parts.js";
import { allOf, nodeCondition, ruleConstraint } from "./rules.js";
import type { Statement } from "./statements.js";

/** A member of the group that holds an address. */
export interface GroupMember {
  readonly name: string;
  readonly primitive: Omit<Primitive, "id">;
  readonly from: Statement;
  /** The sources of individual settings, where they differ from `from`. */
  readonly sources?: readonly PathSource[];
}

export type PathSource = readonly [path: Path, from: Statement | undefined];

export class ImportBuilder {
  readonly sources = new ImportSources();
  readonly notes: ImportNote[] = [];
  private readonly ids = new Set<string>();
  private readonly resources: Resource[] = [];
  private readonly constraints: Constraint[] = [];
  private readonly alerts: Alert[] = [];

  /** `labels` maps each file to its name in source comments. */
  constructor(private readonly fileLabels: ReadonlyMap<string, string>) {}

  /** Turns a name into a valid, unused id, with a numeric suffix if necessary. */
  uniqueId(name: string): string {
    const sanitized = name.replace(/[^A-Za-z0-9_.-]/g, "_").slice(0, 60);
    const base = /^[A-Za-z_]/.test(sanitized) ? sanitized : `r-${sanitized}`;
    let id = base;
    for (let suffix = 2; this.ids.has(id); suffix++) id = `${base}-${suffix}`;
    this.ids.add(id);
    return id;
  }

  addResource(resource: Resource, statement: Statement): void {
    this.resources.push(resource);
    this.recordSource(["resources", resource.id], statement);
  }

  /** Keeps the resource off every node that is not listed. */
  restrictToNodes(id: ResourceId, nodes: readonly NodeName[], statement: Statement): void {
    const rule = allOf(
      -INFINITY,
      nodes.map((node) => nodeCondition("ne", node)),
    );
    this.addConstraint(ruleConstraint(this.uniqueId(`${id}-nodes`), id, rule), statement);
  }

  /** Returns plain parameters if all nodes agree. Otherwise each node gets a set with the values that differ. */
  paramsByNode(name: string, byNode: ReadonlyMap<NodeName, Values>): Pick<Primitive, "params"> {
    const all = [...byNode.values()];
    const isShared = ([key, value]: readonly [string, string]) => all.every((values) => values[key] === value);
    const shared = Object.fromEntries(Object.entries(all[0] ?? {}).filter(isShared));
    const nodeSets = [...byNode].flatMap(([node, values]): AttributeSet[] => {
      const own = Object.entries(values).filter((entry) => !isShared(entry));
      if (own.length === 0) return [];
      const rule = { kind: "rule", id: "", boolean: "and", conditions: [nodeCondition("eq", node)] } as const;
      return [{ id: this.uniqueId(`${name}-params-${node}`), score: 1, rule, values: Object.fromEntries(own) }];
    });
    if (nodeSets.length === 0) return { params: optionsOf(shared) };
    return { params: [...nodeSets, { id: this.uniqueId(`${name}-params`), score: 0, values: shared }] };
  }

  /**
   * Adds a group, or a plain primitive if there is only one member. Returns its id and the id of its first member.
   * `meta` goes to the first member, because a group's stickiness would count once per member.
   */
  addGroup(
    name: string,
    members: readonly GroupMember[],
    meta: Values,
    statement: Statement,
  ): readonly [string, string] {
    const id = this.uniqueId(name);
    const [firstMember] = members;
    if (firstMember && members.length === 1) {
      this.addResource(
        { ...firstMember.primitive, id, meta: changeOptions(firstMember.primitive.meta, { set: meta, remove: [] }) },
        statement,
      );
      this.recordSources(["resources", id], [[["params"], firstMember.from], ...(firstMember.sources ?? [])]);
      return [id, id];
    }
    const membersWithIds = members.map((member, index) => ({
      ...member,
      primitive: {
        ...member.primitive,
        id: this.uniqueId(member.name),
        meta: changeOptions(member.primitive.meta, { set: index === 0 ? meta : {}, remove: [] }),
      },
    }));
    this.addResource(
      { kind: "group", id, members: membersWithIds.map(({ primitive }) => primitive), meta: [] },
      statement,
    );
    for (const { primitive, from: source, sources = [] } of membersWithIds)
      this.recordSources(["resources", id, primitive.id], [[[], source], ...sources]);
    return [id, membersWithIds[0]?.primitive.id ?? id];
  }

  /** Clones the primitive and returns the clone's id. */
  addClone(child: Primitive, meta: Values, statement: Statement, sources: readonly PathSource[] = []): ResourceId {
    const id = this.uniqueId(`${child.id}-clone`);
    this.addResource({ kind: "clone", id, child, meta: optionsOf(meta) }, statement);
    this.recordSources(["resources", id, child.id], sources);
    return id;
  }

  addConstraint(constraint: Constraint, statement: Statement): void {
    this.constraints.push(constraint);
    this.recordSource(["constraints", constraint.id], statement);
  }

  /** Orders `action` of `then` after the start of `first`, if both happen. Stops are not ordered. */
  addStartOrder(
    name: string,
    first: ResourceId,
    then: ResourceId,
    action: "start" | "promote",
    statement: Statement,
  ): void {
    this.addConstraint({ ...startOrder(this.uniqueId(name), first, then, "Optional"), thenAction: action }, statement);
  }

  addAlert(alert: Alert, statement: Statement): void {
    this.alerts.push(alert);
    this.recordSource(["alerts", alert.id], statement);
  }

  /** Records the statement that the setting at `path` comes from. */
  recordSource(path: Path, { at, keyword, values }: Statement): void {
    const label = this.fileLabels.get(at.file) ?? at.file.replace(/^.*\//, "");
    this.sources.record(path, { at: `${label}:${at.line}`, text: truncate([keyword, ...values].join(" ")) });
  }

  recordSources(parentPath: Path, sources: readonly PathSource[]): void {
    for (const [path, statement] of sources) if (statement) this.recordSource([...parentPath, ...path], statement);
  }

  addNote(kind: ImportNote["kind"], { at, keyword, values }: Statement, message: string): void {
    this.notes.push({ kind, at, subject: [keyword, ...values].join(" "), message });
  }

  /** Reports a difference in behaviour. Both arguments are clauses that follow the program's name. */
  addDifference(statement: Statement, keepalived: string, quorate: string): void {
    this.addNote("unsupported", statement, `keepalived ${keepalived}; Quorate ${quorate}`);
  }

  /**
   * Returns the imported configuration. With fewer than three nodes, no majority remains after a failure, so leases
   * need the availability mode.
   */
  build(nodeCount: number): Configuration {
    const { resources, constraints, alerts } = this;
    this.sources.record(["properties", "two-node-mode"], {
      at: "",
      text: "as with VRRP, two nodes without a witness may both hold the address in a network partition",
    });
    this.sources.record(["properties", "failure-retry-max-delay"], {
      at: "",
      text: "keep retrying a resource that has failed on every node",
    });
    this.sources.record(["rsc_defaults", "failure-timeout"], {
      at: "",
      text: "retry on a node this long after a failure",
    });
    return {
      ...EMPTY_CONFIGURATION,
      properties: optionsOf({ ...(nodeCount < 3 && { "two-node-mode": "availability" }), ...NEW_CLUSTER_PROPERTIES }),
      rscDefaults: optionsOf({ "failure-timeout": INITIAL_FAILURE_TIMEOUT }),
      resources,
      constraints,
      ...(alerts.length > 0 ? { alerts } : {}),
    };
  }
}

function truncate(text: string): string {
  const line = text.replace(/\s+/g, " ");
  return line.length > 60 ? `${line.slice(0, 57)}...` : line;
}
