/** Formats journal entries as text or JSON. */

import { formatEntryId, type JournalEntry } from "../../../core/journal/entry.js";
import { describeEntry, type EntryDescription, type FindEntry } from "../../../status/text/journal-entries.js";
import { type Line, line, plainText, styled } from "../../../status/text/lines.js";
import { multiLine, type Output } from "../../common/output.js";
import type { Session } from "../../operations/session.js";

export function formatEntries(entries: readonly JournalEntry[], findEntry: FindEntry, detailed: boolean): Line[] {
  return entries.flatMap((entry) =>
    entryLines(`${formatTimestamp(entry.time)}  ${entry.node}  `, describeEntry(entry, findEntry), detailed),
  );
}

export function entryLines(prefix: string, { text, style, details }: EntryDescription, detailed: boolean): Line[] {
  const detailLines = detailed ? details.map((each) => line(" ".repeat(prefix.length), styled(each, "quiet"))) : [];
  return [line(prefix, style ? styled(text, style) : text), ...detailLines];
}

export function printLines(session: Session, lines: readonly Line[]): void {
  const { exclude } = session.historyFilter;
  const shown = exclude ? lines.filter((each) => !exclude.test(plainText(each))) : lines;
  session.print(session.options.colour ? shown : shown.map(plainText));
}

/** Formats epoch milliseconds as local time, `2026-11-21 09:28:33.512`. Failover events are milliseconds apart. */
export function formatTimestamp(epochMs: number): string {
  const local = new Date(epochMs - new Date(epochMs).getTimezoneOffset() * 60_000);
  return local.toISOString().slice(0, 23).replace("T", " ");
}

/**
 * Returns the JSON output of a history command. The version in `format` increases with every incompatible change. Times
 * are ISO 8601 in UTC.
 */
export function formatJson(content: object): Output {
  return multiLine(JSON.stringify({ format: "quorate-journal/1", ...content }, undefined, 2));
}

export function entryJson({ id, time, node, cause, event }: JournalEntry): object {
  return {
    id: formatEntryId(id),
    time: formatIsoTime(time),
    where: node,
    cause: cause ? formatEntryId(cause) : null,
    ...event,
    ...(event.kind === "decided"
      ? { summary: event.summary.map(({ publicBecause: _, ...line }) => ({ ...line, reasons: line.because })) }
      : {}),
    ...(event.kind === "fault" ? { publicMessage: undefined } : {}),
  };
}

export function formatIsoTime(epochMs: number): string {
  return new Date(epochMs).toISOString();
}
