/**
 * `crm cluster restore`: loads a backup into a cluster, which it first creates if this machine belongs to none.
 *
 * A created cluster has a new key and a new name in quorate.yaml. Surviving old nodes therefore cannot join it, and a
 * witness does not confuse the two clusters.
 *
 * Never: anything changes before the backup has been verified and validated.
 * Never: resources start while a node of the old cluster is known to run.
 */

import { randomBytes } from "node:crypto";
import { connect } from "node:net";
import type { Backup } from "../../../client/backup-file.js";
import { NO_APPLIED_FILE } from "../../../core/cib/applied-file/record.js";
import { fileState } from "../../../core/cib/files/file-status.js";
import {
  isEtcdWitness,
  linkCount,
  type MembershipConfig,
  nodesById,
} from "../../../core/cib/membership/membership-config.js";
import { migrateUniqueUnitClones } from "../../../core/cib/migrations/unique-unit-clones.js";
import { formatVersion } from "../../../core/cib/revisions/revision.js";
import { referencedSecrets } from "../../../core/cib/secrets/secret-values.js";
import { isError, validateConfiguration } from "../../../core/cib/validation/validate.js";
import { DEFAULT_TOKEN_TTL_MS, quorumForSize } from "../../../core/cluster/joining/admission.js";
import type { Millis } from "../../../core/model/duration.js";
import { shellQuote } from "../../../core/model/shell.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import type { QuorateConfig } from "../../../formats/node-config/quorate-config.js";
import { parseQuorateYaml } from "../../../formats/node-config/quorate-yaml.js";
import { printQuorateYaml } from "../../../formats/node-config/quorate-yaml-printer.js";
import { clusterName } from "../../../status/cluster/cluster-name.js";
import {
  alreadyExists,
  CommandError,
  commandFailed,
  invalidConfiguration,
  unsafe,
} from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { waitForState } from "../../operations/changes/wait.js";
import { findAgentIssues, formatIssue } from "../../operations/configuration-issues.js";
import { reportDeclined, type Session } from "../../operations/session.js";
import { FIRST_NODE_OPTIONS, newConfig } from "../cluster/init.js";
import {
  configStep,
  generateKey,
  hasState,
  keyStep,
  readNodeConfig,
  refuseOtherCluster,
  refuseOtherWatchdog,
  refuseWithoutKey,
} from "../cluster/node-files.js";
import { startStep, waitUntilMember } from "../cluster/startup.js";
import { runSteps } from "../cluster/steps.js";
import { installSteps } from "../cluster/system-install.js";
import { createToken } from "../cluster/token.js";
import type { Command, Invocation } from "../command.js";
import { describeBackup } from "./backup.js";
import { localKeyId, PASSPHRASE_FILE_OPTION, readBackup, requireRootOnLiveCluster } from "./files.js";
import { describeOverwrite } from "./restore-changes.js";
import { matchNodes, type NodeMap, parseNodeMap, planRestore, type RestorePlan } from "./restore-plan.js";

const INSTALL_TIMEOUT_MS: Millis = 120_000;
const PROBE_TIMEOUT_MS: Millis = 2000;

export const RESTORE: Command = {
  arguments: "<file>",
  summary:
    "Rebuild a cluster from a backup (- for standard input). On a new machine, creates the cluster and prints a join token for the others. Overwriting a configured cluster needs --force.",
  options: [
    {
      flags: "--node <old=new...>",
      summary:
        "Replace the node OLD with NEW, or drop it if NEW is empty (default: by name, then in order of joining).",
    },
    { flags: "--stopped", summary: "Start no resources (stop-all-resources=true). Required while old nodes run." },
    { flags: "--keep-fencing", summary: "Leave the fence devices enabled, because they control these machines." },
    PASSPHRASE_FILE_OPTION,
    ...FIRST_NODE_OPTIONS,
  ],
  run: restore,
};

