/**
 * Prints a Configuration as a Pacemaker CIB.
 *
 * Objects that came from a CIB keep their original elements, attributes, ids and order (see xml-notes.ts). Other
 * objects get crmsh-style ids, and their default values are omitted.
 */

import type { Configuration, FencingLevel, NodeConfig, Tag } from "../../core/cib/configuration.js";
import { DEFAULT_SET_IDS, isPlain } from "../../core/cib/options/attribute-sets.js";
import type { NodeName } from "../../core/model/names.js";
import { element, optionalElement, type XmlElement } from "../xml/element.js";
import { printXml } from "../xml/printer.js";
import { printAccess } from "./access.js";
import { printAlert } from "./alerts.js";
import { idElements, makeXmlId } from "./ids.js";
import { printSets } from "./print-attribute-sets.js";
import { printConstraint } from "./print-constraints.js";
import { printPrimitive, printResource } from "./print-resources.js";
import { applyNotes } from "./xml-notes.js";

export interface PrintContext {
  /** Numeric ids of the cluster nodes. A node that is not listed uses its name as its id. */
  readonly nodeIds?: Readonly<Record<NodeName, number | string>>;
}

/** The schema of all printed CIBs, regardless of the schema that was read. It is the newest that Debian 12 knows. */
export const CIB_SCHEMA = "pacemaker-3.9";

/** The feature set of Pacemaker 2.1.5 (Debian 12), which refuses to change a CIB with a newer one. */
export const CIB_FEATURE_SET = "3.16.1";

/** Prints a complete CIB with an empty status section. */
export function printCib(configuration: Configuration, context: PrintContext = {}): string {
  const section = applyNotes(configurationElement(configuration, context), configuration.xmlNotes ?? []);
  const versionAttributes = {
    admin_epoch: "0",
    epoch: "1",
    num_updates: "0",
    "validate-with": CIB_SCHEMA,
    crm_feature_set: CIB_FEATURE_SET,
  };
  return printXml(element("cib", versionAttributes, [section, element("status")]));
}

/** Returns the `<configuration>` element in canonical form, without XML notes applied. */
export function configurationElement(configuration: Configuration, context: PrintContext): XmlElement {
  const { properties, rscDefaults, opDefaults, templates = [], tags = [], alerts = [] } = configuration;
  // The default id takes precedence over all other sets, so only plain properties may get it.
  const propertySetId = isPlain(properties) ? DEFAULT_SET_IDS.properties : "cluster-options";
  return element("configuration", {}, [
    element("crm_config", {}, printSets("cluster_property_set", propertySetId, properties)),
    element("nodes", {}, printNodes(configuration, context)),
    element("resources", {}, [...templates.map(printPrimitive), ...configuration.resources.map(printResource)]),
    element("constraints", {}, configuration.constraints.map(printConstraint)),
    element("tags", {}, tags.map(printTag)),
    element("fencing-topology", {}, configuration.fencingTopology.map(printFencingLevel)),
    element("rsc_defaults", {}, printSets("meta_attributes", DEFAULT_SET_IDS.rscDefaults, rscDefaults)),
    element("op_defaults", {}, printSets("meta_attributes", DEFAULT_SET_IDS.opDefaults, opDefaults)),
    ...printAccess(configuration),
    ...optionalElement("alerts", alerts.map(printAlert)),
  ]);
}

/** Lists all cluster nodes first, so that a node does not move when it gets its first attribute. */
function printNodes({ nodes }: Configuration, { nodeIds = {} }: PrintContext): readonly XmlElement[] {
  const configured = new Map(Object.entries(nodes));
  const ids = new Map(Object.entries(nodeIds));
  return [...new Set([...ids.keys(), ...configured.keys()])].map((name) =>
    printNode(name, configured.get(name) ?? { attributes: [] }, ids.get(name)),
  );
}

function printNode(name: NodeName, node: NodeConfig, nodeId: number | string | undefined): XmlElement {
  const id = nodeId === undefined ? name : String(nodeId);
  const setId = makeXmlId("nodes", name);
  return element("node", { id, uname: name, type: node.type }, [
    ...printSets("instance_attributes", setId, node.attributes),
    ...printSets("utilization", makeXmlId(setId, "utilization"), node.utilization),
  ]);
}

function printTag({ id, members }: Tag): XmlElement {
  return element("tag", { id }, idElements("obj_ref", members));
}

function printFencingLevel(level: FencingLevel): XmlElement {
  const { target, targetPattern, targetAttribute, index } = level;
  const targetName = targetAttribute?.name ?? targetPattern ?? target;
  const attributes = {
    id: level.id ?? makeXmlId("fl", targetName, String(index)),
    target: target || undefined,
    "target-pattern": targetPattern,
    "target-attribute": targetAttribute?.name,
    "target-value": targetAttribute?.value,
    index: String(index),
    devices: level.devices.join(","),
  };
  return element("fencing-level", attributes);
}
