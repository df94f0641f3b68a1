/** `crm configure load`: loads a configuration from YAML, crm syntax or CIB XML. `apply` and `import` use this too. */
import type { Configuration } from "../../../core/cib/configuration.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { notSupported, usageError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { readText } from "../../operations/configuration-text.js";
import type { Call } from "../command.js";
import { LOAD_METHODS, type LoadMethod, type ReadOptions, readConfiguration } from "./reader.js";
import { takeChecked } from "./staging.js";

export async function load(call: Call): Promise<number> {
  const { words, session } = call;
  const [method = "", file, ...surplus] = words[0] === "xml" ? words.slice(1) : words;
  if (file === undefined || surplus.length > 0) throw usageError("expected: load [xml] replace | update | push FILE");
  if (/^\w+:\/\//.test(file)) throw notSupported(`loading from ${file.replace(/:.*/, "")}://`);
  return takeOver(call, {
    file,
    method: knownMethod(method),
    askAgents: !session.options.force,
    ...(words[0] === "xml" ? { form: "xml" } : {}),
  });
}

function knownMethod(word: string): LoadMethod {
  const method = LOAD_METHODS.find((name) => name === word);
  if (method) return method;
  throw usageError(`unknown method '${word}': use replace, update or push`);
}

export async function takeOver(call: Call, reading: ReadOptions & { readonly file: string }): Promise<number> {
  return takeText(call, await readText(reading.file), reading);
}

export async function takeText(call: Call, text: string, reading: ReadOptions): Promise<number> {
  const { session } = call;
  const state = await session.draft.state();
  const { configuration, warnings } = await readConfiguration(text, state, reading);
  if (isEmptied(configuration, state) && !(await session.confirm("Do you want to delete all resources"))) {
    session.info("nothing was changed");
    return ExitCode.error;
  }
  return takeChecked(call, state, configuration, warnings, reading.method !== "update");
}

/** Loading a file without resources usually means that the file was truncated. */
function isEmptied(configuration: Configuration, { revision }: ClusterState): boolean {
  return configuration.resources.length === 0 && revision.configuration.resources.length > 0;
}
