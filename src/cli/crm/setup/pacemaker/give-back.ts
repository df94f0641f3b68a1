/** `crm setup to-pacemaker`. It starts from what it finds on the nodes, so it can follow an interrupted command. */

import { interrupts, keepPlacement, lastingAttributes } from "../../../../core/change/imported-placement.js";
import { type Configuration, primitivesOf } from "../../../../core/cib/configuration.js";
import { nodeIdsByName } from "../../../../core/cib/membership/membership-config.js";
import { changeUnconditionalSets } from "../../../../core/cib/options/changes.js";
import { clusterProperty } from "../../../../core/cib/options/registry.js";
import { ticketAttributes } from "../../../../core/cib/tickets.js";
import { initialConfiguration } from "../../../../core/cluster/joining/initial-configuration.js";
import { errorMessage } from "../../../../core/model/invariant.js";
import { primitiveId, sortedKeys } from "../../../../core/model/names.js";
import type { ClusterState } from "../../../../core/protocol/client-api.js";
import { PACEMAKER_PROGRAMS } from "../../../../core/protocol/host-tasks.js";
import { exportForPacemaker } from "../../../../formats/cib-xml/pacemaker-export.js";
import { commandFailed } from "../../../common/command-error.js";
import { ExitCode } from "../../../common/exit-codes.js";
import type { Invocation } from "../../command.js";
import { placementOf } from "../../configure/import-placement.js";
import { describeRestores, type Host, offlineNodes, refusal } from "../hosts.js";
import { idsIn, Steps, section } from "../steps.js";
import { type PacemakerTools, type Surroundings, THIS_MACHINE } from "../surroundings.js";
import {
  describeInterruptions,
  describeMaintenance,
  describeResult,
  fallBackToQuorate,
  findDisplaced,
  formatPin,
  inspectCluster,
  isInMaintenance,
  isRetired,
  loadStatus,
  queryPacemaker,
  RESUME_COMMANDS,
  RETURN_COMMAND,
  releaseResources,
  requirePausedPacemaker,
  requirePlainMaintenance,
  setPacemakerMaintenance,
  setQuorateMaintenance,
  waitForPacemaker,
} from "./managers.js";

const CONFIGURATION = /<configuration>.*<\/configuration>/s;

export async function returnToPacemaker(call: Invocation, surroundings = THIS_MACHINE): Promise<number> {
  const { session, options, line: comment } = call;
  const { pacemaker } = surroundings;
  const { state, hosts } = await inspectCluster(session, pacemaker);
  const runsHere = hosts.some(({ node, programs }) => node === state.self && programs.pacemakerd.commands.length > 0);
  const running = runsHere ? queryPacemaker(pacemaker).state : undefined;
  if (running && isLeftOver(state, running, hosts)) return cleanUp(call, surroundings, state);
  checkReturn(state, running, hosts);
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
  const steps = new Steps(session, send, comment, surroundings);
  const released = withoutResources(state);
  const inCharge = `Pacemaker is in charge${describeMaintenance("Pacemaker", wasInMaintenance)}`;
  let hasResumed = false;
  await steps.transfer({
    forward: async () => {
      await startPacemaker(steps);
      requirePausedPacemaker(pacemaker);
      const paused = await setQuorateMaintenance(steps, true);
      session.info("loading the configuration into Pacemaker");
      replaceConfiguration(pacemaker, paused.revision.configuration);
      await copyToPacemaker(steps, paused);
      if (!options.allowMoves) keepPlacementUnderPacemaker(steps, paused);
      hasResumed = true;
      setPacemakerMaintenance(steps, wasInMaintenance);
      const displaced = findDisplaced(paused, queryPacemaker(pacemaker).state, "Pacemaker");
      if (displaced && !options.allowMoves) throw commandFailed(displaced);
    },
    backward: async () => {
      if (hasResumed) {
        // The absent node would return with a Pacemaker that is not in maintenance mode.
        const [offline] = offlineNodes(await session.state());
        if (offline) {
          setPacemakerMaintenance(steps, wasInMaintenance);
          await releaseResources(steps, released);
          return `Quorate cannot resume without ${offline}, so ${inCharge}`;
        }
        setPacemakerMaintenance(steps, true);
        await loadStatus(steps, queryPacemaker(pacemaker).state.status);
        await steps.request({ kind: "refresh" });
      }
      await fallBackToQuorate(steps, wasInMaintenance);
      return `Quorate is still in charge${describeMaintenance("Quorate", wasInMaintenance)}`;
    },
    finish: async () => {
      await releaseResources(steps, released);
      session.print(describeResult("Pacemaker", queryPacemaker(pacemaker).state));
    },
    unfinished: inCharge,
    repair: RETURN_COMMAND,
  });
  return ExitCode.ok;
}

