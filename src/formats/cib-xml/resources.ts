/** Parses the resources section of a CIB: primitives, templates, groups and clones. */
import type {
  AgentClass,
  AgentName,
  Clone,
  Group,
  OperationConfig,
  Primitive,
  Resource,
  Template,
} from "../../core/cib/configuration.js";
import { defined } from "../common/defined.js";
import { quoted } from "../common/problem.js";
import { childrenOf, type XmlElement } from "../xml/element.js";
import type { SetReader } from "./attribute-sets.js";
import type { AttributeReader } from "./attribute-values.js";
import type { CibProblems } from "./problems.js";

const CLASSES: readonly AgentClass[] = ["ocf", "stonith", "systemd", "lsb", "service"];

export interface ResourcesSection {
  readonly resources: readonly Resource[];
  readonly templates: readonly Template[];
}

export class ResourceReader {
  constructor(
    private readonly problems: CibProblems,
    private readonly read: AttributeReader,
    private readonly sets: SetReader,
    private readonly byId: ReadonlyMap<string, XmlElement>,
  ) {}

  readSection(section: XmlElement | undefined): ResourcesSection {
    const resources: Resource[] = [];
    const templates: Template[] = [];
    for (const child of section?.children ?? []) {
      if (child.tag === "template") templates.push(this.readTemplate(child));
      else resources.push(...this.readResource(child, ["primitive", "group", "clone"]));
    }
    return { resources, templates };
  }

  private readResource(element: XmlElement, kinds: readonly Resource["kind"][]): Resource[] {
    const kind = kinds.find((word) => word === element.tag);
    switch (kind) {
      case "primitive":
        return [this.readPrimitive(element)];
      case "group":
        return [this.readGroup(element)];
      case "clone":
        return this.readClone(element);
      case undefined:
        return [];
    }
  }

  private readPrimitive(element: XmlElement): Primitive {
    const utilization = this.sets.readValuesOrSets(element, "utilization");
    return {
      kind: "primitive",
      ...this.readOptions(element),
      agent: this.readAgent(element),
      operations: childrenOf(element, "operations").flatMap((operations) => this.readOperations(operations)),
      ...defined({
        template: element.attributes.template,
        utilization: Object.keys(utilization.plain).length > 0 ? utilization.plain : undefined,
        utilizationSets: utilization.sets,
      }),
    };
  }

  private readTemplate(element: XmlElement): Template {
    const { template: _, ...body } = this.readPrimitive(element);
    return { ...body, kind: "template" };
  }

  /** The fields that all resource types share. */
  private readOptions(element: XmlElement) {
    const params = this.sets.readValuesOrSets(element, "instance_attributes");
    const meta = this.sets.readValuesOrSets(element, "meta_attributes");
    return {
      id: this.read.required(element, "id"),
      params: params.plain,
      meta: meta.plain,
      ...defined({ paramSets: params.sets, metaSets: meta.sets, description: element.attributes.description }),
    };
  }

  private readAgent(element: XmlElement): AgentName {
    const templateId = element.attributes.template;
    const template = templateId === undefined ? undefined : this.byId.get(templateId);
    if (templateId !== undefined && template?.tag !== "template") {
      this.problems.error(element, `no template has the id ${quoted(templateId)}`, "template");
      return { class: "ocf", type: "" };
    }
    return this.readOwnAgent(template ?? element);
  }

  private readOwnAgent(element: XmlElement): AgentName {
    const { class: agentClass = "", provider } = element.attributes;
    const known = CLASSES.find((word) => word === agentClass);
    if (!known) this.problems.error(element, `unsupported agent class ${quoted(agentClass)}`, "class");
    return { class: known ?? "ocf", ...defined({ provider }), type: this.read.required(element, "type") };
  }

  private readOperations(original: XmlElement): OperationConfig[] {
    const operations = this.sets.resolve(original);
    return childrenOf(operations, "op").map((child) =>
      this.readOperation(child, operations === original ? child.attributes.id : undefined),
    );
  }

  /** If `OCF_CHECK_LEVEL` is the only instance attribute, it is stored with the operation's options. */
  private readOperation(element: XmlElement, id: string | undefined): OperationConfig {
    const { id: _id, name: _name, interval: _interval, ...attributes } = element.attributes;
    const params = this.sets.readSets(element, "instance_attributes");
    const meta = this.sets.readSets(element, "meta_attributes");
    const [only] = params;
    const plain = only && params.length === 1 && !only.rule && Object.keys(only.values).join() === "OCF_CHECK_LEVEL";
    return {
      name: this.read.required(element, "name"),
      interval: this.read.interval(element) ?? 0,
      options: plain ? { ...attributes, ...only.values } : attributes,
      ...defined({
        paramSets: params.length > 0 && !plain ? params : undefined,
        metaSets: meta.length > 0 ? meta : undefined,
        id,
      }),
    };
  }

  private readGroup(element: XmlElement): Group {
    const members = childrenOf(element, "primitive").map((child) => this.readPrimitive(child));
    if (members.length === 0) this.problems.error(element, "a group must contain at least one primitive");
    return { kind: "group", ...this.readCollectiveOptions(element), members };
  }

  private readClone(element: XmlElement): Clone[] {
    const inner = element.children.filter((child) => child.tag === "primitive" || child.tag === "group");
    const [cloned, second] = inner.flatMap((child) => this.readResource(child, ["primitive", "group"]));
    if (second) this.problems.error(element, "a clone must contain only one resource");
    if (!cloned) this.problems.error(element, "a clone must contain a primitive or a group");
    if (cloned?.kind !== "primitive" && cloned?.kind !== "group") return [];
    return [{ kind: "clone", ...this.readCollectiveOptions(element), child: cloned }];
  }

  /** The fields of a group or clone. `params` is set only if there are any. */
  private readCollectiveOptions(element: XmlElement) {
    const { params, ...options } = this.readOptions(element);
    return { ...options, ...(Object.keys(params).length > 0 ? { params } : {}) };
  }
}
