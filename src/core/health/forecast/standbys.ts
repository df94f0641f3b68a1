/** Reads the comparisons of the standbys with the holder (cib/health/comparisons.ts) for the forecast and the displays. */

import { ASPECTS, type Aspect, type Comparison, type Difference, type Lack } from "../../cib/health/comparisons.js";
import type { Name, NodeName, ResourceId } from "../../model/names.js";
import { publicText } from "../../model/public-text.js";
import { getOwn, memoize } from "../../model/records.js";
import { describeSubject } from "../../model/subject.js";
import type { ClusterView } from "../../resources/scheduler/current.js";
import { findServices } from "../../resources/scheduler/services.js";
import { planAddressProbes } from "../probe/plan.js";
import { listNames } from "./faults.js";

/** The caveats that concern the whole standby. An earlier one hides the later ones. */
const CAVEAT_TEXTS = {
  /** The failover needs a fence device that has no result yet. */
  "fencing-untested": "fence device not tested",
  /** The standby differs from the holder, but a tool may still be updating the nodes. */
  unconfirmed: "checking a difference",
  "not-compared": "not tested yet",
  /** The driver cannot test the standby's access to the provider. */
  "provider-untested": "provider not tested",
} as const;

/** Why a standby without a known fault is not proven either. That is no warning. */
export type Caveat =
  { readonly kind: keyof typeof CAVEAT_TEXTS } | { readonly kind: "untested"; readonly aspects: readonly Aspect[] };

/** Returns how a standby compares with the holder of a service. Undefined for the holder, and before the first comparison. */
export function comparisonOf({ settings }: ClusterView, service: ResourceId, node: NodeName): Comparison | undefined {
  const comparison = getOwn(settings.nodesByName.get(node)?.conditions.comparisons, service);
  return comparison?.leavesFor ? undefined : comparison;
}

export function confirmedDifferences(comparison: Comparison | undefined): Difference[] {
  return comparison?.differences.filter(({ isConfirmed }) => isConfirmed) ?? [];
}

/** Returns the ids of the services whose standbys the DC compares. A CIB file has no DC, and so none. */
export const comparedServices = memoize((view: ClusterView): ReadonlySet<ResourceId> => {
  const { configuration, status } = view.input;
  return new Set(
    status.imported ? [] : planAddressProbes(configuration, findServices(view)).map(({ service }) => service),
  );
});

/** Returns the gaps in a comparison, or the lack of one. */
export function caveatsOf(comparison: Comparison | undefined): Caveat[] {
  if (!comparison) return [{ kind: "not-compared" }];
  if (comparison.differences.some(({ isConfirmed }) => !isConfirmed)) return [{ kind: "unconfirmed" }];
  return comparison.untested.map(({ aspect }) => ({ kind: "untested", aspects: [aspect] }));
}

/** Returns the one caveat that stands for all of these, or undefined if there is none. */
export function mergeCaveats(caveats: readonly Caveat[]): Caveat | undefined {
  const [general] = Object.keys(CAVEAT_TEXTS).flatMap((wanted) => caveats.filter(({ kind }) => kind === wanted));
  if (general || caveats.length === 0) return general;
  const untested = caveats.flatMap((each) => (each.kind === "untested" ? each.aspects : []));
  return { kind: "untested", aspects: ASPECTS.filter((aspect) => untested.includes(aspect)) };
}

/** Returns the statement, followed by its caveat in parentheses if it has one. */
export function withCaveat(statement: string, caveat: Caveat | undefined): string {
  if (!caveat) return statement;
  const text = caveat.kind === "untested" ? `${caveat.aspects.join(", ")} not tested` : CAVEAT_TEXTS[caveat.kind];
  return `${statement} (${text})`;
}

/** Returns the lack of a backend that has no usable server on a standby, or only backup servers. */
export function backendLack(id: Name, hasBackup: boolean): Lack {
  const reason = hasBackup ? publicText`it reaches only backup servers` : publicText`it reaches no server`;
  return { subject: { kind: "backend", id }, reason };
}

/** Returns a phrase such as `port 443, backend shop`. A long list is abbreviated. */
export function listSubjects(lacks: readonly Lack[]): string {
  return listNames(lacks.map(({ subject }) => describeSubject(subject)));
}

export function listReasons(lacks: readonly Lack[]): string {
  const reasons = lacks.map(({ reason }) => reason);
  return listNames(reasons, "; ");
}

/** Returns a phrase such as `port 80, port 443: blocked by its firewall`. */
export function describeLacks(lacks: readonly Lack[]): string {
  return `${listSubjects(lacks)}: ${listReasons(lacks)}`;
}
