import { formatElapsed } from "../../core/model/duration.js";
import type { Label } from "../../status/overview/schema.js";
import type { FailureSimulation } from "../schemas.js";

/** Summarises a simulated node failure in a few sentences, however many resources it affects. */
export function describeConsequences({ outages, unrecovered }: FailureSimulation): Label[] {
  const known = new Set(unrecovered.map(({ resource }) => resource));
  const stopped = outages.filter(({ resource, duration }) => duration === "indefinite" && !known.has(resource));
  const losses = [...new Set(unrecovered.map(({ reason }) => reason))].map((reason) => {
    const alike = unrecovered.filter((each) => each.reason === reason);
    if (alike[0]?.isPartial) return `${listNames(alike)} would be recovered only in part: ${reason}.`;
    return `${listNames(alike)} would ${alike[0]?.isConditional ? "be recovered only if" : "not be recovered:"} ${reason}.`;
  });
  if (stopped.length > 0) losses.push(`${listNames(stopped)} would stay down.`);
  // The scheduler's estimates assume that fencing and starts succeed, so they are left out if that is in doubt.
  if (losses.length > 0) return losses.map((text) => ({ tone: "bad", text }));
  if (outages.length === 0) return [{ tone: "good", text: "No service would be interrupted." }];
  const longest = Math.max(...outages.map(({ duration }) => (typeof duration === "number" ? duration : Infinity)));
  const start = Number.isFinite(longest) ? `about ${formatElapsed(longest)} to start` : "the time to start";
  const text = `${listNames(outages)} would recover after detection, fencing or lease expiry, and ${start}.`;
  return [{ tone: "good", text }];
}

function listNames(items: readonly { readonly resource: string }[]): string {
  const names = items.map(({ resource }) => resource);
  return names.length <= 5 ? names.join(", ") : `${names.slice(0, 3).join(", ")} and ${names.length - 3} more`;
}
