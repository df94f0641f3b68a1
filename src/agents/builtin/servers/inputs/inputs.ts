/** Lists the *inputs* of a server: every file that it reads for its configuration. */
import { isAbsolute, normalize } from "node:path";
import { SourceReader } from "../files.js";
import { type Server, type ServerInput, unlessFailed } from "../server.js";

/** Each name costs a look-up and an audit of its path. */
const MAX_NAMES = 10_000;

export interface ServerInputs {
  /** The configuration with its includes expanded. Undefined if it cannot be read. */
  readonly text: string | undefined;
  /** The regular files that exist, each once, with absolute and normalized paths. The main file comes first. */
  readonly files: readonly ServerInput[];
  /** False if the server may read others: a path has a variable, a script is loaded, or a limit was reached. */
  readonly isComplete: boolean;
}

/**
 * Returns the files that the server would read if it loaded its configuration now. `reader` must be new. It bounds the
 * work, and its `hasChanged` later tells whether one of the files, or the list itself, may have changed.
 */
export async function listInputs(server: Server, reader = new SourceReader(server.call)): Promise<ServerInputs> {
  const { kind } = server;
  const text = await unlessFailed(kind.render(server, reader));
  const files = new Map<string, ServerInput>();
  const addExisting = async (named: readonly ServerInput[]): Promise<boolean> => {
    const resolved = named.filter(({ path }) => isAbsolute(path) && !path.includes("$")).slice(0, MAX_NAMES);
    for (const input of resolved) {
      const path = normalize(input.path);
      if (!files.has(path) && (await reader.stat(path))?.isFile()) files.set(path, { ...input, path });
    }
    return resolved.length === named.length;
  };
  const sources = reader.filesRead().map((path): ServerInput => ({ path, type: "configuration" }));
  const referenced = kind.referencedFiles ? await unlessFailed(kind.referencedFiles(server, text ?? "", reader)) : [];
  const hasAll = await unlessFailed(addExisting([...sources, ...(referenced ?? [])]));
  const isComplete =
    text !== undefined && referenced !== undefined && hasAll === true && !kind.loadsUnknownFiles?.(text);
  return { text, files: [...files.values()], isComplete };
}