async function restore(call: Invocation): Promise<number> {
  const { options, session } = call;
  requireRootOnLiveCluster(session);
  const backup = migrateBackup(session, await readBackup(call));
  const savedConfig = parseSavedConfig(backup);
  const nodes = parseNodeMap((options.node as string[] | undefined) ?? [], backup.revision.membership);
  const existing = readNodeConfig();
  refuseOtherCluster(existing, undefined);
  refuseOtherWatchdog(existing, options.watchdog);
  if (existing) refuseWithoutKey(existing);
  // Fails if the daemon is stopped: starting it could start the resources of an existing configuration.
  const before = existing && hasState(existing.stateDir) ? await session.state() : undefined;
  if (before) refuseConfigured(session, before);
  await requireRestorable(backup);
  const config = existing ?? (await newClusterConfig(backup, savedConfig, options));
  const isSameCluster = existing !== undefined && (await localKeyId(existing)) === backup.keyId;
  const refuseSurvivors = (target: MembershipConfig) =>
    options.stopped === true ? undefined : refuseRunningNodes(backup.revision.membership, savedConfig.port, target);
  await refuseSurvivors(before?.membership ?? config.membership);
  for (const line of describeBackup(backup)) session.terminal.printError(line);

  const dryRun = session.options.dryRun === true;
  if (!before) {
    if (!(await session.confirm("Do you want to create a cluster on this machine for this backup")))
      return reportDeclined(session);
    const steps = [
      ...(await installSteps()),
      keyStep(generateKey),
      configStep(() => printQuorateYaml(config)),
      startStep(),
    ];
    await runSteps(session, (text) => session.info(text), steps);
  }
  const state = await gatherNodes(session, backup.revision.membership, nodes, dryRun);
  if (!state) return dryRun ? ExitCode.ok : ExitCode.temporary;

  // Waiting for the other nodes can take long.
  refuseConfigured(session, state);
  await refuseSurvivors(state.membership);
  const keepFencing = isSameCluster || options.keepFencing === true;
  const plan = planRestore(backup, state.membership, { nodes, keepFencing, stopped: options.stopped === true });
  for (const [from, to] of plan.nodes)
    if (to !== from) session.info(to ? `${to} replaces ${from}` : `${from} is dropped`);
  if (isConfigured(state)) printOverwrite(session, state, backup, plan);
  const warnings = [...plan.warnings, ...(isSameCluster ? [] : machineWarnings(backup, savedConfig, config, state))];
  for (const warning of warnings) session.warn(warning);
  const question =
    isSameCluster || options.stopped === true
      ? "Do you want to restore the backup"
      : "Do you confirm that the old cluster is off, so that its resources can start here";
  await applyPlan(call, backup, plan, question);
  await waitForFiles(session, backup);
  session.info(`restored ${clusterName(backup)}; check it with: crm cluster health`);
  return ExitCode.ok;
}

function migrateBackup(session: Session, backup: Backup): Backup {
  const { configuration, clones } = migrateUniqueUnitClones(backup.revision.configuration);
  for (const id of clones)
    session.warn(`${id} is restored without globally-unique, because the instances of a unit cannot be distinct`);
  return { ...backup, revision: { ...backup.revision, configuration } };
}

function parseSavedConfig({ nodeConfig }: Backup): QuorateConfig {
  const parsed = parseQuorateYaml(nodeConfig, "quorate.yaml");
  if (parsed.kind === "ok") return parsed.config;
  throw new CommandError(ExitCode.data, `the backup's quorate.yaml is invalid: ${parsed.problems[0]?.message}`);
}

/** Throws CommandError if the configuration is invalid, or needs agents that this machine lacks. */
async function requireRestorable({ revision: { configuration, secrets, membership } }: Backup): Promise<void> {
  const issues = [
    ...validateConfiguration(configuration, { nodes: nodesById(membership) }),
    // The old cluster may have been forced to accept parameters that their agent does not declare.
    ...(await findAgentIssues(configuration)).filter(({ path }) => !path.includes("params")),
  ];
  const { missing } = referencedSecrets(configuration, secrets);
  const errors = [...issues.filter(isError).map(formatIssue), ...(missing ? [`the secret ${missing} is missing`] : [])];
  if (errors.length === 0) return;
  const message = ["the backup cannot be restored on this machine; nothing was changed:", ...errors].join("\n");
  throw invalidConfiguration(message);
}

