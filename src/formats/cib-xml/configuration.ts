/** Parses the configuration section of a CIB. */

import type { Configuration, FencingLevel, NodeConfig, Resource, Tag, Template } from "../../core/cib/configuration.js";
import { unlessEmpty } from "../../core/cib/options/attribute-sets.js";
import { defined } from "../common/defined.js";
import { childOf, childrenOf, type XmlElement } from "../xml/element.js";
import { readAccess } from "./access.js";
import { readAlert } from "./alerts.js";
import { readOptions } from "./attribute-sets.js";
import { type ElementReader, optionalInteger } from "./attribute-values.js";
import { readConstraints } from "./constraints.js";
import { readResource, readTemplate } from "./resources.js";

export function readConfiguration(reader: ElementReader, section: XmlElement | undefined): Configuration {
  const properties = readOptions(reader, childOf(section, "crm_config"), "cluster_property_set");
  const rscDefaults = readOptions(reader, childOf(section, "rsc_defaults"), "meta_attributes");
  const opDefaults = readOptions(reader, childOf(section, "op_defaults"), "meta_attributes");
  const resources: Resource[] = [];
  const templates: Template[] = [];
  for (const child of childOf(section, "resources")?.children ?? []) {
    if (child.tag === "template") templates.push(readTemplate(reader, child));
    else resources.push(...readResource(reader, child));
  }
  const tags = childrenOf(childOf(section, "tags"), "tag").map((tag) => readTag(reader, tag));
  const alerts = childrenOf(childOf(section, "alerts"), "alert").map((alert) => readAlert(reader, alert));
  const nodes = childrenOf(childOf(section, "nodes"), "node");
  return {
    properties,
    nodes: Object.fromEntries(nodes.map((node) => [readNodeName(node), readNode(reader, node)])),
    resources,
    constraints: readConstraints(reader, childOf(section, "constraints")),
    fencingTopology: childrenOf(childOf(section, "fencing-topology"), "fencing-level").map(readFencingLevel),
    rscDefaults,
    opDefaults,
    ...readAccess(reader, childOf(section, "acls")),
    ...defined({ templates: unlessEmpty(templates), tags: unlessEmpty(tags), alerts: unlessEmpty(alerts) }),
  };
}

function readNode(reader: ElementReader, element: XmlElement): NodeConfig {
  const attributes = readOptions(reader, element, "instance_attributes");
  const utilization = readOptions(reader, element, "utilization");
  const type = element.attributes.type === "remote" ? ("remote" as const) : undefined;
  return { attributes, ...defined({ utilization: unlessEmpty(utilization), type }) };
}

function readFencingLevel({ attributes }: XmlElement): FencingLevel {
  const { id, target = "", devices = "", "target-attribute": name, "target-value": value = "" } = attributes;
  const targetAttribute = name === undefined ? undefined : { name, value };
  return {
    target,
    index: optionalInteger(attributes.index) ?? 0,
    devices: devices.split(",").map((device) => device.trim()),
    ...defined({ id, targetPattern: attributes["target-pattern"], targetAttribute }),
  };
}

function readTag(reader: ElementReader, element: XmlElement): Tag {
  const members = childrenOf(element, "obj_ref").map((member) => reader.required(member, "id"));
  return { id: reader.required(element, "id"), members };
}

/** Returns the `uname` of a node, or else its id. In very old configurations, a node has only an id. */
export function readNodeName(node: XmlElement): string {
  return node.attributes.uname || node.attributes.id || "";
}
