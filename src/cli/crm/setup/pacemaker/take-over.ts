/** `crm setup from-pacemaker`. See docs/internals/takeover.md for the order of the steps. */

import { forecastTakeover, lastingAttributes, withMaintenance } from "../../../../core/change/imported-placement.js";
import { clusterProperty } from "../../../../core/cib/options/registry.js";
import type { ClusterState, RequestOf } from "../../../../core/protocol/client-api.js";
import { PACEMAKER_PROGRAMS } from "../../../../core/protocol/host-tasks.js";
import { commandFailed } from "../../../common/command-error.js";
import { ExitCode } from "../../../common/exit-codes.js";
import { formatChanges } from "../../../operations/change-lines.js";
import type { Invocation } from "../../command.js";
import { compareTakenOver } from "../first-comparison.js";
import { describeRestores, offlineNodes } from "../hosts.js";
import { idsIn, Steps, section } from "../steps.js";
import { THIS_MACHINE } from "../surroundings.js";
import { copyToPacemaker, startPacemaker } from "./give-back.js";
import {
  describeInterruptions,
  describeMaintenance,
  describeResult,
  fallBackToQuorate,
  findDisplaced,
  inspectCluster,
  loadStatus,
  type Manager,
  queryPacemaker,
  RETURN_COMMAND,
  releaseResources,
  requirePausedPacemaker,
  retirePacemaker,
  setPacemakerMaintenance,
  setQuorateMaintenance,
} from "./managers.js";
import { planTakeover } from "./plan.js";

export async function takeOver(
  { session, options, line: comment }: Invocation,
  surroundings = THIS_MACHINE,
): Promise<number> {
  const { pacemaker } = surroundings;
  const mayMove = options.allowMoves === true;
  const { state, hosts } = await inspectCluster(session, pacemaker);
  const { original, configuration, secrets } = await planTakeover(session, pacemaker, state, hosts, mayMove);
  const { configuration: current, files } = state.revision;
  const wasInMaintenance = clusterProperty(configuration, "maintenance-mode");
  const attributes = describeAttributes(original);
  session.print([
    ...section("Changes to the configuration:", formatChanges(current, configuration)),
    ...(attributes.length > 0 ? section("Transient attributes that are copied:", attributes) : []),
    ...section("Steps:", [
      "Put Pacemaker into maintenance mode. The resources keep running, but nothing recovers them until the last step.",
      "Load its configuration, secrets, tickets and promotion scores, and probe the resources.",
      `Stop and disable Pacemaker and corosync on ${hosts.map(({ node }) => node).join(", ")}.`,
      wasInMaintenance ? "Stay in maintenance mode, as Pacemaker is." : "Let Quorate manage the resources.",
      "If a step fails, restore Pacemaker.",
    ]),
    ...section("Commands that the nodes will run:", describeRestores(hosts, PACEMAKER_PROGRAMS)),
  ]);
  const load = { kind: "restore-backup", configuration, secrets, ...(files && { files }), comment } as const;
  const question = "Do you want to take over from Pacemaker";
  const send = await session.approveSteps([load], idsIn(configuration.resources), { question });
  const steps = new Steps(session, send, comment, surroundings);
  const inCharge = (manager: Manager) => `${manager} is in charge${describeMaintenance(manager, wasInMaintenance)}`;
  let mayHaveStopped = false;
  await steps.transfer({
    forward: async () => {
      await loadFromPacemaker(steps, original, load, mayMove);
      session.info("stopping Pacemaker and corosync");
      mayHaveStopped = true;
      await retirePacemaker(steps, hosts);
      const displaced = findDisplaced(original, await setQuorateMaintenance(steps, wasInMaintenance), "Quorate");
      if (displaced && !mayMove) throw commandFailed(displaced);
    },
    backward: async () => {
      // Until then Pacemaker can resume without Quorate, whose failure may be the reason for the rollback.
      if (mayHaveStopped) {
        const [offline] = offlineNodes(await session.state());
        if (offline) {
          await fallBackToQuorate(steps, wasInMaintenance);
          return `Pacemaker cannot return without ${offline}, so ${inCharge("Quorate")}`;
        }
        await startPacemaker(steps);
        await copyToPacemaker(steps, await setQuorateMaintenance(steps, true));
      }
      setPacemakerMaintenance(steps, wasInMaintenance);
      await releaseResources(steps, current);
      return `the takeover was rolled back, and ${inCharge("Pacemaker")}`;
    },
    finish: async () => {
      const next = section("Next steps:", [
        "Test the fence devices: crm fence test NODE",
        `Go back: ${RETURN_COMMAND}`,
      ]);
      const result = await session.state();
      const compared = await compareTakenOver(session, result, result.revision.configuration.resources);
      session.print([...describeResult("Quorate", result), ...compared, "", ...next.slice(0, -1)]);
    },
    unfinished: `the takeover is complete, and ${inCharge("Quorate")}`,
    repair: RETURN_COMMAND,
  });
  return ExitCode.ok;
}

function describeAttributes({ status }: ClusterState): string[] {
  return Object.entries(status.nodes).flatMap(([node, nodeStatus]) =>
    Object.entries(lastingAttributes(nodeStatus)).map(([name, value]) => `${node}: ${name}=${value}`),
  );
}

/** Leaves both managers in maintenance mode. Throws CommandError if Quorate does not find what the plan expects. */
async function loadFromPacemaker(
  steps: Steps,
  original: ClusterState,
  load: RequestOf<"restore-backup">,
  mayMove: boolean,
) {
  const { pacemaker } = steps.surroundings;
  steps.session.info("putting Pacemaker into maintenance mode");
  setPacemakerMaintenance(steps, true);
  const paused = queryPacemaker(pacemaker).state;
  const managed = ({ revision }: ClusterState) => withMaintenance(revision.configuration, false);
  const [change] = formatChanges(managed(original), managed(paused));
  if (change) throw commandFailed(`Pacemaker's configuration has changed since the plan was made: ${change.trim()}`);
  // Agents update their attributes all the time, so a difference is no reason to roll back.
  const planned = new Set(describeAttributes(original));
  for (const attribute of describeAttributes(paused))
    if (!planned.has(attribute))
      steps.session.info(`copying an attribute that has changed since the plan, on ${attribute}`);

  steps.session.info("probing the resources");
  await loadStatus(steps, paused.status);
  await steps.request({ ...load, configuration: withMaintenance(load.configuration, true) });
  const probed = await steps.settle();
  const [offline] = offlineNodes(probed);
  if (offline) throw commandFailed(`${offline} is offline`);
  const displaced = findDisplaced(original, probed, "Quorate");
  if (displaced) throw commandFailed(displaced);
  const { interruptions } = forecastTakeover(probed, load.configuration, Date.now());
  if (interruptions.length > 0 && !mayMove) throw commandFailed(describeInterruptions("Quorate", interruptions));
  requirePausedPacemaker(pacemaker);
}
