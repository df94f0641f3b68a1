/**
 * Spans are ranges of entry ids. Nodes exchange them to find out which journal entries they lack.
 *
 * The entries of a view reach a member in order, so a replica has one span per view unless entries were lost.
 */
import { compareViewIds, sameViewId, type ViewId } from "../model/view-id.js";
import { compareEntryIds, type EntryId, type JournalEntry } from "./entry.js";

/** Entries `first` to `last` of a view. */
export interface JournalSpan {
  readonly view: ViewId;
  readonly first: number;
  readonly last: number;
}

/** Summarises sorted entries as spans, in the same order. */
export function toSpans(entries: readonly JournalEntry[]): readonly JournalSpan[] {
  const spans: { view: ViewId; first: number; last: number }[] = [];
  for (const { id } of entries) {
    const span = spans.at(-1);
    if (span && sameViewId(span.view, id.view) && id.number === span.last + 1) span.last = id.number;
    else spans.push({ view: id.view, first: id.number, last: id.number });
  }
  return spans;
}

/** Returns the parts of `offered` that `known` does not cover. Accepts any order, but is fastest on sorted input. */
export function subtractSpans(offered: readonly JournalSpan[], known: readonly JournalSpan[]): readonly JournalSpan[] {
  const missing: JournalSpan[] = [];
  let knownIndex = 0;
  for (const offer of offered) {
    let candidate = known[knownIndex];
    while (candidate && compareViewIds(candidate.view, offer.view) < 0) candidate = known[++knownIndex];
    const hasSameRange = candidate?.first === offer.first && candidate.last === offer.last;
    if (candidate && hasSameRange && sameViewId(candidate.view, offer.view)) knownIndex += 1;
    else missing.push(...uncoveredParts(offer, known));
  }
  return missing;
}

function uncoveredParts(offer: JournalSpan, known: readonly JournalSpan[]): readonly JournalSpan[] {
  let uncovered: JournalSpan[] = [offer];
  for (const span of known)
    if (sameViewId(span.view, offer.view)) uncovered = uncovered.flatMap((range) => subtractSpan(range, span));
  return uncovered;
}

function subtractSpan(range: JournalSpan, { first, last }: JournalSpan): JournalSpan[] {
  if (last < range.first || first > range.last) return [range];
  const before = first > range.first ? [{ ...range, last: first - 1 }] : [];
  const after = last < range.last ? [{ ...range, first: last + 1 }] : [];
  return [...before, ...after];
}

/** Removes the ids before `oldest` from the spans. */
export function spansSince(spans: readonly JournalSpan[], oldest: EntryId | undefined): readonly JournalSpan[] {
  if (!oldest) return spans;
  return spans.flatMap((span) => {
    const order = compareViewIds(span.view, oldest.view);
    if (order !== 0) return order > 0 ? [span] : [];
    return span.last < oldest.number ? [] : [{ ...span, first: Math.max(span.first, oldest.number) }];
  });
}

/** Returns the spans of the newest `count` entries, newest first. */
export function newestSpans(spans: readonly JournalSpan[], count: number): readonly JournalSpan[] {
  const newest: JournalSpan[] = [];
  let remaining = count;
  for (const span of [...spans].sort(newerFirst)) {
    if (remaining <= 0) break;
    const first = Math.max(span.first, span.last - remaining + 1);
    newest.push({ ...span, first });
    remaining -= span.last - first + 1;
  }
  return newest;
}

function newerFirst(a: JournalSpan, b: JournalSpan): number {
  return compareEntryIds({ view: b.view, number: b.last }, { view: a.view, number: a.last });
}

/** Returns at most `count` of the entries that lie in the spans. */
export function entriesIn(
  entries: readonly JournalEntry[],
  spans: readonly JournalSpan[],
  count: number,
): readonly JournalEntry[] {
  const isInSpan = ({ id: { view, number } }: JournalEntry) =>
    spans.some((span) => span.first <= number && number <= span.last && sameViewId(span.view, view));
  return entries.filter(isInSpan).slice(0, count);
}
