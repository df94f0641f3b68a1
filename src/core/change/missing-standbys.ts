/** Judges a rollout whose files no standby can test before clients get them. */

import { findFile, NO_FILES } from "../cib/files/managed-files.js";
import { backendId } from "../cib/health/backend-states.js";
import type { Difference } from "../cib/health/comparisons.js";
import { withoutOperatingState } from "../cib/operating-state.js";
import type { ServiceAssessment } from "../health/forecast/assessment.js";
import { describeFaults } from "../health/forecast/fault-texts.js";
import { type Fault, faultsOn } from "../health/forecast/faults.js";
import { comparisonOf, confirmedDifferences, describeLacks } from "../health/forecast/standbys.js";
import { allowedByNode } from "../health/standbys/plan.js";
import type { NodeName, ResourceId } from "../model/names.js";
import type { ClusterState, RequestOf } from "../protocol/client-api.js";
import { compile } from "../resources/scheduler/compile/compile.js";
import { type ClusterView, currentView } from "../resources/scheduler/current.js";
import type { ObservedNode } from "../resources/scheduler/observe/observation.js";

/** The differences that concern the canary test. It runs on the node itself, so the clients' way there does not matter. */
const TESTED_ASPECTS: readonly Difference["kind"][] = ["listeners", "backends", "sites", "certificates"];

/**
 * Returns a clause for each node that would run a cloned server, but for a passing state such as standby mode, an outage
 * or a ban by `crm resource ban`. `running` are the nodes that run the server.
 */
export function describeMissingStandbys(view: ClusterView, server: ResourceId, running: readonly NodeName[]): string[] {
  const { input, settings, observation } = currentView({
    ...view.input,
    configuration: withoutOperatingState(view.input.configuration),
  });
  const primitive = settings.resourcesById.get(server);
  if (primitive?.kind !== "primitive" || running.length >= (primitive.clone?.cloneMax ?? 1)) return [];
  return [...allowedByNode(compile(input, settings, observation))]
    .filter(([node, allowed]) => allowed.has(primitive) && !running.includes(node))
    .flatMap(([name]) => view.observation.nodes.filter((node) => node.name === name))
    .map(({ name, presence, standby }) => {
      if (presence !== "online") return `${name} is offline`;
      return standby ? `${name} is in standby` : `${server} does not run on ${name}`;
    });
}

/**
 * Returns a clause for each of `standbys` if all of them lack something that the holder serves, and otherwise none. The
 * canary test looks for losses, and a node cannot lose what it lacks.
 */
export function describeBrokenStandbys(
  view: ClusterView,
  service: ServiceAssessment,
  standbys: readonly NodeName[],
): string[] {
  const nodes = view.observation.nodes.filter(({ name }) => standbys.includes(name));
  const clauses = nodes.flatMap((node) => describeLack(view, service, node) ?? []);
  return clauses.length === nodes.length ? clauses : [];
}

function describeLack(view: ClusterView, service: ServiceAssessment, node: ObservedNode): string | undefined {
  const holderFaults = service.faults.map(testedSubject);
  const faults = faultsOn(view, service.parts, node.index).filter((fault) => {
    const subject = testedSubject(fault);
    return subject !== undefined && !holderFaults.includes(subject);
  });
  if (faults.length > 0) return describeFaults(faults);
  const comparison = comparisonOf(view, service.id, node.name);
  const differences = confirmedDifferences(comparison).filter(({ kind }) => TESTED_ASPECTS.includes(kind));
  return differences.length > 0 ? `${node.name} would not serve ${describeLacks(differences)}` : undefined;
}

/** Returns the id of the backend or the check that has this fault, or undefined for any other fault. */
function testedSubject(fault: Fault): string | undefined {
  if ("backend" in fault) return backendId(fault);
  return fault.kind === "check" ? fault.resource : undefined;
}

/**
 * Returns whether the rollout can wait for a standby. A rollback or a restore is a repair, and a renewal has a deadline.
 * A renewal consists of certificates and their keys, which are secret files.
 */
export function canWait({ revision }: ClusterState, { files }: RequestOf<"roll-out-files">): boolean {
  const edits = files.filter(({ data }) => data !== undefined);
  const others = edits.filter(({ data }) => data?.expires === undefined);
  if (others.length === edits.length) return edits.length > 0;
  return others.some(
    ({ path, settings }) => !(settings ?? findFile((revision.files ?? NO_FILES).current, path))?.secret,
  );
}
