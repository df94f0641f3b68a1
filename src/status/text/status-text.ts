/** Assembles the sections of the text status in the order that `crm_mon` prints them. */

import { listPaths } from "../../core/cib/files/managed-files.js";
import { summarizeProtection } from "../../core/resources/scheduler/protection-summary.js";
import { ticketWarnings } from "../cluster/ticket-warnings.js";
import { describeArbitration, ticketViews } from "../cluster/tickets.js";
import type { DisplayOptions, Section } from "../display-options.js";
import { filterNodes, isHistoryShown, isNodeShown, isShown } from "../filter.js";
import { checkRows, describeResult } from "../health/checks.js";
import { listFaults } from "../health/faults.js";
import { describeReadinessFault } from "../health/readiness.js";
import type { StatusModel } from "../model.js";
import type { CheckRow } from "../overview/schema.js";
import { activeCliConstraints, filterBans } from "../resources/constraints.js";
import { describeDrain, listDrains } from "../resources/drains.js";
import { describeRolloutStep, fileProblems } from "../resources/files.js";
import { backendItems } from "./backend-lines.js";
import { formatDate } from "./date.js";
import { failedFencingItems, fencingLines } from "./fencing-lines.js";
import { failureBanItems, failureItems, historyLines } from "./history-lines.js";
import { heading, item, joinSections, type Line, line, section, styled } from "./lines.js";
import { failedLinkItems } from "./link-lines.js";
import { attributeLines, nodeEntry, nodeLines } from "./node-lines.js";
import { describeCliConstraint, requestItems } from "./request-lines.js";
import { inactiveLines, nodeResourceLines, resourceLines } from "./resource-lines.js";
import { maintenanceLines, summaryLines } from "./summary-lines.js";

export function statusText(model: StatusModel, options: DisplayOptions): readonly Line[] {
  const list = (name: Section, title: string, items: (model: StatusModel, options: DisplayOptions) => Line[]) =>
    options.sections.has(name) ? section(title, items(model, options)) : [];
  return joinSections([
    summaryLines(model, options),
    maintenanceLines(model, options),
    ...nodeAndResourceSections(model, options),
    list("protection", "Protection:", protectionItems),
    list("resources", "Health Checks:", checkItems),
    list("backends", "Proxy Backends:", backendItems),
    list("links", "Failed Links:", failedLinkItems),
    list("resources", "Pending Requests:", requestItems),
    list("resources", "Draining Connections:", drainItems),
    // Shown by default, because a forgotten `move` or `ban` looks like a cluster that does not fail over.
    list("resources", "Move and Ban Constraints:", cliConstraintItems),
    options.sections.has("attributes") ? attributeLines(model, options) : [],
    historyLines(model, options),
    list("failures", "Failed Resource Actions:", failureItems),
    list("failures", "Bans Caused by Failures:", failureBanItems),
    list("failures", "Failed Address Probes:", addressProbeItems),
    list("failures", "Readiness Problems:", readinessItems),
    list("failures", "Managed Files:", fileItems),
    list("fencing-failed", "Failed Fencing Actions:", failedFencingItems),
    // Unlike Pacemaker's, this section is shown by default, because it explains stopped resources.
    list("tickets", "Tickets:", ticketItems),
    list("bans", "Negative Location Constraints:", banItems),
    fencingLines(model, options),
  ]);
}

/** Renders the node list and the resource list, or the resources grouped by node. */
function nodeAndResourceSections(model: StatusModel, options: DisplayOptions): Line[][] {
  const showsNodes = options.sections.has("nodes");
  const showsResources = options.sections.has("resources");
  if (options.groupByNode && showsResources)
    return [nodesWithResources(model, options), options.inactive ? inactiveLines(model, options) : []];
  return [showsNodes ? nodeLines(model, options) : [], showsResources ? resourceLines(model, options) : []];
}

function nodesWithResources(model: StatusModel, options: DisplayOptions): Line[] {
  const nodeItems = filterNodes(model, options).flatMap((node) => [
    ...nodeEntry(node, model, options, line(":")),
    item(2, "Resources:"),
    ...nodeResourceLines(node.name, model, options),
  ]);
  return [heading("Node List:"), ...nodeItems];
}

