/** Assembles the sections of the text status in the order that `crm_mon` prints them. */

import type { DisplayOptions } from "../display-options.js";
import { filterNodes } from "../filter.js";
import type { StatusModel } from "../model.js";
import { attributeLines } from "./attribute-lines.js";
import { backendLines } from "./backend-lines.js";
import { banLines, cliConstraintLines } from "./constraint-lines.js";
import { drainLines } from "./drain-lines.js";
import { failedFencingLines, fencingLines } from "./fencing-lines.js";
import { fileLines } from "./file-lines.js";
import { failureBanLines, failureLines, historyLines } from "./history-lines.js";
import { heading, item, joinSections, type Line } from "./lines.js";
import { failedLinkLines } from "./link-lines.js";
import { nodeLines, nodeNameSpans, nodeStateSpan, uncleanNodeLines } from "./node-lines.js";
import { protectionLines } from "./protection-lines.js";
import { readinessLines } from "./readiness-lines.js";
import { requestLines } from "./request-lines.js";
import { inactiveLines, nodeResourceLines, resourceLines } from "./resource-lines.js";
import { maintenanceLines, summaryLines } from "./summary-lines.js";
import { ticketLines } from "./ticket-lines.js";

export function statusText(model: StatusModel, options: DisplayOptions): readonly Line[] {
  return joinSections([
    summaryLines(model, options),
    maintenanceLines(model, options),
    ...nodeAndResourceSections(model, options),
    protectionLines(model, options),
    backendLines(model, options),
    failedLinkLines(model, options),
    requestLines(model, options),
    drainLines(model, options),
    cliConstraintLines(model, options),
    attributeLines(model, options),
    historyLines(model, options),
    failureLines(model, options),
    failureBanLines(model, options),
    readinessLines(model, options),
    fileLines(model, options),
    failedFencingLines(model, options),
    ticketLines(model, options),
    banLines(model, options),
    fencingLines(model, options),
  ]);
}

/** Renders the node list and the resource list, or the resources grouped by node. */
function nodeAndResourceSections(model: StatusModel, options: DisplayOptions): Line[][] {
  const showsNodes = options.sections.has("nodes");
  const showsResources = options.sections.has("resources");
  if (options.groupByNode && showsResources) {
    return [nodesWithResources(model, options), options.inactive ? inactiveLines(model, options) : []];
  }
  return [showsNodes ? nodeLines(model, options) : [], showsResources ? resourceLines(model, options) : []];
}

function nodesWithResources(model: StatusModel, options: DisplayOptions): Line[] {
  const nodeItems = filterNodes(model, options).flatMap((node) => [
    item(1, ...nodeNameSpans(node, model, options), ": ", nodeStateSpan(node), ":"),
    ...uncleanNodeLines(node, model, 2),
    item(2, "Resources:"),
    ...nodeResourceLines(node.name, model, options),
  ]);
  return [heading("Node List:"), ...nodeItems];
}
