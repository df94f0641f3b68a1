/** Finds the times at which the nodes could not tell whether clients were served. Times are in milliseconds since 1970. */

import type { JournalEntry } from "../../core/journal/entry.js";
import type { ServingDoubt } from "../../core/journal/event.js";
import type { NodeName } from "../../core/model/names.js";

export interface TimeSpan {
  readonly start: number;
  /** Infinity while it lasts. */
  readonly end: number;
}

export type DoubtSpan = ServingDoubt & TimeSpan;

/** Returns the span of each reported doubt. It ends with its node's next report, or its loss. `entries` must be sorted by time. */
export function findDoubtSpans(entries: readonly JournalEntry[]): DoubtSpan[] {
  const ended: DoubtSpan[] = [];
  const open = new Map<NodeName, DoubtSpan[]>();
  const replace = (node: NodeName, time: number, doubts: readonly ServingDoubt[]) => {
    for (const span of open.get(node) ?? []) ended.push({ ...span, end: time });
    open.set(
      node,
      doubts.map((doubt) => ({ ...doubt, start: time, end: Infinity })),
    );
  };
  for (const { event, node, time } of entries) {
    if (event.kind === "serving") replace(node, time, event.doubts ?? []);
    if (event.kind === "view")
      for (const each of open.keys()) if (!event.members.includes(each)) replace(each, time, []);
  }
  return [...ended, ...[...open.values()].flat()];
}

/** Returns the parts of `span` that none of `others` covers. */
export function subtractSpans(span: TimeSpan, others: readonly TimeSpan[]): TimeSpan[] {
  const parts: TimeSpan[] = [];
  let start = span.start;
  for (const other of others.toSorted((a, b) => a.start - b.start)) {
    parts.push({ start, end: Math.min(other.start, span.end) });
    start = Math.max(start, other.end);
  }
  return [...parts, { start, end: span.end }].filter((part) => part.start < part.end);
}
