/**
 * The overview: a verdict and tables of services, checks, nodes, links, resources and backends, as plain data.
 *
 * The live screen and the web dashboard both render it and infer nothing themselves. Times are in milliseconds since
 * the epoch. Texts can come from agents and peers, so every renderer must escape them.
 */

import { formatVersion } from "../../core/cib/revisions/revision.js";
import { clusterName } from "../cluster/cluster-name.js";
import { assessmentOf } from "../health/assessment.js";
import { checkRows } from "../health/checks.js";
import type { StatusModel } from "../model.js";
import { findProblems, foldRepetitions } from "../problems/group.js";
import { backendRows, serverRows } from "./backend-rows.js";
import { fileRows } from "./file-rows.js";
import { linkRows, nodeRows } from "./node-rows.js";
import { groupByService, resourceRows } from "./resource-rows.js";
import type { Overview } from "./schema.js";
import { serviceRows } from "./service-rows.js";
import { ticketRows } from "./ticket-rows.js";
import { buildVerdict, stopExplainer } from "./verdict.js";

export type * from "./schema.js";

/**
 * Returns the overview of a cluster: its verdict, and the rows of its tables. The first call for a cluster state runs
 * the scheduler.
 */
export function buildOverview(model: StatusModel): Overview {
  const { state, now } = model;
  const services = assessmentOf(model);
  const resources = resourceRows(model, services);
  const problems = findProblems(model, services, stopExplainer(model));
  const allProblems = problems.flatMap((line) => line.problems);
  const serviceTable = serviceRows(model, resources, services, allProblems);
  return {
    cluster: clusterName(state),
    self: state.self,
    ...(state.dc !== undefined && { dc: state.dc }),
    quorate: state.quorate,
    quorum: state.quorumNote,
    revision: formatVersion(state.revision.version),
    time: now,
    verdict: buildVerdict(model, resources, services, foldRepetitions(model, problems)),
    services: serviceTable,
    checks: checkRows(model),
    nodes: nodeRows(model, resources),
    links: linkRows(model),
    resources: groupByService(model, resources, serviceTable),
    backends: backendRows(model),
    servers: serverRows(model),
    files: fileRows(model),
    tickets: ticketRows(model),
  };
}
