/** The tables that show rows of the overview as they are. */
import type { Overview } from "../../status/overview/schema.js";
import { formatShortTime } from "./format.js";
import { detailsButton, type Row, TableSection } from "./widgets.js";

export function Services({ services, resources }: Overview) {
  const rows = services.map(({ name, resource, addresses, state, nodes, failover }): Row => {
    const hasOwnRow = resources.some(({ id, kind }) => kind === "service" && id === name);
    const button = detailsButton("resource", hasOwnRow ? name : resource, name);
    return { key: name, cells: [button, addresses.join(" "), state, nodes.join(" "), failover] };
  });
  const columns = ["Service", "Address", "State", "On", "If that node fails"];
  return <TableSection title="Services" columns={columns} rows={rows} />;
}

/** The checks that fail on some node come first. */
export function Checks({ checks }: Overview) {
  const failing = new Set(checks.flatMap(({ id, status }) => (status.tone === "bad" ? id : [])));
  const sorted = checks.toSorted((a, b) => Number(failing.has(b.id)) - Number(failing.has(a.id)));
  const rows = sorted.map(({ id, description, node, status, since, reason, output }, index): Row => {
    const button = detailsButton("resource", id, id, sorted[index - 1]?.id !== id && description);
    const result = output ? `${reason}: ${output}` : reason;
    return { key: `${id} ${node}`, cells: [button, node, status, formatShortTime(since), result] };
  });
  return <TableSection title="Health checks" columns={["Check", "Node", "State", "Since", "Result"]} rows={rows} />;
}

export function Tickets({ tickets }: Overview) {
  const rows = tickets.map(({ name, state, arbitration, lastGranted }) => ({
    key: name,
    cells: [name, state, arbitration ?? "manual", lastGranted !== undefined && formatShortTime(lastGranted)],
  }));
  return <TableSection title="Tickets" columns={["Ticket", "State", "Arbitration", "Last granted"]} rows={rows} />;
}

export function Files({ files }: Overview) {
  const rows = files.map(({ path, state, certificate, version, time }) => ({
    key: path,
    cells: [detailsButton("file", path), state, certificate, version, formatShortTime(time)],
  }));
  const columns = ["File", "State", "Certificate", "Version", "Changed"];
  return <TableSection title="Managed files" columns={columns} rows={rows} />;
}

export function Links({ links }: Overview) {
  const rows = links.map(({ from, to, link, address, up, since }): Row => {
    const name = `${from} → ${to} #${link}`;
    const state = up ? { tone: "good", text: "up" } : { tone: "bad", text: "down" };
    return { key: name, cells: [name, state, address, since > 0 && formatShortTime(since)] };
  });
  return <TableSection title="Links" columns={["Link", "State", "Address", "Since"]} rows={rows} />;
}
