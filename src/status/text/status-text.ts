/** Assembles the sections of the text status in the order that `crm_mon` prints them. */

import type { DisplayOptions } from "../display-options.js";
import { shownNodes } from "../filter.js";
import type { StatusModel } from "../model.js";
import { attributeLines } from "./attribute-lines.js";
import { backendLines } from "./backend-lines.js";
import { banLines, pinLines } from "./constraint-lines.js";
import { failedFencingLines, fencingLines } from "./fencing-lines.js";
import { failureBanLines, failureLines, historyLines } from "./history-lines.js";
import { heading, item, joinSections, type Line } from "./lines.js";
import { failedLinkLines } from "./link-lines.js";
import { fencingWait, nodeLines, nodeName, nodeWords } from "./node-lines.js";
import { requestLines } from "./request-lines.js";
import { inactiveLines, resourceLines, resourcesOnNode } from "./resource-lines.js";
import { maintenanceLines, summaryLines } from "./summary-lines.js";

export function statusScreen(picture: StatusModel, options: DisplayOptions): readonly Line[] {
  return joinSections([
    summaryLines(picture, options),
    maintenanceLines(picture, options),
    ...placeSections(picture, options),
    backendLines(picture, options),
    failedLinkLines(picture, options),
    requestLines(picture, options),
    pinLines(picture, options),
    attributeLines(picture, options),
    historyLines(picture, options),
    failureLines(picture, options),
    failureBanLines(picture, options),
    failedFencingLines(picture, options),
    banLines(picture, options),
    fencingLines(picture, options),
  ]);
}

/** Renders the node list and the resource list, or the resources grouped by node. */
function placeSections(picture: StatusModel, options: DisplayOptions): Line[][] {
  const nodes = options.sections.has("nodes");
  const resources = options.sections.has("resources");
  if (options.groupByNode && resources) {
    return [nodesWithResources(picture, options), options.inactive ? inactiveLines(picture, options) : []];
  }
  return [nodes ? nodeLines(picture, options) : [], resources ? resourceLines(picture, options) : []];
}

function nodesWithResources(picture: StatusModel, options: DisplayOptions): Line[] {
  const below = shownNodes(picture, options).flatMap((node) => [
    item(1, ...nodeName(node, picture, options), ": ", nodeWords(node), ":"),
    ...fencingWait(node, picture, 2),
    item(2, "Resources:"),
    ...resourcesOnNode(node.name, picture, options),
  ]);
  return [heading("Node List:"), ...below];
}
