/** The verdict of the overview: whether the services are up, and whether they would survive the loss of a node. */

import { hasNoServerUp } from "../../core/cib/backend-attributes.js";
import { extractSchedulerInput } from "../../core/client/scheduler-input.js";
import { getOwn } from "../../core/model/records.js";
import { findServices, type Service, type ServicePart } from "../../core/scheduler/services.js";
import { nodeBackends } from "../backends.js";
import { findProblems, type HealthProblem } from "../health.js";
import { isUnreachable } from "../membership.js";
import type { StatusModel } from "../model.js";
import { passiveResources } from "../passive-resources.js";
import { keyRotationWarnings } from "../text/key-rotation.js";
import { pluralize } from "../text/lines.js";
import { missingTickets } from "../tickets.js";
import { usesAvailabilityMode } from "../two-node.js";
import type { NodeLosses } from "./node-loss.js";
import type { BackendRow, Overview, ResourceRow, ServerRow, Verdict } from "./schema.js";
import { stopExplainer } from "./stop-reasons.js";

export function buildVerdict(
  model: StatusModel,
  { resources, backends, servers }: Pick<Overview, "resources" | "backends" | "servers">,
  losses: NodeLosses,
): Verdict {
  const problems: HealthProblem[] = [
    ...findProblems(model, stopExplainer(model)),
    ...serverWarnings(servers),
    ...keyRotationWarnings(model.state).map(warning),
  ];
  const { stopped: passive } = passiveResources(model);
  const wanted = resources.filter(
    ({ id, kind, disabled, serving }) => kind === "primitive" && !disabled && (serving || !passive.has(id)),
  );
  const service = withMissingTickets(serviceVerdict(model, wanted, backends), model);
  const redundancy = redundancyVerdict(model, wanted, losses);
  const isCritical = problems.some(({ critical }) => critical);
  const needsAttention = problems.length > 0 || redundancy.tone === "warning" || service.tone === "bad";
  return { level: isCritical ? "critical" : needsAttention ? "warning" : "ok", service, redundancy, problems };
}

function warning(text: string): HealthProblem {
  return { critical: false, text };
}

/** A server that an administrator has taken out of service is not a problem. */
function serverWarnings(servers: readonly ServerRow[]): HealthProblem[] {
  const down = servers.filter(({ state, health }) => state === "ready" && (health === "down" || health === "partial"));
  if (down.length === 0) return [];
  const text = `server down: ${listNames(down.map(({ backend, server }) => `${backend}/${server}`))}`;
  return [{ ...warning(text), advice: "the health check fails: repair the server, or run `crm backend disable`" }];
}

