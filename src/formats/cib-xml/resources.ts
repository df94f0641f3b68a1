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
import { unlessEmpty } from "../../core/cib/options/attribute-sets.js";
import { OPERATION_ATTRIBUTES } from "../../core/cib/options/operation-attributes.js";
import { defined } from "../common/defined.js";
import { quoted } from "../common/problem.js";
import { withSpelling } from "../common/spelling.js";
import { childrenOf, type XmlElement } from "../xml/element.js";
import type { AttributeSetReader } from "./attribute-sets.js";
import { type AttributeReader, writtenIn } from "./attribute-values.js";
import { makeXmlId } from "./ids.js";
import type { CibProblems } from "./problems.js";

const AGENT_CLASSES: readonly AgentClass[] = ["ocf", "stonith", "systemd", "lsb", "service"];

export interface ResourcesSection {
  readonly resources: readonly Resource[];
  readonly templates: readonly Template[];
}

export class ResourceReader {
  constructor(
    private readonly problems: CibProblems,
    private readonly attributeReader: AttributeReader,
    private readonly setReader: AttributeSetReader,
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

  private readResource(element: XmlElement, allowedKinds: readonly Resource["kind"][]): Resource[] {
    const kind = allowedKinds.find((candidate) => candidate === element.tag);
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
    const utilization = this.setReader.readOptions(element, "utilization");
    return {
      kind: "primitive",
      ...this.readOptions(element),
      agent: this.readAgent(element),
      operations: childrenOf(element, "operations").flatMap((operations) => this.readOperations(operations)),
      ...defined({
        template: element.attributes.template,
        utilization: unlessEmpty(utilization),
      }),
    };
  }

  private readTemplate(element: XmlElement): Template {
    const { template: _, ...body } = this.readPrimitive(element);
    return { ...body, kind: "template" };
  }

  /** The fields that all resource types share. */
  private readOptions(element: XmlElement) {
    const params = this.setReader.readOptions(element, "instance_attributes");
    const meta = this.setReader.readOptions(element, "meta_attributes");
    return {
      id: this.attributeReader.required(element, "id"),
      params,
      meta,
      ...defined({ description: element.attributes.description }),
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
    const supportedClass = AGENT_CLASSES.find((candidate) => candidate === agentClass);
    if (!supportedClass) this.problems.error(element, `unsupported agent class ${quoted(agentClass)}`, "class");
    return {
      class: supportedClass ?? "ocf",
      ...defined({ provider }),
      type: this.attributeReader.required(element, "type"),
    };
  }

  private readOperations(original: XmlElement): OperationConfig[] {
    const operations = this.setReader.resolve(original);
    return childrenOf(operations, "op").map((child) =>
      this.readOperation(operations === original ? child : withoutIds(child)),
    );
  }

  /** `OCF_CHECK_LEVEL` alone, or a set as the printer writes it, is stored with the operation's options. */
  private readOperation(element: XmlElement): OperationConfig {
    const { id, name: _name, interval: _interval, ...attributes } = element.attributes;
    const params = this.setReader.readSets(element, "instance_attributes");
    const meta = this.setReader.readSets(element, "meta_attributes");
    const [firstSet] = params;
    const names = Object.keys(firstSet?.values ?? {});
    const isPrinted =
      firstSet?.id === makeXmlId(id ?? "", "instance_attributes") &&
      names.length > 0 &&
      !names.some((name) => OPERATION_ATTRIBUTES.has(name));
    const isOptions =
      firstSet &&
      params.length === 1 &&
      !firstSet.rule &&
      (names.join() === "OCF_CHECK_LEVEL" || (isPrinted && firstSet.score === 0));
    const operation = {
      name: this.attributeReader.required(element, "name"),
      interval: this.attributeReader.interval(element) ?? 0,
      options: isOptions ? { ...attributes, ...firstSet.values } : attributes,
      ...defined({
        paramSets: params.length > 0 && !isOptions ? params : undefined,
        metaSets: meta.length > 0 ? meta : undefined,
        id,
      }),
    };
    return withSpelling(operation, writtenIn(element));
  }

  private readGroup(element: XmlElement): Group {
    const members = childrenOf(element, "primitive").map((child) => this.readPrimitive(child));
    if (members.length === 0) this.problems.error(element, "a group must contain at least one primitive");
    return { kind: "group", ...this.readGroupOrCloneOptions(element), members };
  }

  private readClone(element: XmlElement): Clone[] {
    const resourceElements = element.children.filter((child) => child.tag === "primitive" || child.tag === "group");
    const [cloned, extraResource] = resourceElements.flatMap((child) =>
      this.readResource(child, ["primitive", "group"]),
    );
    if (extraResource) this.problems.error(element, "a clone must contain only one resource");
    if (!cloned) this.problems.error(element, "a clone must contain a primitive or a group");
    if (cloned?.kind !== "primitive" && cloned?.kind !== "group") return [];
    return [{ kind: "clone", ...this.readGroupOrCloneOptions(element), child: cloned }];
  }

  /** The fields of a group or clone. `params` is set only if there are any. */
  private readGroupOrCloneOptions(element: XmlElement) {
    const { params, ...options } = this.readOptions(element);
    return { ...options, ...defined({ params: unlessEmpty(params) }) };
  }
}

/** A copy must not repeat the ids of its original. */
function withoutIds(element: XmlElement): XmlElement {
  const { id: _, ...attributes } = element.attributes;
  return { ...element, attributes, children: element.children.map(withoutIds) };
}
