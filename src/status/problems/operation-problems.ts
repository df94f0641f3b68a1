/** Lists the problems that operations have left behind, and the settings that restrict them. */

import { expiryTime } from "../../core/cib/constraints/constraint-expiry.js";
import { isDegraded } from "../../core/cib/operations/operation-result.js";
import { isHaltedChange } from "../../core/cib/status.js";
import { findUnknownExpectations } from "../../core/health/forecast/backend-advice.js";
import { at } from "../../core/model/collections.js";
import { primitiveId, type ResourceId } from "../../core/model/names.js";
import { awaitsItsTurn } from "../../core/resources/scheduler/compile/changed-proxies.js";
import { instanceViews } from "../../core/resources/scheduler/current.js";
import { DEFAULT_DISPLAY } from "../display-options.js";
import { backendServers, serverName } from "../health/backends.js";
import type { StatusModel } from "../model.js";
import { activeCliConstraints } from "../resources/constraints.js";
import { failedActions, failureBans } from "../resources/history.js";
import { findUnloaded } from "../resources/unloaded-files.js";
import { CLUSTER, ofResource, type Problem } from "./problem.js";

/** Returns the past failures, newest first, and their bans. `reported` has the primitives that are failed or stopped now. */
export function failureProblems(model: StatusModel, reported: ReadonlySet<ResourceId>): Problem[] {
  const bans = failureBans(model).filter((ban) => ban.isConflict || !reported.has(primitiveId(ban.resource)));
  // The problem of an invalid file quotes the monitor.
  const invalid = findUnloaded(model.state).filter(({ error }) => error !== undefined);
  const actions = failedActions(model, DEFAULT_DISPLAY).sort((a, b) => b.record.lastRcChange - a.record.lastRcChange);
  const problems = actions.map(({ node, record }): Problem => {
    const id = primitiveId(record.resource);
    const problem = {
      ...ofResource(record.resource, node),
      effect: "risk",
      since: record.lastRcChange,
      record,
    } as const;
    if (isDegraded(record)) {
      const isDetail = invalid.some((each) => each.node === node && each.proxy === id);
      return { ...problem, kind: "degraded-resource", isDetail };
    }
    // An address conflict is a problem only while it lasts, and its ban reports that.
    const isBanned =
      record.isAddressConflict || bans.some((ban) => ban.resource === record.resource && ban.node === node);
    return { ...problem, kind: "failed-action", isDetail: isBanned || reported.has(id), isPlanned: false };
  });
  for (const { resource, node, isConflict } of bans) {
    const kind = isConflict ? "address-conflict" : "banned-resource";
    problems.push({ ...ofResource(resource, node), kind, effect: "defect" });
  }
  return problems;
}

/** Returns the settings that restrict a recovery, the operations that are running, and the restarts that have gone wrong. */
export function operationProblems(model: StatusModel): Problem[] {
  return [restrictions, backendSettings, pendingOperations, worseRestarts, haltedRestarts].flatMap((list) =>
    list(model),
  );
}

/** A constraint with an expiry time needs no warning. */
function restrictions(model: StatusModel): Problem[] {
  const problems: Problem[] = [];
  const planned = { effect: "risk", isPlanned: true } as const;
  if (model.view.settings.options["maintenance-mode"])
    problems.push({ ...CLUSTER, ...planned, kind: "maintenance-mode" });
  for (const { resource, node, score } of activeCliConstraints(model).filter((each) => expiryTime(each) === undefined))
    problems.push({
      ...ofResource(resource, node),
      ...planned,
      kind: score < 0 ? "ban-constraint" : "pinned-resource",
    });
  return problems;
}

function backendSettings(model: StatusModel): Problem[] {
  const problems: Problem[] = [];
  const ofProxy = (proxy: ResourceId) => ({ scope: proxy, resources: [proxy], effect: "risk" as const });
  for (const server of backendServers(model))
    for (const { node, state } of server.reports.filter((report) => report.state !== "ready")) {
      const problem = { ...ofProxy(server.resource), subject: { kind: "server", id: serverName(server) } } as const;
      problems.push({
        ...problem,
        kind: "disabled-server",
        node,
        server,
        isDrained: state === "drain",
        isDetail: true,
      });
    }
  for (const { proxy, backend: id, text: message, advice: remedy } of findUnknownExpectations(model.state))
    problems.push({
      ...ofProxy(proxy),
      kind: "unknown-expectation",
      subject: { kind: "backend", id },
      message,
      remedy,
    });
  return problems;
}

function pendingOperations({ view }: StatusModel): Problem[] {
  return view.resources.flatMap(instanceViews).flatMap(({ historyId, on }) =>
    on.flatMap(({ node, pending, failed }): Problem | [] => {
      if (pending !== "Starting" && pending !== "Stopping") return [];
      const operation = pending === "Starting" ? "start" : failed ? "stop-after-failure" : "stop";
      return { ...ofResource(historyId, node), kind: "pending-operation", effect: "risk", operation, isDetail: true };
    }),
  );
}

/** The command of a rolling restart or reload may have ended before its result was known. */
function worseRestarts({ state }: StatusModel): Problem[] {
  const members = Object.entries(state.status.nodes).filter(([, each]) => each.state === "member");
  return members.flatMap(([node, { conditions }]) =>
    Object.entries(conditions?.restarts ?? {}).flatMap(([clone, { loss, isReload = false }]): Problem | [] =>
      loss === undefined ? [] : { ...ofResource(clone, node), kind: "worse-restart", effect: "defect", loss, isReload },
    ),
  );
}

function haltedRestarts({ state, view: { observation } }: StatusModel): Problem[] {
  return state.status.oneShotRequests.flatMap((request): Problem | [] => {
    const clone = request.kind === "restart" && isHaltedChange(request) ? request.parameters?.clone : undefined;
    if (clone === undefined) return [];
    const nodes = observation.instances
      .filter(({ resource }) => resource.clone?.id === clone)
      .flatMap((instance) => instance.active.filter((each) => awaitsItsTurn(instance, each)))
      .map(({ node }) => at(observation.nodes, node).name);
    return { ...ofResource(clone), kind: "halted-restart", effect: "risk", nodes };
  });
}
