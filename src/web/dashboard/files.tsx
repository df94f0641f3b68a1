/** The managed files, and the expiry of the certificates among them. */

import { formatShortTime } from "./format.js";
import type { SectionProps } from "./selection.js";
import { Cell, DetailsButton, Section, Status, Table } from "./widgets.js";

export function Files({ overview: { files }, select, isStale }: SectionProps) {
  if (files.length === 0) return null;
  return (
    <Section title="Managed files" count={files.length} isStale={isStale}>
      <Table columns={["File", "State", "Certificate", "Version", "Changed"]}>
        {files.map(({ path, state, certificate, version, time }) => (
          <tr key={path}>
            <th scope="row">
              <DetailsButton text={path} onClick={() => select({ kind: "file", id: path })} />
            </th>
            <Cell column="State">
              <Status {...state} />
            </Cell>
            <Cell column="Certificate">{certificate && <Status {...certificate} />}</Cell>
            <Cell column="Version">{version}</Cell>
            <Cell column="Changed">{formatShortTime(time)}</Cell>
          </tr>
        ))}
      </Table>
    </Section>
  );
}
