/**
 * Upgrades a CIB to the current schema, like `cibadmin --upgrade` (Pacemaker's release notes, "Upgrading"). Elements
 * keep their source offsets.
 *
 * Schemas before pacemaker-3.0 had resource and operation defaults among the cluster properties, property names with
 * `_`, scores on order constraints, `requires` on operations, and operation options among instance attributes. Schemas
 * before 4.0 had `<master>` for promotable clones.
 *
 * Quorate prints the schema and the feature set of Pacemaker 2.1, so the defaults of later versions are made explicit.
 */
import type { Values } from "../../core/cib/configuration.js";
import { type Destination, translateOption } from "../../core/cib/legacy/options.js";
import { areIdentical } from "../../core/model/records.js";
import { parseScore } from "../../core/model/score.js";
import { childOf, childrenOf, element, type XmlElement } from "../xml/element.js";

/**
 * Returns the CIB with the constructs of other schema versions converted to those that the reader understands. With
 * `keepProperties`, legacy cluster properties are left to `translateChange`, which reports each of them.
 */
export function upgradeCib(cib: XmlElement, keepProperties = false): XmlElement {
  const isOld = predatesPacemaker2(cib.attributes);
  const upgrade = (xmlElement: XmlElement): XmlElement =>
    upgradeMaster(isOld ? upgradeToVersion3(xmlElement) : xmlElement);
  return mapChildren(cib, (child) => {
    if (child.tag !== "configuration") return child;
    const upgraded = mapTree(isPacemaker3(cib.attributes) ? withUniqueClones(child) : child, upgrade);
    return isOld && !keepProperties ? upgradeProperties(upgraded) : upgraded;
  });
}

/** Returns whether the attributes of `<cib>` name a schema before pacemaker-3.0, the first one of Pacemaker 2. */
export function predatesPacemaker2(attributes: Values): boolean {
  return /^pacemaker-[012](\.|$)/.test(attributes["validate-with"] ?? "");
}

function mapChildren(parent: XmlElement, transform: (child: XmlElement) => XmlElement): XmlElement {
  const children = parent.children.map(transform);
  return children.every((child, index) => child === parent.children[index]) ? parent : { ...parent, children };
}

/** Applies `transform` to every element, children first. */
function mapTree(xmlElement: XmlElement, transform: (element: XmlElement) => XmlElement): XmlElement {
  if (xmlElement.children.length === 0) return transform(xmlElement);
  return transform(mapChildren(xmlElement, (child) => mapTree(child, transform)));
}

// ---- Pacemaker 3 ----

function isPacemaker3({ crm_feature_set: featureSet = "", "validate-with": schema = "" }: Values): boolean {
  return featureSet.localeCompare("3.20", "en", { numeric: true }) >= 0 || /^pacemaker-[4-9]/.test(schema);
}

/**
 * Returns the configuration with `globally-unique=true` written out where Pacemaker 3 implies it. `globally-unique`
 * defaults to true if `clone-node-max` is above 1 (Pacemaker Explained 3.0, "Clone Options").
 */
function withUniqueClones(configuration: XmlElement): XmlElement {
  return mapTree(configuration, (clone) => {
    if (clone.tag !== "clone") return clone;
    const pairs = [clone, childOf(configuration, "rsc_defaults")]
      .flatMap((owner) => childrenOf(owner, "meta_attributes"))
      .flatMap(({ children }) => children);
    const option = (name: string) => pairs.find(({ attributes }) => attributes.name === name)?.attributes.value;
    if (option("globally-unique") !== undefined || !(Number(option("clone-node-max")) > 1)) return clone;
    const setId = `${clone.attributes.id}-meta_attributes`;
    const pair = nvpairElement(`${setId}-globally-unique`, "globally-unique", "true");
    return { ...clone, children: addPairs(clone.children, "meta_attributes", setId, [pair]) };
  });
}

// ---- before 4.0 ----

const PROMOTION_OPTIONS: Readonly<Record<string, string>> = {
  "master-max": "promoted-max",
  "master-node-max": "promoted-node-max",
};

function upgradeMaster(xmlElement: XmlElement): XmlElement {
  if (xmlElement.tag !== "master") return xmlElement;
  const { id = "" } = xmlElement.attributes;
  const renamed = xmlElement.children.map((child) =>
    child.tag === "meta_attributes" ? renamePairs(child, PROMOTION_OPTIONS) : child,
  );
  const promotable = nvpairElement(`${id}-meta_attributes-promotable`, "promotable", "true");
  return {
    ...xmlElement,
    tag: "clone",
    children: addPairs(renamed, "meta_attributes", `${id}-meta_attributes`, [promotable]),
  };
}

// ---- before 3.0 ----

function upgradeToVersion3(xmlElement: XmlElement): XmlElement {
  switch (xmlElement.tag) {
    case "rsc_order":
      return upgradeOrderScore(xmlElement);
    case "op":
      return moveOperationOptions(xmlElement);
    case "primitive":
    case "template":
      return moveRequires(xmlElement);
    default:
      return xmlElement;
  }
}

