/** What is said of other people's configuration while it is taken over: nothing of it is passed over in silence. */
import type { Position } from "./problem.js";

export interface Place extends Position {
  readonly file: string;
}

export interface Remark {
  /**
   * `unknown`: it says nothing to the program that it is for either. `mistake`: it does nothing there, or not what it seems to. `lost`: it did something that the cluster does not do.
   * `assumed`: the files do not say it. `needless`: the cluster does that anyway, or has no use for it.
   */
  readonly kind: "unknown" | "mistake" | "lost" | "assumed" | "needless";
  readonly at: Place;
  /** What it is about, as it is written there. */
  readonly subject: string;
  readonly message: string;
  readonly hint?: string;
}

/** One line for each thing to say: who said the same in several places hears it once. */
export function remarkLines(
  remarks: readonly Remark[],
): readonly { readonly kind: Remark["kind"]; readonly text: string }[] {
  const alike = new Map<string, Remark[]>();
  for (const remark of remarks) {
    // what is needless is needless for one reason, whatever it is called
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
