/** The tickets of this site. */

import { formatShortTime } from "./format.js";
import type { SectionProps } from "./selection.js";
import { Cell, Section, Status, Table } from "./widgets.js";

export function Tickets({ overview: { tickets }, isStale }: Omit<SectionProps, "select">) {
  if (tickets.length === 0) return null;
  return (
    <Section title="Tickets" isStale={isStale}>
      <Table columns={["Ticket", "State", "Arbitration", "Last granted"]}>
        {tickets.map(({ name, state, arbitration, lastGranted }) => (
          <tr key={name}>
            <th scope="row">{name}</th>
            <Cell column="State">
              <Status {...state} />
            </Cell>
            <Cell column="Arbitration">{arbitration ? <Status {...arbitration} /> : "manual"}</Cell>
            <Cell column="Last granted">{lastGranted !== undefined && formatShortTime(lastGranted)}</Cell>
          </tr>
        ))}
      </Table>
    </Section>
  );
}
