/** Reads keepalived's configuration from the nodes. */
import { posix } from "node:path";
import { configurationPaths } from "../../../../agents/host-programs.js";
import type { ScriptQuery, ScriptReport } from "../../../../agents/keepalived-scripts.js";
import type { NodeName } from "../../../../core/model/names.js";
import { formatProblem } from "../../../../formats/common/problem.js";
import type { InspectScript } from "../../../../formats/keepalived/disabled-scripts.js";
import type { TextFile } from "../../../../formats/keepalived/statements.js";
import {
  type ImportContext,
  type ImportedCluster,
  importKeepalived,
} from "../../../../formats/keepalived/translation.js";
import { CommandError } from "../../../common/command-error.js";
import { ExitCode } from "../../../common/exit-codes.js";
import { alertAgents } from "../../../common/installation.js";
import type { Session } from "../../../operations/session.js";
import { type Host, query, refusal } from "../hosts.js";

/**
 * Imports the configuration that keepalived runs, or ran, with on each host. A file is named `NODE:PATH`. Throws
 * CommandError if a file is missing or invalid. With `inspectsScripts`, the scripts that keepalived does not run are left
 * out, and one that the cluster would not run is an error.
 *
 * The import cannot wait for a file, so it is repeated until it asks for none that has not been fetched.
 */
export async function importFromHosts(
  session: Session,
  hosts: readonly Host[],
  {
    inspectsScripts,
    ...options
  }: Pick<ImportContext, "proxy" | "isProxyChosen" | "needsMajority"> & { inspectsScripts?: boolean },
): Promise<ImportedCluster> {
  const files = await Promise.all(hosts.map((host) => readMainFile(session, host)));
  const answers = new Map<string, unknown>();
  const missing = new Map<string, () => Promise<unknown>>();
  const lookUp = <T>(node: NodeName, task: "read-files" | "read-script", subject: string) => {
    const key = `${node} ${task} ${subject}`;
    if (!answers.has(key)) missing.set(key, () => query(session, node, task, subject));
    return (answers.get(key) ?? undefined) as T | undefined;
  };
  const include = (pattern: string, includingFile: string) => {
    const [node, path] = splitName(includingFile);
    const found = lookUp<TextFile[]>(node, "read-files", posix.resolve(posix.dirname(path), pattern));
    return (found ?? []).map(({ file, text }) => ({ file: `${node}:${file}`, text }));
  };
  const examine = (script: ScriptQuery, file: string) =>
    lookUp<ScriptReport>(splitName(file)[0], "read-script", JSON.stringify(script));
  const readScript = (command: string, file: string) => examine({ command }, file)?.text;
  const inspectScript: InspectScript = (call, file) => examine(call, file)?.fault;
  const context = {
    include,
    readScript,
    alertAgents: alertAgents(),
    ...options,
    ...(inspectsScripts && { inspectScript }),
  };
  for (;;) {
    const imported = importKeepalived(files, context);
    if (missing.size === 0 && imported.problems.length > 0)
      throw new CommandError(ExitCode.invalidConfiguration, imported.problems.map(formatProblem).join("\n"));
    if (missing.size === 0) return imported;
    for (const [key, fetch] of missing) answers.set(key, await fetch());
    missing.clear();
  }
}

/** Returns the content of a text file on a node, or undefined if the node has no such file. */
async function readHostFile(session: Session, node: NodeName, path: string): Promise<string | undefined> {
  return (await query<TextFile[]>(session, node, "read-files", path))[0]?.text;
}

/** Returns the node's addresses, among those given, for which another machine answers too. */
export function findDuplicates(session: Session, node: NodeName, addresses: readonly string[]): Promise<string[]> {
  return query(session, node, "find-duplicates", addresses.join(" "));
}

async function readMainFile(session: Session, { node, programs: { keepalived } }: Host) {
  const command = keepalived.commands[0] ?? keepalived.retiredCommand ?? [];
  const path = configurationPaths("keepalived", command).at(-1) ?? "";
  if (!path.startsWith("/")) throw refusal(`keepalived on ${node} reads ${path}: start it with an absolute path`);
  const text = await readHostFile(session, node, path);
  if (text === undefined) throw refusal(`cannot read keepalived's configuration ${path} on ${node}`);
  const isVrrpOnly = command.some((word) => /^(-[dDlnR]*P|--vrrp$)/.test(word));
  return { node, file: `${node}:${path}`, text, isVrrpOnly };
}

function splitName(name: string): readonly [node: NodeName, path: string] {
  const colon = name.indexOf(":");
  return [name.slice(0, colon), name.slice(colon + 1)];
}
