/** `crm configure load`: loads a configuration from YAML, crm syntax or CIB XML. `apply` and `import` use this too. */
import type { Configuration } from "../../../core/cib/configuration.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { notSupported, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { readText } from "../../operations/configuration-text.js";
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
    ...(args[0] === "xml" ? { format: "xml" } : {}),
  });
}

function parseMethod(word: string): LoadMethod {
  const method = LOAD_METHODS.find((name) => name === word);
  if (method) return method;
  throw usageError(`unknown method '${word}': use replace, update or push`);
}

export async function loadFile(
  call: Invocation,
  readOptions: ReadOptions & { readonly file: string },
): Promise<number> {
  return loadText(call, await readText(readOptions.file), readOptions);
}

export async function loadText(call: Invocation, text: string, readOptions: ReadOptions): Promise<number> {
  const { session } = call;
  const state = await session.pendingChanges.state();
  const history = () => session.revisions();
  const { configuration, warnings } = await readConfiguration(text, state, { ...readOptions, history });
  if (removesAllResources(configuration, state) && !(await session.confirm("Do you want to delete all resources"))) {
    session.info("nothing was changed");
    return ExitCode.error;
  }
  return stageChange(call, state, configuration, warnings, readOptions.method !== "update");
}

/** Loading a file without resources usually means that the file was truncated. */
function removesAllResources(configuration: Configuration, { revision }: ClusterState): boolean {
  return configuration.resources.length === 0 && revision.configuration.resources.length > 0;
}
