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

  section(section: XmlElement | undefined): ResourcesSection {
    const resources: Resource[] = [];
    const templates: Template[] = [];
    for (const child of section?.children ?? []) {
      if (child.tag === "template") templates.push(this.template(child));
      else resources.push(...this.resource(child, ["primitive", "group", "clone"]));
    }
    return { resources, templates };
  }

  private resource(element: XmlElement, kinds: readonly Resource["kind"][]): Resource[] {
    const kind = kinds.find((word) => word === element.tag);
    switch (kind) {
      case "primitive":
        return [this.primitive(element)];
      case "group":
        return [this.group(element)];
      case "clone":
        return this.clone(element);
      case undefined:
        return [];
    }
  }

  private primitive(element: XmlElement): Primitive {
    const utilization = this.sets.valuesOrSets(element, "utilization");
    return {
      kind: "primitive",
      ...this.options(element),
      agent: this.agent(element),
      operations: childrenOf(element, "operations").flatMap((operations) => this.operations(operations)),
      ...defined({
        template: element.attributes.template,
        utilization: Object.keys(utilization.plain).length > 0 ? utilization.plain : undefined,
        utilizationSets: utilization.sets,
      }),
    };
  }

  private template(element: XmlElement): Template {
    const { template: _, ...body } = this.primitive(element);
    return { ...body, kind: "template" };
  }

  /** The fields that all resource types share. */
  private options(element: XmlElement) {
    const params = this.sets.valuesOrSets(element, "instance_attributes");
    const meta = this.sets.valuesOrSets(element, "meta_attributes");
    return {
      id: this.read.required(element, "id"),
      params: params.plain,
      meta: meta.plain,
      ...defined({ paramSets: params.sets, metaSets: meta.sets, description: element.attributes.description }),
    };
  }

  private agent(element: XmlElement): AgentName {
    const named = element.attributes.template;
    const template = named === undefined ? undefined : this.byId.get(named);
    if (named !== undefined && template?.tag !== "template") {
      this.problems.mistake(element, `no template has the id ${quoted(named)}`, "template");
      return { class: "ocf", type: "" };
    }
    return this.ownAgent(template ?? element);
  }

  private ownAgent(element: XmlElement): AgentName {
    const { class: standard = "", provider } = element.attributes;
    const known = CLASSES.find((word) => word === standard);
    if (!known) this.problems.mistake(element, `agents of the class ${quoted(standard)} are not known`, "class");
    return { class: known ?? "ocf", ...defined({ provider }), type: this.read.required(element, "type") };
  }

  private operations(written: XmlElement): OperationConfig[] {
    const operations = this.sets.referenced(written);
    return childrenOf(operations, "op").map((child) =>
      this.operation(child, operations === written ? child.attributes.id : undefined),
    );
  }

  /** If `OCF_CHECK_LEVEL` is the only instance attribute, it is stored with the operation's options. */
  private operation(element: XmlElement, id: string | undefined): OperationConfig {
    const { id: _id, name: _name, interval: _interval, ...attributes } = element.attributes;
    const params = this.sets.sets(element, "instance_attributes");
    const meta = this.sets.sets(element, "meta_attributes");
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

  private group(element: XmlElement): Group {
    const members = childrenOf(element, "primitive").map((child) => this.primitive(child));
    if (members.length === 0) this.problems.mistake(element, "a group without primitives");
    return { kind: "group", ...this.shared(element), members };
  }

  private clone(element: XmlElement): Clone[] {
    const inner = element.children.filter((child) => child.tag === "primitive" || child.tag === "group");
    const [copied, second] = inner.flatMap((child) => this.resource(child, ["primitive", "group"]));
    if (second) this.problems.mistake(element, "a clone of more than one resource");
    if (!copied) this.problems.mistake(element, "a clone without a resource");
    if (copied?.kind !== "primitive" && copied?.kind !== "group") return [];
    return [{ kind: "clone", ...this.shared(element), child: copied }];
  }

  /** The fields of a group or clone. `params` is set only if there are any. */
  private shared(element: XmlElement) {
    const { params, ...options } = this.options(element);
    return { ...options, ...(Object.keys(params).length > 0 ? { params } : {}) };
  }
}
