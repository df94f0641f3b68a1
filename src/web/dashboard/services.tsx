/** One row for each service. */
import type { SectionProps } from "./selection.js";
import { Cell, DetailsButton, Section, Status, Table } from "./widgets.js";

export function Services({ overview: { services, resources }, select, isStale }: SectionProps) {
  if (services.length === 0) return null;
  const hasOwnRow = (name: string) => resources.some(({ id, kind }) => kind === "service" && id === name);
  return (
    <Section title="Services" count={services.length} isStale={isStale}>
      <Table columns={["Service", "Address", "State", "On", "If that node fails"]}>
        {services.map(({ name, resource, addresses, state, nodes, failover }) => (
          <tr key={name}>
            <th scope="row">
              <DetailsButton
                text={name}
                onClick={() => select({ kind: "resource", id: hasOwnRow(name) ? name : resource })}
              />
            </th>
            <Cell column="Address">{addresses.join(" ")}</Cell>
            <Cell column="State">
              <Status {...state} />
            </Cell>
            <Cell column="On">{nodes.join(" ")}</Cell>
            <Cell column="If that node fails">{failover && <Status {...failover} />}</Cell>
          </tr>
        ))}
      </Table>
    </Section>
  );
}
