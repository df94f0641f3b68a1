/** Assembles the sections of the text status in the order that `crm_mon` prints them. */

import type { LocationConstraint } from "../../core/cib/configuration.js";
import { listPaths } from "../../core/cib/files/managed-files.js";
import { summarizeProtection } from "../../core/scheduler/protection-summary.js";
import { ticketWarnings } from "../cluster/ticket-warnings.js";
import { describeArbitration, type TicketView, ticketViews } from "../cluster/tickets.js";
import type { DisplayOptions, Section } from "../display-options.js";
import { filterNodes, isHistoryShown, isNodeShown, isShown } from "../filter.js";
import { checkRows, describeResult } from "../health/checks.js";
import { listFaults } from "../health/faults.js";
import { describeReadinessFault } from "../health/readiness.js";
import type { StatusModel } from "../model.js";
import { activeCliConstraints, filterBans } from "../resources/constraints.js";
import { describeDrain, listDrains } from "../resources/drains.js";
import { describeRolloutStep, fileProblems } from "../resources/files.js";
import { backendLines } from "./backend-lines.js";
import { formatDate } from "./date.js";
import { failedFencingLines, fencingLines } from "./fencing-lines.js";
import { failureBanLines, failureLines, historyLines } from "./history-lines.js";
import { heading, item, joinSections, type Line, section, styled } from "./lines.js";
import { failedLinkLines } from "./link-lines.js";
import {
  attributeLines,
  nodeLabel,
  nodeLines,
  nodeStateSpan,
  standbyCommentLines,
  uncleanNodeLines,
} from "./node-lines.js";
import { describeCliConstraint, requestLines } from "./request-lines.js";
import { inactiveLines, nodeResourceLines, resourceLines } from "./resource-lines.js";
import { maintenanceLines, summaryLines } from "./summary-lines.js";

export function statusText(model: StatusModel, options: DisplayOptions): readonly Line[] {
  const ifShown = (name: Section, render: (model: StatusModel, options: DisplayOptions) => Line[]) =>
    options.sections.has(name) ? render(model, options) : [];
  return joinSections([
    summaryLines(model, options),
    maintenanceLines(model, options),
    ...nodeAndResourceSections(model, options),
    ifShown("protection", protectionLines),
    ifShown("resources", checkLines),
    ifShown("backends", backendLines),
    ifShown("links", failedLinkLines),
    ifShown("resources", requestLines),
    ifShown("resources", drainLines),
    ifShown("resources", cliConstraintLines),
    ifShown("attributes", attributeLines),
    historyLines(model, options),
    ifShown("failures", failureLines),
    ifShown("failures", failureBanLines),
    ifShown("failures", addressProbeLines),
    ifShown("failures", readinessLines),
    ifShown("failures", fileLines),
    failedFencingLines(model, options),
    ticketLines(model, options),
    ifShown("bans", banLines),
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
    item(1, nodeLabel(node, model, options), ": ", nodeStateSpan(node), ":"),
    ...standbyCommentLines(node, model, 2),
    ...uncleanNodeLines(node, model, 2),
    item(2, "Resources:"),
    ...nodeResourceLines(node.name, model, options),
  ]);
  return [heading("Node List:"), ...nodeItems];
}

function checkLines(model: StatusModel, options: DisplayOptions): Line[] {
  const rows = checkRows(model).filter(({ id, node }) => isShown({ resource: id, node }, model, options));
  const items = [...Map.groupBy(rows, ({ id, description }) => `${id} (${description}):`)].flatMap(
    ([title, results]) => [
      item(1, title),
      ...results.map((row) =>
        item(
          2,
          `${row.node}: `,
          styled(row.status.text, row.status.tone),
          ` since ${formatDate(row.since)}: ${describeResult(row)}`,
        ),
      ),
    ],
  );
  return section("Health Checks:", items);
}

/** Returns the section for the connections that continue on an address's previous node. */
function drainLines(model: StatusModel, options: DisplayOptions): Line[] {
  const drains = listDrains(model.state).filter(({ node }) => isNodeShown(node, model, options));
  const items = drains.map((drain) => item(1, describeDrain(drain)));
  return section("Draining Connections:", items);
}

/**
 * Returns the "Managed Files" section of the text status. It appears only during a rollout or if there is a problem.
 */
