/** `crm setup from-pacemaker`. See docs/internals/takeover.md for the order of the steps. */
import { clusterProperty } from "../../../../core/cib/options/registry.js";
import { forecastTakeover, withMaintenance } from "../../../../core/impact/imported-placement.js";
import type { ClusterState, RequestOf } from "../../../../core/protocol/client-api.js";
import { PACEMAKER_PROGRAMS } from "../../../../core/protocol/host-tasks.js";
import { commandFailed } from "../../../common/command-error.js";
import { ExitCode } from "../../../common/exit-codes.js";
import { formatChanges } from "../../../operations/change-lines.js";
import type { Invocation } from "../../command.js";
import { describeRestores, inspectHosts, offlineNodes } from "../hosts.js";
import { idsIn, Steps, section } from "../steps.js";
import { copyToPacemaker, startPacemaker } from "./give-back.js";
import {
  describeInterruptions,
  describeResult,
  findDisplaced,
  inspectCluster,
  isRetired,
  loadStatus,
  queryPacemaker,
  RETURN_COMMAND,
  releaseResources,
  retirePacemaker,
  setPacemakerMaintenance,
  setQuorateMaintenance,
} from "./managers.js";
import { planTakeover } from "./plan.js";

export async function takeOver({ session, options, line: comment }: Invocation): Promise<number> {
  const mayMove = options.allowMoves === true;
  const { state, hosts } = await inspectCluster(session);
  const { original, configuration, secrets } = await planTakeover(session, state, hosts, mayMove);
  const { configuration: current, files } = state.revision;
  const wasInMaintenance = clusterProperty(configuration, "maintenance-mode");
  session.print([
    ...section("Changes to the configuration:", formatChanges(current, configuration)),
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
  const steps = new Steps(
    session,
    await session.approveSteps([load], idsIn(configuration.resources), { question }),
    comment,
  );
  await steps.runOrRollBack(
    async () => {
      await loadFromPacemaker(steps, original, load, mayMove);
      session.info("stopping Pacemaker and corosync");
      await retirePacemaker(steps);
      const displaced = findDisplaced(original, await setQuorateMaintenance(steps, wasInMaintenance), "Quorate");
      if (displaced && !mayMove) throw commandFailed(displaced);
    },
    async () => {
      if ((await inspectHosts(session, await session.state())).some(isRetired)) {
        const [offline] = offlineNodes(await session.state());
        if (offline) {
          await retirePacemaker(steps).finally(() => setQuorateMaintenance(steps, wasInMaintenance));
          return `Pacemaker cannot return without ${offline}, so Quorate is in charge: stop and disable pacemaker and corosync on that node`;
        }
        await startPacemaker(steps);
        await copyToPacemaker(steps, await setQuorateMaintenance(steps, true));
      }
      setPacemakerMaintenance(steps, wasInMaintenance);
      return releaseResources(steps, current);
    },
    "the takeover was rolled back, and Pacemaker is in charge",
    RETURN_COMMAND,
  );
  session.print([
    ...describeResult("Quorate", await session.state(), wasInMaintenance),
    "",
    ...section("Next steps:", ["Test the fence devices: crm fence test NODE", `Go back: ${RETURN_COMMAND}`]).slice(
      0,
      -1,
    ),
  ]);
  return ExitCode.ok;
}

/** Leaves both managers in maintenance mode. Throws CommandError if Quorate does not find what the plan expects. */
async function loadFromPacemaker(
  steps: Steps,
  original: ClusterState,
  load: RequestOf<"restore-backup">,
  mayMove: boolean,
) {
  steps.session.info("putting Pacemaker into maintenance mode");
  setPacemakerMaintenance(steps, true);
  const paused = queryPacemaker().state;
  const managed = ({ revision }: ClusterState) => withMaintenance(revision.configuration, false);
  const [change] = formatChanges(managed(original), managed(paused));
  if (change) throw commandFailed(`Pacemaker's configuration has changed since the plan was made: ${change.trim()}`);

  steps.session.info("probing the resources");
  await loadStatus(steps, paused.status);
  await steps.request({ ...load, configuration: withMaintenance(load.configuration, true) });
  const probed = await steps.settle();
  const displaced = findDisplaced(original, probed, "Quorate");
  if (displaced) throw commandFailed(displaced);
  const { interruptions } = forecastTakeover(probed, load.configuration, Date.now());
  if (interruptions.length > 0 && !mayMove) throw commandFailed(describeInterruptions("Quorate", interruptions));
}
