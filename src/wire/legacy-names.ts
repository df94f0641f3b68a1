/**
 * Upgrades stored JSON that earlier versions wrote with other field names. When you rename a stored field, translate it
 * here. The functions run before validation, and may throw a TypeError on malformed input.
 */
import { formatLegacyReason } from "./codecs/reason.js";

type JsonObject = Readonly<Record<string, unknown>>;

/** Upgrades a journal entry in its TypeScript form, as saved by `crm report`. */
export function upgradeSavedEntry(entry: object): object {
  const { event } = entry as { event: JsonObject };
  if (event.kind !== "decided") return entry;
  return { ...entry, event: { ...event, summary: (event.summary as JsonObject[]).map(upgradeSummaryLine) } };
}

/** Scheduling reasons used to be objects. */
function upgradeSummaryLine(line: JsonObject): JsonObject {
  const because = (line.because as (string | JsonObject)[]).map((reason) => {
    if (typeof reason === "string") return reason;
    const { kind, ...details } = reason;
    return formatLegacyReason(String(kind), details);
  });
  return { ...line, because };
}
