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
import { readOptions, readSets } from "./attribute-sets.js";
import { type ElementReader, writtenIn } from "./attribute-values.js";
import { makeXmlId } from "./ids.js";

const AGENT_CLASSES: readonly AgentClass[] = ["ocf", "stonith", "systemd", "lsb", "service"];

export function readResource(reader: ElementReader, element: XmlElement): Resource[] {
  if (element.tag === "primitive") return [readPrimitive(reader, element)];
  if (element.tag === "group") return [readGroup(reader, element)];
  return element.tag === "clone" ? readClone(reader, element) : [];
}

function readPrimitive(reader: ElementReader, element: XmlElement): Primitive {
  const utilization = readOptions(reader, element, "utilization");
  return {
    kind: "primitive",
    ...readCommonFields(reader, element),
    agent: readAgent(reader, element),
    operations: childrenOf(element, "operations").flatMap((operations) => readOperations(reader, operations)),
    ...defined({ template: element.attributes.template, utilization: unlessEmpty(utilization) }),
  };
}

export function readTemplate(reader: ElementReader, element: XmlElement): Template {
  const { template: _, ...body } = readPrimitive(reader, element);
  return { ...body, kind: "template" };
}

/** Returns the fields that all resource types share. */
function readCommonFields(reader: ElementReader, element: XmlElement) {
  const params = readOptions(reader, element, "instance_attributes");
  const meta = readOptions(reader, element, "meta_attributes");
  return {
    id: reader.required(element, "id"),
    params,
    meta,
    ...defined({ description: element.attributes.description }),
  };
}

function readAgent(reader: ElementReader, element: XmlElement): AgentName {
  const templateId = element.attributes.template;
  const template = templateId === undefined ? undefined : reader.byId.get(templateId);
  if (templateId !== undefined && template?.tag !== "template") {
    reader.problems.error(element, `no template has the id ${quoted(templateId)}`, "template");
    return { class: "ocf", type: "" };
  }
  return readOwnAgent(reader, template ?? element);
}

function readOwnAgent(reader: ElementReader, element: XmlElement): AgentName {
  const { class: agentClass = "", provider } = element.attributes;
  const supportedClass = AGENT_CLASSES.find((candidate) => candidate === agentClass);
  if (!supportedClass) reader.problems.error(element, `unsupported agent class ${quoted(agentClass)}`, "class");
  return {
    class: supportedClass ?? "ocf",
    ...defined({ provider }),
    type: reader.required(element, "type"),
  };
}

function readOperations(reader: ElementReader, original: XmlElement): OperationConfig[] {
  const operations = reader.resolve(original);
  return childrenOf(operations, "op").map((child) =>
    readOperation(reader, operations === original ? child : withoutIds(child)),
  );
}

/**
 * Returns the operation that an `<op>` element defines. `OCF_CHECK_LEVEL` alone, or a set as the printer writes it, is
 * stored with the operation's options.
 */
function readOperation(reader: ElementReader, element: XmlElement): OperationConfig {
  const { id, name: _name, interval: _interval, ...attributes } = element.attributes;
  const params = readSets(reader, element, "instance_attributes");
  const meta = readSets(reader, element, "meta_attributes");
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
    name: reader.required(element, "name"),
    interval: reader.interval(element) ?? 0,
    options: isOptions ? { ...attributes, ...firstSet.values } : attributes,
    ...defined({ paramSets: isOptions ? undefined : unlessEmpty(params), metaSets: unlessEmpty(meta), id }),
  };
  return withSpelling(operation, writtenIn(element));
}

function readGroup(reader: ElementReader, element: XmlElement): Group {
  const members = childrenOf(element, "primitive").map((child) => readPrimitive(reader, child));
  if (members.length === 0) reader.problems.error(element, "a group must contain at least one primitive");
  return { kind: "group", ...readGroupOrCloneOptions(reader, element), members };
}

function readClone(reader: ElementReader, element: XmlElement): Clone[] {
  const [cloned, extraResource] = element.children
    .filter(({ tag }) => tag !== "clone")
    .flatMap((child) => readResource(reader, child));
  if (extraResource) reader.problems.error(element, "a clone must contain only one resource");
  if (!cloned) reader.problems.error(element, "a clone must contain a primitive or a group");
  if (cloned?.kind !== "primitive" && cloned?.kind !== "group") return [];
  return [{ kind: "clone", ...readGroupOrCloneOptions(reader, element), child: cloned }];
}

/** Returns the fields of a group or clone. `params` is set only if there are any. */
function readGroupOrCloneOptions(reader: ElementReader, element: XmlElement) {
  const { params, ...options } = readCommonFields(reader, element);
  return { ...options, ...defined({ params: unlessEmpty(params) }) };
}

/** Returns a copy of the element and its descendants without ids. A copy must not repeat the ids of its original. */
function withoutIds(element: XmlElement): XmlElement {
  const { id: _, ...attributes } = element.attributes;
  return { ...element, attributes, children: element.children.map(withoutIds) };
}
