/**
 * Installs the managed files of an import. A resource needs its file before it starts, but a file can only be registered
 * for a resource that exists. So one step precedes the commit of the configuration, and the other follows it.
 */

import type { Values } from "../../../core/cib/configuration.js";
import { type FileUpdate, findFile } from "../../../core/cib/files/managed-files.js";
import { sortedKeys } from "../../../core/model/names.js";
import type { ImportedFile } from "../../../formats/keepalived/lvs.js";
import { CommandError, unsafe } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { isProven, runTrials } from "../../operations/changes/trials.js";
import type { Invocation } from "../command.js";
import { clusterState, managedFiles } from "../file/paths.js";
import { rollOut } from "../file/rollout.js";

const CHECK_TIMEOUT_MS = 60_000;

/**
 * Puts the files that are not in use yet on all nodes, and has the online ones check them. Throws CommandError if that
 * fails; `--force` skips the check. `params` are the agent's parameters for it.
 */
export async function distributeImportedFiles(call: Invocation, files: readonly ImportedFile[], params: Values = {}) {
  if (files.length === 0) return;
  const state = await clusterState(call.session);
  const unused = files.filter(({ path }) => !findFile(managedFiles(state), path)?.resources.length);
  const updates = unused.map((file) => toUpdate(call, file, []));
  await install(call, updates, "the configuration was not changed");
  if (call.session.options.force) return;
  const trials = unused.flatMap(({ resource, agent, nodes = sortedKeys(state.membership.nodes) }) => {
    const operation = { resource, agent, operation: "ready", interval: 0, timeoutMs: CHECK_TIMEOUT_MS, params };
    return nodes
      .filter((node) => state.status.nodes[node]?.state === "member")
      .map((node) => ({ kind: "readiness", resource, node, operation, proposal: {} }) as const);
  });
  for (const result of await runTrials(call.session, trials)) {
    const { resource, node, outcome, reason } = result;
    if (outcome === "warning") call.session.warn(`${node}: ${reason}`);
    if (!isProven(result))
      throw unsafe(
        `${resource} could not start on ${node}: ${reason}; the configuration was not changed. ` +
          "Repair that, and run the command again",
      );
  }
}

/**
 * Assigns the files to their resources, which validate and reload them from now on. Throws CommandError if the rollout
 * fails.
 */
export function registerImportedFiles(call: Invocation, files: readonly ImportedFile[]): Promise<void> {
  const updates = files.map((file) => toUpdate(call, file, [file.resource]));
  return install(call, updates, "the configuration has been applied");
}

function toUpdate(
  { session }: Invocation,
  { path, text, secret }: ImportedFile,
  resources: readonly string[],
): FileUpdate {
  const settings = { owner: "root", group: "root", mode: secret ? 0o600 : 0o644, secret, resources };
  return { path, settings, data: session.contents.add(Buffer.from(text)) };
}

async function install(call: Invocation, updates: readonly FileUpdate[], consequence: string): Promise<void> {
  const exitCode = updates.length > 0 ? await rollOut(call, updates) : ExitCode.ok;
  if (exitCode !== ExitCode.ok)
    throw new CommandError(exitCode, `cannot install ${updates.map(({ path }) => path).join(" ")}; ${consequence}`);
}
