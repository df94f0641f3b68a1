/** The result of each health check on each node. */
import { formatShortTime } from "./format.js";
import type { SectionProps } from "./selection.js";
import { Cell, DetailsButton, Section, Status, Table } from "./widgets.js";

export function Checks({ overview: { checks }, select, isStale }: SectionProps) {
  if (checks.length === 0) return null;
  const failing = new Set(checks.flatMap(({ id, status }) => (status.tone === "bad" ? id : [])));
  const rows = checks.toSorted((a, b) => Number(failing.has(b.id)) - Number(failing.has(a.id)));
  return (
    <Section title="Health checks" count={rows.length} isStale={isStale}>
      <Table columns={["Check", "Node", "State", "Since", "Result"]}>
        {rows.map(({ id, description, node, status, since, reason, output }, index) => (
          <tr key={`${id} ${node}`}>
            <th scope="row">
              <DetailsButton text={id} onClick={() => select({ kind: "resource", id })} />{" "}
              {rows[index - 1]?.id !== id && <span class="muted">{description}</span>}
            </th>
            <Cell column="Node">{node}</Cell>
            <Cell column="State">
              <Status {...status} />
            </Cell>
            <Cell column="Since">{formatShortTime(since)}</Cell>
            <Cell column="Result">{output ? `${reason}: ${output}` : reason}</Cell>
          </tr>
        ))}
      </Table>
    </Section>
  );
}