/**
 * Returns whether Pacemaker has the resources already, and an earlier command has only failed to remove them from
 * Quorate.
 */
function isLeftOver(state: ClusterState, running: ClusterState, hosts: readonly Host[]): boolean {
  const ours = idsIn(state.revision.configuration.resources);
  const theirs = idsIn(running.revision.configuration.resources);
  if (!isInMaintenance(state)) return false;
  if (isInMaintenance(running)) return ours.length === 0 && !hosts.some(isRetired);
  return ours.every((id) => theirs.includes(id));
}

async function cleanUp(
  { session, line }: Invocation,
  surroundings: Surroundings,
  state: ClusterState,
): Promise<number> {
  const question =
    "Pacemaker has the resources already. Do you want to remove them from Quorate, without stopping them";
  const steps = new Steps(session, await session.approveSteps([], [], { question }), line, surroundings);
  await startPacemaker(steps);
  await releaseResources(steps, withoutResources(state));
  session.print(describeResult("Pacemaker", queryPacemaker(surroundings.pacemaker).state));
  return ExitCode.ok;
}

/** Returns the configuration of a new cluster. ACLs stay on, so that the users whom they have limited gain nothing. */
function withoutResources({ revision }: ClusterState): Configuration {
  const initial = initialConfiguration(undefined);
  if (!clusterProperty(revision.configuration, "enable-acl")) return initial;
  const properties = changeUnconditionalSets(initial.properties, { set: { "enable-acl": "true" }, remove: [] });
  return { ...initial, properties };
}

/**
 * Throws unless the resources can be given back to Pacemaker. `running` is Pacemaker's cluster, if Pacemaker runs on
 * this node.
 */
function checkReturn(state: ClusterState, running: ClusterState | undefined, hosts: readonly Host[]): void {
  const { resources } = state.revision.configuration;
  const stranger = hosts.find(({ programs }) => !programs.pacemakerd.restoreCommand);
  // An interrupted command may leave Pacemaker running, but then in maintenance mode.
  const isPaused = running !== undefined && isInMaintenance(running);
  if (!hosts.some(isRetired) && (stranger || resources.length === 0 || !isPaused)) {
    const advice = isPaused ? ` (to end Pacemaker's maintenance mode, run: ${RESUME_COMMANDS.Pacemaker})` : "";
    throw refusal(`the cluster has not taken over with \`crm setup from-pacemaker\`${advice}`);
  }
  if (running && !isPaused) throw refusal("Pacemaker manages the resources too: put it into maintenance mode first");
  if (stranger) throw refusal(`${stranger.node} was not a node under Pacemaker: delete it from the cluster`);
  requirePlainMaintenance(state.revision.configuration);
  const own = resources.flatMap(primitivesOf).find(({ agent }) => agent?.provider === "quorate");
  if (own) throw refusal(`${own.id} uses ocf:quorate:${own.agent.type}, which needs Quorate: replace or delete it`);
  const [ticket] = sortedKeys(state.membership.tickets ?? {});
  if (ticket) throw refusal(`Pacemaker cannot renew the automatic ticket ${ticket}: grant it by hand instead`);
}

