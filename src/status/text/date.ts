/** Date formats of the status displays. All arguments are in milliseconds since the epoch. */
const DAYS = ["Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"];
const MONTHS = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];

/** Formats in local time: `Sat Nov 21 09:28:33 2026`. */
export function formatDate(epochMs: number): string {
  const date = new Date(epochMs);
  const day = String(date.getDate()).padStart(2);
  return `${DAYS[date.getDay()]} ${MONTHS[date.getMonth()]} ${day} ${formatTime(epochMs)} ${date.getFullYear()}`;
}

/** Formats in local time: `09:28:33`. */
export function formatTime(epochMs: number): string {
  const date = new Date(epochMs);
  return [date.getHours(), date.getMinutes(), date.getSeconds()]
    .map((field) => String(field).padStart(2, "0"))
    .join(":");
}

/** Formats in UTC, for machine-readable output: `2026-11-21 09:28:33Z`. */
export function formatUtcTimestamp(epochMs: number): string {
  return new Date(epochMs)
    .toISOString()
    .replace("T", " ")
    .replace(/\.\d+Z$/, "Z");
}
