/** The output of `crm status` on a terminal: one line for each service, and then the problems. */

import { listNames } from "../../core/health/forecast/faults.js";
import { at, sum } from "../../core/model/collections.js";
import { isHelper } from "../../core/resources/scheduler/services.js";
import { standbyNotes } from "../cluster/nodes.js";
import { usesAvailabilityMode } from "../cluster/two-node.js";
import type { StatusModel } from "../model.js";
import { buildOverview } from "../overview/overview.js";
import type { Overview, ServiceRow } from "../overview/schema.js";
import { abbreviateAddresses } from "../overview/service-rows.js";
import { splitAdvice } from "../problems/group.js";
import { activeCliConstraints } from "../resources/constraints.js";
import { listDrains, summarizeDrains } from "../resources/drains.js";
import { maintenanceNotes } from "../resources/maintenance.js";
import { joinSections, type Line, line, pluralize, type Span, styled } from "./lines.js";
import { describeCliConstraint } from "./request-lines.js";
import { levelSpan } from "./verdict-lines.js";

const TITLES = ["SERVICE", "ADDRESS", "STATE", "ON"];
const FAILOVER_TITLE = "IF THAT NODE FAILS";
const GAP = 2;

/** `columns` is the width of the terminal. */
export function serviceLines(model: StatusModel, columns = Infinity): readonly Line[] {
  const overview = buildOverview(model);
  const { services, verdict } = overview;
  return joinSections([
    [titleLine(overview)],
    services.length > 0 ? tableLines(services, columns) : [line(verdict.service.text)],
    problemLines(overview),
    notes(model, overview).map((note) => line(note)),
  ]);
}

function titleLine({ cluster, verdict, nodes }: Overview): Line {
  const online = nodes.filter((node) => node.online);
  const facts = [
    `${online.length} of ${pluralize(nodes.length, "node")} online`,
    ...online.filter(({ state }) => state.tone !== "good").map(({ name, state }) => `${name}: ${state.text}`),
  ];
  return line(styled(`${cluster}: `, "heading"), levelSpan(verdict.level), ` (${facts.join("; ")})`);
}

function tableLines(services: readonly ServiceRow[], columns: number): Line[] {
  const rows = [TITLES.map((title) => styled(title, "heading")), ...services.map(cellsOf)];
  const widths = TITLES.map((_, column) => Math.max(...rows.map((row) => row[column]?.text.length ?? 0)) + GAP);
  const room = columns - sum(widths);
  const lastCells = [styled(FAILOVER_TITLE, "heading"), ...services.map((service) => failoverCell(service, room))];
  const pad = (cell: Span, column: number) => ({ ...cell, text: cell.text.padEnd(at(widths, column)) });
  return rows.map((row, index) => line(...row.map(pad), at(lastCells, index)));
}

function cellsOf(service: ServiceRow): Line {
  const { name, state, nodes } = service;
  return line(name, abbreviateAddresses(service) || "-", styled(state.text, state.tone), nodes.join(" ") || "-");
}

function failoverCell({ failover }: ServiceRow, room: number): Span | string {
  if (!failover) return "-";
  const text = failover.text.length > room ? (failover.brief ?? failover.text) : failover.text;
  return failover.tone === "warning" ? styled(text, "warning") : text;
}

function problemLines({ verdict: { problems, redundancy }, services }: Overview): Line[] {
  // The table covers only the loss of the nodes that serve.
  const isRiskHidden = redundancy.tone === "warning" && !services.some(({ failover }) => failover?.tone === "warning");
  return [
    ...problems.flatMap(({ text, critical, advice }) => [
      line(styled(text, critical ? "bad" : "warning")),
      ...splitAdvice(advice).map((sentence) => line(`  ${sentence}`)),
    ]),
    ...(isRiskHidden ? [line(styled(redundancy.text, "warning"))] : []),
  ];
}

/** Returns facts that are no problem, but that an administrator must know before acting. */
function notes(model: StatusModel, { servers }: Overview): string[] {
  return [
    ...standbyNotes(model),
    ...maintenanceNotes(model),
    // A constraint that never expires is among the problems.
    ...activeCliConstraints(model).flatMap((each) => (each.until ? describeCliConstraint(model, each) : [])),
    ...splitRisk(model),
    ...summarizeDrains(listDrains(model.state)),
    ...servers.flatMap(({ backend, server, state, status }) =>
      state === "ready" ? [] : `server ${backend}/${server}: ${status.text}`,
    ),
  ];
}

function splitRisk(model: StatusModel): string[] {
  if (usesAvailabilityMode(model)) return ["Availability mode: in a network split, both nodes may run a service."];
  const unfenced = model.view.settings.primitives.filter(
    (each) => !each.clone && !isHelper(each) && (each.requires === "quorum" || each.requires === "nothing"),
  );
  return unfenced.length > 0 ? [`May run twice when a node is lost: ${listNames(unfenced.map(({ id }) => id))}`] : [];
}
