/** Parses the configuration section of a CIB. */
import type { Configuration, FencingLevel, NodeConfig, Tag } from "../../core/cib/configuration.js";
import { unlessEmpty } from "../../core/cib/options/attribute-sets.js";
import { defined } from "../common/defined.js";
import { childOf, childrenOf, type XmlElement } from "../xml/element.js";
import { AccessReader } from "./access.js";
import { AlertReader } from "./alerts.js";
import type { AttributeSetReader } from "./attribute-sets.js";
import { type AttributeReader, optionalInteger } from "./attribute-values.js";
import { ConstraintReader } from "./constraints.js";
import type { CibProblems } from "./problems.js";
import { ResourceReader } from "./resources.js";

export class ConfigurationReader {
  constructor(
    private readonly problems: CibProblems,
    private readonly attributeReader: AttributeReader,
    private readonly setReader: AttributeSetReader,
    private readonly byId: ReadonlyMap<string, XmlElement>,
  ) {}

  readConfiguration(section: XmlElement | undefined): Configuration {
    const properties = this.setReader.readOptions(childOf(section, "crm_config"), "cluster_property_set");
    const rscDefaults = this.setReader.readOptions(childOf(section, "rsc_defaults"), "meta_attributes");
    const opDefaults = this.setReader.readOptions(childOf(section, "op_defaults"), "meta_attributes");
    const resourceReader = new ResourceReader(this.problems, this.attributeReader, this.setReader, this.byId);
    const { resources: topLevelResources, templates } = resourceReader.readSection(childOf(section, "resources"));
    const tags = childrenOf(childOf(section, "tags"), "tag").map((tag) => this.readTag(tag));
    const alerts = new AlertReader(this.problems, this.attributeReader, this.setReader).readSection(
      childOf(section, "alerts"),
    );
    return {
      properties,
      nodes: this.readNodes(childOf(section, "nodes")),
      resources: topLevelResources,
      constraints: new ConstraintReader(this.problems, this.attributeReader, this.setReader).readSection(
        childOf(section, "constraints"),
      ),
      fencingTopology: this.readFencingTopology(childOf(section, "fencing-topology")),
      rscDefaults,
      opDefaults,
      ...new AccessReader(this.problems, this.attributeReader).readSection(childOf(section, "acls")),
      ...defined({
        templates: templates.length > 0 ? templates : undefined,
        tags: tags.length > 0 ? tags : undefined,
        alerts: alerts.length > 0 ? alerts : undefined,
      }),
    };
  }

  private readNodes(section: XmlElement | undefined): Configuration["nodes"] {
    return Object.fromEntries(childrenOf(section, "node").map((node) => [readNodeName(node), this.readNode(node)]));
  }

  private readNode(element: XmlElement): NodeConfig {
    const attributes = this.setReader.readOptions(element, "instance_attributes");
    const utilization = this.setReader.readOptions(element, "utilization");
    const isRemote = element.attributes.type === "remote";
    return {
      attributes,
      ...defined({
        utilization: unlessEmpty(utilization),
        type: isRemote ? ("remote" as const) : undefined,
      }),
    };
  }

  private readFencingTopology(section: XmlElement | undefined): readonly FencingLevel[] {
    return childrenOf(section, "fencing-level").map((level) => {
      const { id, target, devices = "", ...otherAttributes } = level.attributes;
      const attribute = otherAttributes["target-attribute"];
      return {
        target: target ?? "",
        index: optionalInteger(otherAttributes.index) ?? 0,
        devices: devices.split(",").map((device) => device.trim()),
        ...defined({
          id,
          targetPattern: otherAttributes["target-pattern"],
          targetAttribute:
            attribute === undefined ? undefined : { name: attribute, value: otherAttributes["target-value"] ?? "" },
        }),
      };
    });
  }

  private readTag(element: XmlElement): Tag {
    const members = childrenOf(element, "obj_ref").map((member) => this.attributeReader.required(member, "id"));
    return { id: this.attributeReader.required(element, "id"), members };
  }
}

/** In very old configurations, a node has only an id. */
export function readNodeName(node: XmlElement): string {
  return node.attributes.uname || node.attributes.id || "";
}
