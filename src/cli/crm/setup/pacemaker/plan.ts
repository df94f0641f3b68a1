/** Reads the cluster that Pacemaker runs, and refuses what Quorate cannot take over safely. */

import { readPacemakerSecret } from "../../../../agents/pacemaker-secrets.js";
import { forecastTakeover, keepPlacement } from "../../../../core/change/imported-placement.js";
import type { Configuration } from "../../../../core/cib/configuration.js";
import { effectiveValues } from "../../../../core/cib/options/attribute-sets.js";
import { changeUnconditionalSets } from "../../../../core/cib/options/changes.js";
import { quorumValues } from "../../../../core/cib/options/quorum-options.js";
import { clusterProperty } from "../../../../core/cib/options/registry.js";
import type { SecretValues } from "../../../../core/cib/revisions/revision.js";
import { secretParameters } from "../../../../core/cib/secrets/secret-values.js";
import { formatDuration } from "../../../../core/model/duration.js";
import { errorMessage } from "../../../../core/model/invariant.js";
import { sortedKeys } from "../../../../core/model/names.js";
import { mapValues } from "../../../../core/model/records.js";
import type { ClusterState } from "../../../../core/protocol/client-api.js";
import type { HostReport } from "../../../../core/protocol/host-tasks.js";
import { formatProblem } from "../../../../formats/common/problem.js";
import type { TextFile } from "../../../../formats/keepalived/statements.js";
import { parseQuorateYaml } from "../../../../formats/node-config/quorate-yaml.js";
import { pairWarning } from "../../../operations/pair-quorum.js";
import type { Session } from "../../../operations/session.js";
import { readCorosyncConf } from "../../configure/import.js";
import { previewTakeover, savedCluster } from "../../configure/import-placement.js";
import { readConfiguration } from "../../configure/reader.js";
import { type Host, offlineNodes, query, refusal } from "../hosts.js";
import type { PacemakerTools } from "../surroundings.js";
import {
  describeInterruptions,
  formatPin,
  isRetired,
  queryPacemaker,
  RETURN_COMMAND,
  requirePlainMaintenance,
} from "./managers.js";

const PUBLIC_STATUS =
  "unlike Pacemaker, Quorate shows its status to all local users, unless the group haclient-ro exists";

const OBSTACLES: Readonly<Record<HostReport["dependents"][number], string>> = {
  sbd:
    "it would reset the node when Pacemaker stops. Delete its fence resource and stonith-watchdog-timeout, and put one node " +
    "at a time into standby to run `systemctl disable sbd; systemctl restart corosync`. After the takeover, see docs/how-to/fencing.md",
  boothd: "it grants tickets only to Pacemaker. Stop it at every site, and afterwards use `crm site ticket add`",
  dlm_controld: "it needs corosync. Stop it and its users, or keep this cluster on Pacemaker",
  pmxcfs: "Proxmox needs corosync. Keep this cluster on Pacemaker",
};

/** Prints what would differ. `original` is Pacemaker's cluster at this time. Throws CommandError if a takeover is not possible. */
export async function planTakeover(
  session: Session,
  pacemaker: PacemakerTools,
  state: ClusterState,
  hosts: readonly Host[],
  mayMove: boolean,
) {
  checkHosts(state, hosts);
  const { xml, state: original } = queryPacemaker(pacemaker);
  const importPolicy = session.options.force ? "warn" : "refuse";
  const readOptions = {
    file: "CIB",
    method: "replace",
    checkAgents: !session.options.force,
    isEdited: true,
    importPolicy,
  } as const;
  const { configuration: imported, warnings } = await readConfiguration(xml, state, readOptions);
  const [theirs, ours] = [original, state].map(({ membership }) => sortedKeys(membership.nodes).join(", "));
  if (theirs !== ours)
    throw refusal(`Pacemaker has the nodes ${theirs}, but this cluster has ${ours}: add or delete nodes`);
  const [offline] = offlineNodes(original);
  if (offline) throw refusal(`${offline} is offline under Pacemaker: wait until it has joined`);
  requirePlainMaintenance(imported);
  if (!clusterProperty(imported, "enable-acl")) session.info(PUBLIC_STATUS);
  const adapted = await adaptToCorosync(session, state, hosts, imported);
  for (const warning of [...warnings, pairWarning(state, adapted)]) if (warning) session.warn(warning);

  const probed = inCluster(state, savedCluster(xml, adapted));
  const { configuration, pins } = mayMove
    ? { configuration: adapted, pins: [] }
    : keepPlacement(probed, adapted, Date.now());
  for (const pin of pins) session.info(`to keep the placement: ${formatPin(pin)}`);
  previewTakeover(session, xml, { ...probed, revision: { ...probed.revision, configuration } });
  const { interruptions } = forecastTakeover(probed, configuration, Date.now());
  if (interruptions.length > 0 && !mayMove) throw refusal(describeInterruptions("Quorate", interruptions));
  return { original, configuration, secrets: readSecrets(configuration) };
}