function checkItems(model: StatusModel, options: DisplayOptions): Line[] {
  const rows = checkRows(model).filter(({ id, node }) => isShown({ resource: id, node }, model, options));
  const byTitle = Map.groupBy(rows, ({ id, description }) => `${id} (${description}):`);
  return [...byTitle].flatMap(([title, results]) => [item(1, title), ...results.map(checkResultLine)]);
}

function checkResultLine(row: CheckRow): Line {
  const { node, status, since } = row;
  return item(2, `${node}: `, styled(status.text, status.tone), ` since ${formatDate(since)}: ${describeResult(row)}`);
}

function drainItems(model: StatusModel, options: DisplayOptions): Line[] {
  const drains = listDrains(model.state).filter(({ node }) => isNodeShown(node, model, options));
  return drains.map((drain) => item(1, describeDrain(drain)));
}

function fileItems(model: StatusModel, options: DisplayOptions): Line[] {
  const problems = fileProblems(model.state, model.now)
    .filter(({ node }) => node === undefined || isNodeShown(node, model, options))
    .map(({ kind, text, remedy }) => {
      const needsCommand = kind === "unloaded" || kind === "refused-renewal" || kind === "exposed";
      return item(1, styled(needsCommand ? `${text}; ${remedy}` : text, kind === "expired" ? "bad" : "warning"));
    });
  const rollout = model.state.revision.files?.rollout;
  if (!rollout) return problems;
  const paths = listPaths(rollout.files.map(({ path }) => path));
  return [item(1, `rollout of ${paths}: ${describeRolloutStep(model.state, rollout.id)}`), ...problems];
}

/** Says what keeps each resource from running twice when a node is lost. Resources with the same protection share a line. */
function protectionItems(model: StatusModel, options: DisplayOptions): Line[] {
  const { view } = model;
  const summaries = view.settings.primitives
    .filter(({ id, isFenceDevice }) => !isFenceDevice && isHistoryShown(id, model, options))
    .map((resource) => ({ id: resource.id, ...summarizeProtection(view, resource) }));
  return [...Map.groupBy(summaries, ({ text }) => text)].map(([text, group]) => {
    const style = group.some(({ hasGap }) => hasGap) ? "warning" : "good";
    return item(1, `${group.map(({ id }) => id).join(" ")}: `, styled(text, style));
  });
}

function addressProbeItems(model: StatusModel, options: DisplayOptions): Line[] {
  const faults = listFaults(model.view, "address-probe").filter((fault) => isShown(fault, model, options));
  return faults.map(({ service, node, reason, since }) =>
    item(1, styled(`${service} on ${node}: ${reason}`, "bad"), `, since ${formatDate(since)}`),
  );
}

function readinessItems(model: StatusModel, options: DisplayOptions): Line[] {
  const faults = listFaults(model.view, "readiness").filter((fault) => isShown(fault, model, options));
  return faults.map((fault) => {
    const text = styled(describeReadinessFault(model.view, fault), fault.state === "warning" ? "warning" : "bad");
    return item(1, text, `, since ${formatDate(fault.since ?? 0)}`);
  });
}

function banItems(model: StatusModel, options: DisplayOptions): Line[] {
  return filterBans(model, options).map(({ id, resource, node, role }) =>
    item(1, `${id}\tprevents ${resource} from ${role === "Promoted" ? "becoming Promoted" : "running"} on ${node}`),
  );
}

function cliConstraintItems(model: StatusModel): Line[] {
  return activeCliConstraints(model).map((each) => item(1, styled(describeCliConstraint(model, each), "warning")));
}

export function ticketItems({ state, now }: StatusModel): Line[] {
  return ticketViews(state).flatMap((ticket) => {
    const { name, granted, standby, lastGranted, arbitration } = ticket;
    const time = lastGranted === undefined ? "" : ` last-granted="${formatDate(lastGranted * 1000)}"`;
    return [
      item(1, `${name}: ${granted ? "granted" : "revoked"}${standby ? " [standby]" : ""}${time}`),
      ...(arbitration ? [item(2, `automatic: ${describeArbitration(arbitration, now)}`)] : []),
      ...ticketWarnings(state, ticket, now).map(({ message }) => item(2, styled(message, "warning"))),
    ];
  });
}
