/** The options of `quorated` that work on quorate.yaml and the state directory, and need no running daemon. */

import { statSync } from "node:fs";
import { join } from "node:path";
import { findAddressConflicts } from "../../core/cib/addresses/address-conflicts.js";
import { pendingRepairs, withRepairs } from "../../core/cib/membership/address-repair.js";
import { describeMembershipChanges } from "../../core/cib/membership/membership-changes.js";
import type { MembershipConfig } from "../../core/cib/membership/membership-config.js";
import { clusterProperty } from "../../core/cib/options/registry.js";
import { BASE_FEATURE_LEVEL, newestFeatureUsed } from "../../core/cib/revisions/feature-level.js";
import { formatVersion, type Revision } from "../../core/cib/revisions/revision.js";
import { validateConfiguration } from "../../core/cib/validation/validate.js";
import { describeFileDrift } from "../../core/cluster/joining/file-drift.js";
import { validateMembership } from "../../core/cluster/quorum/membership-validation.js";
import { deepEqual } from "../../core/model/deep-equal.js";
import type { FileContent } from "../../core/protocol/host-io.js";
import { formatProblem } from "../../formats/common/problem.js";
import type { DaemonSettings } from "../daemon.js";
import { isBoundByAnotherUser } from "../links/take-port.js";
import { ExitCode, StartupError } from "../program.js";
import { readAddressRepair, writeAddressRepair } from "../store/address-repair-file.js";
import { HistoryFile } from "../store/history-file.js";
import { checkNodeStateFormat } from "../store/state-format.js";
import { findLockHolder, lockStateDirectory } from "../store/state-lock.js";
import { bindError, isLocalAddress } from "../system/local-addresses.js";
import { listReplacedUnits } from "../takeover/replaced-units.js";
import { inFileWorker } from "./node-file.js";
import { repairAdvice } from "./own-address.js";
import { describeExposedPassword } from "./trusted-file.js";

/** Returns the lines to print. Throws StartupError if the daemon could not join its cluster. Writes nothing. */
export async function checkNode(settings: DaemonSettings): Promise<readonly string[]> {
  const { config, file, self } = settings;
  const configFile = file.path;
  const content = await checkResources(settings);
  const modifiedAt = statSync(configFile).mtimeMs;
  const history = await readHistory(settings);
  const newest = history.at(-1);
  const repairs = pendingRepairs(await readAddressRepair(config.stateDir), history);
  const effective = newest?.membership ? withRepairs(newest.membership, repairs) : config.membership;
  const source = newest?.membership ? `revision ${formatVersion(newest.version)} in ${config.stateDir}` : configFile;
  const cluster = newest && { name: config.cluster, membership: effective, revisions: history };
  const exposedPassword = await describeExposedPassword(file.path, content?.configuration);
  const drift = cluster && describeFileDrift({ ...file.config, path: file.path, content, modifiedAt }, cluster);
  // Only at the first start is the file the whole configuration. Later, the cluster may have a fence device, say.
  const issues =
    content && !newest ? validateConfiguration(content.configuration, { nodes: Object.keys(effective.nodes) }) : [];
  const warnings = [
    ...issues.map(({ message }) => message),
    ...(exposedPassword ? [`the file ${exposedPassword}`] : []),
    ...(drift ? [`the file ${drift}`] : []),
    ...(newest ? findAddressConflicts(newest.configuration, effective) : []),
  ];
  const addresses = effective.nodes[self]?.addresses;
  const missing = (addresses ?? []).filter((address) => !isLocalAddress(address));
  const absences = missing.map(
    (address) => `${address}, the address of ${self} in ${source}, is not on this machine or its interface is down`,
  );
  const isCutOff = missing.length === addresses?.length;
  if (!isCutOff) warnings.push(...absences);
  const errors = [
    ...(addresses ? [] : [`${self} was removed from the cluster, according to ${source}; use \`crm cluster join\``]),
    ...(isCutOff ? [`${absences.join("; ")}; ${repairAdvice(settings)}`] : []),
    ...(await findBindProblems(settings, (addresses ?? []).filter(isLocalAddress))),
  ];
  const lines = [...errors, ...warnings.map((text) => `warning: ${text}`)].map((text) => `${configFile}: ${text}`);
  if (errors.length > 0) throw new StartupError(ExitCode.configuration, lines.join("\n"));
  return [...lines, `${configFile}: valid; this machine is ${self}`];
}

/** Returns the file's cluster configuration, if it has one. Throws StartupError with the position of each problem. */
export async function checkResources({ file }: DaemonSettings): Promise<FileContent | undefined> {
  if (!file.config.hasResources) return undefined;
  const parsed = await inFileWorker(console, (worker) => worker.call("parse", file.text, file.path, true));
  if (parsed.kind === "ok") return parsed.content;
  throw new StartupError(ExitCode.configuration, parsed.problems.map(formatProblem).join("\n"));
}