function checkHosts({ revision }: ClusterState, hosts: readonly Host[]): void {
  const retired = hosts.find(isRetired);
  if (retired)
    throw refusal(`the cluster has taken over on ${retired.node} already: to undo that, run \`${RETURN_COMMAND}\``);
  const [resource] = revision.configuration.resources;
  if (resource)
    throw refusal(
      `Pacemaker's configuration would replace ${resource.id}: delete this cluster's resources first, or undo an interrupted takeover with \`${RETURN_COMMAND}\``,
    );
  for (const { node, programs, dependents } of hosts) {
    if (programs.pacemakerd.commands.length === 0) throw refusal(`Pacemaker does not run on ${node}: start it there`);
    for (const program of dependents) throw refusal(`${program} runs on ${node}, and ${OBSTACLES[program]}`);
  }
}

/** Keeps corosync's token timeout, because a shorter one could fence a node that only pauses. Reports other differences. */
async function adaptToCorosync(session: Session, state: ClusterState, hosts: readonly Host[], imported: Configuration) {
  const { quorum, nodes } = state.membership;
  const path = hosts.find(({ node }) => node === state.self)?.programs.corosync.configurations[0] ?? "";
  const [file] = await query<TextFile[]>(session, state.self, "read-files", path);
  const { text, problems } = await readCorosyncConf(file?.text ?? "", path);
  const parsed = parseQuorateYaml(text, path);
  const corosync = parsed.kind === "ok" ? parsed.config : undefined;
  const hasDevice = hosts.some(({ programs }) => programs["corosync-qdevice"].commands.length > 0);
  if ((hasDevice || corosync?.membership.quorum.witness) && !quorum.witness)
    throw refusal(
      "corosync has a quorum device, but this cluster has no witness: install Quorate beside corosync-qnetd, and run `crm cluster init qdevice --qnetd-hostname HOST` here",
    );
  if (!corosync && !session.options.force)
    throw refusal(`${problems.map(formatProblem).join("\n")}\nuse --force to go on without corosync's settings`);
  if (!corosync) {
    for (const problem of problems) session.warn(`ignoring corosync's settings: ${formatProblem(problem)}`);
    return imported;
  }

  const present = quorumValues(quorum);
  for (const [name, value] of Object.entries(quorumValues(corosync.membership.quorum)))
    if (!name.startsWith("witness") && present[name] !== value)
      session.warn(`corosync has ${name}=${value}, but this cluster has not: see \`crm cluster quorum set\``);
  const links = (members: typeof nodes) => Object.values(members)[0]?.addresses.length ?? 0;
  if (links(corosync.membership.nodes) > links(nodes))
    session.warn(`corosync has ${links(corosync.membership.nodes)} links, but this cluster has only ${links(nodes)}`);
  const { timing = formatDuration(corosync.tokenMs) } = effectiveValues(state.revision.configuration.properties);
  return { ...imported, properties: changeUnconditionalSets(imported.properties, { set: { timing }, remove: [] }) };
}

/** Returns the saved resources on the live nodes, whose quorum options and watchdogs decide what survives a failure. */
function inCluster(live: ClusterState, { revision: { configuration }, status }: ClusterState): ClusterState {
  const nodes = mapValues(live.status.nodes, (node, name) => {
    const { attributes, operations } = status.nodes[name] ?? node;
    return { ...node, attributes, operations };
  });
  return {
    ...live,
    revision: { ...live.revision, configuration },
    status: { ...live.status, nodes, tickets: status.tickets ?? {} },
  };
}

/**
 * Returns the values of Pacemaker's secret parameters from this node's files. `cibsecret` keeps the same files on every
 * node.
 */
function readSecrets(configuration: Configuration): SecretValues {
  const secrets: Record<string, Record<string, string>> = {};
  for (const { owner, name } of secretParameters(configuration)) {
    try {
      secrets[owner] = { ...secrets[owner], [name]: readPacemakerSecret(owner, name) };
    } catch (error) {
      throw refusal(errorMessage(error));
    }
  }
  return secrets;
}
