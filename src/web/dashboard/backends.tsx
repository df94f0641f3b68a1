/** The proxies' backends and, for HAProxy and LVS, their servers. */
import { Fragment } from "preact";
import type { CurrentTraffic } from "../../core/protocol/traffic.js";
import type { BackendRow, Overview, ServerRow } from "../../status/overview/schema.js";
import { serverSessions } from "../../status/resources/traffic.js";
import { type SectionProps, serverId } from "./selection.js";
import { Cell, DetailsButton, Section, Status, Table } from "./widgets.js";

export function Backends({
  overview,
  select,
  isStale,
  traffic,
}: SectionProps & { traffic: readonly CurrentTraffic[] }) {
  const backends = groupByBackend(overview);
  if (backends.length === 0) return null;
  return (
    <Section title="Backends" count={backends.length} isStale={isStale}>
      <Table columns={["Backend and server", "State", "Weight", "Sessions", "Seen from"]}>
        {backends.map(({ resource, name, reports, servers }) => (
          <Fragment key={`${resource} ${name}`}>
            {(reports.length > 0 ? reports : [undefined]).map((report) => (
              <tr key={report?.nodes.join()}>
                <th scope="row">
                  <strong>{name}</strong> <span class="muted">{resource}</span>
                </th>
                <Cell column="State">{report && <Status {...report.state} />}</Cell>
                <td colSpan={2} />
                <Cell column="Seen from">{report?.nodes.join(", ")}</Cell>
              </tr>
            ))}
            {servers.map((server) => (
              <tr key={server.server}>
                <th scope="row" class="member">
                  <DetailsButton
                    text={server.server}
                    onClick={() => select({ kind: "server", id: serverId(server) })}
                  />
                </th>
                <Cell column="State">
                  <Status {...server.status} />
                  {server.reason && <span class="muted"> {server.reason}</span>}
                </Cell>
                <Cell column="Weight">{server.weight}</Cell>
                <Cell column="Sessions">{serverSessions(server, traffic)}</Cell>
                <td />
              </tr>
            ))}
          </Fragment>
        ))}
      </Table>
    </Section>
  );
}

interface Backend {
  readonly resource: string;
  readonly name: string;
  readonly reports: BackendRow[];
  readonly servers: ServerRow[];
}

function groupByBackend({ backends, servers }: Overview): Backend[] {
  const groups = new Map<string, Backend>();
  const groupOf = (resource: string, name: string) => {
    const group = groups.get(`${resource} ${name}`) ?? { resource, name, reports: [], servers: [] };
    groups.set(`${resource} ${name}`, group);
    return group;
  };
  for (const report of backends) groupOf(report.resource, report.name).reports.push(report);
  for (const server of servers) groupOf(server.resource, server.backend).servers.push(server);
  return [...groups.keys()].sort().flatMap((key) => groups.get(key) ?? []);
}
