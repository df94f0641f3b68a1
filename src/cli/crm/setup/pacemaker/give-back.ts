/** `crm setup to-pacemaker`. It starts from what it finds on the nodes, so it can follow an interrupted command. */
import { type Configuration, primitivesOf } from "../../../../core/cib/configuration.js";
import { nodeIdsByName } from "../../../../core/cib/membership-config.js";
import { clusterProperty } from "../../../../core/cib/options/registry.js";
import { ticketAttributes } from "../../../../core/cib/tickets.js";
import { interrupts, keepPlacement, lastingAttributes } from "../../../../core/impact/imported-placement.js";
import { initialConfiguration } from "../../../../core/joining/initial-configuration.js";
import { errorMessage } from "../../../../core/model/invariant.js";
import { primitiveId, sortedKeys } from "../../../../core/model/names.js";
import type { ClusterState } from "../../../../core/protocol/client-api.js";
import { PACEMAKER_PROGRAMS } from "../../../../core/protocol/host-tasks.js";
import { exportForPacemaker } from "../../../../formats/cib-xml/pacemaker-export.js";
import { commandFailed } from "../../../common/command-error.js";
import { ExitCode } from "../../../common/exit-codes.js";
import { runPacemakerTool, simulateWithPacemaker } from "../../../operations/pacemaker.js";
import type { Invocation } from "../../command.js";
import { placementOf } from "../../configure/import-placement.js";
import { describeRestores, type Host, offlineNodes, refusal } from "../hosts.js";
import { Steps, section } from "../steps.js";
import {
  describeInterruptions,
  describeResult,
  findDisplaced,
  formatPin,
  inspectCluster,
  isRetired,
  loadStatus,
  queryPacemaker,
  RETURN_COMMAND,
  releaseResources,
  requirePlainMaintenance,
  retirePacemaker,
  setPacemakerMaintenance,
  setQuorateMaintenance,
  waitForPacemaker,
} from "./managers.js";

const CONFIGURATION = /<configuration>.*<\/configuration>/s;

export async function returnToPacemaker({ session, options, line: comment }: Invocation): Promise<number> {
  const { state, hosts } = await inspectCluster(session);
  checkReturn(state, hosts);
  const wasInMaintenance = isInMaintenance(state);
  for (const warning of exportForPacemaker(state.revision.configuration, {}).warnings) session.warn(warning);
  session.print([
    ...section("Steps:", [
      "Start and enable corosync and Pacemaker, which is still in maintenance mode.",
      "Put Quorate into maintenance mode. The resources keep running, but nothing recovers them until the next step ends.",
      "Give Pacemaker the present configuration, secrets, tickets and promotion scores, and let it take over.",
      "Remove the resources from Quorate, without stopping them.",
      "If a step fails, retire Pacemaker again.",
    ]),
    ...section("Commands that the nodes will run:", describeRestores(hosts, PACEMAKER_PROGRAMS.toReversed())),
  ]);
  const send = await session.approveSteps([], [], { question: "Do you want to go back to Pacemaker" });
  const steps = new Steps(session, send, comment);
  let hasResumed = false;
  await steps.runOrRollBack(
    async () => {
      await startPacemaker(steps);
      const paused = await setQuorateMaintenance(steps, true);
      session.info("loading the configuration into Pacemaker");
      replaceConfiguration(paused.revision.configuration);
      await copyToPacemaker(steps, paused);
      if (!options.allowMoves) keepPlacementUnderPacemaker(steps, paused);
      hasResumed = true;
      setPacemakerMaintenance(steps, wasInMaintenance);
      const displaced = findDisplaced(paused, queryPacemaker().state, "Pacemaker");
      if (displaced && !options.allowMoves) throw commandFailed(displaced);
    },
    async () => {
      if (hasResumed) {
        setPacemakerMaintenance(steps, true);
        await loadStatus(steps, queryPacemaker().state.status);
        await steps.request({ kind: "refresh" });
      }
      // Pacemaker is in maintenance mode, so Quorate can resume even if it does not stop.
      await retirePacemaker(steps).finally(() => setQuorateMaintenance(steps, wasInMaintenance));
    },
    "Quorate is still in charge",
    RETURN_COMMAND,
  );
  await releaseResources(steps, initialConfiguration(undefined));
  session.print(describeResult("Pacemaker", queryPacemaker().state, wasInMaintenance));
  return ExitCode.ok;
}

function isInMaintenance({ revision }: ClusterState): boolean {
  return clusterProperty(revision.configuration, "maintenance-mode");
}

