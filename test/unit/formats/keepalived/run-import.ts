/** Runs a keepalived import on in-memory files. */
import {
  type ImportedCluster,
  importKeepalived,
  type MachineFile,
} from "../../../../src/formats/keepalived/translation.js";

export interface Given {
  /** Script contents by path. */
  readonly scripts?: Readonly<Record<string, string>>;
  /** File contents by include pattern. */
  readonly included?: Readonly<Record<string, string>>;
}

export function imported(files: readonly MachineFile[], { scripts = {}, included = {} }: Given = {}): ImportedCluster {
  return importKeepalived(files, {
    include: (file) => (included[file] === undefined ? [] : [{ file, text: included[file] }]),
    readScript: (command) => scripts[command.split(" ")[0] ?? ""],
    alertAgents: "/usr/lib/quorate/alert-agents",
  });
}
