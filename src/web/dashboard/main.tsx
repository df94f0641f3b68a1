/** The dashboard of quorate-web. It renders the overview and the incidents, and sends only GET requests. */

import { render } from "preact";
import { useEffect } from "preact/hooks";
import { TRAFFIC_POLL_MS } from "../../core/protocol/traffic.js";
import type { Overview } from "../../status/overview/schema.js";
import type { TrafficDocument } from "../traffic.js";
import { Activity } from "./activity.js";
import { type Stream, useDocument, useStream } from "./api.js";
import { Backends } from "./backends.js";
import { Details } from "./details.js";
import { Incidents } from "./incidents.js";
import { Nodes } from "./nodes.js";
import { Resources } from "./resources.js";
import { useSelection } from "./selection.js";
import { Checks, Files, Links, Services, Tickets } from "./tables.js";
import { ThemeSwitch } from "./theme.js";
import { Verdict, verdictWord } from "./verdict.js";
import { IsStale, Status } from "./widgets.js";

function App() {
  const stream = useStream();
  const { overview } = stream;
  const selection = useSelection();
  const title = [verdictWord(stream), overview?.cluster, "Quorate"].filter(Boolean).join(" · ");
  useEffect(() => {
    document.title = title;
  }, [title]);
  return (
    <IsStale.Provider value={stream.outage !== undefined}>
      <Header stream={stream} />
      <main>
        <Verdict stream={stream} />
        {overview && <Sections {...stream} overview={overview} />}
      </main>
      {overview && selection && <Details key={selection.id} overview={overview} selection={selection} />}
    </IsStale.Provider>
  );
}

function Sections({ overview, incidents, availability, time, outage }: Stream & { overview: Overview }) {
  const traffic = useDocument<TrafficDocument>("traffic", TRAFFIC_POLL_MS).data;
  const proxies = traffic?.proxies ?? [];
  return (
    <div class={outage ? "columns stale" : "columns"}>
      <div class="column">
        <Services {...overview} />
        <Nodes traffic={proxies} overview={overview} />
        <Resources {...overview} />
        <Checks {...overview} />
        <Tickets {...overview} />
        <Backends traffic={proxies} overview={overview} />
        <Files {...overview} />
      </div>
      <div class="column">
        <Activity traffic={traffic} incidents={incidents} availability={availability} />
        <Incidents incidents={incidents} now={time} />
        <Links {...overview} />
      </div>
    </div>
  );
}

function Header({ stream: { overview, outage } }: { stream: Stream }) {
  return (
    <header class="top">
      <img src="icon.svg" alt="" width="22" height="22" />
      <h1>{overview?.cluster || "Quorate"}</h1>
      <p class="facts">{overview && describeSource(overview)}</p>
      {outage ? (
        <Status tone="bad" text={outage.of === "token" ? "Signed out" : "Reconnecting"} />
      ) : (
        overview && <Status tone="good" text="Live" />
      )}
      <ThemeSwitch />
    </header>
  );
}

function describeSource({ self, dc, quorate, quorum, revision }: Overview): string {
  const votes = `${quorate ? "quorum" : "NO QUORUM"}: ${quorum}`;
  return [`Seen from ${self}`, dc ? `DC ${dc}` : "no DC", votes, `revision ${revision}`].join(" · ");
}

render(<App />, document.getElementById("app") ?? document.body);
