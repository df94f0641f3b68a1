/**
 * Shows the backends of a set-up as the nodes see them, and proposes expectations.
 *
 * Never: a proposal is stored without an answer to its own question. A broken server looks exactly like a replica.
 */

import { reportedBackends } from "../../../core/cib/health/backend-states.js";
import { ratedBackends } from "../../../core/cib/health/node-faults.js";
import { inputWithSecrets } from "../../../core/client/scheduler-input.js";
import { adviseExpectation, EXPLANATIONS, findPossibleDesigns } from "../../../core/health/forecast/backend-advice.js";
import { FAULT_TEXTS } from "../../../core/health/forecast/fault-texts.js";
import { listNames } from "../../../core/health/forecast/faults.js";
import { nodesSeenRunning } from "../../../core/health/forecast/service-location.js";
import type { Millis } from "../../../core/model/duration.js";
import type { NodeName, ResourceId } from "../../../core/model/names.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { currentView } from "../../../core/resources/scheduler/current.js";
import { type BackendServer, backendServers } from "../../../status/health/backends.js";
import { buildStatusModel } from "../../../status/model.js";
import { backendRows } from "../../../status/overview/backend-rows.js";
import { CommandError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { waitFor } from "../../operations/changes/wait.js";
import type { CommandContext, Session } from "../../operations/session.js";
import { storeExpectation, warnOfUnknownBackends } from "../backend/expect.js";
import { section } from "./steps.js";

/** Enough for the default interval of HAProxy's checks. */
const SETTLE_TIMEOUT_MS: Millis = 10_000;

/** Skips the `candidates` that report no servers. */
export async function reviewBackends(
  call: CommandContext,
  started: ClusterState,
  candidates: readonly ResourceId[],
): Promise<void> {
  const { session } = call;
  const proxies = candidates.filter((proxy) => reportingNodes(started, proxy).length > 0);
  if (proxies.length === 0) return;
  const servers = backendServers(buildStatusModel(started, Date.now())).filter(({ resource }) =>
    proxies.includes(resource),
  );
  const checking = proxies.filter((proxy) =>
    servers.some(({ resource, health }) => resource === proxy && health !== "unchecked"),
  );
  const state = await waitForChecks(session, started, checking);
  const rows = backendRows(buildStatusModel(state, Date.now())).filter(({ resource }) => proxies.includes(resource));
  const current = new Map(proxies.map((proxy) => [proxy, nodesWithCurrentReports(state, proxy)]));
  const lines = rows.flatMap((row) => {
    const nodes = row.nodes.filter((node) => current.get(row.resource)?.includes(node));
    return nodes.length > 0 ? `${row.name}: ${row.state.text} on ${nodes.join(", ")}` : [];
  });
  session.print(["", ...section("Backends:", lines).slice(0, -1)]);
  warnOfUnknownBackends(session, state, servers);
  noteUncheckedBackends(session, servers);
  for (const proxy of proxies) if (hasSettled(state, proxy)) await proposeExpectations(call, state, proxy);
  if (checking.some((proxy) => !hasSettled(state, proxy)))
    session.info("the proxy is still testing its servers: check `crm status` in a minute");
}

async function proposeExpectations(call: CommandContext, state: ClusterState, proxy: ResourceId): Promise<void> {
  const { session } = call;
  const { configuration } = state.revision;
  const designs = findPossibleDesigns(configuration, reportingNodes(state, proxy), proxy);
  for (const [kind, faults] of Map.groupBy(designs, (fault) => fault.kind)) {
    const names = listNames(faults.map(({ backend }) => backend));
    const finding =
      kind === "server-down" ? `the same servers are down in backend ${names}` : FAULT_TEXTS[kind].statement(names, "");
    session.warn(
      `on every node, ${finding}: ${FAULT_TEXTS[kind].cure("")}; ${adviseExpectation(configuration, faults)}`,
    );
    if (session.options.yes || session.options.force || !session.isLive) continue;
    const { expectation } = EXPLANATIONS[kind];
    for (const fault of faults) {
      const isAccepted = await session.offer(
        `Is that by design in ${fault.backend}, so that its expectation is "${expectation}"`,
      );
      if (isAccepted) await storeExpectation(call, [fault], expectation);
    }
  }
}

function noteUncheckedBackends(session: Session, servers: readonly BackendServer[]): void {
  const needed = servers.filter(({ state, expectation }) => state === "ready" && expectation !== "optional");
  const unchecked = [...Map.groupBy(needed, ({ backend }) => backend)].flatMap(([backend, own]) =>
    own.every(({ health }) => health === "unchecked") ? backend : [],
  );
  if (unchecked.length === 0) return;
  session.info(
    `no server in backend ${listNames(unchecked)} has a health check, so a failure may go unnoticed: ` +
      "add checks to the proxy's configuration, or use --check",
  );
}

/** Returns the last state. A proxy that has just started calls its servers up until it has tested them. */
async function waitForChecks(
  session: Session,
  state: ClusterState,
  proxies: readonly ResourceId[],
): Promise<ClusterState> {
  const haveSettled = (each: ClusterState) => proxies.every((proxy) => hasSettled(each, proxy));
  if (haveSettled(state)) return state;
  const work = "waiting for the proxy to test its servers";
  session.info(work);
  // A backend settles only after it has kept its state for seconds, so no further quiet time is needed.
  return waitFor(session, (each) => (haveSettled(each) ? undefined : work), { timeoutMs: SETTLE_TIMEOUT_MS }).catch(
    (error) => {
      if (error instanceof CommandError && error.exitCode === ExitCode.timeout) return session.liveState();
      throw error;
    },
  );
}

function hasSettled(state: ClusterState, proxy: ResourceId): boolean {
  return reportingNodes(state, proxy)
    .flatMap((node) => ratedBackends(state.revision.configuration, node))
    .every(({ resource, isSettled }) => resource !== proxy || isSettled);
}

function reportingNodes(state: ClusterState, proxy: ResourceId) {
  return nodesWithCurrentReports(state, proxy)
    .flatMap((node) => state.status.nodes[node] ?? [])
    .filter(({ attributes }) =>
      reportedBackends(state.revision.configuration, attributes).some(({ resource }) => resource === proxy),
    );
}

/** The other nodes keep the last report of the proxy's monitor, however old it is. */
function nodesWithCurrentReports(state: ClusterState, proxy: ResourceId): NodeName[] {
  return nodesSeenRunning(currentView(inputWithSecrets(state, Date.now())), proxy);
}
