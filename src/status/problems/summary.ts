/** The one-line summary of the problems, and the exit code of `crm_mon -s`. */

import { printable } from "../../core/model/printable.js";
import { instanceViews } from "../../core/resources/scheduler/current.js";
import { missingTickets } from "../cluster/tickets.js";
import { assessmentOf, describeRedundancy } from "../health/assessment.js";
import type { StatusJson } from "../json/schema.js";
import type { StatusModel } from "../model.js";
import type { Verdict } from "../overview/schema.js";
import { pluralize } from "../text/lines.js";
import { findProblems, type ProblemLine } from "./group.js";

export type Health = StatusJson["health"];

export function checkHealth(model: StatusModel, services = assessmentOf(model)): Health {
  const lines = findProblems(model, services);
  const redundancy = describeRedundancy(model, services);
  const level = healthLevel(lines, redundancy);
  if (level === "ok") return { exitCode: 0, text: `CLUSTER OK: ${healthySummary(model)}` };
  // If there are problems, one of them is usually why a failover would not work.
  const text = printable(lines.map((line) => line.text).join(", ") || redundancy.text);
  return level === "critical"
    ? { exitCode: 2, text: `CLUSTER CRIT: ${text}` }
    : { exitCode: 1, text: `CLUSTER WARN: ${text}` };
}

export function healthLevel(lines: readonly ProblemLine[], redundancy: Verdict["redundancy"]): Verdict["level"] {
  if (lines.some(({ critical }) => critical)) return "critical";
  return lines.length > 0 || redundancy.tone === "warning" ? "warning" : "ok";
}

function healthySummary({ state, view }: StatusModel): string {
  const standby = view.nodes.filter((node) => node.standby).length;
  const maintenance = view.nodes.filter((node) => node.maintenance).length;
  const online = view.nodes.filter((node) => node.online && !node.standby && !node.maintenance).length;
  return [
    `${pluralize(online, "node")} online`,
    ...(standby > 0 ? [pluralize(standby, "standby node")] : []),
    ...(maintenance > 0 ? [pluralize(maintenance, "maintenance node")] : []),
    `${pluralize(view.resources.flatMap(instanceViews).length, "resource instance")} configured`,
    ...missingTickets(state).map(({ name }) => `passive for ticket ${name}`),
  ].join(", ");
}