function upgradeProperties(configuration: XmlElement): XmlElement {
  const moved: Record<Destination, XmlElement[]> = { rsc_defaults: [], op_defaults: [], meta: [] };
  const upgradePropertySet = (set: XmlElement): XmlElement =>
    mapPairs(set, (property) => {
      const { name = "", value = "" } = property.attributes;
      const translation = translateOption("property", name, value);
      if (!translation || !("name" in translation)) return [property];
      if (!translation.destination) return [withName(property, translation.name)];
      moved[translation.destination].push(withName(property, translation.name));
      return [];
    });
  const upgraded = mapChildren(configuration, (section) =>
    section.tag === "crm_config" ? mapChildren(section, upgradePropertySet) : section,
  );
  return (["rsc_defaults", "op_defaults"] as const).reduce(
    (result, tag) => addDefaults(result, tag, moved[tag]),
    upgraded,
  );
}

/** Adds the pairs to a defaults section. Existing defaults take precedence. */
function addDefaults(configuration: XmlElement, tag: string, pairs: readonly XmlElement[]): XmlElement {
  if (pairs.length === 0) return configuration;
  const section = childOf(configuration, tag);
  const children = addPairs(section?.children ?? [], "meta_attributes", `${tag}-upgraded`, pairs);
  const upgraded = section ? { ...section, children } : element(tag, {}, children, configuration.offset);
  const sections = configuration.children.map((child) => (child === section ? upgraded : child));
  return { ...configuration, children: section ? sections : [...sections, upgraded] };
}

function upgradeOrderScore(order: XmlElement): XmlElement {
  const { score, kind, ...attributes } = order.attributes;
  if (score === undefined) return order;
  const kindFromScore = (parseScore(score) ?? 0) > 0 ? "Mandatory" : "Optional";
  return { ...order, attributes: { ...attributes, kind: kind ?? kindFromScore } };
}

/** Operation options that used to be instance attributes. */
const OPERATION_OPTIONS: ReadonlySet<string> = new Set([
  ...["timeout", "on-fail", "on_fail", "start-delay", "start_delay", "enabled", "role", "record-pending", "requires"],
  ...["interval-origin"],
]);

function moveOperationOptions(operation: XmlElement): XmlElement {
  const options: Record<string, string> = {};
  const upgraded = mapChildren(operation, (child) => {
    if (child.tag !== "instance_attributes") return child;
    return mapPairs(child, (xmlElement) => {
      const { name = "", value } = xmlElement.attributes;
      if (!OPERATION_OPTIONS.has(name) || value === undefined || childOf(child, "rule")) return [xmlElement];
      options[name.replace("_", "-")] = value;
      return [];
    });
  });
  if (upgraded === operation) return operation;
  const children = upgraded.children.filter(
    (child) => child.tag !== "instance_attributes" || child.children.length > 0,
  );
  return { ...upgraded, attributes: { ...options, ...upgraded.attributes }, children };
}

/** Moves `requires` from the start operation to the resource's meta-attributes. */
function moveRequires(resource: XmlElement): XmlElement {
  const { id = "" } = resource.attributes;
  const requires = childrenOf(resource, "operations")
    .flatMap((operations) => operations.children)
    .flatMap(({ attributes }) => (attributes.name === "start" ? [attributes.requires ?? attributes.prereq] : []))
    .find((requirementValue) => requirementValue !== undefined);
  const upgraded = mapChildren(resource, (child) =>
    child.tag === "operations" ? mapChildren(child, removeRequires) : child,
  );
  if (requires === undefined) return upgraded;
  const requirement = nvpairElement(`${id}-meta_attributes-requires`, "requires", requires);
  return {
    ...upgraded,
    children: addPairs(upgraded.children, "meta_attributes", `${id}-meta_attributes`, [requirement]),
  };
}

function removeRequires(operation: XmlElement): XmlElement {
  const { requires, prereq, ...attributes } = operation.attributes;
  return requires === undefined && prereq === undefined ? operation : { ...operation, attributes };
}

// ---- attribute sets ----

function nvpairElement(id: string, name: string, value: string): XmlElement {
  return element("nvpair", { id, name, value });
}

function withName(xmlElement: XmlElement, name: string): XmlElement {
  return xmlElement.attributes.name === name
    ? xmlElement
    : { ...xmlElement, attributes: { ...xmlElement.attributes, name } };
}

function renamePairs(set: XmlElement, newNames: Values): XmlElement {
  return mapChildren(set, (xmlElement) =>
    withName(xmlElement, newNames[xmlElement.attributes.name ?? ""] ?? xmlElement.attributes.name ?? ""),
  );
}

function mapPairs(set: XmlElement, transform: (xmlElement: XmlElement) => readonly XmlElement[]): XmlElement {
  const children = set.children.flatMap((child) => (child.tag === "nvpair" ? transform(child) : [child]));
  const isUnchanged = areIdentical(children, set.children);
  return isUnchanged ? set : { ...set, children };
}

/** Adds the missing pairs to the first set without a rule, or to a new set if there is none. */
function addPairs(
  children: readonly XmlElement[],
  tag: string,
  newId: string,
  pairs: readonly XmlElement[],
): readonly XmlElement[] {
  const set = children.find(
    (child) => child.tag === tag && !childOf(child, "rule") && child.attributes.id !== undefined,
  );
  const isTaken = children.some(({ attributes }) => attributes.id === newId);
  if (!set) return [element(tag, { id: isTaken ? `${newId}-upgraded` : newId }, pairs), ...children];
  const names = new Set(set.children.map(({ attributes }) => attributes.name));
  const missing = pairs.filter(({ attributes }) => !names.has(attributes.name));
  return children.map((child) => (child === set ? { ...set, children: [...set.children, ...missing] } : child));
}
