/** The assessment of the services (core/health/forecast/assessment.ts), and its summary of what the loss of a node would do. */

import { isDeepStrictEqual } from "node:util";
import { nameInStatement } from "../../core/cib/setups/resource-names.js";
import {
  assessServices,
  type ServiceAssessment,
  withExpiredCertificates,
} from "../../core/health/forecast/assessment.js";
import { listNames } from "../../core/health/forecast/faults.js";
import { isFatalLoss, type NodeLoss, type RiskyLoss } from "../../core/health/forecast/node-loss.js";
import { listSubjects, mergeCaveats, withCaveat } from "../../core/health/forecast/standbys.js";
import { subjectKey } from "../../core/model/subject.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { isUnreachable } from "../cluster/membership.js";
import type { StatusModel } from "../model.js";
import type { Verdict } from "../overview/schema.js";

export type Assessment = readonly ServiceAssessment[];

/** Date rules and failure timeouts change the result although the state is the same. */
const MAX_AGE_MS = 60_000;
const cache = new WeakMap<ClusterState, { readonly time: number; readonly services: Assessment }>();

/** Returns the assessment of all services, which is cached. The first call for a cluster state runs the scheduler. */
export function assessmentOf({ state, view, now }: StatusModel): Assessment {
  const cached = cache.get(state);
  const isFresh = cached !== undefined && Math.abs(now - cached.time) < MAX_AGE_MS;
  const services = isFresh ? cached.services : assessServices(state, view);
  if (!isFresh) cache.set(state, { time: now, services });
  return withExpiredCertificates(services, state, now);
}

/** Returns the assessment without running the scheduler. The losses that need a simulation are `unknown`. */
export function assessmentWithoutScheduler({ state, view, now }: StatusModel): Assessment {
  return withExpiredCertificates(assessServices(state, view, { maxSize: 0 }), state, now);
}

/** Returns the services that decide the verdict. */
export function essentialServices(services: Assessment): Assessment {
  return services.filter(({ kind, state }) => kind !== "optional" && state !== "passive");
}

/** Returns the services that are not certain to survive the loss of a node. */
export function risksOfLosing(node: string, services: Assessment) {
  return services.flatMap(({ id, losses }) =>
    losses.flatMap((loss) => (loss.node === node && loss.outcome !== "survives" ? { id, ...loss } : [])),
  );
}

export function describeRedundancy({ state, view }: StatusModel, services: Assessment): Verdict["redundancy"] {
  const noPromise = (tone: "quiet" | "warning", text: string) => ({ survives: false, tone, text });
  const essential = essentialServices(services);
  const served = essential.filter(({ nodes }) => nodes.length > 0);
  const where = view.nodes.some(isUnreachable) ? " on the reachable nodes" : "";
  if (served.length === 0) return noPromise("quiet", `No service is up${where}`);
  const risks = view.nodes.flatMap(({ name }) => risksOfLosing(name, served));
  const worst = worstLoss(risks);
  const alike = risks.filter((each) => worst && haveSameCause(each, worst));
  const nodes = listNames(
    alike.map(({ node }) => node),
    " or ",
  );
  const ids = [...new Set(alike.map(({ id }) => id))];
  const would =
    ids.length === essential.length
      ? "Would"
      : `${listNames(ids.map((id) => nameInStatement(view.input.configuration, id)))} would`;
  if (worst?.outcome === "fails") return noPromise("warning", `${would} not survive losing ${nodes}: ${worst.reason}`);
  if (worst?.outcome === "impaired") {
    // The warning about the standby has the reason.
    const outcome = worst.servesNobody ? `not survive losing ${nodes}` : `survive losing ${nodes} only in part`;
    return noPromise(
      "warning",
      `${would} ${outcome}: ${listNames(worst.nodes)} would not serve ${listSubjects(worst.lacking)}`,
    );
  }
  if (state.dc === undefined) return noPromise("warning", "Unknown: there is no DC");
  if (worst?.outcome === "unknown") return noPromise("quiet", `Unknown: ${worst.reason}`);
  if (worst) return noPromise("quiet", `${would} survive losing ${nodes} only if ${worst.reason}`);
  if (served.length < essential.length)
    return noPromise("quiet", "Only the services that are up survive the loss of a node");
  const caveats = served.flatMap(({ losses }) => losses.flatMap((loss) => ("caveat" in loss && loss.caveat) || []));
  return { survives: true, tone: "good", text: withCaveat("Survives the loss of any one node", mergeCaveats(caveats)) };
}

function haveSameCause(a: RiskyLoss, b: RiskyLoss): boolean {
  const causeOf = (loss: RiskyLoss) =>
    loss.outcome === "impaired"
      ? [loss.nodes, new Set(loss.lacking.map(({ subject, reason }) => `${subjectKey(subject)} ${reason}`))]
      : loss.reason;
  return isDeepStrictEqual(causeOf(a), causeOf(b));
}

/** Returns the loss with the worst outcome, or undefined if there is none. */
export function worstLoss<Loss extends NodeLoss>(losses: readonly Loss[]): Loss | undefined {
  return (
    losses.find(({ outcome }) => outcome === "fails") ??
    losses.find(isFatalLoss) ??
    losses.find(({ outcome }) => outcome === "impaired") ??
    losses.find(({ outcome }) => outcome !== "survives") ??
    losses.find((loss) => "caveat" in loss) ??
    losses[0]
  );
}