function serviceVerdict(
  model: StatusModel,
  wanted: readonly ResourceRow[],
  backends: readonly BackendRow[],
): Verdict["service"] {
  const { quorate, self } = model.state;
  const { schedulerError } = model.state.status;
  if (wanted.length === 0 && schedulerError !== undefined)
    return { state: "unknown", tone: "bad", text: "Unknown: the scheduler cannot read the configuration" };
  if (wanted.length === 0) return { state: "none", tone: "quiet", text: "No service is enabled" };
  const down = wanted.filter(({ serving }) => !serving);
  if (down.length > 0 && !quorate && !usesAvailabilityMode(model))
    return { state: "unknown", tone: "bad", text: `Not serving here: ${self} has no quorum` };
  // The absent node of a pair may still serve the clients.
  const findings = getOwn(model.state.status.nodes, self)?.conditions?.addresses;
  if (down.length > 0 && down.every(({ id }) => getOwn(findings, id)?.use === "in-use")) {
    const text = `Not serving here: the other node, or another host, answers for ${listNames(down.map(({ id }) => id))}`;
    return { state: "unknown", tone: "bad", text };
  }
  const rows = new Map(wanted.map((row) => [row.id, row]));
  const services = wantedServices(model, rows);
  const unserved = services.filter((service) => !isServed(service, rows, model));
  const dead = [...new Set(backends.filter(({ up, total }) => up === 0 && total > 0).map(({ name }) => name))];
  if (down.length + unserved.length + dead.length > 0) {
    const isTotal = down.length === wanted.length || (services.length > 0 && unserved.length === services.length);
    const text = `${isTotal ? "Down" : "Partly down"}: ${describeMissing(down, dead, unserved)}`;
    return { state: isTotal ? "down" : "degraded", tone: "bad", text };
  }
  const addresses = wanted.flatMap(({ address, nodes }) => (address ? [`${address} on ${nodes.join(" ")}`] : []));
  const what =
    addresses.length > 0 && addresses.length <= 2
      ? addresses.join(", ")
      : `${pluralize(wanted.length, "resource")} running`;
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

function wantedServices(model: StatusModel, wanted: ReadonlyMap<string, ResourceRow>): Service[] {
  const { state, view, now } = model;
  const { unpromoted } = passiveResources(model);
  return findServices({ ...view, input: extractSchedulerInput(state, now) }).filter(({ parts }) =>
    parts.every(({ id, mustBePromoted }) => wanted.has(id) && !(mustBePromoted && unpromoted.has(id))),
  );
}

/** Whether one node runs every part of the service, with a server behind each proxy. */
function isServed({ parts }: Service, rows: ReadonlyMap<string, ResourceRow>, model: StatusModel): boolean {
  const runsOn = (node: string, { id, mustBePromoted }: ServicePart) => {
    const row = rows.get(id);
    return row?.servingOn.includes(node) && (!mustBePromoted || row.promoted.includes(node));
  };
  return model.view.nodes.some(({ name }) =>
    parts.every((part) => runsOn(name, part) && !hasNoServerUp(nodeBackends(name, model), part.id)),
  );
}

function describeMissing(down: readonly ResourceRow[], backends: readonly string[], services: readonly Service[]) {
  if (down.length > 0)
    return `${listNames(down.map(({ id, address }) => (address ? `${id} (${address})` : id)))} not running`;
  if (backends.length > 0) return `no server is up in backend ${listNames(backends)}`;
  const needsPromotion = services.every(({ parts }) => parts.some(({ mustBePromoted }) => mustBePromoted));
  return `${listNames(services.map(({ id }) => id))} ${needsPromotion ? "has no promoted instance" : "is not fully running on any node"}`;
}

function redundancyVerdict(
  model: StatusModel,
  wanted: readonly ResourceRow[],
  losses: NodeLosses,
): Verdict["redundancy"] {
  const serving = new Set(wanted.filter((row) => row.serving).map(({ id }) => id));
  const where = model.view.nodes.some(isUnreachable) ? " on the reachable nodes" : "";
  if (serving.size === 0) return { survives: false, tone: "quiet", text: `Nothing is running${where}` };
  const fatal = [...losses].flatMap(([node, takeovers]) =>
    [...takeovers].flatMap(([id, takeover]) =>
      serving.has(id) && "reason" in takeover ? { node, id, ...takeover } : [],
    ),
  );
  const [first] = fatal;
  if (!first) {
    if (model.state.dc === undefined) return { survives: false, tone: "warning", text: "Unknown: there is no DC" };
    if (serving.size < wanted.length)
      return { survives: false, tone: "quiet", text: "Only the resources that are running survive the loss of a node" };
    return { survives: true, tone: "good", text: "Survives the loss of any one node" };
  }
  const alike = fatal.filter(({ reason }) => reason === first.reason);
  const nodes = listNames([...new Set(alike.map(({ node }) => node))], " or ");
  const ids = [...new Set(alike.map(({ id }) => id))];
  const subject = ids.length === serving.size ? "Would" : `${listNames(ids)} would`;
  return { survives: false, tone: "warning", text: `${subject} not survive losing ${nodes}: ${first.reason}` };
}

function listNames(names: readonly string[], separator = ", "): string {
  return names.length <= 3
    ? names.join(separator)
    : `${names.slice(0, 2).join(separator)} and ${names.length - 2} more`;
}