/**
 * Starts corosync and Pacemaker on every node, and waits until they are ready. Pacemaker starts with the CIB that it
 * had when it was retired, so it is in maintenance mode.
 */
export async function startPacemaker(steps: Steps): Promise<void> {
  const { pacemaker } = steps.surroundings;
  const nodes = sortedKeys((await steps.session.state()).membership.nodes);
  steps.session.info(`starting corosync and Pacemaker on ${nodes.join(", ")}`);
  for (const program of PACEMAKER_PROGRAMS.toReversed()) await steps.changeHosts(nodes, "restore", program);
  const describeStart = () => {
    try {
      const { state } = queryPacemaker(pacemaker);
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
  waitForPacemaker(pacemaker);
}

/** Makes Pacemaker probe the resources, and gives it the transient attributes and tickets of `source`. */
export async function copyToPacemaker(steps: Steps, source: ClusterState): Promise<void> {
  const { pacemaker } = steps.surroundings;
  pacemaker.run(["crm_resource", "--refresh"]);
  waitForPacemaker(pacemaker);
  const attributes = Object.entries(source.status.nodes).flatMap(([node, status]) =>
    Object.entries(lastingAttributes(status)).flatMap(([name, value]) => (value === "" ? [] : { node, name, value })),
  );
  for (const { node, name, value } of attributes)
    pacemaker.run(["crm_attribute", "--lifetime=reboot", `--node=${node}`, `--name=${name}`, `--update=${value}`]);
  for (const [ticket, state] of Object.entries(source.status.tickets ?? {}))
    for (const [name, value] of Object.entries(ticketAttributes(state)))
      pacemaker.run(["crm_ticket", `--ticket=${ticket}`, `--set-attr=${name}`, `--attr-value=${value}`, "--force"]);
  await steps.waitFor(() => {
    const { state } = queryPacemaker(pacemaker);
    const missing = attributes.find(({ node, name, value }) => state.status.nodes[node]?.attributes[name] !== value);
    return missing
      ? `Pacemaker has not stored ${missing.name} of ${missing.node}`
      : findDisplaced(source, state, "Pacemaker");
  });
}

/** Throws CommandError if Pacemaker's scheduler would interrupt a resource in spite of further settings. */
function keepPlacementUnderPacemaker({ session, surroundings }: Steps, paused: ClusterState): void {
  const { pacemaker } = surroundings;
  const { xml, state } = queryPacemaker(pacemaker);
  const services = placementOf(paused);
  const predict = (candidate: Configuration) =>
    pacemaker
      .simulate(xml.replace(CONFIGURATION, () => printSection(candidate, state)))
      .changes.filter(({ resource }) => services.has(primitiveId(resource)));
  const { configuration, pins } = keepPlacement(paused, paused.revision.configuration, Date.now(), predict);
  const interruptions = predict(configuration).filter(interrupts);
  if (interruptions.length > 0) throw commandFailed(describeInterruptions("Pacemaker", interruptions));
  for (const pin of pins) session.info(`to keep the placement: ${formatPin(pin)}`);
  if (pins.length > 0) replaceConfiguration(pacemaker, configuration);
}

function replaceConfiguration(pacemaker: PacemakerTools, configuration: Configuration): void {
  const input = printSection(configuration, queryPacemaker(pacemaker).state);
  pacemaker.run(["cibadmin", "--replace", "--scope=configuration", "--xml-pipe"], { input });
}

/** Returns the `<configuration>` section of a CIB for Pacemaker. The nodes keep the ids that corosync gave them. */
function printSection(configuration: Configuration, pacemaker: ClusterState): string {
  const { text } = exportForPacemaker(configuration, { nodeIds: nodeIdsByName(pacemaker.membership) });
  return CONFIGURATION.exec(text)?.[0] ?? "";
}
