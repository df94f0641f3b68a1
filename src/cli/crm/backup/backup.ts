/** `crm cluster backup`: saves everything that `crm cluster restore` needs, or verifies such a file. */

import { isatty } from "node:tty";
import { type Backup, formatBackup } from "../../../client/backup-file.js";
import { primitivesOf } from "../../../core/cib/configuration.js";
import type { ManagedFile, ManagedFiles } from "../../../core/cib/files/managed-files.js";
import { isEtcdWitness, nodesById } from "../../../core/cib/membership/membership-config.js";
import { formatVersion } from "../../../core/cib/revisions/revision.js";
import { referencedSecrets } from "../../../core/cib/secrets/secret-values.js";
import { DEFAULT_PATHS } from "../../../formats/node-config/quorate-config.js";
import { clusterName } from "../../../status/cluster/cluster-name.js";
import { formatDate } from "../../../status/text/date.js";
import { CommandError, ignoring, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { exactValue } from "../../common/output.js";
import { readText } from "../../operations/configuration-text.js";
import type { Session } from "../../operations/session.js";
import { readNodeConfig } from "../cluster/node-files.js";
import { formatTable } from "../columns.js";
import type { Command, Invocation } from "../command.js";
import {
  localKeyId,
  PASSPHRASE_FILE_OPTION,
  readBackup,
  readPassphrase,
  requireRootOnLiveCluster,
  writeBackupFile,
} from "./files.js";
import { reportUnmanagedFiles } from "./unmanaged-files.js";

export const BACKUP: Command = {
  arguments: "<file>",
  summary:
    "Save the configuration, nodes, secrets and managed files to FILE (- for standard output), for `crm cluster restore`.",
  options: [
    { flags: "--encrypt", summary: "Encrypt the backup with a passphrase. Implied by --passphrase-file." },
    PASSPHRASE_FILE_OPTION,
    { flags: "--verify", summary: "Write nothing: check the existing backup FILE and list its content." },
  ],
  run: (call) => (call.options.verify === true ? verify(call) : create(call)),
};

async function create(call: Invocation): Promise<void> {
  const { args, options, session } = call;
  const [file = ""] = args;
  requireRootOnLiveCluster(session);
  if (file === "-" && isatty(1)) throw usageError("a backup contains secrets: redirect the output, or specify a file");
  const backup = await collectBackup(session);
  const isEncrypted = options.encrypt === true || options.passphraseFile !== undefined;
  const text = formatBackup(backup, isEncrypted ? await readPassphrase(call, "new") : undefined);
  if (file === "-") session.terminal.print(exactValue(text.trimEnd()));
  else await writeBackupFile(file, text);
  const target = file === "-" ? "standard output" : file;
  const protection = isEncrypted ? "encrypted" : "not encrypted, so keep it private";
  session.info(`saved revision ${formatVersion(backup.revision.version)} to ${target} (${protection})`);
}

async function collectBackup(session: Session): Promise<Backup> {
  const state = await session.state();
  const { cluster, self, version, membership, revision, quorate } = state;
  const config = readNodeConfig();
  if (!config) throw new CommandError(ExitCode.noInput, `${DEFAULT_PATHS.configFile} is missing; use another node`);
  if (revision.time === 0)
    throw new CommandError(ExitCode.temporary, `${self} has no configuration yet, so there is nothing to back up`);
  const { missing } = referencedSecrets(revision.configuration, revision.secrets);
  if (missing !== undefined)
    throw new CommandError(ExitCode.notPermitted, `cannot read the secret ${missing}; no backup was written`);
  if (!quorate) session.warn(`${self} has no quorum, so other nodes may have a newer configuration than this backup`);
  const { files, contents } = await collectFiles(session, revision.files);
  const unmanagedFiles = await reportUnmanagedFiles(session, state);
  return {
    created: Date.now(),
    version,
    node: self,
    cluster,
    keyId: await localKeyId(config),
    nodeConfig: await readText(DEFAULT_PATHS.configFile),
    revision: { ...revision, membership, ...(files && { files }) },
    contents,
    ...(unmanagedFiles.length > 0 && { unmanagedFiles }),
  };
}

/** Leaves out a rollout in progress, which may yet fail, and the results of earlier ones. */
async function collectFiles(session: Session, files: ManagedFiles | undefined) {
  const contents: Record<string, string> = {};
  const save = async (file: ManagedFile) => {
    contents[file.hash] = (await session.contents.read(file)).toString("base64");
    return true;
  };
  await session.contents.prefetch([...(files?.current ?? []), ...(files?.previous ?? [])]);
  for (const file of files?.current ?? []) await save(file);
  const previous: ManagedFile[] = [];
  for (const file of files?.previous ?? []) {
    if (await save(file).catch(ignoring(ExitCode.temporary))) previous.push(file);
    else session.warn(`the backup lacks the previous version of ${file.path}, which this node does not have`);
  }
  return { files: files && { current: files.current, previous, results: [] }, contents };
}

async function verify(call: Invocation): Promise<void> {
  if (call.options.encrypt === true) throw usageError("--encrypt cannot be combined with --verify");
  call.session.print(describeBackup(await readBackup(call)));
  call.session.info("the backup is intact");
}

/** Lists the content of a backup by name. Shows no values. */
export function describeBackup(backup: Backup): readonly string[] {
  const { version, membership, configuration, secrets = {}, files } = backup.revision;
  const { witness } = membership.quorum;
  const list = (items: readonly string[]) => items.join(", ") || "none";
  const secretNames = Object.entries(secrets).flatMap(([id, values]) =>
    Object.keys(values).map((name) => `${id}.${name}`),
  );
  return formatTable([
    ["Cluster:", `${clusterName(backup)}, revision ${formatVersion(version)}`],
    ["Created:", `${formatDate(backup.created)} on ${backup.node}, by Quorate ${backup.version}`],
    ["Nodes:", list(nodesById(membership).map((node) => `${node} (${membership.nodes[node]?.addresses.join(" ")})`))],
    [
      "Witness:",
      witness && !isEtcdWitness(witness) ? `${witness.address} port ${witness.port}` : (witness?.address ?? "none"),
    ],
    ["Resources:", list(configuration.resources.flatMap(primitivesOf).map(({ id }) => id))],
    ["Secrets:", list(secretNames)],
    [
      "Managed files:",
      list((files?.current ?? []).map(({ path, special }) => (special ? `${path} (${special.kind})` : path))),
    ],
    ...(backup.unmanagedFiles ? [["Lacks:", list(backup.unmanagedFiles)]] : []),
    ["ACL users:", list((configuration.aclTargets ?? []).map(({ id }) => id))],
  ]);
}