function fileLines(model: StatusModel, options: DisplayOptions): Line[] {
  const problems = fileProblems(model.state, model.now)
    .filter(({ node }) => node === undefined || isNodeShown(node, model, options))
    .map(({ kind, text, remedy }) => {
      const needsCommand = kind === "unloaded" || kind === "refused-renewal" || kind === "exposed";
      return item(1, styled(needsCommand ? `${text}; ${remedy}` : text, kind === "expired" ? "bad" : "warning"));
    });
  return section("Managed Files:", [...rolloutLines(model), ...problems]);
}

function rolloutLines({ state }: StatusModel): Line[] {
  const rollout = state.revision.files?.rollout;
  if (!rollout) return [];
  const paths = listPaths(rollout.files.map(({ path }) => path));
  return [item(1, `rollout of ${paths}: ${describeRolloutStep(state, rollout.id)}`)];
}

/**
 * Returns the "Protection" section of the text status: what keeps each resource from running twice when a node is lost.
 *
 * Resources with the same protection share a line.
 */
function protectionLines(model: StatusModel, options: DisplayOptions): Line[] {
  const { view } = model;
  const summaries = view.settings.primitives
    .filter(({ id, isFenceDevice }) => !isFenceDevice && isHistoryShown(id, model, options))
    .map((resource) => ({ id: resource.id, ...summarizeProtection(view, resource) }));
  const items = [...Map.groupBy(summaries, ({ text }) => text)].map(([text, group]) => {
    const style = group.some(({ hasGap }) => hasGap) ? "warning" : "good";
    return item(1, `${group.map(({ id }) => id).join(" ")}: `, styled(text, style));
  });
  return section("Protection:", items);
}

function addressProbeLines(model: StatusModel, options: DisplayOptions): Line[] {
  const items = listFaults(model.view, "address-probe")
    .filter((fault) => isShown(fault, model, options))
    .map(({ service, node, reason, since }) =>
      item(1, styled(`${service} on ${node}: ${reason}`, "bad"), `, since ${formatDate(since)}`),
    );
  return section("Failed Address Probes:", items);
}

/** Returns the "Readiness Problems" section of the text status. */
function readinessLines(model: StatusModel, options: DisplayOptions): Line[] {
  const items = listFaults(model.view, "readiness")
    .filter((fault) => isShown(fault, model, options))
    .map((fault) => {
      const text = styled(describeReadinessFault(model.view, fault), fault.state === "warning" ? "warning" : "bad");
      return item(1, text, `, since ${formatDate(fault.since ?? 0)}`);
    });
  return section("Readiness Problems:", items);
}

/** Returns the "Negative Location Constraints" section. */
function banLines(model: StatusModel, options: DisplayOptions): Line[] {
  const items = filterBans(model, options).map((ban) => item(1, banText(ban)));
  return section("Negative Location Constraints:", items);
}

function banText({ id, resource, node, role }: LocationConstraint): string {
  return `${id}\tprevents ${resource} from ${role === "Promoted" ? "becoming Promoted" : "running"} on ${node}`;
}

/**
 * Returns the "Move and Ban Constraints" section. It is shown by default, because a forgotten `move` or `ban` looks
 * like a cluster that does not fail over.
 */
function cliConstraintLines(model: StatusModel): Line[] {
  const items = activeCliConstraints(model).map((each) =>
    item(1, styled(describeCliConstraint(model, each), "warning")),
  );
  return section("Move and Ban Constraints:", items);
}

/**
 * Returns the section for tickets. Unlike Pacemaker's, it is shown by default, because it explains stopped resources.
 */
export function ticketLines(model: StatusModel, options: DisplayOptions): Line[] {
  const tickets = options.sections.has("tickets") ? ticketViews(model.state) : [];
  return tickets.length > 0 ? [heading("Tickets:"), ...tickets.flatMap((ticket) => ticketItems(ticket, model))] : [];
}

function ticketItems(ticket: TicketView, { state, now }: StatusModel): Line[] {
  const { name, granted, standby, lastGranted, arbitration } = ticket;
  const time = lastGranted === undefined ? "" : ` last-granted="${formatDate(lastGranted * 1000)}"`;
  return [
    item(1, `${name}: ${granted ? "granted" : "revoked"}${standby ? " [standby]" : ""}${time}`),
    ...(arbitration ? [item(2, `automatic: ${describeArbitration(arbitration, now)}`)] : []),
    ...ticketWarnings(state, ticket, now).map(({ message }) => item(2, styled(message, "warning"))),
  ];
}