/** Returns whether the cluster has any configuration beyond the one that `crm cluster init` writes. */
function isConfigured({ revision: { configuration, files } }: ClusterState): boolean {
  const { resources, templates, alerts, aclRoles, aclTargets } = configuration;
  return [resources, templates, alerts, aclRoles, aclTargets, files?.current].some((each) => each?.length);
}

function printOverwrite(session: Session, state: ClusterState, backup: Backup, { configuration }: RestorePlan): void {
  const changes = describeOverwrite(state.revision, { ...backup.revision, configuration });
  const version = formatVersion(state.revision.version);
  if (changes.length === 0) session.info(`revision ${version} has the same configuration, secrets and managed files`);
  else
    for (const line of [`Changes to revision ${version}:`, ...changes.map((change) => `  ${change}`)])
      session.terminal.printError(line);
}

function refuseConfigured(session: Session, state: ClusterState): void {
  if (session.options.force || !isConfigured(state)) return;
  throw alreadyExists(
    `the cluster ${clusterName(state)} is already configured; nothing was changed. To replace its configuration, ` +
      "secrets and managed files, run: crm --force cluster restore FILE",
  );
}

async function newClusterConfig(backup: Backup, saved: QuorateConfig, options: Invocation["options"]) {
  const name = `${backup.cluster.replace(/-r[0-9a-f]{6}$/, "").slice(0, 50)}-r${randomBytes(3).toString("hex")}`;
  const { tokenMs, port, linkMode } = saved;
  return { ...(await newConfig({ ...options, name })), tokenMs, port, linkMode };
}

/** Throws CommandError if a daemon listens at an address of a saved node that does not belong to `target`. */
async function refuseRunningNodes(saved: MembershipConfig, port: number, target: MembershipConfig): Promise<void> {
  const own = Object.values(target.nodes).flatMap(({ addresses }) => addresses);
  const probes = Object.entries(saved.nodes).flatMap(([node, { addresses }]) =>
    addresses
      .filter((address) => !own.includes(address))
      .map(async (address) => ((await isListening(address, port)) ? [`${node} (${address})`] : [])),
  );
  const running = (await Promise.all(probes)).flat();
  if (running.length === 0) return;
  throw unsafe(
    `the old cluster is still running on ${running.join(", ")}, so resources could run twice; the backup was not ` +
      "loaded. Run `crm cluster stop` and `crm cluster disable` there, or restore with --stopped",
  );
}

function isListening(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: PROBE_TIMEOUT_MS });
    const finish = (result: boolean) => () => {
      socket.destroy();
      resolve(result);
    };
    socket.once("connect", finish(true)).once("timeout", finish(false)).on("error", finish(false));
  });
}

/**
 * Returns the state once every saved node has a replacement. Otherwise prints a join token, and waits on a terminal or
 * with --wait. Returns undefined if it does not wait.
 */
async function gatherNodes(
  session: Session,
  saved: MembershipConfig,
  specified: NodeMap,
  dryRun: boolean,
): Promise<ClusterState | undefined> {
  const findMissing = ({ membership }: ClusterState) => {
    const matched = matchNodes(saved, membership, specified);
    return nodesById(saved).filter((node) => !matched.has(node));
  };
  const state = await waitUntilMember(session);
  const missing = findMissing(state);
  if (missing.length === 0) return state;
  const wanted = missing.map((node) => (specified.has(node) ? `${node} (by ${specified.get(node)})` : node));
  session.info(`still to be replaced: ${wanted.join(", ")}; to do without a node, add: --node ${missing.at(-1)}=`);
  if (dryRun) return undefined;
  session.info("run this command on each of the other machines:");
  await createToken(session, missing.length);
  if (!session.terminal.isTty && !session.options.wait) {
    session.info("the backup is not loaded yet; when the machines have joined, repeat the restore command here");
    return undefined;
  }
  session.info("waiting for them to join; if you interrupt this command, repeat it later");
  return waitForState(session, DEFAULT_TOKEN_TTL_MS, "not all machines have joined", (current) => {
    const { membership, status, revision, quorate } = current;
    const areMembers = nodesById(membership).every((node) => status.nodes[node]?.state === "member");
    // A join continues after the node has become a member: it gets its vote, and the second node enables two_node.
    const isSettled =
      quorate &&
      !revision.previousMembership &&
      !membership.adjustments?.voters &&
      !quorumForSize(membership, revision.configuration);
    return areMembers && isSettled && findMissing(current).length === 0 ? current : undefined;
  });
}

