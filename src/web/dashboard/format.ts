import type { ResourceRow } from "../../status/overview/schema.js";

/** Times are absolute and in the browser's time zone. A relative time would be wrong if the clocks differ. */
const TIME = new Intl.DateTimeFormat(undefined, { timeStyle: "medium", hourCycle: "h23" });
const DATE = new Intl.DateTimeFormat(undefined, { dateStyle: "medium" });
const MINUTE = new Intl.DateTimeFormat(undefined, { timeStyle: "short", hourCycle: "h23" });
const DAY = new Intl.DateTimeFormat(undefined, { month: "short", day: "numeric" });

/** Returns a short form for tables: the time for today, the day and minute within this year, and otherwise the date. */
export function formatShortTime(time: number): string {
  const date = new Date(time);
  const now = new Date();
  if (date.toDateString() === now.toDateString()) return TIME.format(time);
  return date.getFullYear() === now.getFullYear() ? `${DAY.format(time)} ${MINUTE.format(time)}` : DATE.format(time);
}

/** Includes the date unless it is today. */
export function formatTime(time: number): string {
  const date = DATE.format(time);
  return date === DATE.format() ? TIME.format(time) : `${date} ${TIME.format(time)}`;
}

export function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

export function describeNodes({ nodes, promoted }: ResourceRow): string {
  return nodes.map((node) => (promoted.includes(node) ? `${node} (promoted)` : node)).join(", ");
}
