/** The resource table and its filter. */
import { useState } from "preact/hooks";
import type { ResourceRow } from "../../status/overview/schema.js";
import { describeNodes, formatShortTime, formatTime } from "./format.js";
import type { SectionProps } from "./selection.js";
import { Cell, DetailsButton, Section, Status, Table } from "./widgets.js";

/** A shorter table needs no filter. */
const MIN_ROWS_TO_FILTER = 10;
const INFINITY = 1_000_000;

export function Resources({ overview: { resources }, select, isStale }: SectionProps) {
  const [text, setText] = useState("");
  const [onlyProblems, setOnlyProblems] = useState(false);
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
    <Section title="Resources" isStale={isStale} tools={tools}>
      {rows.length === 0 ? (
        <p class="empty">{resources.length === 0 ? "No resources are configured." : "No resource matches."}</p>
      ) : (
        <Table columns={["Resource", "State", "Node", "Address", "Since", "Failures", "Standby"]}>
          {rows.map((row) => (
            <Row key={row.id} row={row} onSelect={() => select({ kind: "resource", id: row.id })} />
          ))}
        </Table>
      )}
      <span id="after-resources" tabIndex={-1} />
    </Section>
  );
}

function Row({ row, onSelect }: { row: ResourceRow; onSelect: () => void }) {
  const { id, kind, service, group, clone, state, address, since, failures, lastFailure, standby } = row;
  const note = kind === "primitive" ? clone && "clone" : kind.replace("-", " ");
  return (
    <>
      <tr class={lastFailure && "has-note"}>
        <th scope="row" class={(service ?? group) && "member"}>
          <DetailsButton text={id} onClick={onSelect} /> {note && <span class="muted">{note}</span>}
        </th>
        <Cell column="State">
          <Status {...state} />
        </Cell>
        <Cell column="Node">{describeNodes(row) || undefined}</Cell>
        <Cell column="Address">{address}</Cell>
        <Cell column="Since">{since !== undefined && formatShortTime(since)}</Cell>
        <Cell column="Failures">
          {failures > 0 && <Status tone="warning" text={failures >= INFINITY ? "INFINITY" : String(failures)} />}
        </Cell>
        <Cell column="Standby">{standby && (standby.ready ? standby.text : <Status {...standby} />)}</Cell>
      </tr>
      {lastFailure && (
        <tr class="note">
          <td colSpan={7}>
            Last failure at {formatTime(lastFailure.time)}: {lastFailure.text}
          </td>
        </tr>
      )}
    </>
  );
}

function matches({ id, service, group, clone, agent, address, nodes, state }: ResourceRow, filter: string): boolean {
  const text = [id, service, group, clone, agent, address, ...nodes, state.text].join(" ").toLowerCase();
  return filter
    .toLowerCase()
    .split(/\s+/)
    .every((word) => text.includes(word));
}

function hasProblem({ state, failures, standby }: ResourceRow): boolean {
  return state.tone === "bad" || state.tone === "warning" || failures > 0 || standby?.tone === "warning";
}
