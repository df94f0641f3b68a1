/** The verdict of the overview: the assessment of the services in two sentences, and the problems. */

import { extractSchedulerInput } from "../../core/client/scheduler-input.js";
import { describeFaults, listNames } from "../../core/impact/faults.js";
import type { ResourceId } from "../../core/model/names.js";
import { fullText } from "../../core/scheduler/explain/context.js";
import { explainState } from "../../core/scheduler/explain/explain.js";
import { runScheduler, type SchedulerRun } from "../../core/scheduler/pipeline.js";
import { type Assessment, describeRedundancy, essentialServices } from "../assessment.js";
import { findProblems, healthLevel } from "../health.js";
import type { StatusModel } from "../model.js";
import { pluralize } from "../text/lines.js";
import { missingTickets } from "../tickets.js";
import type { ResourceRow, Verdict } from "./schema.js";

export function buildVerdict(model: StatusModel, resources: readonly ResourceRow[], services: Assessment): Verdict {
  const problems = findProblems(model, services, stopExplainer(model));
  const service = withMissingTickets(serviceVerdict(model, resources, services), model);
  const redundancy = describeRedundancy(model, services);
  return { level: healthLevel(problems, redundancy), service, redundancy, problems };
}

function serviceVerdict(
  { state }: StatusModel,
  rows: readonly ResourceRow[],
  services: Assessment,
): Verdict["service"] {
  const essential = essentialServices(services);
  if (essential.length === 0 && state.status.schedulerError !== undefined)
    return { state: "unknown", tone: "bad", text: "Unknown: the scheduler cannot read the configuration" };
  if (essential.length === 0) return { state: "none", tone: "quiet", text: "No service is enabled" };
  const impaired = essential.filter((each) => each.state !== "up");
  const known = impaired.filter((each) => each.state !== "unknown");
  if (impaired[0] && known.length === 0)
    return { state: "unknown", tone: "bad", text: `Not serving here: ${impaired[0].cause}` };
  if (known.length > 0) {
    const addresses = new Map(rows.map(({ id, address }) => [id, address]));
    const label = (id: string) => (addresses.get(id) ? `${id} (${addresses.get(id)})` : id);
    const faults = known.flatMap((each) => each.faults);
    const isTotal = essential.every(({ kind, nodes }) => kind !== "main" || nodes.length === 0);
    const text = `${isTotal ? "Down" : "Partly down"}: ${describeFaults(faults, label)}`;
    return { state: isTotal ? "down" : "degraded", tone: "bad", text };
  }
  const parts = new Set(services.flatMap((each) => (each.state === "up" ? each.parts.map(({ id }) => id) : [])));
  const addresses = rows.flatMap(({ id, address, servingOn }) =>
    address && parts.has(id) ? `${address} on ${servingOn.join(" ")}` : [],
  );
  const what =
    addresses.length > 0 && addresses.length <= 2
      ? addresses.join(", ")
      : `${pluralize(parts.size, "resource")} running`;
  return { state: "up", tone: "good", text: `Up: ${what}` };
}

function withMissingTickets(service: Verdict["service"], { state }: StatusModel): Verdict["service"] {
  const names = missingTickets(state).map(({ name, arbitration }) =>
    arbitration?.holder && arbitration.holder !== state.cluster ? `${name} (held by ${arbitration.holder})` : name,
  );
  if (names.length === 0) return service;
  const text = `for ticket ${listNames(names)}`;
  return { ...service, text: service.state === "none" ? `Passive ${text}` : `${service.text}; passive ${text}` };
}

// Asks the scheduler why a resource that should run is stopped.

/**
 * The returned function gives the first reason and a next step, or undefined if the scheduler fails. The scheduler runs
 * at its first call.
 */
function stopExplainer({ state, now }: StatusModel): (resource: ResourceId) => string | undefined {
  let run: SchedulerRun | undefined;
  return (resource) => {
    try {
      run ??= runScheduler(extractSchedulerInput(state, now));
      const points = explainState(run, resource).find(({ heading }) => heading.endsWith("stays stopped."))?.points;
      const point = points?.find(({ command }) => command !== undefined) ?? points?.[0];
      return point && `${fullText(point)}: run \`${point.command ?? `crm why ${resource}`}\``;
    } catch {
      return undefined;
    }
  };
}
