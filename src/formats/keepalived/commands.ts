/** Reports how running a check or notify command differs between keepalived and Quorate. */
import type { ImportBuilder } from "./builder.js";
import { hasShellSyntax, type ReadScript, usesKeepalived } from "./script-analysis.js";
import type { Statement } from "./statements.js";

/** Returns the command followed by the text of its script, or undefined if the script is not found. */
export function commandText(command: string, { at }: Statement, readScript: ReadScript): string | undefined {
  const script = readScript(command, at.file);
  return script === undefined ? undefined : `${command}\n${script}`;
}

export function noteCommandDifferences(
  command: string,
  from: Statement,
  builder: ImportBuilder,
  readScript: ReadScript,
): void {
  const text = commandText(command, from, readScript);
  if (hasShellSyntax(command)) {
    builder.addDifference(from, "2.2.7 does not interpret the shell syntax in this command", "runs it with a shell");
  } else if (text === undefined) {
    const consequence = from.keyword === "script" ? " (keepalived ignores a missing check; Quorate fails it)" : "";
    const assumption = "assuming that it is executable on the nodes, and does not depend on keepalived";
    builder.addNote("assumed", from, `cannot find the program here; ${assumption}${consequence}`);
  }
  if (usesKeepalived(text ?? command)) {
    builder.addDifference(
      from,
      "is tested, stopped or started by this script",
      "runs the script unchanged, without keepalived: remove that part, and let a check `exit 1` to move the address",
    );
  }
}
