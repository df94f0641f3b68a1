/** Describes a rollout of managed files as an incident: validation, and then the installation on each node. */
import type { RolloutEvent } from "../../core/journal/rollout-text.js";
import type { EntryGroup, Incident, IncidentPhase } from "./incident.js";

type Step = RolloutEvent & { readonly time: number };

const RESULTS = {
  started: { outcome: "ongoing", severity: "info", text: "validating" },
  installing: { outcome: "ongoing", severity: "info", text: "installing" },
  committed: { outcome: "completed", severity: "info", text: "installed on every online node" },
  rejected: { outcome: "completed", severity: "warning", text: "rejected" },
  "rolled-back": { outcome: "completed", severity: "warning", text: "rolled back" },
} as const;

export function describeRollout({
  entries,
  nextRolloutAt,
}: EntryGroup): Pick<Incident, "title" | "result" | "severity" | "outcome" | "phases"> {
  const steps = entries.flatMap(({ event, time }) => (event.kind === "rollout" ? { ...event, time } : []));
  const { step = "started", paths = [], reason = "" } = steps.at(-1) ?? {};
  const { outcome, severity, text } = RESULTS[step];
  const title = `Rollout of ${paths.length > 2 ? `${paths.length} files` : paths.join(", ")}`;
  const phases = steps.flatMap((each, index) => toPhase(each, steps[index + 1]));
  if (outcome === "ongoing" && nextRolloutAt !== undefined) {
    const finished = phases.filter(({ state }) => state !== "running");
    return { title, result: "its result was not recorded", severity, outcome: "interrupted", phases: finished };
  }
  return { title, result: reason ? `${text}: ${reason}` : text, severity, outcome, phases };
}

function toPhase({ step, node, time }: Step, next: Step | undefined): IncidentPhase[] {
  if (step !== "started" && step !== "installing") return [];
  const label = step === "started" ? "Validate on all nodes" : `Install and check on ${node}`;
  if (!next) return [{ kind: "other", label, start: time, state: "running" }];
  const state = next.step === "rejected" || next.step === "rolled-back" ? "failed" : "done";
  return [{ kind: "other", label, start: time, end: Math.max(time, next.time), state }];
}
