/** Prints resources as CIB XML. */

import type { Clone, Group, OperationConfig, Primitive, Resource, Template } from "../../core/cib/configuration.js";
import { optionsOf } from "../../core/cib/options/attribute-sets.js";
import { OPERATION_ATTRIBUTES } from "../../core/cib/options/operation-attributes.js";
import { defined } from "../common/defined.js";
import { spell } from "../common/spelling.js";
import { element, type XmlElement } from "../xml/element.js";
import { makeXmlId } from "./ids.js";
import { printSets } from "./print-attribute-sets.js";

export function printResource(resource: Resource): XmlElement {
  switch (resource.kind) {
    case "primitive":
      return printPrimitive(resource);
    case "group":
      return printGroup(resource);
    case "clone":
      return printClone(resource);
  }
}

export function printPrimitive(primitive: Primitive | Template): XmlElement {
  const { id, description, kind } = primitive;
  const template = kind === "primitive" ? primitive.template : undefined;
  const { class: agentClass, provider, type } = primitive.agent;
  const agent = template === undefined ? defined({ class: agentClass, provider, type }) : { template };
  return element(kind, { id, ...agent, ...defined({ description }) }, [
    ...printOptions(primitive),
    ...printSets("utilization", makeXmlId(id, "utilization"), primitive.utilization),
    ...printOperations(primitive),
  ]);
}

function printOptions({ id, params, meta }: Resource | Template): readonly XmlElement[] {
  return [
    ...printSets("instance_attributes", makeXmlId(id, "instance_attributes"), params),
    ...printSets("meta_attributes", makeXmlId(id, "meta_attributes"), meta),
  ];
}

function printOperations({ id, operations }: Primitive | Template): readonly XmlElement[] {
  if (operations.length === 0) return [];
  return [
    element(
      "operations",
      {},
      operations.map((operation) => printOperation(id, operation)),
    ),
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

function printGroup(group: Group): XmlElement {
  const { id, description } = group;
  return element("group", defined({ id, description }), [
    ...printOptions(group),
    ...group.members.map((member) => printPrimitive(member)),
  ]);
}

function printClone(clone: Clone): XmlElement {
  const { id, description } = clone;
  return element("clone", defined({ id, description }), [...printOptions(clone), printResource(clone.child)]);
}
