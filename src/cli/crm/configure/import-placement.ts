/** Shows what Quorate would do with the cluster in a CIB that Pacemaker has saved: now, and at the next failure. */

import { forecastTakeover, stateAfterProbes } from "../../../core/change/imported-placement.js";
import type { Configuration } from "../../../core/cib/configuration.js";
import { inputWithSecrets } from "../../../core/client/scheduler-input.js";
import { type Location, locations, NOWHERE } from "../../../core/health/forecast/forecast.js";
import { forecastNodeFailures, type NodeEvent, type NodeFailure } from "../../../core/health/forecast/node-failures.js";
import type { ResourceId } from "../../../core/model/names.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { currentView } from "../../../core/resources/scheduler/current.js";
import { transitionSummary } from "../../../core/resources/scheduler/explain/summary.js";
import { readCib } from "../../../formats/cib-xml/reader.js";
import { CommandError } from "../../common/command-error.js";
import { documentState } from "../../operations/backends/file-state.js";
import { isPacemakerInstalled, simulateWithPacemaker } from "../../operations/pacemaker.js";
import type { Session } from "../../operations/session.js";

/**
 * Returns the cluster that the CIB describes, with the configuration that was read from it, as Quorate's probes would
 * find it.
 */
export function savedCluster(xml: string, configuration: Configuration): ClusterState {
  const saved = documentState(readCib(xml, ""));
  return stateAfterProbes({ ...saved, revision: { ...saved.revision, configuration } }, Date.now());
}

export function placementOf(state: ClusterState): ReadonlyMap<ResourceId, Location> {
  return locations(currentView(inputWithSecrets(state, Date.now())));
}

export function describeLocation({ active, serving }: Location = NOWHERE): string {
  if (active.length === 0) return "stopped";
  return `on ${active.join(", ")}${serving.length < active.length ? ` (promoted: ${serving.join(", ") || "none"})` : ""}`;
}

/**
 * Prints how the placement would change under Quorate, and which failures the services would survive. `saved` is the
 * cluster in `xml`. Prints nothing if that has no online node.
 */
export function previewTakeover(session: Session, xml: string, saved: ClusterState): void {
  if (Object.values(saved.status.nodes).every(({ state }) => state !== "member")) return;
  const future = forecastTakeover(saved, saved.revision.configuration, Date.now());
  if (future.changes.length > 0) {
    session.warn("once it manages the resources, Quorate would change the placement:");
    for (const line of future.runs.flatMap((run) => transitionSummary(run, { why: true })))
      session.terminal.printError(line);
  } else session.info("Quorate would leave every resource as it is");

  const failures = forecastNodeFailures(future);
  if (!failures) {
    session.warn("the cluster is too large to simulate the failure of each node: use `crm_simulate --node-fail`");
    return;
  }
  for (const failure of failures)
    for (const { service, isCertain, reason } of failure.risks)
      session.warn(`${describeEvent(failure)}, ${service} ${isCertain ? "stops:" : "survives only if"} ${reason}`);
  if (failures.every(({ risks }) => risks.length === 0))
    session.info("every service would survive the loss and the standby of each node");
  if (isPacemakerInstalled()) compareWithPacemaker(session, xml, failures);
}

function compareWithPacemaker(session: Session, xml: string, failures: readonly NodeFailure[]): void {
  try {
    const settled = simulateWithPacemaker(xml).cib;
    const differences = failures.flatMap((failure) => {
      const expected = placementOf(documentState(readCib(simulateWithPacemaker(settled, failure).cib, "")));
      return [...failure.placement].flatMap(([id, location]) => {
        const [ours, theirs] = [location, expected.get(id)].map(describeLocation);
        if (ours === theirs) return [];
        return `${describeEvent(failure)}, ${id} is ${ours} under Quorate, but ${theirs} under Pacemaker`;
      });
    });
    for (const line of differences) session.warn(line);
    if (differences.length === 0)
      session.info("Pacemaker's crm_simulate agrees about the loss and the standby of each node");
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    session.warn(`cannot compare the two schedulers: ${error.message}`);
  }
}

function describeEvent({ kind, node }: NodeEvent): string {
  return `if ${node} ${kind === "loss" ? "is lost" : "is in standby"}`;
}
