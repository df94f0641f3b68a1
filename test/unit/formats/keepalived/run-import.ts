/** Runs a keepalived import on in-memory files. */
import type { InspectScript } from "../../../../src/formats/keepalived/disabled-scripts.js";
import {
  type ImportedCluster,
  importKeepalived,
  type NodeFile,
} from "../../../../src/formats/keepalived/translation.js";

export interface ImportFixtures {
  /** Script contents by path. */
  readonly scripts?: Readonly<Record<string, string>>;
  /** File contents by include pattern. */
  readonly included?: Readonly<Record<string, string>>;
  readonly inspectScript?: InspectScript;
  readonly proxy?: string;
  readonly isProxyChosen?: boolean;
}

export function runImport(
  files: readonly NodeFile[],
  { scripts = {}, included = {}, inspectScript, proxy, isProxyChosen = false }: ImportFixtures = {},
): ImportedCluster {
  return importKeepalived(files, {
    include: (file) => (included[file] === undefined ? [] : [{ file, text: included[file] }]),
    readScript: (command) => (command.startsWith("/") ? scripts[command.split(" ")[0] ?? ""] : ""),
    alertAgents: "/usr/lib/quorate/alert-agents",
    ...(inspectScript && { inspectScript }),
    ...(proxy && { proxy, isProxyChosen }),
  });
}
