/** The proxies' backends and, for HAProxy and LVS, their servers. */
import type { CurrentTraffic } from "../../core/protocol/traffic.js";
import type { Overview } from "../../status/overview/schema.js";
import { serverSessions } from "../../status/resources/traffic.js";
import { serverId } from "./selection.js";
import { detailsButton, type Row, TableSection } from "./widgets.js";

export function Backends({ overview, traffic }: { overview: Overview; traffic: readonly CurrentTraffic[] }) {
  const reports = Map.groupBy(overview.backends, ({ resource, name }) => `${name} (${resource})`);
  const servers = Map.groupBy(overview.servers, ({ resource, backend }) => `${backend} (${resource})`);
  const names = [...new Set([...reports.keys(), ...servers.keys()])].sort();
  const rows = names.flatMap((name): Row[] => [
    ...(reports.get(name) ?? [undefined]).map((report) => ({
      key: `${name} ${report?.nodes}`,
      cells: [<strong key="name">{name}</strong>, report?.state, "", "", report?.nodes.join(", ")],
    })),
    ...(servers.get(name) ?? []).map((server) => {
      const button = detailsButton("server", serverId(server), server.server, server.reason);
      const cells = [button, server.status, server.weight, serverSessions(server, traffic)];
      return { key: serverId(server), cells, isMember: true };
    }),
  ]);
  const columns = ["Backend and server", "State", "Weight", "Sessions", "Seen from"];
  return <TableSection title="Backends" columns={columns} rows={rows} />;
}
