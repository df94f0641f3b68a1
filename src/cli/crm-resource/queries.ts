/** The resource queries of `crm_resource`. */
import { allResources } from "../../core/cib/configuration.js";
import { obscureSecrets } from "../../core/cib/passwords.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { type InstanceView, instanceViews } from "../../core/scheduler/current.js";
import { printResource } from "../../formats/cib-xml/print-resources.js";
import { element, textElement } from "../../formats/xml/element.js";
import { printXml } from "../../formats/xml/printer.js";
import { DEFAULT_DISPLAY } from "../../status/display-options.js";
import { takePicture } from "../../status/model.js";
import { plainText } from "../../status/text/lines.js";
import { findResource, resourceLines, resourceTree } from "../../status/text/resource-lines.js";
import { resourcesXml } from "../../status/xml/resource-xml.js";
import { notSupported } from "../common/command-error.js";
import type { Answer } from "../common/command-result.js";
import { knownResource } from "../operations/object-names.js";
import { locationLines } from "../operations/resource-location.js";

export function listAnswer(state: ClusterState): Answer {
  const picture = takePicture(state, Date.now());
  const lines = resourceLines(picture, { ...DEFAULT_DISPLAY, inactive: true }).map(plainText);
  return { lines, xml: [resourcesXml(picture.view.resources, picture)] };
}

/** Lists only primitives, with one entry per clone instance. */
export function rawListAnswer(state: ClusterState): Answer {
  return namesAnswer(
    "resource names",
    instancesOf(state).map(({ id }) => id),
    { name: "resource" },
  );
}

export function namesAnswer(
  name: string,
  names: readonly string[],
  item: Readonly<Record<string, string>> = {},
): Answer {
  const items = names.map((each) => textElement("item", each, item));
  return { lines: names, xml: [element("list", { name, count: String(names.length) }, items)] };
}

function instancesOf(state: ClusterState): readonly InstanceView[] {
  return takePicture(state, Date.now()).view.resources.flatMap(instanceViews);
}

/** With `quiet`, prints only the node names. */
export function placesAnswer(state: ClusterState, id: string, quiet: boolean): Answer {
  const known = knownResource(state, id);
  const resource = findResource(takePicture(state, Date.now()).view.resources, known);
  const places = resource ? instanceViews(resource).flatMap(({ on }) => on) : [];
  const nodes = places.map(({ node, role }) =>
    textElement("node", node, role === "Promoted" ? { state: "promoted" } : {}),
  );
  const lines = resource ? locationLines(known, resource).map((line) => line.trimEnd()) : [];
  return {
    lines: quiet ? [...new Set(places.map(({ node }) => node))] : lines,
    xml: [element("nodes", { resource: known }, nodes)],
  };
}

/** Prints the resource as CIB XML. A resource that uses a template requires `raw`, since templates are not expanded. */
export function configurationAnswer(state: ClusterState, id: string, raw: boolean): Answer {
  const known = knownResource(state, id);
  const config = allResources(obscureSecrets(state.revision.configuration)).find((each) => each.id === known);
  if (!raw && config?.kind === "primitive" && config.template !== undefined) {
    throw notSupported(`--query-xml of what has a template (${config.template})`, "use --query-xml-raw");
  }
  const picture = takePicture(state, Date.now());
  const resource = findResource(picture.view.resources, known);
  const tree = resource ? resourceTree(resource, picture, DEFAULT_DISPLAY).map(plainText) : [];
  const xml = config ? [printResource(config)] : [];
  const text = xml.flatMap((each) => printXml(each).trimEnd().split("\n"));
  return { lines: [...tree.map((line) => line.replace(/^ {2}(\* )?/, "")), "Resource XML:", ...text], xml };
}
