/** Notes about settings that an import from keepalived or corosync could not translate directly. */
import type { Position } from "./problem.js";

export interface Place extends Position {
  readonly file: string;
}

export interface Remark {
  /**
   * The category of the note:
   * - `unknown`: the original program does not understand the setting either.
   * - `ineffective`: the setting has no effect in the original program, or not the apparent one.
   * - `unsupported`: the setting had an effect that the cluster does not provide.
   * - `assumed`: the files lack information, so the import made an assumption.
   * - `unneeded`: the cluster does this by default, or has no use for it.
   */
  readonly kind: "unknown" | "mistake" | "lost" | "assumed" | "needless";
  readonly at: Place;
  /** The setting, as written in the file. */
  readonly subject: string;
  readonly message: string;
  readonly hint?: string;
}

/** Formats notes as lines. Identical notes from several positions are merged into one line. */
export function remarkLines(
  remarks: readonly Remark[],
): readonly { readonly kind: Remark["kind"]; readonly text: string }[] {
  const alike = new Map<string, Remark[]>();
  for (const remark of remarks) {
    // Unneeded settings are merged by reason, even if their names differ.
    const key = [remark.kind, remark.message, remark.kind === "needless" ? "" : remark.subject].join("\n");
    alike.set(key, [...(alike.get(key) ?? []), remark]);
  }
  return [...alike.values()].flatMap(([first, ...others]) => {
    if (!first) return [];
    const { at, subject, message, hint, kind } = first;
    const also = others.length > 0 ? ` (and ${others.length} more)` : "";
    const meant = hint === undefined ? "" : ` (did you mean "${hint}"?)`;
    return [{ kind, text: `${at.file}:${at.line}:${at.column}: ${subject}${also}: ${message}${meant}` }];
  });
}
