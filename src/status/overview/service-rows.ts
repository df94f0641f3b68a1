/** The service table of the overview: one row for each thing that clients use, under the name that the user gave it. */

import { listSetups } from "../../core/cib/setups/setups.js";
import type { ServiceAssessment } from "../../core/health/forecast/assessment.js";
import { listNames } from "../../core/health/forecast/faults.js";
import type { NodeLoss } from "../../core/health/forecast/node-loss.js";
import { listReasons, listSubjects, withCaveat } from "../../core/health/forecast/standbys.js";
import { at } from "../../core/model/collections.js";
import { sortedNames } from "../../core/model/names.js";
import { primitivesIn, type ResourceSettings } from "../../core/resources/scheduler/resolve/settings.js";
import { isHelper } from "../../core/resources/scheduler/services.js";
import { unprobedServices, untestedPortsOf } from "../health/address-probe.js";
import { type Assessment, worstLoss } from "../health/assessment.js";
import type { StatusModel } from "../model.js";
import type { Problem } from "../problems/problem.js";
import type { Failover, Label, ResourceRow, ServiceRow, Tone } from "./schema.js";
import { serviceRanker } from "./service-order.js";

const TONES: Partial<Record<ServiceAssessment["state"], Tone>> = { up: "good", passive: "quiet", down: "bad" };

/**
 * Returns the rows with the worst problems first, and otherwise in configuration order. The assessment omits a service that
 * the user has stopped, but the table lists it.
 */
export function serviceRows(
  model: StatusModel,
  resources: readonly ResourceRow[],
  services: Assessment,
  problems: readonly Problem[],
): ServiceRow[] {
  const { view } = model;
  const setups = listSetups(view.input.configuration);
  const setupOf = ({ id }: ResourceSettings) => setups.find((setup) => setup.resources.some((each) => each.id === id));
  const assessments = new Map(services.map((service) => [service.id, service]));
  const unprobed = unprobedServices(view, services);
  const rows = new Map(resources.map((row) => [row.id, row]));
  const roots = view.settings.resources.filter(
    (root) => assessments.has(root.id) || (isDisabled(root) && !(root.kind === "clone" && setupOf(root))),
  );
  // The IPv4 and IPv6 addresses of a set-up share a row. A proxy that has lost its address is not that service.
  const byName = Map.groupBy(roots, (root) => (root.kind === "clone" ? undefined : setupOf(root)?.name) ?? root.id);
  const rankOf = serviceRanker(model, problems);
  const ranked = [...byName].map(([name, members]) => {
    const assessed = members.flatMap(({ id }) => assessments.get(id) ?? []);
    return { name, members, assessed, rank: rankOf(assessed) };
  });
  ranked.sort((a, b) => a.rank - b.rank);
  return ranked.map(({ name, members, assessed }) => {
    const own = members.flatMap(primitivesIn);
    const parts = assessed.length > 0 ? assessed.flatMap((service) => service.parts) : own;
    // An address that follows another service does not take that service's address into its row.
    const addressed = parts.filter(({ id }) => !assessments.has(id) || members.some((root) => root.id === id));
    const first = at(members, 0);
    const failover = failoverOf(assessed);
    // A service that is down may still run and hold its address, as when its check fails on every node.
    const holders = members.flatMap(({ id }) => rows.get(id)?.servingOn ?? []);
    const serving = assessed.flatMap(({ nodes }) => nodes);
    const reached = serving.length > 0 ? serving : holders;
    return {
      name,
      resource: rows.has(first.id) ? first.id : at(own, 0).id,
      addresses: [...new Set(addressed.flatMap(({ id }) => rows.get(id)?.address?.split(" ") ?? []))],
      state: stateOf(view, assessed, unprobed),
      nodes: sortedNames(new Set(assessed.length > 0 ? reached : own.flatMap(({ id }) => rows.get(id)?.nodes ?? []))),
      ...(failover && { failover }),
    };
  });
}

function isDisabled(resource: ResourceSettings): boolean {
  return primitivesIn(resource).find((each) => !isHelper(each))?.targetRole === "Stopped";
}

function stateOf(view: StatusModel["view"], services: Assessment, unprobed: readonly string[]): Label {
  if (services.length === 0) return { text: "disabled", tone: "quiet" };
  const states = services.map(({ state }) => state);
  const impaired = states.find((state) => state !== "up") ?? "up";
  const state = impaired === "down" && states.includes("up") ? "degraded" : impaired;
  if (state === "up" && services.some((each) => untestedPortsOf(view, each).length > 0))
    return { text: "up, UDP not tested", tone: "good" };
  if (services.every(({ id }) => unprobed.includes(id))) return { text: "up, not probed", tone: "good" };
  return { text: state, tone: TONES[state] ?? "warning" };
}

/** Returns the worst outcome of losing a node that serves clients. */
function failoverOf(services: Assessment): Failover | undefined {
  const serving = services.flatMap(({ nodes }) => nodes);
  const worst = worstLoss(services.flatMap(({ nodes, losses }) => losses.filter(({ node }) => nodes.includes(node))));
  return worst && describeFailover(worst, serving);
}

/** Returns the outcome of a loss as a predicate, such as `moves to lb2`. `serving` are the nodes that serve clients now. */
export function describeFailover(loss: NodeLoss, serving: readonly string[]): Failover {
  switch (loss.outcome) {
    case "fails":
      return { text: `goes down: ${loss.reason}`, tone: "warning" };
    case "impaired": {
      const brief = `moves to ${listNames(loss.nodes)}, but loses ${listSubjects(loss.lacking)}`;
      return { text: `${brief}: ${listReasons(loss.lacking)}`, brief, tone: "warning" };
    }
    case "conditional": {
      const brief = `moves only if ${loss.reason}`;
      return { text: withCaveat(brief, loss.caveat), ...(loss.caveat && { brief }), tone: "quiet" };
    }
    case "unknown":
      return { text: `unknown: ${loss.reason}`, tone: "quiet" };
    case "survives": {
      const targets = loss.nodes.filter((node) => !serving.includes(node));
      const text = targets.length < loss.nodes.length ? "continues on the others" : `moves to ${listNames(targets)}`;
      const brief = loss.caveat?.kind === "untested" && `${text} (not all tested)`;
      return { text: withCaveat(text, loss.caveat), ...(brief && { brief }), tone: "good" };
    }
  }
}

/**
 * Returns the first address and the number of others, such as `192.0.2.10 +2`, which fits into a column. Empty without
 * an address.
 */
export function abbreviateAddresses({ addresses: [first = "", ...others] }: ServiceRow): string {
  return others.length > 0 ? `${first} +${others.length}` : first;
}
