/** The verdict of the overview: the assessment of the services in two sentences, and the problems. */

import { isEmptyVersion } from "../../core/cib/revisions/history.js";
import { whyCommand } from "../../core/cib/setups/resource-names.js";
import { inputWithoutSecrets } from "../../core/client/scheduler-input.js";
import { isImpaired } from "../../core/health/forecast/assessment.js";
import { describeFaults } from "../../core/health/forecast/fault-texts.js";
import { listNames } from "../../core/health/forecast/faults.js";
import { pick } from "../../core/model/records.js";
import { fullText } from "../../core/resources/scheduler/explain/context.js";
import { explainState } from "../../core/resources/scheduler/explain/explain.js";
import { runScheduler, type SchedulerRun } from "../../core/resources/scheduler/pipeline.js";
import { missingTickets } from "../cluster/tickets.js";
import { type Assessment, describeRedundancy, essentialServices } from "../health/assessment.js";
import { awaitedNodes, type StatusModel } from "../model.js";
import { nodesOf, type ProblemLine } from "../problems/group.js";
import { primitivesWith } from "../problems/list.js";
import type { Explainer } from "../problems/problem.js";
import { healthLevel } from "../problems/summary.js";
import { pluralize } from "../text/lines.js";
import type { ResourceRow, Verdict } from "./schema.js";

const MAX_NAMED_ADDRESSES = 10;

export function buildVerdict(
  model: StatusModel,
  resources: readonly ResourceRow[],
  services: Assessment,
  lines: readonly ProblemLine[],
): Verdict {
  const problems = lines.map((line) => ({
    ...pick(line, "critical", "text", "subject", "advice"),
    resources: [...new Set(line.problems.flatMap((problem) => primitivesWith(model, problem) ?? []))],
    nodes: nodesOf(line.problems),
  }));
  const service = withMissingTickets(serviceVerdict(model, resources, services), model);
  const redundancy = describeRedundancy(model, services);
  return { level: healthLevel(lines, redundancy), service, redundancy, problems };
}

function serviceVerdict(
  { state }: StatusModel,
  rows: readonly ResourceRow[],
  services: Assessment,
): Verdict["service"] {
  const essential = essentialServices(services);
  if (essential.length === 0 && state.status.schedulerError !== undefined)
    return { state: "unknown", tone: "bad", text: "Unknown: the scheduler cannot read the configuration" };
  const awaited = awaitedNodes(state);
  if (awaited.length > 0)
    return { state: "none", tone: "quiet", text: `No configuration yet: waiting for ${listNames(awaited)}` };
  if (isEmptyVersion(state.revision.version) && state.mismatches?.some(({ setting }) => setting === "file"))
    return { state: "none", tone: "quiet", text: "No configuration yet" };
  if (essential.length === 0) return { state: "none", tone: "quiet", text: "No service is enabled" };
  const impaired = essential.filter(isImpaired);
  const known = impaired.filter((each) => each.state !== "unknown");
  if (impaired[0] && known.length === 0) {
    const { nodes, cause } = impaired[0];
    return { state: "unknown", tone: "bad", text: `${nodes.length > 0 ? "Unknown" : "Not serving here"}: ${cause}` };
  }
  if (known.length > 0) {
    const addresses = new Map(rows.map(({ id, address }) => [id, address]));
    const label = (id: string) => (addresses.get(id) ? `${id} (${addresses.get(id)})` : id);
    // The check of one service does not explain the outage of another.
    const hasFailingCheck = ({ faults }: Assessment[number]) => faults.some(({ kind }) => kind === "check");
    const causes = [...Map.groupBy(known, hasFailingCheck).values()].map((group) =>
      describeFaults(
        group.flatMap((each) => each.faults),
        label,
      ),
    );
    const checks = known.flatMap(({ faults }) => faults.find(({ kind }) => kind === "check")?.resource ?? []);
    // Each clause names one check, which would hide the extent of a wider outage.
    if (new Set(checks).size > 1) causes.unshift(`${known.length} of ${essential.length} services`);
    const isTotal = essential.every((each) => each.kind !== "main" || each.state === "down" || each.nodes.length === 0);
    const outage = isTotal ? "Down" : "Partly down";
    const text = `${known.every((each) => each.state === "starting") ? "Starting" : outage}: ${causes.filter(Boolean).join("; ")}`;
    return { state: isTotal ? "down" : "degraded", tone: "bad", text };
  }
  const running = services.filter(({ state }) => state === "up" || state === "not monitored");
  const parts = new Set(running.flatMap((each) => each.parts.map(({ id }) => id)));
  const addresses = rows.flatMap(({ id, address, servingOn }) =>
    address && parts.has(id) ? `${address} on ${servingOn.join(" ")}` : [],
  );
  const more = addresses.length > MAX_NAMED_ADDRESSES ? ` and ${addresses.length - MAX_NAMED_ADDRESSES} more` : "";
  const named = addresses.slice(0, MAX_NAMED_ADDRESSES).join(", ") + more;
  const unwatched = essential.find((each) => each.state === "not monitored");
  if (unwatched)
    return {
      state: "not monitored",
      tone: "warning",
      text: `Not monitored: ${unwatched.cause}${named && ` (${named})`}`,
    };
  const what = named || `${pluralize(parts.size, "resource")} running`;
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

/**
 * Asks the scheduler why a resource that should run is stopped.
 *
 * The returned function gives the first reason and a next step, or undefined if the scheduler fails. The scheduler runs
 * at its first call.
 */
export function stopExplainer({ state, now }: StatusModel): Explainer {
  let run: SchedulerRun | undefined;
  return (resource) => {
    try {
      run ??= runScheduler(inputWithoutSecrets(state, now));
      const points = explainState(run, resource).find(({ staysStopped }) => staysStopped)?.points;
      const point = points?.find(({ command }) => command !== undefined) ?? points?.[0];
      const command = point?.needsRepair ? undefined : point?.command;
      return point && `${fullText(point)}: run \`${command ?? whyCommand(state.revision.configuration, resource)}\``;
    } catch {
      return undefined;
    }
  };
}
