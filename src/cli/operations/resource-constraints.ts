/**
 * The locations and colocations of a resource: `crm resource constraints`, `crm_resource -a` and `crm_resource -A`.
 *
 * Constraints are read from the scheduler's model, so rules are evaluated and sets, tags and patterns are expanded.
 * Members of a group or clone are reported under their top-level resource.
 */

import { inputWithSecrets } from "../../core/client/scheduler-input.js";
import { formatScore } from "../../core/model/score.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { compile } from "../../core/resources/scheduler/compile/compile.js";
import type { Model } from "../../core/resources/scheduler/compile/model.js";
import { currentView } from "../../core/resources/scheduler/current.js";
import { element } from "../../formats/xml/element.js";
import type { CommandOutput } from "../common/output.js";
import { requireResource } from "./object-names.js";

/** The attributes of a constraint's XML element. */
type Location = Readonly<Record<"node" | "rsc" | "id" | "score", string>>;
type Colocation = Readonly<
  Record<"id" | ColocationSide | "score", string> & Partial<Record<`${ColocationSide}-role`, string>>
>;
type ColocationSide = "rsc" | "with-rsc";

interface ConstraintListing {
  readonly model: Model;
  readonly colocations: readonly Colocation[];
  /** Whether to list the colocations of the other resources too. */
  readonly recursive: boolean;
}

/**
 * Returns the location and colocation constraints of a resource. With `recursive`, it adds the colocations of colocated
 * resources. Throws CommandError for an unknown `id`.
 */
export function listConstraints(state: ClusterState, id: string, recursive: boolean): CommandOutput<string> {
  const { input, settings, observation } = currentView(inputWithSecrets(state, Date.now()));
  const model = compile(input, settings, observation);
  const resource = topLevelId(model, model.instancesOf(requireResource(state, id))) ?? id;
  const listing = { model, colocations: listColocations(model), recursive };
  const { lines, xml } = concatOutputs([
    colocationSection(listing, resource, "rsc", new Set()),
    locationSection(model, resource),
    colocationSection(listing, resource, "with-rsc", new Set()),
  ]);
  return { lines, xml: [element("constraints", {}, xml)] };
}

function topLevelId({ observation }: Model, [first]: readonly number[]): string | undefined {
  const resource = observation.instances[first ?? -1]?.resource;
  return (resource?.clone ?? resource?.group ?? resource)?.id;
}

const ROLES = { promoted: "Promoted", unpromoted: "Unpromoted" } as const;

function listColocations(model: Model): Colocation[] {
  const colocationsByKey = new Map<string, Colocation>();
  for (const relation of model.problem.relations) {
    if (relation.kind !== "colocation" || relation.source.kind !== "constraint") continue;
    const { dependent, primary, source, score } = relation;
    const [rsc, withRsc] = [dependent, primary].map(({ variables }) => topLevelId(model, variables));
    if (rsc === undefined || withRsc === undefined) continue;
    colocationsByKey.set(`${source.id} ${rsc} ${withRsc}`, {
      id: source.id,
      rsc,
      "with-rsc": withRsc,
      score: formatScore(score),
      ...(dependent.role && { "rsc-role": ROLES[dependent.role] }),
      ...(primary.role && { "with-rsc-role": ROLES[primary.role] }),
    });
  }
  return [...colocationsByKey.values()];
}

function locationSection(model: Model, rsc: string): CommandOutput<string> {
  const locationsByKey = new Map<string, Location>();
  for (const instance of model.instancesOf(rsc)) {
    for (const { index, name: node } of model.settings.nodes) {
      for (const { source, score } of model.termsOf(instance, index, true)) {
        if (source.kind !== "constraint" || locationsByKey.has(`${source.id} ${node}`)) continue;
        locationsByKey.set(`${source.id} ${node}`, { node, rsc, id: source.id, score: formatScore(score) });
      }
    }
  }
  const items = [...locationsByKey.values()].map((each) => ({
    lines: [`Node ${each.node} (score=${each.score}, id=${each.id}, rsc=${rsc})`],
    xml: [element("rsc_location", each)],
  }));
  return section("Locations:", items);
}

/** Lists the resources on `side` of the colocations that have `resource` on the other side. */
function colocationSection(
  listing: ConstraintListing,
  resource: string,
  side: ColocationSide,
  visited: Set<string>,
): CommandOutput<string> {
  visited.add(resource);
  const colocations = listing.colocations.filter((each) => each[side === "rsc" ? "with-rsc" : "rsc"] === resource);
  const items = colocations.map((colocation) => {
    const otherResource = colocation[side];
    const role = colocation[`${side}-role`];
    const line = `${otherResource} (score=${colocation.score}, ${role ? `role=${role}, ` : ""}id=${colocation.id})`;
    const nested =
      listing.recursive && !visited.has(otherResource)
        ? [colocationSection(listing, otherResource, side, visited)]
        : [];
    const details = [locationSection(listing.model, otherResource), ...nested].map(asListItem);
    return concatOutputs([{ lines: [line], xml: [element("rsc_colocation", colocation)] }, ...details]);
  });
  return section(
    side === "rsc" ? `Resources colocated with ${resource}:` : `Resources ${resource} is colocated with:`,
    items,
  );
}

function section(heading: string, items: readonly CommandOutput<string>[]): CommandOutput<string> {
  return concatOutputs(items.length === 0 ? [] : [{ lines: [heading], xml: [] }, ...items.map(asListItem)]);
}

function asListItem({ lines, xml }: CommandOutput<string>): CommandOutput<string> {
  return { lines: lines.map((line, index) => (index === 0 ? `  * ${line}` : `  ${line}`)), xml };
}

function concatOutputs(parts: readonly CommandOutput<string>[]): CommandOutput<string> {
  return { lines: parts.flatMap(({ lines }) => lines), xml: parts.flatMap(({ xml }) => xml) };
}
