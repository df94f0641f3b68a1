/** The banner at the top: the verdict or, during an outage, why there is none. */
import type { ComponentChildren } from "preact";
import type { Overview, Tone } from "../../status/overview/schema.js";
import type { Stream } from "./api.js";
import { formatTime } from "./format.js";
import { Command, HiddenCause, Icon, Status } from "./widgets.js";

const LEVELS = {
  ok: { word: "Healthy", tone: "good" },
  warning: { word: "Warning", tone: "warning" },
  critical: { word: "Critical", tone: "bad" },
} as const;

export function verdictWord({ overview, outage }: Stream): string {
  if (outage) return "Disconnected";
  return overview ? LEVELS[overview.verdict.level].word : "Connecting";
}

export function Verdict({ stream }: { stream: Stream }) {
  const { overview, outage } = stream;
  const current = outage ? undefined : overview;
  const tone: Tone = current ? LEVELS[current.verdict.level].tone : "quiet";
  const headline = outage
    ? describeOutage(stream)
    : (current?.verdict.service.text ?? "Waiting for the cluster's status");
  return (
    <section class={`verdict ${outage ? "disconnected" : tone}`} aria-label="Verdict">
      <Icon tone={outage ? "warning" : tone} />
      <div>
        <p class="headline" role="status">
          <strong>{verdictWord(stream)}</strong> <span>{headline}</span>
        </p>
        {outage ? <OutageAdvice stream={stream} /> : current && <Findings overview={current} />}
        <HiddenCause within={current && [current.verdict, current.services, current.resources]} />
      </div>
    </section>
  );
}

/** Sets the commands, which are in backquotes, as code. */
function withCode(text: string): ComponentChildren {
  return text.split("`").map((part, index) => (index % 2 === 1 ? <code key={part}>{part}</code> : part));
}

function Findings({ overview: { verdict } }: { overview: Overview }): ComponentChildren {
  return (
    <ul class="findings">
      <li>
        <Status {...verdict.redundancy} />
      </li>
      {verdict.problems.map(({ critical, text, advice }) => (
        <li key={text}>
          <Status tone={critical ? "bad" : "warning"} text={text} />
          {advice && <span class="muted"> — {withCode(advice)}</span>}
        </li>
      ))}
    </ul>
  );
}

function describeOutage({ overview, outage }: Stream): string {
  if (outage?.of === "token") return "The access token has changed";
  const where = overview ? ` on ${overview.self}` : "";
  return outage?.of === "server" ? `quorate-web${where} does not answer` : `No status from quorated${where}`;
}

function OutageAdvice({ stream: { outage, time } }: { stream: Stream }) {
  if (outage?.of === "token")
    return (
      <button type="button" onClick={() => location.reload()}>
        Sign in again
      </button>
    );
  return (
    <div class="advice">
      <p>
        {time > 0 && `The data below is stale: it is from ${formatTime(time)}. `}
        The cluster may still be serving; check on another node. This page reconnects by itself.
      </p>
      {outage?.error && <p class="muted">{outage.error}</p>}
      <Command line={outage?.of === "server" ? "systemctl status quorate-web" : "systemctl status quorated"} />
    </div>
  );
}
