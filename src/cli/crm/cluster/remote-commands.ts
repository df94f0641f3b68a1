/** `crm cluster run | copy | diff`: runs a command, copies a file or compares a file on several nodes over SSH. */

import { readFileSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { allResources } from "../../../core/cib/configuration.js";
import { findFile } from "../../../core/cib/files/managed-files.js";
import { primitiveValues } from "../../../core/cib/options/attribute-sets.js";
import type { NodeName } from "../../../core/model/names.js";
import { shellQuote } from "../../../core/model/shell.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { contentHash } from "../../../formats/managed-files/content.js";
import {
  type CommandError,
  commandFailed,
  failingAs,
  invalidConfiguration,
  unsafe,
} from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { exactValue, splitLines } from "../../common/output.js";
import { type NodeCopy, printDifferences } from "../../operations/changes/files.js";
import type { Session } from "../../operations/session.js";
import type { Commands, Invocation } from "../command.js";
import { validateWithAgent } from "../ra.js";
import { readCopyPermissions } from "./copy-permissions.js";
import { forEachNode, type ProcessResult, type RemoteNode, resolveTargetNodes, runOnNode, runProcess } from "./ssh.js";

export const REMOTE_COMMANDS: Commands = {
  run: {
    arguments: "<command> [nodes...]",
    summary: "Run a shell command on the given nodes (default: all) over SSH.",
    run: runOnNodes,
  },
  copy: {
    arguments: "<file> [nodes...]",
    summary:
      "Copy a local file to the same path on the given nodes (default: all) over SSH. Shows how their files differ first.",
    run: copy,
  },
  diff: {
    arguments: "<file> [nodes...]",
    summary: "Compare a local file with the same file on the given nodes (default: all) over SSH.",
    options: [{ flags: "--checksum", summary: "Report only whether the files differ." }],
    run: diff,
  },
};

async function runOnNodes({ args, session }: Invocation): Promise<number> {
  const [shellCommand = "", ...nodeNames] = args;
  const { self, includesSelf, others } = await resolveTargetNodes(session, nodeNames);
  await session.approveLocal(`run the command on ${nodeNames.join(", ") || "all nodes"}`);
  const executions = [
    ...(includesSelf ? [{ node: self, result: runProcess("/bin/sh", ["-c", shellCommand]) }] : []),
    ...others.map((remoteNode) => ({ node: remoteNode.node, result: runOnNode(remoteNode, shellCommand) })),
  ];
  let exitCode: number = ExitCode.ok;
  for (const { node, result } of executions) {
    const { code, stdout, stderr } = await result;
    session.info(`[${node}]${code === 0 ? "" : `: exit code ${code}`}`);
    session.print(splitLines(stdout.toString()).map(exactValue));
    for (const errorLine of splitLines(stderr)) session.terminal.printError(errorLine);
    if (code !== 0) exitCode = ExitCode.error;
  }
  return exitCode;
}

/**
 * Copies the file atomically, with its mode unless that would admit more readers. A file that it replaces keeps its
 * SELinux label. A file that fails its resource agent's validation is not copied.
 */
async function copy({ args, session }: Invocation): Promise<number> {
  const [name = "", ...nodeNames] = args;
  const file = resolve(name);
  const content = readLocalFile(file);
  if (!session.options.force) {
    const state = await session.liveState().catch(() => undefined);
    if (state) await checkCopy(file, state, session);
  }
  const permissions = await readCopyPermissions(file);
  // chcon fails for a file that is missing or has no label. It would follow a link.
  const keepLabel = `{ [ -L ${shellQuote(file)} ] || chcon --reference ${shellQuote(file)} new 2>/dev/null || true; }`;
  // Staged in a new private directory, where no other user can plant a link.
  const installCommand = `cat >new && ${keepLabel} && ${permissions.command("new")} && stat -c %a new && mv -fT new ${shellQuote(file)}`;
  const shellCommand = `d=$(mktemp -d ${shellQuote(`${file}.XXXXXX`)}) && trap 'rm -rf "$d"' EXIT && cd "$d" && ${installCommand}`;
  const { self, others } = await resolveTargetNodes(session, nodeNames);
  const reference = {
    label: `on ${self}`,
    hash: contentHash(content),
    content,
    secret: !permissions.isPublic,
  };
  const differing = printDifferences(session, file, reference, await readRemoteCopies(others, file));
  const question = `Do you want to overwrite ${file} on ${differing.join(", ")}`;
  await session.approveLocal(
    `copy ${file} to ${others.map(({ node }) => node).join(", ")}`,
    differing.length > 0 && session.terminal.isTty ? { question } : undefined,
  );
  return forEachNode(session, others, async (remoteNode) => {
    const result = await runOnNode(remoteNode, shellCommand, content);
    if (result.code !== 0) throw remoteError(remoteNode, result);
    session.info(`copied ${file} to ${remoteNode.node}`);
    const mode = splitLines(result.stdout.toString()).at(-1);
    if (mode !== (statSync(file).mode & 0o7777).toString(8))
      session.warn(
        `${file} has mode ${mode} on ${remoteNode.node}, so that it is no easier to read there than on ${self}`,
      );
    return true;
  });
}

function readRemoteCopies(nodes: readonly RemoteNode[], file: string): Promise<NodeCopy[]> {
  const read = async (remoteNode: RemoteNode): Promise<NodeCopy> => {
    const { code, stdout, stderr } = await runOnNode(remoteNode, `cat ${shellQuote(file)}`);
    const { node } = remoteNode;
    return code === 0
      ? { node, kind: "read", hash: contentHash(stdout), content: stdout }
      : { node, kind: "unknown", reason: stderr };
  };
  return Promise.all(nodes.map(read));
}

/** Refuses a managed file, and runs validate-all for every OCF resource that has `file` as a parameter value. */
async function checkCopy(file: string, { revision }: ClusterState, session: Session): Promise<void> {
  // The copies would count as drift, and no resource would be reloaded.
  if (findFile(revision.files?.current ?? [], file))
    throw unsafe(`${file} is a managed file; to distribute it, run: crm file push ${shellQuote(file)}`);
  for (const resource of allResources(revision.configuration)) {
    if (resource.kind !== "primitive" || resource.agent.class !== "ocf") continue;
    const { params } = primitiveValues(resource, revision.configuration);
    if (!Object.values(params).includes(file)) continue;
    await validateWithAgent(resource.agent, params, session).catch((error: Error) => {
      throw invalidConfiguration(`${file} was not copied: ${resource.id}: ${error.message}`);
    });
  }
}

async function diff({ args, session, options }: Invocation): Promise<number> {
  const [name = "", ...nodeNames] = args;
  const file = resolve(name);
  const content = readLocalFile(file);
  const { self, others } = await resolveTargetNodes(session, nodeNames);
  return forEachNode(session, others, async (remoteNode) => {
    const result = await runOnNode(remoteNode, `cat ${shellQuote(file)}`);
    if (result.code !== 0) throw remoteError(remoteNode, result);
    const isIdentical = result.stdout.equals(content);
    if (isIdentical || options.checksum === true)
      session.print([`${remoteNode.node}: ${isIdentical ? "identical" : "DIFFERENT"}`]);
    else session.print(await unifiedDiff(file, [self, remoteNode.node], result.stdout));
    return isIdentical;
  });
}

async function unifiedDiff(
  file: string,
  nodes: readonly NodeName[],
  remoteContent: Buffer,
): Promise<readonly string[]> {
  const labels = nodes.flatMap((name) => ["--label", `${name}:${file}`]);
  return splitLines((await runProcess("diff", ["-u", ...labels, file, "-"], remoteContent)).stdout.toString());
}

function remoteError({ node, address }: RemoteNode, { code, stderr }: ProcessResult): CommandError {
  return commandFailed(`${node}: ${stderr.trim() || `exit code ${code}`} (ssh ${address})`);
}

function readLocalFile(file: string): Buffer {
  return failingAs(ExitCode.noInput, `cannot read ${file}`, () => readFileSync(file));
}
