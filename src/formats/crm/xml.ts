/** Parses `xml <ELEMENT>`, which crmsh prints for an object that its own syntax cannot express. */
import { type Configuration, EMPTY_CONFIGURATION, type Options } from "../../core/cib/configuration.js";
import { isPlain } from "../../core/cib/options/attribute-sets.js";
import { parseScore } from "../../core/model/score.js";
import { readCib } from "../cib-xml/reader.js";
import type { XmlElement } from "../xml/element.js";
import { printXmlFlat } from "../xml/printer.js";
import { readXml } from "../xml/reader.js";
import type { Word } from "./lexer.js";
import { expectWord, type Reporter } from "./pairs.js";

/** The elements that each section of a CIB holds. */
const SECTIONS: Readonly<Record<string, readonly string[]>> = {
  crm_config: ["cluster_property_set"],
  nodes: ["node"],
  resources: ["primitive", "template", "group", "clone", "master", "bundle"],
  constraints: ["rsc_location", "rsc_colocation", "rsc_order", "rsc_ticket"],
  "fencing-topology": ["fencing-level"],
  acls: ["acl_role", "acl_target"],
  tags: ["tag"],
  alerts: ["alert"],
  rsc_defaults: [],
  op_defaults: [],
};

/**
 * Returns the objects in the element, with the id and score of each set of cluster options. Errors are reported at the keyword, and the
 * result is then empty.
 */
export function readXmlStatement(keyword: Word, words: readonly Word[], report: Reporter): Configuration {
  if (!expectWord(words[0], keyword, "an XML element", report)) return EMPTY_CONFIGURATION;
  const parsed = readXml(words.map(({ text }) => text).join(" "));
  const section = parsed.kind === "error" ? undefined : inSection(parsed.root);
  if (parsed.kind === "error") report(keyword.at, `xml: ${parsed.message}`);
  else if (!section) report(keyword.at, misplacedMessage(parsed.root.tag));
  if (!section) return EMPTY_CONFIGURATION;
  const templateIds = externalTemplates(section);
  const stubs = templateIds.map((id) => `<template id="${id}" class="ocf" provider="heartbeat" type="unknown"/>`);
  const sectionText = printXmlFlat(section).replace("<resources>", `<resources>${stubs.join("")}`);
  const cib = readCib(`<cib><configuration>${sectionText}</configuration></cib>`, "", {
    notes: false,
    refusesInRule: () => true,
  });
  for (const { message } of cib.problems) report(keyword.at, `xml: ${message}`);
  // Resources in other statements are unknown here. Validation checks the references to them.
  if (section.tag !== "constraints") for (const { message } of cib.warnings) report.warning(keyword.at, message);
  const { properties, rscDefaults, opDefaults } = cib.configuration;
  const { id = "", score = "" } = section.children[0]?.attributes ?? {};
  const withIdAndScore = (options: Options) =>
    isPlain(options) ? options.map((set) => ({ ...set, id, score: parseScore(score) ?? 0 })) : options;
  return {
    ...cib.configuration,
    templates: (cib.configuration.templates ?? []).filter((template) => !templateIds.includes(template.id)),
    properties: withIdAndScore(properties),
    rscDefaults: withIdAndScore(rscDefaults),
    opDefaults: withIdAndScore(opDefaults),
  };
}

/** Wraps the element in its section, unless it is one. Undefined if it belongs in none. */
function inSection(root: XmlElement): XmlElement | undefined {
  if (Object.hasOwn(SECTIONS, root.tag)) return root;
  const tag =
    root.tag === "meta_attributes"
      ? defaultsSection(root.attributes.id ?? "")
      : Object.keys(SECTIONS).find((name) => SECTIONS[name]?.includes(root.tag));
  return tag === undefined ? undefined : { tag, attributes: {}, children: [root], offset: -1 };
}

/**
 * Returns the section for a set of defaults with this id, or undefined if the id does not show it. crmsh prints a set
 * of defaults without its section, so only the id can tell: `op-options`, `rsc_defaults-1`.
 */
function defaultsSection(id: string): string | undefined {
  const isOperation = /(^|[-_])op([-_]|$)/.test(id);
  const isResource = /(^|[-_])(rsc|resource)([-_]|$)/.test(id);
  if (isOperation === isResource) return undefined;
  return isOperation ? "op_defaults" : "rsc_defaults";
}

function misplacedMessage(tag: string): string {
  if (tag === "meta_attributes") return "xml: enclose <meta_attributes> in <rsc_defaults> or <op_defaults>";
  return `xml: <${tag}> is not an object of the configuration`;
}

/** Returns the ids of the templates that the element uses but does not define. */
function externalTemplates(section: XmlElement): readonly string[] {
  const used = (element: XmlElement): readonly string[] => [
    ...(/^[\w.-]+$/.exec(element.attributes.template ?? "") ?? []),
    ...element.children.flatMap(used),
  ];
  return [...new Set(used(section))].filter((id) => !section.children.some(({ attributes }) => attributes.id === id));
}
