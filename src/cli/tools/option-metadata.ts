/**
 * `/usr/lib/pacemaker/pacemaker-DAEMON metadata`: prints the option registry as OCF 1.1 metadata.
 *
 * pcs runs these programs to learn which cluster properties and fence device parameters exist. They are not daemons.
 */

import type { OptionSpec, ValueKind } from "../../core/cib/options/option.js";
import { CLUSTER_PROPERTIES, FENCE_DEVICE_PARAMS, IGNORED_PROPERTIES } from "../../core/cib/options/registry.js";
import { element, textElement, type XmlElement } from "../../formats/xml/element.js";
import { printXml } from "../../formats/xml/printer.js";
import { usageError } from "../common/command-error.js";
import { packageVersion } from "../common/installation.js";
import { multiLine } from "../common/output.js";
import { defineTool } from "../operations/tool.js";

const PROPERTIES: readonly OptionSpec[] = CLUSTER_PROPERTIES;
const IGNORED: readonly OptionSpec[] = IGNORED_PROPERTIES.map((name) => ({
  name,
  value: { kind: "text" },
  defaultValue: "",
  description: "A setting of Pacemaker's daemons.",
  noEffect: "quorated does not use it",
}));

/** pcs merges the properties of the three programs, so it only matters that each property is listed once. */
export const pacemakerBased = metadataTool(
  "pacemaker-based",
  "Cluster properties for access control",
  PROPERTIES.filter(({ name }) => name === "enable-acl"),
);
export const pacemakerControld = metadataTool("pacemaker-controld", "Cluster properties that have no effect", [
  ...PROPERTIES.filter(({ noEffect }) => noEffect),
  ...IGNORED,
]);
export const pacemakerSchedulerd = metadataTool(
  "pacemaker-schedulerd",
  "Cluster properties for placement, quorum and fencing",
  PROPERTIES.filter(({ name, noEffect }) => name !== "enable-acl" && !noEffect),
);
export const pacemakerFenced = metadataTool("pacemaker-fenced", "Parameters of all fence devices", FENCE_DEVICE_PARAMS);

function metadataTool(name: string, summary: string, specs: readonly OptionSpec[]) {
  return defineTool({
    name,
    usage: "metadata",
    description: `${summary}, as OCF metadata.`,
    options: {},
    hasOperands: true,
    run: async ({ operands }, session) => {
      if (operands.join(" ") !== "metadata")
        throw usageError("the only command is `metadata`; to start the cluster, run `crm cluster start`");
      const root = element("resource-agent", { name, version: await packageVersion() }, [
        textElement("version", "1.1"),
        ...descriptions(summary),
        element("parameters", {}, specs.map(parameter)),
      ]);
      session.print(['<?xml version="1.0"?>', multiLine(printXml(root))]);
    },
  });
}

/** pcs shows a parameter only with `--full` if its summary has this prefix. */
const ADVANCED_PREFIX = "Advanced use only: ";
const ADVANCED_PARAMETER = /^pcmk_(host_argument|[a-z]+_(action|timeout|retries))$/;

function parameter({ name, value, defaultValue, description, noEffect }: OptionSpec): XmlElement {
  const text = noEffect ? `${description} Has no effect: ${noEffect}.` : description;
  const choices = value.kind === "enum" ? value.values.map((word) => element("option", { value: word })) : [];
  return element("parameter", { name }, [
    ...descriptions(ADVANCED_PARAMETER.test(name) ? ADVANCED_PREFIX + text : text),
    element("content", { type: CONTENT_TYPES[value.kind] ?? "string", default: defaultValue || undefined }, choices),
  ]);
}

const CONTENT_TYPES: Readonly<Partial<Record<ValueKind["kind"], string>>> = {
  boolean: "boolean",
  integer: "integer",
  score: "integer",
  duration: "time",
  enum: "select",
};

function descriptions(text: string): readonly XmlElement[] {
  return ["longdesc", "shortdesc"].map((tag) => textElement(tag, text, { lang: "en" }));
}
