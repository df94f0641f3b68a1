/** The incidents, each with a timeline of its phases. */
import { useState } from "preact/hooks";
import { formatElapsed } from "../../core/model/duration.js";
import type { Incident, IncidentPhase } from "../../status/incidents/incident.js";
import { describeOutcome } from "../../status/incidents/outcome-text.js";
import type { Tone } from "../../status/overview/schema.js";
import { capitalize, formatShortTime } from "./format.js";
import { HiddenCause, Icon, Section } from "./widgets.js";

export function Incidents({ incidents, now }: { incidents: readonly Incident[]; now: number }) {
  // The latest failure is expanded until the user decides otherwise.
  const [choices, setChoices] = useState<Readonly<Record<string, boolean>>>({});
  const [onlyFailures, setOnlyFailures] = useState(false);
  const failures = incidents.filter(({ severity }) => severity !== "info");
  const latest = failures.find(({ phases }) => phases.length > 0);
  const shown = onlyFailures ? failures : incidents;
  const tools = (
    <label>
      <input type="checkbox" checked={onlyFailures} onChange={() => setOnlyFailures(!onlyFailures)} /> Failures only
    </label>
  );
  return (
    <Section title="Incidents" count={shown.length} tools={tools}>
      {shown.length === 0 && <p class="empty">The journal has no {onlyFailures ? "failures" : "incidents"}.</p>}
      <ol class="incidents scroll">
        {shown.map((incident) => {
          const isOpen = choices[incident.id] ?? incident === latest;
          const setOpen = (value: boolean) => setChoices((last) => ({ ...last, [incident.id]: value }));
          return <Item key={incident.id} incident={incident} now={now} isOpen={isOpen} setOpen={setOpen} />;
        })}
      </ol>
    </Section>
  );
}

interface ItemProps {
  readonly incident: Incident;
  readonly now: number;
  readonly isOpen: boolean;
  readonly setOpen: (open: boolean) => void;
}

function Item({ incident, now, isOpen, setOpen }: ItemProps) {
  const { title, result, time, phases, events, omittedEvents } = incident;
  return (
    <li>
      <button type="button" class="incident" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        <Icon tone={toneOf(incident)} />
        <span class="title">{title}</span>
        <time dateTime={new Date(time).toISOString()}>{formatShortTime(time)}</time>
        <span class="result">{[outcomeText(incident, now), result].filter(Boolean).join(" · ")}</span>
      </button>
      {isOpen && (
        // A newer failure must not collapse the incident that the user is reading.
        <div class="incident-body" onFocusIn={() => setOpen(true)}>
          {phases.length > 0 && <Timeline start={time} phases={phases} />}
          <HiddenCause within={[title, result]} command="sudo crm history log" />
          <details open={phases.length === 0}>
            <summary>Journal</summary>
            <ol class="journal">
              {events.map((event, index) => (
                <li key={index}>
                  <span class="muted">+{formatElapsed(event.time - time)}</span>
                  <span>{event.text}</span>
                </li>
              ))}
            </ol>
            {omittedEvents > 0 && (
              <p class="muted">
                {omittedEvents} more in <code>crm history log</code>
              </p>
            )}
          </details>
        </div>
      )}
    </li>
  );
}

function toneOf({ severity, outcome }: Incident): Tone {
  if (severity === "info") return outcome === "completed" ? "good" : "quiet";
  return severity === "critical" && outcome !== "recovered" ? "bad" : "warning";
}

/** Returns the outcome of an incident, or "" for a change that was completed without an outage. */
function outcomeText(incident: Incident, now: number): string {
  return incident.outcome === "completed" && !incident.outage ? "" : capitalize(describeOutcome(incident, now));
}

function Timeline({ start, phases }: { start: number; phases: readonly IncidentPhase[] }) {
  const known = Math.max(1, ...phases.map((phase) => (phase.end ?? phase.start) - start));
  // A running phase has no end yet, so it gets the last quarter of the scale.
  const scale = phases.some(({ end }) => end === undefined) ? known / 0.75 : known;
  const percent = (time: number) => (100 * (time - start)) / scale;
  return (
    <ol class="timeline" aria-label="Timeline">
      {phases.map((phase, index) => {
        const left = Math.min(99, percent(phase.start));
        const width = Math.max(1, (phase.end === undefined ? 100 : percent(phase.end)) - left);
        return (
          <li key={index} class={`${phase.kind} ${phase.state}`}>
            <span>{phase.label}</span>
            <span class="duration">{describePhase(phase)}</span>
            <svg aria-hidden="true">
              <rect x={`${left}%`} width={`${width}%`} height="100%" rx="3" />
            </svg>
          </li>
        );
      })}
    </ol>
  );
}

function describePhase({ start, end, state }: IncidentPhase): string {
  if (end === undefined) return "running…";
  return state === "done" ? formatElapsed(end - start) : `${state} after ${formatElapsed(end - start)}`;
}
