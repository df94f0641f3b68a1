/**
 * Quorate rule: when the constraints of a drill have expired, each resource that it has moved is scored as if it were
 * still on its former node. Its stickiness applies there, and not where it runs. Bans, penalties and preferences
 * therefore decide as they would have without the drill. See docs/internals/service-health.md.
 *
 * Never: a way back outweighs a pin or a penalty, or makes a replica eligible for promotion.
 */

import type { LocationConstraint } from "../../../cib/configuration.js";
import { expiryTime, hasExpired } from "../../../cib/constraints/constraint-expiry.js";
import { isWayBack, listDrillConstraints } from "../../../cib/constraints/drill-constraints.js";
import { isFoundByHolder, isUnreachable } from "../../../cib/health/probe-results.js";
import type { Millis } from "../../../model/duration.js";
import type { ResourceId } from "../../../model/names.js";
import { getOwn } from "../../../model/records.js";
import { INFINITY, type Score } from "../../../model/score.js";
import { findServices } from "../services.js";
import { type CompileContext, instancesIn, topLevelNamed, topLevelOf } from "./context.js";
import type { CompiledInstance } from "./instances.js";
import { preferNode } from "./preference.js";
import { supersededDrillConstraints } from "./superseded-drills.js";

/** The DC removes a way back as soon as it is idle. This limit is for a cluster that was down, or could not write. */
const RETURN_WINDOW_MS: Millis = 600_000;

export function withWaysBack(context: CompileContext, instances: CompiledInstance[]): CompiledInstance[] {
  const returning = dueWaysBack(context).flatMap(({ resource, node }) => {
    const settings = context.settings.resourcesById.get(resource);
    const home = context.settings.nodesByName.get(node)?.index;
    if (!settings || home === undefined) return [];
    const members = instancesIn(context, settings).flatMap(({ index }) => instances[index] ?? []);
    const worse = worseNodes(context, resource);
    const lead = promotionLead(context, members, home);
    return members
      .map((instance) => ({ instance, home, lead, worse, deadEnd: failingHolder(context, instance) }))
      .filter(({ deadEnd }) => deadEnd !== undefined || !worse.includes(home));
  });
  // Together, the scores stay below that of one pin.
  const maxScore = Math.floor(INFINITY / (returning.length + 1));
  const source = { kind: "way-back" } as const;
  const result = [...instances];
  for (const { instance, home, lead, worse, deadEnd } of returning) {
    const { index, resource } = instance.observed;
    // The replicas of a clone stay where they are. Only the role returns.
    const staysPut = (resource.clone?.cloneMax ?? 1) > 1;
    const kept = instance.preferences.filter((each) => staysPut || each.source.kind !== "stickiness");
    // The extra point stands for the rule that a tie moves nothing.
    const score = Math.min(maxScore, (staysPut ? 0 : Math.max(0, resource.stickiness)) + lead + 1);
    const preferences = worse.includes(home) ? kept : [...kept, preferNode(source, home, score)];
    // If the former node cannot take it, as when it has died with the drill, any other is a better attempt.
    const scoreOn = (node: number) => (node === deadEnd || worse.includes(node) ? undefined : 1);
    if (deadEnd !== undefined) preferences.push({ source, promotion: false, scoreOn });
    result[index] = { ...instance, preferences, stickiness: staysPut ? instance.stickiness : 0 };
  }
  return result;
}

/**
 * Returns the node of the instance if a port of its service fails there. One port is enough, as it is for the drill.
 * A cause such as overload would follow the service, so it counts only if no port is left.
 */
function failingHolder({ settings }: CompileContext, { observed, current }: CompiledInstance): number | undefined {
  const probes = current && settings.nodes[current.node]?.conditions.probes;
  const probe = getOwn(probes, topLevelOf(observed.resource).id);
  const fails = probe && (isUnreachable(probe) || probe.failures.some((each) => !isFoundByHolder(each)));
  return fails ? current?.node : undefined;
}

/** Returns the score that puts `home` as far ahead of the best promotion score as it is now behind. */
function promotionLead({ settings }: CompileContext, members: readonly CompiledInstance[], home: number): Score {
  const agentScores = members[0]?.preferences.find(({ source }) => source.kind === "promotion-score");
  const scores = settings.nodes.map(({ index }) => Math.max(0, agentScores?.scoreOn(index) ?? 0));
  return 2 * (Math.max(...scores) - (scores[home] ?? 0));
}

function dueWaysBack(context: CompileContext): LocationConstraint[] {
  const { now } = context.settings;
  const due = listDrillConstraints(context.input.configuration.constraints).filter(
    (each) => isWayBack(each) && hasExpired(each, now) && now < (expiryTime(each) ?? 0) + RETURN_WINDOW_MS,
  );
  if (due.length === 0) return [];
  const superseded = supersededDrillConstraints(context);
  return due.filter((each) => !superseded.includes(each));
}

/** Returns the nodes that lack something of the holder. For a primary, no penalty says so (differences.ts). */
function worseNodes(context: CompileContext, resource: ResourceId): number[] {
  const services = findServices(context).filter(({ parts }) =>
    parts.some(({ id }) => topLevelNamed(context, id)?.id === resource),
  );
  return context.settings.nodes
    .filter(({ conditions }) => services.some(({ id }) => getOwn(conditions.comparisons, id)?.differences[0]))
    .map(({ index }) => index);
}