/**
 * Returns a message for each address on which the daemon could not bind its port. A port that the daemon can take is no
 * problem. Otherwise any user could keep a new container from starting.
 */
async function findBindProblems({ config }: DaemonSettings, addresses: readonly string[]): Promise<string[]> {
  if (findLockHolder(config.stateDir) !== undefined) return [];
  const { port } = config;
  const problems: string[] = [];
  for (const address of addresses) {
    const error = await bindError(address, port);
    if (error && !isBoundByAnotherUser({ protocol: "tcp", address, port }, error))
      problems.push(`${error.message}; does another program use port ${port}?`);
  }
  return problems;
}

/**
 * Makes the daemon use the addresses in quorate.yaml instead of the stored ones. Returns the lines to print. Throws
 * StartupError, or StateDirectoryInUse while the daemon runs.
 */
export async function repairAddresses(settings: DaemonSettings): Promise<readonly string[]> {
  const { config, path: configFile } = settings.file;
  const newest = (await readHistory(settings)).at(-1);
  if (!newest?.membership) {
    requireUsable(settings, config.membership, newest);
    return [`nothing to repair: no addresses are stored on this node, so those in ${configFile} apply`];
  }
  const { membership } = newest;
  const nodes = Object.entries(membership.nodes).flatMap(([node, { addresses: stored }]) => {
    const addresses = config.membership.nodes[node]?.addresses ?? stored;
    return deepEqual(addresses, stored) ? [] : [{ node, stored, addresses }];
  });
  const repaired = withRepairs(membership, nodes);
  using _lock = lockStateDirectory(config.stateDir);
  requireUsable(settings, repaired, newest);
  await writeAddressRepair(config.stateDir, { since: newest.version, nodes });
  if (nodes.length === 0) return [`nothing to repair: the stored addresses are those in ${configFile}`];
  return [
    ...describeMembershipChanges(membership, repaired),
    "Start quorated now. Stopped nodes need the same repair; on running nodes, `crm status` shows what to do.",
    ...splitBrainWarning(repaired, newest),
  ];
}

function requireUsable(settings: DaemonSettings, repaired: MembershipConfig, newest: Revision | undefined): void {
  const { self } = settings;
  const { config, path: configFile } = settings.file;
  const otherDifferences = describeMembershipChanges(repaired, config.membership);
  const problems = [
    ...otherDifferences.map(
      (text) => `${text}: only addresses can be repaired offline; undo this in the file, and use crm to change it`,
    ),
    ...validateMembership(repaired).map(({ message }) => message),
    ...(newest ? findAddressConflicts(newest.configuration, repaired) : []),
  ];
  const own = repaired.nodes[self]?.addresses ?? [];
  if (!own.some(isLocalAddress)) problems.push(`${own.join(" or ")}, the address of ${self}, is not on this machine`);
  if (problems.length === 0) return;
  const lines = problems.map((text) => `${configFile}: ${text}`);
  throw new StartupError(ExitCode.configuration, [...lines, "nothing was changed"].join("\n"));
}

/** Returns a warning if the settings let a node that starts without contact to its peers take over their resources. */
function splitBrainWarning({ quorum }: MembershipConfig, { configuration }: Revision): readonly string[] {
  const actsAlone = quorum.twoNode && !quorum.waitForAll;
  if (!actsAlone && clusterProperty(configuration, "no-quorum-policy") !== "ignore") return [];
  const setting = actsAlone ? "two_node without wait_for_all" : "no-quorum-policy=ignore";
  return [
    `warning: with ${setting}, this node fences the nodes that it cannot reach and starts their resources. ` +
      "Give all nodes the new addresses before you start it.",
  ];
}

/** Returns the lines to print, one for each unit. Writes nothing. */
export async function listUnits(settings: DaemonSettings): Promise<readonly string[]> {
  const newest = (await readHistory(settings)).at(-1);
  return newest ? listReplacedUnits(newest.configuration, join(settings.config.stateDir, "agents")) : [];
}

/**
 * Returns one line: the feature level of the newest revision, and the feature that needs it. The packages of earlier
 * releases read this line before they replace this one (deploy/debian/preinst), so its form must not change.
 */
export async function describeRequiredLevel(settings: DaemonSettings): Promise<readonly string[]> {
  const newest = (await readHistory(settings)).at(-1);
  if (!newest?.featureLevel) return [String(BASE_FEATURE_LEVEL)];
  const feature = newestFeatureUsed(newest) ?? newestFeatureUsed(newest.pending ?? {});
  return [`${newest.featureLevel} ${feature?.name ?? "a new feature"}`];
}

/** Returns the revisions in the node's history file, oldest first. A new node has none. */
export async function readHistory({ config, self }: DaemonSettings): Promise<readonly Revision[]> {
  await checkNodeStateFormat(config.stateDir);
  const path = join(config.stateDir, "history");
  return (await HistoryFile.load(path, { cluster: config.cluster, node: self })).revisions;
}
