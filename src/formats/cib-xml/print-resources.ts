/** Prints resources as CIB XML. */

import {
  childResources,
  type OperationConfig,
  type Primitive,
  type Resource,
  type Template,
} from "../../core/cib/configuration.js";
import { optionsOf } from "../../core/cib/options/attribute-sets.js";
import { OPERATION_ATTRIBUTES } from "../../core/cib/options/operation-attributes.js";
import { spell } from "../common/spelling.js";
import { element, optionalElement, type XmlElement } from "../xml/element.js";
import { makeXmlId } from "./ids.js";
import { printSets } from "./print-attribute-sets.js";

export function printResource(resource: Resource): XmlElement {
  if (resource.kind === "primitive") return printPrimitive(resource);
  const { kind, id, description } = resource;
  return element(kind, { id, description }, [
    ...printOptions(resource),
    ...childResources(resource).map(printResource),
  ]);
}

export function printPrimitive(primitive: Primitive | Template): XmlElement {
  const { id, description, kind } = primitive;
  const template = kind === "primitive" ? primitive.template : undefined;
  const { class: agentClass, provider, type } = primitive.agent;
  const agent = template === undefined ? { class: agentClass, provider, type } : { template };
  const operations = primitive.operations.map((operation) => printOperation(id, operation));
  return element(kind, { id, ...agent, description }, [
    ...printOptions(primitive),
    ...printSets("utilization", makeXmlId(id, "utilization"), primitive.utilization),
    ...optionalElement("operations", operations),
  ]);
}

function printOptions({ id, params, meta }: Resource | Template): readonly XmlElement[] {
  return [
    ...printSets("instance_attributes", makeXmlId(id, "instance_attributes"), params),
    ...printSets("meta_attributes", makeXmlId(id, "meta_attributes"), meta),
  ];
}

function printOperation(resource: string, operation: OperationConfig): XmlElement {
  const { name, options, paramSets, metaSets } = operation;
  const interval = spell(operation, "interval");
  const id = operation.id ?? makeXmlId(resource, name, interval);
  const entries = Object.entries(options);
  const attributes = Object.fromEntries(entries.filter(([option]) => OPERATION_ATTRIBUTES.has(option)));
  const params = Object.fromEntries(entries.filter(([option]) => !OPERATION_ATTRIBUTES.has(option)));
  const setId = makeXmlId(id, "instance_attributes");
  return element("op", { id, name, interval, ...attributes }, [
    ...printSets("instance_attributes", setId, optionsOf(params)),
    ...printSets("instance_attributes", setId, paramSets),
    ...printSets("meta_attributes", makeXmlId(id, "meta_attributes"), metaSets),
  ]);
}
