/** Notes about settings that an import from keepalived or corosync could not translate directly. */
import type { Position } from "./problem.js";

export interface FilePosition extends Position {
  readonly file: string;
}

export interface ImportNote {
  /**
   * The category of the note:
   * - `unknown`: the original program does not understand the setting either.
   * - `ineffective`: the setting has no effect in the original program, or not the apparent one.
   * - `unsupported`: the setting had an effect that the cluster does not provide.
   * - `assumed`: the files lack information, so the import made an assumption.
   * - `unneeded`: the cluster does this by default, or has no use for it.
   */
  readonly kind: "unknown" | "ineffective" | "unsupported" | "assumed" | "unneeded";
  readonly at: FilePosition;
  /** The setting, as written in the file. */
  readonly subject: string;
  readonly message: string;
  readonly hint?: string;
}

/** Formats notes as lines. Identical notes from several positions are merged into one line. */
export function formatImportNotes(
  notes: readonly ImportNote[],
): readonly { readonly kind: ImportNote["kind"]; readonly text: string }[] {
  const groups = new Map<string, ImportNote[]>();
  for (const note of notes) {
    // Unneeded settings are merged by reason, even if their names differ.
    const key = [note.kind, note.message, note.kind === "unneeded" ? "" : note.subject].join("\n");
    groups.set(key, [...(groups.get(key) ?? []), note]);
  }
  return [...groups.values()].flatMap(([first, ...others]) => {
    if (!first) return [];
    const { at, subject, message, hint, kind } = first;
    const count = others.length > 0 ? ` (and ${others.length} more)` : "";
    const suggestion = hint === undefined ? "" : ` (did you mean "${hint}"?)`;
    return [{ kind, text: `${at.file}:${at.line}:${at.column}: ${subject}${count}: ${message}${suggestion}` }];
  });
}
