/**
 * Collects resources and constraints while crm text is parsed, and builds the resource tree at the end.
 *
 * Groups and clones refer to their members by id (`group web vip haproxy`). The members may be defined later in the
 * text, or in the base configuration. If a redefined group omits a former member, that member becomes a top-level
 * resource, so no definition is lost.
 */

import {
  type Clone,
  type Configuration,
  type Constraint,
  childResources,
  type Group,
  type OperationConfig,
  type Primitive,
  type Resource,
} from "../../core/cib/configuration.js";
import type { Path } from "../../core/cib/path.js";
import { nearestName } from "../../core/model/nearest-name.js";
import { type Position, quoted, type ReportProblem, START_OF_FILE } from "../common/problem.js";
import type { RelativePosition, SourceMap } from "../common/source-map.js";

export interface MemberReference {
  readonly id: string;
  readonly at: Position;
}

export type UnresolvedResource =
  | Primitive
  | (Omit<Group, "members"> & { readonly members: readonly MemberReference[] })
  | (Omit<Clone, "child"> & { readonly child: MemberReference });

interface ResourceDefinition {
  readonly resource: UnresolvedResource;
  readonly at: Position;
  readonly positions: readonly RelativePosition[];
  /** The operations of later `monitor` statements. */
  monitors?: OperationConfig[];
}

export class CrmBuilder {
  private readonly definitions = new Map<string, ResourceDefinition>();
  private readonly constraints = new Map<string, Constraint>();
  /** The ids that the text defines, for detecting duplicates. */
  private readonly definedIds = new Map<string, Position>();

  constructor(
    base: Configuration,
    private readonly sourceMap: SourceMap,
    private readonly report: ReportProblem,
  ) {
    for (const resource of base.resources) this.addTree(resource);
    for (const constraint of base.constraints) this.constraints.set(constraint.id, constraint);
  }

  /** Adds a complete resource and its members. `at` is absent for a resource of the base configuration. */
  addTree(resource: Resource, at?: Position): void {
    const position = at ?? START_OF_FILE;
    const define = (unresolved: UnresolvedResource) =>
      this.definitions.set(unresolved.id, { resource: unresolved, at: position, positions: [] });
    if (at && !this.reserveId(resource.id, at)) return;
    const reference = ({ id }: Resource) => ({ id, at: position });
    if (resource.kind === "primitive") define(resource);
    else if (resource.kind === "group") define({ ...resource, members: resource.members.map(reference) });
    else define({ ...resource, child: reference(resource.child) });
    for (const child of childResources(resource)) this.addTree(child, at);
  }

  /** Returns false if there is no primitive with this id. */
  addMonitor(id: string, monitor: OperationConfig): boolean {
    const definition = this.definitions.get(id);
    if (definition?.resource.kind !== "primitive") return false;
    definition.monitors ??= [];
    definition.monitors.push(monitor);
    return true;
  }

  addResource(unresolved: UnresolvedResource, at: Position, positions: readonly RelativePosition[]): void {
    if (!this.reserveId(unresolved.id, at)) return;
    this.definitions.set(unresolved.id, { resource: unresolved, at, positions });
  }

  addConstraint(constraint: Constraint, at: Position): void {
    if (!this.reserveId(constraint.id, at)) return;
    this.constraints.set(constraint.id, constraint);
  }

  /** Reserves an id. Reports an error and returns false if the text has already defined it. */
  reserveId(id: string, at: Position): boolean {
    const previous = this.definedIds.get(id);
    if (previous) this.report(at, `${quoted(id)} is already defined on line ${previous.line}`);
    else this.definedIds.set(id, at);
    return !previous;
  }

  // ---- building the tree ----

  finish(): Pick<Configuration, "resources" | "constraints"> {
    const parents = this.resolveParents();
    const resources = [...this.definitions.values()]
      .filter(({ resource: unresolved }) => !parents.has(unresolved.id))
      .map((definition) => this.assemble(definition, ["resources"], parents));
    return { resources, constraints: [...this.constraints.values()] };
  }

  /** Maps each member's id to its group or clone. Invalid references are reported and omitted. */
  private resolveParents(): ReadonlyMap<string, string> {
    const parents = new Map<string, string>();
    for (const { resource: unresolved } of this.definitions.values()) {
      for (const { id, at } of memberReferences(unresolved)) {
        const error = this.checkMember(unresolved, id, parents.get(id));
        if (error) this.report(at, error.message, error.hint);
        else parents.set(id, unresolved.id);
      }
    }
    return parents;
  }

  private checkMember(parent: UnresolvedResource, id: string, currentParent: string | undefined) {
    const child = this.definitions.get(id)?.resource;
    if (!child) {
      const hint = nearestName(id, this.definitions.keys());
      return { message: `unknown resource ${quoted(id)} in ${parent.id}`, hint };
    }
    if (currentParent !== undefined)
      return { message: `cannot add ${id} to ${parent.id}: it is already in ${currentParent}` };
    if (parent.kind !== "clone" && child.kind !== "primitive")
      return { message: `${id} is a ${child.kind}: a ${parent.kind} can contain only primitives` };
    if (child.kind === "clone")
      return { message: `${id} is a ${child.kind}: a clone can contain only a primitive or a group` };
    return undefined;
  }

  private assemble(definition: ResourceDefinition, parentPath: Path, parents: ReadonlyMap<string, string>): Resource {
    const { resource: unresolved, monitors } = definition;
    const path = [...parentPath, unresolved.id];
    this.sourceMap.recordObject(path, definition.at, definition.positions);
    const assembleMembers = (references: readonly MemberReference[]) =>
      references.flatMap(({ id }) => {
        const child = parents.get(id) === unresolved.id ? this.definitions.get(id) : undefined;
        return child ? [this.assemble(child, path, parents)] : [];
      });
    switch (unresolved.kind) {
      case "primitive":
        return monitors ? { ...unresolved, operations: [...unresolved.operations, ...monitors] } : unresolved;
      case "group": {
        const members = assembleMembers(unresolved.members).filter((member) => member.kind === "primitive");
        if (members.length === 0) this.recordInvalidReference(path, unresolved.members[0]);
        return { ...unresolved, members };
      }
      case "clone": {
        const [child] = assembleMembers([unresolved.child]);
        const placeholder: Group = { kind: "group", id: unresolved.child.id, members: [], meta: [] };
        if (!child) this.recordInvalidReference([...path, placeholder.id], unresolved.child);
        return { ...unresolved, child: child?.kind === "primitive" || child?.kind === "group" ? child : placeholder };
      }
    }
  }

  /** Points `path` at the invalid reference, so that validation's "empty group" error is dropped as a duplicate. */
  private recordInvalidReference(path: Path, reference: MemberReference | undefined): void {
    if (reference) this.sourceMap.record(path, reference.at);
  }
}

function memberReferences(unresolved: UnresolvedResource): readonly MemberReference[] {
  if (unresolved.kind === "primitive") return [];
  return unresolved.kind === "group" ? unresolved.members : [unresolved.child];
}
