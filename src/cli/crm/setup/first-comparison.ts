/** Compares the standbys of a set-up with its holder, while the administrator is still there to repair them. */

import { includesAny } from "../../../core/change/watch.js";
import type { Resource } from "../../../core/cib/configuration.js";
import { assessServices, type ServiceAssessment } from "../../../core/health/forecast/assessment.js";
import { comparedServices } from "../../../core/health/forecast/standbys.js";
import { at } from "../../../core/model/collections.js";
import { sortedNames } from "../../../core/model/names.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import {
  describeArpDoubt,
  describeUntested,
  listComparisons,
  type StandbyComparison,
} from "../../../status/health/standbys.js";
import { buildStatusModel } from "../../../status/model.js";
import { describeProblem, ProblemWriter } from "../../../status/problems/group.js";
import { differenceProblem } from "../../../status/problems/service-problems.js";
import { refreshComparisons } from "../../operations/readiness.js";
import type { Session } from "../../operations/session.js";
import { idsIn } from "./steps.js";

/** Returns sentences about the standbys that match the holder, and warns about the others. */
export async function compareStandbys(
  session: Session,
  state: ClusterState,
  services: readonly ServiceAssessment[],
): Promise<string[]> {
  const { view: before } = buildStatusModel(state, Date.now());
  const ids = services.flatMap(({ id, nodes }) => (nodes.length > 0 && comparedServices(before).has(id) ? id : []));
  if (ids.length === 0 || before.nodes.filter(({ online, standby }) => online && !standby).length < 2) return [];
  const model = buildStatusModel(await session.interruption.race(() => refreshComparisons(session)), Date.now());
  const comparisons = listComparisons(model.view).filter(({ service }) => ids.includes(service));
  if (comparisons.length === 0) return ["No standby has been compared with the holder yet."];
  // The status would leave out the differences that are not confirmed yet.
  const problems = comparisons.flatMap(({ service, node, differences }) =>
    differences.map((difference) => differenceProblem(model.view, service, node, difference)),
  );
  for (const { text, advice } of new ProblemWriter(model, problems).lines())
    session.warn(describeProblem(text, advice));
  const doubt = comparisons.find(({ arpDoubt }) => arpDoubt)?.arpDoubt;
  if (doubt) session.warn(describeArpDoubt(doubt));
  const matching = comparisons.filter(({ differences }) => differences.length === 0);
  return [...Map.groupBy(matching, ({ holder, compared }) => `${holder} ${compared}`).values()].map(describeMatch);
}

/** Like `compareStandbys`, for the services that a takeover has made of the resources. */
export function compareTakenOver(session: Session, state: ClusterState, resources: readonly Resource[]) {
  const ids = idsIn(resources);
  const services = assessServices(state, buildStatusModel(state, Date.now()).view, { maxSize: 0 });
  return compareStandbys(
    session,
    state,
    services.filter((service) => includesAny(service, ids)),
  );
}

/** Returns one line for comparisons that have the same holder and aspects. */
function describeMatch(comparisons: readonly StandbyComparison[]): string {
  const { holder, compared } = at(comparisons, 0);
  const nodes = sortedNames(new Set(comparisons.map(({ node }) => node))).join(", ");
  const summary =
    compared.length > 0
      ? `Compared ${nodes} with ${holder}: no difference in ${compared.join(", ")}.`
      : `${nodes} could not be compared with ${holder}.`;
  return [summary, ...describeUntested(comparisons.flatMap(({ untested }) => untested))].join(" ");
}
