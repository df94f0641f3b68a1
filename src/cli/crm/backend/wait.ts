/** `crm backend ... --wait`: waits until every instance has applied a change, and drained servers have no session. */
import { isDeepStrictEqual } from "node:util";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { type BackendServer, backendServers, serverName } from "../../../status/backends.js";
import { buildStatusModel } from "../../../status/model.js";
import { mayRunResources } from "../../../status/two-node.js";
import { CommandError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { findActiveNodes } from "../../operations/resource-location.js";
import type { Session } from "../../operations/session.js";
import { describeActivity, waitUntilQuiet } from "../../operations/wait-idle.js";
import { NO_QUORUM_HINT } from "./selection.js";

/** Prints each change of progress. Throws CommandError (exit code 124) on timeout; the change stays in force. */
export async function waitForServers(
  session: Session,
  targets: readonly BackendServer[],
  timeoutMs: number | undefined,
): Promise<void> {
  let printed = "";
  const describeWork = (state: ClusterState) => {
    const model = buildStatusModel(state, Date.now());
    const servers = backendServers(model);
    const progress = mayRunResources(model)
      ? targets.flatMap((target) => remainingWork(target, servers, state) ?? []).join("; ")
      : NO_QUORUM_HINT;
    if (progress && progress !== printed) session.info(progress);
    printed = progress;
    return progress || describeActivity(state);
  };
  const state = await waitUntilQuiet(session, describeWork, timeoutMs);
  const servers = backendServers(buildStatusModel(state, Date.now()));
  for (const target of targets) {
    const name = `${serverName(target)} of ${target.resource}`;
    if (!isDeepStrictEqual(findServer(target, servers)?.override ?? {}, target.override))
      throw new CommandError(ExitCode.error, `${name} was changed by another command; see: crm backend list`);
    session.info(`${name}: ${target.override.state ? "no sessions remain" : "applied on all nodes"}`);
  }
}

function findServer(target: BackendServer, servers: readonly BackendServer[]): BackendServer | undefined {
  return servers.find((each) => each.resource === target.resource && serverName(each) === serverName(target));
}

function remainingWork(target: BackendServer, servers: readonly BackendServer[], state: ClusterState) {
  const { pendingOn = [], reports = [], sessions = 0 } = findServer(target, servers) ?? {};
  const reporting = servers.flatMap((each) => (each.resource === target.resource ? each.reports : []));
  const active = findActiveNodes(target.resource, state, Date.now());
  const pending = [...pendingOn, ...active.filter((name) => !reporting.some(({ node }) => node === name))];
  if (pending.length > 0) return `${serverName(target)}: waiting for ${target.resource} on ${pending.join(", ")}`;
  if (sessions === 0) return undefined;
  const counts = reports.filter((report) => report.sessions).map((report) => `${report.node}: ${report.sessions}`);
  return `${serverName(target)}: ${sessions} ${sessions === 1 ? "session remains" : "sessions remain"} (${counts.join(", ")})`;
}