/** Reports the settings that belong to a machine or to the cluster's identity, and so are not restored. */
function machineWarnings(
  { cluster, revision }: Backup,
  saved: QuorateConfig,
  current: Pick<QuorateConfig, "watchdog" | "reboot">,
  state: ClusterState,
): readonly string[] {
  const addSetting = (setting: string) =>
    `the old quorate.yaml had \`${setting}\`; add it on each node, then run: crm cluster restart`;
  return [
    saved.watchdog && !current.watchdog && addSetting(`watchdog: { device: ${saved.watchdog.device} }`),
    saved.reboot && !current.reboot && addSetting(`reboot: ${saved.reboot}`),
    linkCount(revision.membership) > linkCount(state.membership) &&
      `the old cluster had ${linkCount(revision.membership)} links; to add one, run: crm corosync link add NODE=ADDRESS...`,
    revision.membership.quorum.witness &&
      !isEtcdWitness(revision.membership.quorum.witness) &&
      state.cluster === cluster &&
      `the old witness keeps a record of the name ${cluster}, and may refuse its vote; see "Witness" in docs/how-to/backups-keys-upgrades.md`,
    revision.membership.etcd &&
      !state.membership.etcd &&
      "the old cluster used etcd; to connect this one, run: crm cluster etcd set",
    ...Object.keys(revision.membership.tickets ?? {}).map(
      (ticket) =>
        !state.membership.tickets?.[ticket] &&
        `ticket ${ticket} was automatic; to restore that, run: crm site ticket add ${shellQuote(ticket)}`,
    ),
  ].filter((warning) => typeof warning === "string");
}

async function applyPlan({ session, line }: Invocation, backup: Backup, plan: RestorePlan, question: string) {
  const { configuration, membershipEdits } = plan;
  const { version, secrets = {}, files, applied = NO_APPLIED_FILE } = backup.revision;
  const comment = session.options.comment ?? `${line} (revision ${formatVersion(version)} of ${backup.cluster})`;
  for (const content of Object.values(backup.contents)) session.contents.add(Buffer.from(content, "base64"));
  await session.request(
    { kind: "restore-backup", configuration, secrets, ...(files && { files }), applied, comment },
    { question },
  );
  if (membershipEdits.length > 0)
    await session.request({ kind: "change-membership", edits: membershipEdits, force: false, comment });
}

/** Throws CommandError (exit code 1) with the reason if a member cannot install the managed files. */
async function waitForFiles(session: Session, { revision: { files } }: Backup): Promise<void> {
  if (!files?.current.length) return;
  const errors = await waitForState(session, INSTALL_TIMEOUT_MS, "the files are not installed yet", (state) => {
    const outdated = nodesById(state.membership).flatMap((node) => {
      const states = files.current.map((file) => fileState(files, file, state.status, node));
      const detail = states.find((each) => each.state === "outdated")?.detail;
      return detail === undefined ? [] : [{ node, detail }];
    });
    return outdated.every(({ detail }) => detail !== "") ? outdated : undefined;
  });
  if (errors.length === 0) return;
  const summary = "the backup was restored, but some nodes cannot install its files; they retry until you repair this:";
  throw commandFailed([summary, ...errors.map(({ node, detail }) => `${node}: ${detail}`)].join("\n"));
}
