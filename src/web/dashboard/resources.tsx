/** The resource table and its filter. */
import { useState } from "preact/hooks";
import { formatScore } from "../../core/model/score.js";
import type { Overview, ResourceRow } from "../../status/overview/schema.js";
import { describeNodes, formatShortTime, formatTime } from "./format.js";
import { detailsButton, type Row, Section, Table } from "./widgets.js";

/** A shorter table needs no filter. */
const MIN_ROWS_TO_FILTER = 10;
const COLUMNS = ["Resource", "State", "Node", "Address", "Since", "Failures", "Standby"];

export function Resources({ resources, verdict }: Overview) {
  const [text, setText] = useState("");
  const [onlyProblems, setOnlyProblems] = useState(false);
  const troubled = new Set(verdict.problems.flatMap((problem) => problem.resources));
  // The problem of a service that is down does not list the check that fails, so the row's own state counts too.
  const hasProblem = ({ id, state }: ResourceRow) => troubled.has(id) || ["bad", "warning"].includes(state.tone);
  const hits = resources.filter((row) => matches(row, text) && (!onlyProblems || hasProblem(row)));
  // Without its service and its group, a part would appear to belong to the row above it.
  const shown = new Set(hits.flatMap(({ id, service, group }) => [id, service, group]));
  const rows = resources.filter(({ id }) => shown.has(id));
  const canFilter = resources.length >= MIN_ROWS_TO_FILTER || text !== "" || onlyProblems;
  const tools = canFilter ? (
    <>
      <span class="muted" role="status">
        {rows.length} of {resources.length}
      </span>
      <label>
        <input type="checkbox" checked={onlyProblems} onChange={() => setOnlyProblems(!onlyProblems)} /> Problems only
      </label>
      <input
        type="search"
        aria-label="Filter resources"
        placeholder="Filter"
        value={text}
        onInput={({ currentTarget }) => setText(currentTarget.value)}
      />
      <a class="skip" href="#after-resources">
        Skip the table
      </a>
    </>
  ) : (
    resources.length > 0 && <span class="muted">Select a resource to see why it runs there</span>
  );
  return (
    <Section title="Resources" tools={tools}>
      {rows.length === 0 ? (
        <p class="empty">{resources.length === 0 ? "No resources are configured." : "No resource matches."}</p>
      ) : (
        <Table columns={COLUMNS} rows={rows.map(toRow)} />
      )}
      <span id="after-resources" tabIndex={-1} />
    </Section>
  );
}

function toRow(row: ResourceRow): Row {
  const { id, kind, service, group, clone, state, address, since, failures, lastFailure, standby } = row;
  const cells = [
    detailsButton("resource", id, id, kind === "primitive" ? clone && "clone" : kind.replace("-", " ")),
    state,
    describeNodes(row),
    address,
    since !== undefined && formatShortTime(since),
    failures > 0 && { tone: "warning", text: formatScore(failures) },
    standby?.ready ? standby.text : standby,
  ];
  const note = lastFailure && `Last failure at ${formatTime(lastFailure.time)}: ${lastFailure.text}`;
  return { key: id, cells, isMember: (service ?? group) !== undefined, note };
}

function matches({ id, service, group, clone, agent, address, nodes, state }: ResourceRow, filter: string): boolean {
  const text = [id, service, group, clone, agent, address, ...nodes, state.text].join(" ").toLowerCase();
  return filter
    .toLowerCase()
    .split(/\s+/)
    .every((word) => text.includes(word));
}