function checkReturn(state: ClusterState, hosts: readonly Host[]): void {
  const { resources } = state.revision.configuration;
  const stranger = hosts.find(({ programs }) => !programs.pacemakerd.restoreCommand);
  // An interrupted command may leave Pacemaker running, but then in maintenance mode.
  if (!hosts.some(isRetired) && (stranger || resources.length === 0 || !isInMaintenance(queryPacemaker().state)))
    throw refusal("the cluster has not taken over with `crm setup from-pacemaker`");
  if (stranger) throw refusal(`${stranger.node} was not a node under Pacemaker: delete it from the cluster`);
  requirePlainMaintenance(state.revision.configuration);
  const own = resources.flatMap(primitivesOf).find(({ agent }) => agent?.provider === "quorate");
  if (own) throw refusal(`${own.id} uses ocf:quorate:${own.agent.type}, which needs Quorate: replace or delete it`);
  const [ticket] = sortedKeys(state.membership.tickets ?? {});
  if (ticket) throw refusal(`Pacemaker cannot renew the automatic ticket ${ticket}: grant it by hand instead`);
}

/** Pacemaker starts with the CIB that it had when it was retired, so it is in maintenance mode. */
export async function startPacemaker(steps: Steps): Promise<void> {
  const nodes = sortedKeys((await steps.session.state()).membership.nodes);
  steps.session.info(`starting corosync and Pacemaker on ${nodes.join(", ")}`);
  for (const program of PACEMAKER_PROGRAMS.toReversed()) await steps.changeHosts(nodes, "restore", program);
  const describeStart = () => {
    try {
      const { state } = queryPacemaker();
      const [offline] = offlineNodes(state);
      return offline
        ? `${offline} has not joined Pacemaker`
        : state.dc && state.quorate
          ? undefined
          : "Pacemaker has no quorum";
    } catch (error) {
      return errorMessage(error);
    }
  };
  // Before it has elected a DC and probed the resources, Pacemaker can take minutes to stop.
  await steps.waitFor(describeStart, { isInterruptible: false });
  waitForPacemaker();
}

/** Has Pacemaker probe the resources, and gives it the transient attributes and tickets of `source`. */
export async function copyToPacemaker(steps: Steps, source: ClusterState): Promise<void> {
  runPacemakerTool(["crm_resource", "--refresh"]);
  waitForPacemaker();
  const attributes = Object.entries(source.status.nodes).flatMap(([node, status]) =>
    Object.entries(lastingAttributes(status)).flatMap(([name, value]) => (value === "" ? [] : { node, name, value })),
  );
  for (const { node, name, value } of attributes)
    runPacemakerTool(["crm_attribute", "--lifetime=reboot", `--node=${node}`, `--name=${name}`, `--update=${value}`]);
  for (const [ticket, state] of Object.entries(source.status.tickets ?? {}))
    for (const [name, value] of Object.entries(ticketAttributes(state)))
      runPacemakerTool(["crm_ticket", `--ticket=${ticket}`, `--set-attr=${name}`, `--attr-value=${value}`, "--force"]);
  await steps.waitFor(() => {
    const { state } = queryPacemaker();
    const missing = attributes.find(({ node, name, value }) => state.status.nodes[node]?.attributes[name] !== value);
    return missing
      ? `Pacemaker has not stored ${missing.name} of ${missing.node}`
      : findDisplaced(source, state, "Pacemaker");
  });
}

/** Throws CommandError if Pacemaker's scheduler would interrupt a resource in spite of further settings. */
function keepPlacementUnderPacemaker({ session }: Steps, paused: ClusterState): void {
  const { xml, state } = queryPacemaker();
  const services = placementOf(paused);
  const predict = (candidate: Configuration) =>
    simulateWithPacemaker(xml.replace(CONFIGURATION, () => printSection(candidate, state))).changes.filter(
      ({ resource }) => services.has(primitiveId(resource)),
    );
  const { configuration, pins } = keepPlacement(paused, paused.revision.configuration, Date.now(), predict);
  const interruptions = predict(configuration).filter(interrupts);
  if (interruptions.length > 0) throw commandFailed(describeInterruptions("Pacemaker", interruptions));
  for (const pin of pins) session.info(`to keep the placement: ${formatPin(pin)}`);
  if (pins.length > 0) replaceConfiguration(configuration);
}

function replaceConfiguration(configuration: Configuration): void {
  const input = printSection(configuration, queryPacemaker().state);
  runPacemakerTool(["cibadmin", "--replace", "--scope=configuration", "--xml-pipe"], { input });
}

/** The nodes keep the ids that corosync gave them. */
function printSection(configuration: Configuration, pacemaker: ClusterState): string {
  const { text } = exportForPacemaker(configuration, { nodeIds: nodeIdsByName(pacemaker.membership) });
  return CONFIGURATION.exec(text)?.[0] ?? "";
}
