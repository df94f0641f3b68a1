/**
 * Runs commands on other nodes with the administrator's own SSH setup. The cluster itself neither needs nor provides
 * SSH.
 *
 * ssh looks up settings and the host key by node name, but connects to the node's cluster address. It runs in batch
 * mode and never prompts for a password.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import type { Readable } from "node:stream";
import type { NodeName } from "../../../core/model/names.js";
import { CommandError, errorLines, noSuchObject } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { splitLines } from "../../common/output.js";
import type { Session } from "../../operations/session.js";
import { machineName } from "./local-identity.js";
import { readNodeConfig } from "./node-files.js";

export interface RemoteNode {
  readonly node: NodeName;
  readonly address: string;
}

/** The nodes that a command applies to. */
export interface TargetNodes {
  readonly self: NodeName;
  /** Whether the local node is one of them. */
  readonly includesSelf: boolean;
  readonly others: readonly RemoteNode[];
}

export interface ProcessResult {
  readonly code: number;
  readonly stdout: Buffer;
  readonly stderr: string;
}

const MAX_OUTPUT_MIB = 64;
const SSH_OPTIONS = ["-o", "BatchMode=yes", "-o", "ConnectTimeout=5"];
/** The exit code of ssh for its own errors. Any other code comes from the remote command. */
const SSH_ERROR_EXIT_CODE = 255;
/** Remedies for the errors that batch mode reports instead of prompting. */
const SSH_ERROR_ADVICE: readonly (readonly [errorText: string, advice: string])[] = [
  ["Host key verification failed", "to verify and accept the host key, run: ssh"],
  ["Permission denied", "to log in without a password, run: ssh-copy-id"],
];

/** Resolves node names to addresses. An empty list selects all nodes. Throws CommandError for an unknown name. */
export async function resolveTargetNodes(session: Session, names: readonly string[]): Promise<TargetNodes> {
  const { self, addresses } = await readNodeAddresses(session);
  const unknown = names.find((node) => !addresses.has(node));
  if (unknown !== undefined)
    throw noSuchObject(`unknown node '${unknown}'; the nodes are ${[...addresses.keys()].join(" ")}`);
  const selected = [...addresses].filter(([node]) => names.length === 0 || names.includes(node));
  const others = selected.filter(([node]) => node !== self).map(([node, address]) => ({ node, address }));
  return { self, includesSelf: others.length < selected.length, others };
}

/** Reads the node list from the daemon, or from quorate.yaml if the daemon is not running. */
async function readNodeAddresses(session: Session) {
  const source = (await session.liveState().catch(() => undefined)) ?? readLocalMembership();
  const addressEntries = Object.entries(source.membership.nodes).map(
    ([node, { addresses }]) => [node, addresses[0] ?? node] as const,
  );
  return { self: source.self, addresses: new Map(addressEntries) };
}

function readLocalMembership() {
  const config = readNodeConfig();
  if (config) return { self: config.node ?? machineName(), membership: config.membership };
  throw new CommandError(ExitCode.noInput, "this machine is not a cluster node; run the command on a cluster node");
}

/** Runs a shell command on another node. */
export function runOnNode({ node, address }: RemoteNode, shellCommand: string, input?: Buffer): Promise<ProcessResult> {
  return runOverSsh(["-o", `HostName=${address}`, "-o", `HostKeyAlias=${node}`, node], shellCommand, input);
}

/** Runs `quorate ARGUMENTS` on another node, relays its messages, and returns whether it has succeeded. */
export async function runCommandOnNode(session: Session, remoteNode: RemoteNode, args: string): Promise<boolean> {
  const result = await runOnNode(remoteNode, `quorate ${args}`);
  for (const line of splitLines(result.stderr)) session.terminal.printError(`${remoteNode.node}: ${line}`);
  return result.code === 0;
}

/** Runs a shell command over ssh. `destination` holds the ssh arguments that select the host. */
export async function runOverSsh(
  destination: readonly string[],
  shellCommand: string,
  input?: Buffer,
): Promise<ProcessResult> {
  const result = await runProcess("ssh", [...SSH_OPTIONS, ...destination, shellCommand], input);
  const [, advice] =
    (result.code === SSH_ERROR_EXIT_CODE && SSH_ERROR_ADVICE.find(([pattern]) => result.stderr.includes(pattern))) ||
    [];
  return advice === undefined
    ? result
    : { ...result, stderr: `${result.stderr.trimEnd()}\n${advice} ${destination.join(" ")}\n` };
}

/** By program, the package that provides it. */
const PACKAGES: Readonly<Record<string, string>> = {
  diff: "diffutils",
  nft: "nftables",
  ssh: "openssh-client (on RHEL, openssh-clients)",
};

/** Runs a local program and collects its output. Rejects with CommandError if it cannot start, or prints too much. */
export async function runProcess(program: string, args: readonly string[], input?: Buffer): Promise<ProcessResult> {
  const child = spawn(program, args);
  child.stdin.on("error", () => undefined).end(input);
  const closed = once(child, "close").catch((error: NodeJS.ErrnoException) => {
    const advice = `; install the package ${PACKAGES[program] ?? "that provides it"}`;
    throw new CommandError(
      ExitCode.noInput,
      `cannot run ${program}${error.code === "ENOENT" ? advice : `: ${error.message}`}`,
    );
  });
  const collect = async (stream: Readable) => {
    const chunks: Buffer[] = [];
    let length = 0;
    for await (const chunk of stream) {
      chunks.push(chunk);
      length += chunk.length;
      if (length <= MAX_OUTPUT_MIB * 2 ** 20) continue;
      child.kill();
      throw new CommandError(
        ExitCode.error,
        `${program} printed more than ${MAX_OUTPUT_MIB} MiB: redirect the output to a file`,
      );
    }
    return Buffer.concat(chunks);
  };
  const [[code], stdout, stderr] = await Promise.all([closed, collect(child.stdout), collect(child.stderr)]);
  // A program that a signal has ended has no exit code.
  return { code: code ?? 1, stdout, stderr: stderr.toString().replaceAll("\r\n", "\n") };
}

/** Runs `action` for each node in turn, reporting failures without stopping. Returns the exit code. */
export async function forEachNode(
  session: Session,
  remoteNodes: readonly RemoteNode[],
  action: (remoteNode: RemoteNode) => Promise<boolean>,
): Promise<number> {
  let succeeded = true;
  for (const remoteNode of remoteNodes) {
    succeeded =
      (await action(remoteNode).catch((error: unknown) => {
        if (!(error instanceof CommandError)) throw error;
        for (const line of errorLines(error)) session.terminal.printError(`ERROR: ${line}`);
        return false;
      })) && succeeded;
  }
  return succeeded ? ExitCode.ok : ExitCode.error;
}
