/** Records the source position of each configuration path (core/cib/path.ts) in a CIB, for validation errors. */
import type { Path } from "../../core/cib/path.js";
import { operationPaths } from "../../core/cib/validation/resource-paths.js";
import type { SourceMap } from "../common/source-map.js";
import { childOf, childrenOf, type XmlElement } from "../xml/element.js";
import { readNodeName } from "./configuration.js";
import type { CibProblems } from "./problems.js";

export function recordPositions(section: XmlElement, sourceMap: SourceMap, problems: CibProblems): void {
  new PositionRecorder(sourceMap, problems).recordConfiguration(section);
}

/** Maps constraint attributes to path components, where the two names differ. */
const CONSTRAINT_ATTRIBUTE_PATHS: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>> = {
  rsc_location: { rsc: ["location"], "rsc-pattern": ["location"] },
  rsc_colocation: { rsc: ["colocation"], "with-rsc": ["with"], "rsc-role": ["role"], "with-rsc-role": ["with-role"] },
  rsc_order: {
    first: ["order", "0"],
    "first-action": ["order", "0"],
    then: ["order", "1"],
    "then-action": ["order", "1"],
  },
  rsc_ticket: { rsc: ["resource"], "rsc-role": ["role"] },
};

const SET_TAG_PATHS: Readonly<Record<string, string>> = {
  instance_attributes: "params",
  meta_attributes: "meta",
  utilization: "utilization",
};

class PositionRecorder {
  constructor(
    private readonly sourceMap: SourceMap,
    private readonly problems: CibProblems,
  ) {}

  recordConfiguration(section: XmlElement): void {
    for (const child of section.children) this.record([child.tag.replace("-", "_")], child);
    this.recordSets(["properties"], childOf(section, "crm_config"), "cluster_property_set");
    this.recordSets(["rsc_defaults"], childOf(section, "rsc_defaults"), "meta_attributes");
    this.recordSets(["op_defaults"], childOf(section, "op_defaults"), "meta_attributes");
    for (const node of childrenOf(childOf(section, "nodes"), "node")) this.recordNode(node);
    for (const resource of childOf(section, "resources")?.children ?? [])
      this.recordResource([resource.tag === "template" ? "templates" : "resources"], resource);
    for (const constraint of childOf(section, "constraints")?.children ?? []) this.recordConstraint(constraint);
    for (const level of childrenOf(childOf(section, "fencing-topology"), "fencing-level")) this.recordLevel(level);
    for (const tag of childrenOf(childOf(section, "tags"), "tag"))
      this.recordMembers(["tags", tag.attributes.id ?? ""], tag);
    for (const alert of childrenOf(childOf(section, "alerts"), "alert")) this.recordAlert(alert);
    const acls = childOf(section, "acls");
    for (const role of childrenOf(acls, "acl_role")) this.recordMembers(["acl_roles", role.attributes.id ?? ""], role);
    for (const target of childrenOf(acls, "acl_target")) {
      const { id = "", name = id } = target.attributes;
      this.recordMembers(["acl_targets", name], target);
    }
  }

  /** Records the position of the attribute if it exists, and otherwise of the element. */
  private record(path: Path, element: XmlElement, attribute?: string): void {
    this.sourceMap.record(path, this.problems.position(element, attribute));
  }

  /**
   * Records the source positions of attribute sets. Plain values are recorded directly under `path`, and multiple sets
   * under their index.
   */
  private recordSets(path: Path, parent: XmlElement | undefined, tag: string): void {
    const sets = childrenOf(parent, tag);
    for (const [index, set] of sets.entries()) {
      const isPlain = sets.length === 1 && !childOf(set, "rule");
      const setPath = isPlain ? path : [...path, String(index)];
      this.record(setPath, set);
      for (const child of set.children) {
        const { name } = child.attributes;
        if (child.tag === "rule") this.record([...setPath, "rule"], child);
        else if (name !== undefined) this.record([...setPath, name], child);
      }
    }
  }

  private recordNode(node: XmlElement): void {
    const path = ["nodes", readNodeName(node)];
    this.record(path, node);
    this.recordSets([...path, "attributes"], node, "instance_attributes");
    this.recordSets([...path, "utilization"], node, "utilization");
  }

  private recordResource(parentPath: Path, resource: XmlElement): void {
    const path = [...parentPath, resource.attributes.id ?? ""];
    this.record(path, resource);
    if (resource.attributes.class !== undefined) this.record([...path, "agent"], resource, "class");
    if (resource.attributes.template !== undefined) this.record([...path, "template"], resource, "template");
    for (const [tag, component] of Object.entries(SET_TAG_PATHS)) this.recordSets([...path, component], resource, tag);
    this.recordOperations(
      path,
      childrenOf(resource, "operations").flatMap((operations) => childrenOf(operations, "op")),
    );
    for (const child of resource.children)
      if (child.tag === "primitive" || child.tag === "group") this.recordResource(path, child);
  }

  private recordOperations(parentPath: Path, operations: readonly XmlElement[]): void {
    const paths = operationPaths(
      parentPath,
      operations.map(({ attributes }) => ({ name: attributes.name ?? "" })),
    );
    for (const [index, operation] of operations.entries()) {
      const path = paths[index] ?? parentPath;
      this.record(path, operation);
      for (const attribute of Object.keys(operation.attributes))
        this.record([...path, attribute], operation, attribute);
      this.recordSets([...path, "params"], operation, "instance_attributes");
      this.recordSets([...path, "meta"], operation, "meta_attributes");
    }
  }

  private recordConstraint(constraint: XmlElement): void {
    const path = ["constraints", constraint.attributes.id ?? ""];
    const attributePaths = CONSTRAINT_ATTRIBUTE_PATHS[constraint.tag] ?? {};
    this.record(path, constraint);
    for (const attribute of Object.keys(constraint.attributes))
      this.record([...path, ...(attributePaths[attribute] ?? [attribute])], constraint, attribute);
    for (const [index, rule] of childrenOf(constraint, "rule").entries())
      this.record([...path, "rules", String(index)], rule);
    const subject = { rsc_location: "location", rsc_colocation: "colocation", rsc_order: "order" }[constraint.tag];
    for (const [index, set] of childrenOf(constraint, "resource_set").entries())
      this.recordMembers([...path, ...(subject ? [subject] : []), "sets", String(index)], set);
  }

  private recordAlert(alert: XmlElement): void {
    const path = ["alerts", alert.attributes.id ?? ""];
    this.recordAlertOrRecipient(path, alert);
    this.record([...path, "path"], alert, "path");
    for (const [index, recipient] of childrenOf(alert, "recipient").entries())
      this.recordAlertOrRecipient([...path, "recipients", String(index)], recipient);
  }

  private recordAlertOrRecipient(path: Path, element: XmlElement): void {
    this.record(path, element);
    this.recordSets([...path, "attributes"], element, "instance_attributes");
    this.recordSets([...path, "meta"], element, "meta_attributes");
  }

  private recordMembers(path: Path, set: XmlElement): void {
    this.record(path, set);
    for (const [index, member] of set.children.entries()) this.record([...path, String(index)], member);
  }

  private recordLevel(level: XmlElement): void {
    const { target, index = "", ...otherAttributes } = level.attributes;
    const attribute = otherAttributes["target-attribute"];
    const pattern = otherAttributes["target-pattern"];
    const name =
      attribute === undefined
        ? (target ?? `pattern:${pattern}`)
        : `attr:${attribute}=${otherAttributes["target-value"]}`;
    this.record(["fencing_topology", name], level);
    this.record(["fencing_topology", name, String(Number(index) - 1)], level);
  }
}
