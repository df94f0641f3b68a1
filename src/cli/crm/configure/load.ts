/** `crm configure load`: loads a configuration from YAML, crm syntax or CIB XML. `import` uses this too. */

import { recordFile } from "../../../core/cib/applied-file/record.js";
import type { Configuration } from "../../../core/cib/configuration.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { CommandEnded, notSupported, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { readInput } from "../../operations/configuration-text.js";
import { readTokenFiles } from "../../operations/provider-tokens.js";
import type { Session } from "../../operations/session.js";
import { stageChange } from "../../operations/staging.js";
import type { Invocation } from "../command.js";
import { LOAD_METHODS, type LoadMethod, type ReadOptions, readConfiguration } from "./reader.js";

export async function load(call: Invocation): Promise<number> {
  const { args, session } = call;
  const [method = "", file, ...extraArgs] = args[0] === "xml" ? args.slice(1) : args;
  if (file === undefined || extraArgs.length > 0) throw usageError("expected: load [xml] replace | update | push FILE");
  if (/^\w+:\/\//.test(file)) throw notSupported(`loading from ${file.replace(/:.*/, "")}://`);
  return loadFile(call, {
    file,
    method: parseMethod(method),
    checkAgents: !session.options.force,
    ...(args[0] === "xml" ? { kind: "CIB XML" } : {}),
  });
}

function parseMethod(word: string): LoadMethod {
  const method = LOAD_METHODS.find((name) => name === word);
  if (method) return method;
  throw usageError(`unknown method '${word}': use replace, update or push`);
}

async function loadFile(call: Invocation, readOptions: ReadOptions & { readonly file: string }): Promise<number> {
  return loadText(call, await readInput(call.session, readOptions.file), readOptions);
}

export async function loadText(call: Invocation, text: string, readOptions: ReadOptions): Promise<number> {
  const { session } = call;
  const state = await session.pendingChanges.state();
  const parsed = await readConfiguration(text, state, readOptions);
  const { configuration, declared, identity, warnings } = parsed;
  const secrets = await readTokenFiles(session, state.revision, parsed);
  await confirmRemovalOfAll(session, state, configuration);
  const isWhole = readOptions.method !== "update";
  const exitCode = await stageChange(call, state, configuration, warnings, isWhole, secrets);
  // The file replaces the whole configuration, so no other file owns anything afterwards.
  if (isWhole && session.pendingChanges.hasChanges)
    session.pendingChanges.stageAppliedFile(
      recordFile(state.revision, { ...identity, others: [] }, declared, Date.now()),
    );
  return exitCode;
}

/**
 * Throws CommandError if a file would delete all resources, unless the user confirms it. Such a file has usually been
 * truncated.
 */
export async function confirmRemovalOfAll(session: Session, { revision }: ClusterState, { resources }: Configuration) {
  if (resources.length > 0 || revision.configuration.resources.length === 0) return;
  if (await session.confirm("Do you want to delete all resources")) return;
  session.info("nothing was changed");
  throw new CommandEnded(ExitCode.error);
}
