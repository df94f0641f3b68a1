/** The dashboard of quorate-web. It renders the overview and the incidents, and sends only GET requests. */

import { render } from "preact";
import { useEffect } from "preact/hooks";
import { TRAFFIC_POLL_MS } from "../../core/protocol/traffic.js";
import type { Overview } from "../../status/overview/schema.js";
import type { TrafficDocument } from "../traffic.js";
import { Activity } from "./activity.js";
import { type Stream, useDocument, useStream } from "./api.js";
import { Backends } from "./backends.js";
import { Checks } from "./checks.js";
import { Details } from "./details.js";
import { Files } from "./files.js";
import { Incidents } from "./incidents.js";
import { Links, Nodes } from "./nodes.js";
import { Resources } from "./resources.js";
import { useSelection } from "./selection.js";
import { Services } from "./services.js";
import { ThemeSwitch } from "./theme.js";
import { Tickets } from "./tickets.js";
import { Verdict, verdictWord } from "./verdict.js";
import { Status } from "./widgets.js";

function App() {
  const stream = useStream();
  const { overview, incidents, availability, time, outage } = stream;
  const [selection, select] = useSelection();
  const title = [verdictWord(stream), overview?.cluster, "Quorate"].filter(Boolean).join(" · ");
  useEffect(() => {
    document.title = title;
  }, [title]);
  const isStale = outage !== undefined;
  const traffic = useDocument<TrafficDocument>("traffic", isStale || !overview, TRAFFIC_POLL_MS).data;
  const proxies = traffic?.proxies ?? [];
  return (
    <>
      <Header stream={stream} />
      <main>
        <Verdict stream={stream} />
        {overview && (
          <div class={isStale ? "columns stale" : "columns"}>
            <div class="column">
              <Services overview={overview} select={select} isStale={isStale} />
              <Nodes traffic={proxies} overview={overview} select={select} isStale={isStale} />
              <Resources overview={overview} select={select} isStale={isStale} />
              <Checks overview={overview} select={select} isStale={isStale} />
              <Tickets overview={overview} isStale={isStale} />
              <Backends traffic={proxies} overview={overview} select={select} isStale={isStale} />
              <Files overview={overview} select={select} isStale={isStale} />
            </div>
            <div class="column">
              <Activity traffic={traffic} incidents={incidents} availability={availability} isStale={isStale} />
              <Incidents incidents={incidents} now={time} isStale={isStale} />
              <Links overview={overview} isStale={isStale} />
            </div>
          </div>
        )}
      </main>
      {overview && selection && (
        <Details
          key={selection.id}
          overview={overview}
          selection={selection}
          isStale={isStale}
          onClose={() => history.state && history.back()}
        />
      )}
    </>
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
