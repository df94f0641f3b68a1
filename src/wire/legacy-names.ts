/**
 * Upgrades stored JSON that earlier versions wrote with other field names. When you rename a stored field, translate it
 * here. The functions run before validation, and may throw a TypeError on malformed input.
 */
import { formatLegacyReason } from "./codecs/reason.js";

type JsonObject = Readonly<Record<string, unknown>>;

/** Upgrades a `ClusterStatus` in its TypeScript form, as saved with scheduler inputs and shadow CIBs. */
export function upgradeSavedStatus(status: object): object {
  const { quorum, leases } = status as { quorum?: object; leases?: object };
  return {
    ...renameField(status, "wishes", "oneShotRequests"),
    ...(quorum && { quorum: renameField(quorum, "need", "requiredVotes") }),
    ...(leases && { leases: renameField(leases, "over", "expired") }),
  };
}

/** Upgrades a journal entry in its wire form, as stored in the state directory. */
export function upgradeStoredEntry(entry: unknown): unknown {
  const { event } = entry as { event: { transitionEnded?: object } };
  if (!event.transitionEnded) return entry;
  return { ...(entry as object), event: { transitionEnded: upgradeTransitionEnded(event.transitionEnded) } };
}

/** Upgrades a journal entry in its TypeScript form, as saved by `crm report`. */
export function upgradeSavedEntry(entry: object): object {
  const { event } = entry as { event: JsonObject };
  if (event.kind === "transition-ended") return { ...entry, event: upgradeTransitionEnded(event) };
  if (event.kind === "command") return { ...entry, event: upgradeCommandEvent(event) };
  if (event.kind !== "decided") return entry;
  return { ...entry, event: { ...event, summary: (event.summary as JsonObject[]).map(upgradeSummaryLine) } };
}

function renameField(object: object, oldName: string, newName: string): object {
  const { [oldName]: value, ...rest } = object as JsonObject;
  return value === undefined ? object : { ...rest, [newName]: value };
}

function upgradeTransitionEnded(event: object): object {
  return renameField(event, "looks", "uneventfulMonitors");
}

function upgradeCommandEvent(event: JsonObject): JsonObject {
  const refused = event.refused as JsonObject | undefined;
  return refused?.code === "already-so" ? { ...event, refused: { ...refused, code: "already-exists" } } : event;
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
