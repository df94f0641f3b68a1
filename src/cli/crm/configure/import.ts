/**
 * `crm configure import`: converts keepalived.conf, corosync.conf, crm syntax or CIB XML to YAML. The format is
 * detected from the content.
 *
 * The output is annotated with the source line of each setting, and settings without an equivalent are reported.
 * Nothing changes without `--apply`.
 */
import { lookup } from "node:dns/promises";
import { hostname } from "node:os";
import { CopiedFiles } from "../../../agents/keepalived-files.js";
import type { MembershipConfig } from "../../../core/cib/membership/membership-config.js";
import { isNodeName } from "../../../core/model/names.js";
import { formatImportNotes, type ImportNote } from "../../../formats/common/import-notes.js";
import { formatProblem, type Problem } from "../../../formats/common/problem.js";
import { detectKind, type FileKind } from "../../../formats/file-kind.js";
import type { ImportedFile } from "../../../formats/keepalived/lvs.js";
import type { NodeFile } from "../../../formats/keepalived/translation.js";
import { CommandError, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { alertAgents } from "../../common/installation.js";
import { readInput, warnOfUntrustedInput } from "../../operations/configuration-text.js";
import { reportDeclined, type Session } from "../../operations/session.js";
import type { Invocation } from "../command.js";
import { loadText } from "./load.js";
import { readForPreview } from "./offline.js";

export async function importFiles(call: Invocation): Promise<number> {
  const files = await Promise.all(call.args.map((argument) => readInputFile(call, argument)));
  const kind = await detectKind(files[0]?.text ?? "");
  if (kind === "corosync.conf") return importMembership(call, files);
  if (kind === "keepalived.conf") {
    for (const { file, text } of files.slice(1)) await requireNoOtherKind(file, text);
    return importKeepalivedFiles(call, files);
  }
  return importConfiguration(call, files, kind);
}

/** A file of only comments or parameters counts as crm text, and is a valid keepalived.conf too. */
async function requireNoOtherKind(file: string, text: string): Promise<void> {
  const kind = await detectKind(text);
  if (kind !== "keepalived.conf" && kind !== "crm text")
    throw usageError(`${file} is a ${kind}; specify one keepalived.conf per node`);
}

interface InputFile {
  readonly node?: string;
  readonly file: string;
  readonly text: string;
}

/** Returns the content and the node of a file given as `NODE=FILE` or `FILE`. */
async function readInputFile({ session }: Invocation, argument: string): Promise<InputFile> {
  const [, node, path] = /^([^=/]+)=(.+)$/.exec(argument) ?? [];
  const file = path ?? argument;
  if (node !== undefined && !isNodeName(node))
    throw usageError(`'${node}' in '${argument}' is not a valid node name; use a host name, as in lb1=FILE`);
  return {
    ...(node === undefined ? {} : { node }),
    file: file === "-" ? "stdin" : file,
    text: await readInput(session, file),
  };
}

// ---- keepalived ----

async function importKeepalivedFiles(call: Invocation, files: readonly InputFile[]): Promise<number> {
  const { session } = call;
  const { importKeepalived } = await import("../../../formats/keepalived/translation.js");
  const { printWithSources } = await import("../../../formats/cluster-yaml/parser.js");
  const quorum = call.options.apply ? (await session.pendingChanges.state()).membership.quorum : undefined;
  const copies = new CopiedFiles();
  const {
    configuration,
    membership,
    sources,
    problems,
    notes,
    files: managedFiles,
  } = importKeepalived(assignFilesToNodes(files), {
    include: copies.include,
    readScript: copies.readScript,
    alertAgents: alertAgents(),
    needsMajority: quorum !== undefined && !quorum.twoNode,
  });
  await warnOfUntrustedInput(session, copies.includedFiles());
  checkProblems(session, problems, configuration.resources.length > 0);
  printNotes(session, notes);
  const text = printWithSources(configuration, (path) => sources.find(path));
  if (call.options.apply) {
    const { describeCommands } = await import("../../../formats/keepalived/planned-commands.js");
    const commands = describeCommands(configuration, managedFiles).map((line) => `  ${line}`);
    if (commands.length > 0) session.print(["Commands that the nodes will run:", ...commands]);
    if (!(await confirmDifferences(session, notes))) return reportDeclined(session);
    const exitCode = await loadText(call, text, { method: "replace", checkAgents: !session.options.force });
    if (exitCode === ExitCode.ok && managedFiles.length > 0) await commitWithFiles(call, managedFiles);
    return exitCode;
  }
  session.print([
    ...(membership ? await membershipComment(membership) : []),
    ...managedFiles.flatMap(fileComment),
    ...text.trimEnd().split("\n"),
  ]);
  return ExitCode.ok;
}

/**
 * Installs the imported files along with their configuration. A file cannot be staged, so the configuration is
 * committed at once.
 */
async function commitWithFiles(call: Invocation, files: readonly ImportedFile[]): Promise<void> {
  const { session } = call;
  if (!session.isLive || session.options.dryRun) return session.print(files.flatMap(fileComment));
  const { distributeImportedFiles, registerImportedFiles } = await import("./imported-files.js");
  try {
    // The nodes load the files in order to test them, so the question cannot wait for the commit.
    const question = `Do you want to install ${files.map(({ path }) => path).join(", ")} on the nodes`;
    if (session.options.no || session.terminal.isTty) await session.approve([], { question });
    await distributeImportedFiles(call, files);
    await session.pendingChanges.commit();
  } finally {
    session.pendingChanges.discard();
  }
  await registerImportedFiles(call, files);
}

function fileComment({ path, text, resource }: ImportedFile): readonly string[] {
  return [
    `# ${resource} needs this as ${path} on its nodes (--apply installs it as a managed file):`,
    ...text
      .trimEnd()
      .split("\n")
      .map((line) => `#   ${line}`),
  ];
}

/** Returns a quorate.yaml for the nodes as comment lines, because the node list is not part of the configuration. */
async function membershipComment(membership: MembershipConfig): Promise<readonly string[]> {
  const { printQuorateYaml } = await import("../../../formats/node-config/quorate-yaml-printer.js");
  const { DEFAULT_PORT: port, DEFAULT_TOKEN_MS: tokenMs } = await import(
    "../../../formats/node-config/quorate-config.js"
  );
  const text = printQuorateYaml({ cluster: "web", tokenMs, port, linkMode: "passive", membership });
  const lines = text.split("\n").filter((line) => line !== "" && !line.startsWith("#"));
  return [
    "# A quorate.yaml for these nodes (`crm cluster init` and `crm cluster join` also create one):",
    ...lines.map((line) => `#   ${line}`),
  ];
}

/** Returns the files, each with its node. A single file without a node name is assumed to belong to this machine. */
function assignFilesToNodes(files: readonly InputFile[]): readonly NodeFile[] {
  const names = files.flatMap(({ node }) => node ?? []);
  if (new Set(names).size < names.length)
    throw usageError("the same node is specified for two files; specify one NODE=FILE per node");
  return files.map(({ node, ...file }) => {
    if (node === undefined && files.length > 1)
      throw usageError(`specify the node that each file belongs to, for example lb1=${file.file}`);
    return { node: node ?? hostname().split(".")[0] ?? "", ...file };
  });
}

// ---- corosync ----

const COROSYNC_APPLIED_MESSAGE =
  "Wrote the node configuration. Copy /etc/quorate/quorate.yaml and /etc/quorate/key to the other nodes, then run `crm cluster start` on each node. To change the token timeout later, run `crm cluster timing`.";

async function importMembership(call: Invocation, files: readonly InputFile[]): Promise<number> {
  const { session } = call;
  const { file, text } = singleFile(files);
  const imported = await readCorosyncConf(text, file);
  checkProblems(session, imported.problems, imported.text !== "");
  printNotes(session, imported.notes);
  if (call.options.apply) {
    if (!(await confirmDifferences(session, imported.notes))) return reportDeclined(session);
    const { createNodeFiles } = await import("../cluster/node-files.js");
    await session.approveLocal("write the node configuration and the cluster key");
    await createNodeFiles(imported.text);
    session.print([COROSYNC_APPLIED_MESSAGE]);
    return ExitCode.ok;
  }
  session.print(imported.text.trimEnd().split("\n"));
  return ExitCode.ok;
}

/** Resolves the host names in it on this machine. */
export async function readCorosyncConf(text: string, file: string) {
  const { importCorosync } = await import("../../../formats/corosync/corosync-conf.js");
  const addresses = new Map<string, string[]>();
  for (const [, name = ""] of text.matchAll(/^\s*(?:ring\d+_addr|host)\s*:\s*(\S+)/gm)) {
    const found = await lookup(name, { all: true }).catch(() => []);
    addresses.set(
      name,
      found.map(({ address }) => address),
    );
  }
  return importCorosync(text, file, (name) => addresses.get(name) ?? []);
}

// ---- crm syntax and CIB XML ----

const STATUS_NOT_LOADED =
  "promotion scores, tickets and the rest of the status are not loaded: to take over running resources, use `crm setup from-pacemaker`";

/** Fails with all problems or, with --force, skips the objects that have problems. */
async function importConfiguration(call: Invocation, files: readonly InputFile[], kind: FileKind): Promise<number> {
  const { session } = call;
  const { text, file } = singleFile(files);
  const { force } = session.options;
  const policy = call.options.apply && !force ? "refuse" : "warn";
  const importPolicy = kind === "CIB XML" || kind === "crm text" ? policy : undefined;
  const readOptions = { file, kind, method: "replace", checkAgents: !force, dropInvalid: force, importPolicy } as const;
  if (call.options.apply) {
    if (/<lrm_rsc_op\b/.test(text)) session.warn(STATUS_NOT_LOADED);
    return loadText(call, text, readOptions);
  }
  const { configuration, locate } = await readForPreview(session, text, readOptions);
  if (kind === "CIB XML") {
    const { previewTakeover, savedCluster } = await import("./import-placement.js");
    previewTakeover(session, text, savedCluster(text, configuration));
  }
  const { printWithSources } = await import("../../../formats/cluster-yaml/parser.js");
  const name = file.replace(/^.*\//, "");
  const printed = printWithSources(configuration, (path) =>
    path.length > 1 ? { at: `${name}:${locate(path).line}` } : undefined,
  );
  session.print(printed.trimEnd().split("\n"));
  return ExitCode.ok;
}

function singleFile(files: readonly InputFile[]): InputFile {
  const [first, second] = files;
  if (!first || second) throw usageError("specify one file; only a keepalived import takes several (one per node)");
  return first;
}

// ---- diagnostics ----

/** Throws if there are problems. With --force, prints them as warnings instead, if the import still has a result. */
function checkProblems(session: Session, problems: readonly Problem[], hasResult: boolean): void {
  if (problems.length === 0) return;
  const lines = problems.map(formatProblem);
  if (!session.options.force) throw new CommandError(ExitCode.invalidConfiguration, lines.join("\n"));
  if (!hasResult) {
    const advice = "--force cannot skip these errors: correct them in a copy of the file, and import that";
    throw new CommandError(ExitCode.invalidConfiguration, [...lines, advice].join("\n"));
  }
  for (const line of lines) session.warn(line);
}

/** Asks for consent if a note says that the cluster will, or may, behave differently from the original. */
async function confirmDifferences(session: Session, notes: readonly ImportNote[]): Promise<boolean> {
  const isEquivalent = notes.every(({ kind }) => kind === "unneeded" || kind === "ineffective");
  return isEquivalent || session.confirm("Do you want to apply the configuration despite these differences");
}

function printNotes(session: Session, notes: readonly ImportNote[]): void {
  for (const { kind, text } of formatImportNotes(notes)) {
    if (kind === "unneeded") session.info(text);
    else session.warn(text);
  }
}
