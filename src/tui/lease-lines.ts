/** Countdowns for leased addresses (core/lease) that a lost node may still hold, with the node that will take over. */

import { extractSchedulerInput } from "../core/client/scheduler-input.js";
import { sortedNames } from "../core/model/names.js";
import type { ClusterState } from "../core/protocol/client-api.js";
import { instanceViews } from "../core/scheduler/current.js";
import { type Placement, schedule } from "../core/scheduler/schedule.js";
import type { StatusModel } from "../status/model.js";
import { item, type Line, naming, type Span } from "../status/text/lines.js";

/** The placement of each instance after the outstanding leases have expired. */
export type Heirs = Readonly<Record<string, Placement>>;

/** Runs the scheduler as if the leases had expired. Returns no placements if no lease is outstanding. */
export function heirsOf(state: ClusterState): Heirs {
  const { leases } = state.status;
  if (!leases || leases.over) return {};
  return schedule({ ...extractSchedulerInput(state, leases.until), leases: "over" }).placements;
}

export function leaseLines({ state, view, now }: StatusModel, heirs: Heirs): Line[] {
  const { leases } = state.status;
  if (!leases || leases.over) return [];
  const gone = view.nodes.filter((node) => node.state === "lost" || node.state === "unseen").map(({ name }) => name);
  const leased = new Set(
    view.observation.instances.flatMap((each) => (each.resource.requires === "lease" ? each.historyId : [])),
  );
  const waiting = view.resources
    .flatMap(instanceViews)
    .filter(({ historyId, on }) => leased.has(historyId) && on.every(({ node }) => gone.includes(node)));
  const left = (Math.max(0, leases.until - now) / 1000).toFixed(1);
  return waiting.map(({ id, historyId, on }) => {
    const holders = on.length > 0 ? sortedNames(on.map(({ node }) => node)) : gone;
    const where = holders.flatMap((name, index): Span[] => [{ text: index > 0 ? " or " : "" }, naming("node", name)]);
    const heir = heirs[id]?.node;
    const then =
      heir === undefined ? [", and nobody can take it then"] : [", then ", naming("node", heir), " takes it"];
    return item(1, naming("resource", historyId, id), ": lease runs out on ", ...where, ` in ${left} s`, ...then);
  });
}
