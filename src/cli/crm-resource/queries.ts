/** The resource queries of `crm_resource`. */

import { allResources } from "../../core/cib/configuration.js";
import { obscureSecrets } from "../../core/cib/secrets/passwords.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { type InstanceView, instanceViews } from "../../core/resources/scheduler/current.js";
import { printResource } from "../../formats/cib-xml/print-resources.js";
import { element, textElement } from "../../formats/xml/element.js";
import { printXml } from "../../formats/xml/printer.js";
import { DEFAULT_DISPLAY } from "../../status/display-options.js";
import { buildStatusModel } from "../../status/model.js";
import { findResource } from "../../status/resources/resources.js";
import { plainText } from "../../status/text/lines.js";
import { resourceLines, resourceTree } from "../../status/text/resource-lines.js";
import { resourcesXml } from "../../status/xml/resource-xml.js";
import { notSupported } from "../common/command-error.js";
import type { CommandOutput } from "../common/output.js";
import { requireResource } from "../operations/object-names.js";
import { locationLines } from "../operations/resource-location.js";

export function listResources(state: ClusterState): CommandOutput {
  const status = buildStatusModel(state, Date.now());
  const lines = resourceLines(status, { ...DEFAULT_DISPLAY, inactive: true }).map(plainText);
  return { lines, xml: [resourcesXml(status.view.resources, status)] };
}

/** Lists only primitives, with one entry per clone instance. */
export function listInstances(state: ClusterState): CommandOutput {
  return formatNameList(
    "resource names",
    allInstanceViews(state).map(({ id }) => id),
    { name: "resource" },
  );
}

/** Formats `names` one per line, and as an XML `<list>` called `listName`. */
export function formatNameList(
  listName: string,
  names: readonly string[],
  itemAttributes: Readonly<Record<string, string>> = {},
): CommandOutput {
  const items = names.map((each) => textElement("item", each, itemAttributes));
  return { lines: names, xml: [element("list", { name: listName, count: String(names.length) }, items)] };
}

function allInstanceViews(state: ClusterState): readonly InstanceView[] {
  return buildStatusModel(state, Date.now()).view.resources.flatMap(instanceViews);
}

/** Returns the output that says where a resource runs. With `quiet`, it has only the node names. */
export function locateResource(state: ClusterState, id: string, quiet: boolean): CommandOutput {
  const resourceId = requireResource(state, id);
  const resource = findResource(buildStatusModel(state, Date.now()).view.resources, resourceId);
  const activities = resource ? instanceViews(resource).flatMap(({ on }) => on) : [];
  const nodes = activities.map(({ node, role }) =>
    textElement("node", node, role === "Promoted" ? { state: "promoted" } : {}),
  );
  const lines = resource ? locationLines(resourceId, resource).map((line) => line.trimEnd()) : [];
  return {
    lines: quiet ? [...new Set(activities.map(({ node }) => node))] : lines,
    xml: [element("nodes", { resource: resourceId }, nodes)],
  };
}

/** Prints the resource as CIB XML. A resource that uses a template requires `raw`, since templates are not expanded. */
export function showResourceXml(state: ClusterState, id: string, raw: boolean): CommandOutput {
  const resourceId = requireResource(state, id);
  const config = allResources(obscureSecrets(state.revision.configuration)).find((each) => each.id === resourceId);
  if (!raw && config?.kind === "primitive" && config.template !== undefined)
    throw notSupported(`--query-xml for a resource with a template (${config.template})`, "use --query-xml-raw");
  const status = buildStatusModel(state, Date.now());
  const resource = findResource(status.view.resources, resourceId);
  const tree = resource ? resourceTree(resource, status, DEFAULT_DISPLAY).map(plainText) : [];
  const xml = config ? [printResource(config)] : [];
  const text = xml.flatMap((each) => printXml(each).trimEnd().split("\n"));
  return { lines: [...tree.map((line) => line.replace(/^ {2}(\* )?/, "")), "Resource XML:", ...text], xml };
}
