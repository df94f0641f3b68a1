/** The backend table of the overview. */
import { type BackendServer, backendRemark, backendServers, backendTone, nodeBackends } from "../health/backends.js";
import type { StatusModel } from "../model.js";
import type { BackendRow, Label, ServerRow } from "./schema.js";

export function backendRows(model: StatusModel): BackendRow[] {
  const rows = new Map<string, BackendRow>();
  for (const { name: node } of model.view.nodes) {
    for (const backend of nodeBackends(node, model)) {
      const { id, resource, backend: name, up, down, expectation } = backend;
      const state = { text: `${up}/${up + down} up${backendRemark(backend)}`, tone: backendTone(backend) };
      const key = JSON.stringify([id, up, down, state]);
      const nodes = [...(rows.get(key)?.nodes ?? []), node];
      rows.set(key, { resource, name, nodes, up, total: up + down, expectation, state });
    }
  }
  return [...rows.keys()].sort().flatMap((key) => rows.get(key) ?? []);
}

export function serverRows(model: StatusModel): ServerRow[] {
  return backendServers(model).map((server) => ({ ...server, status: serverStatus(server) }));
}

function serverStatus({ state, health, sessions, reports, faultyOn }: BackendServer): Label {
  if (health === "missing") return { text: "not configured", tone: "warning" };
  if (state === "maint") return { text: "disabled", tone: "quiet" };
  if (state === "drain") return { text: sessions === 0 ? "drained" : "draining", tone: "warning" };
  if (health === "down" && faultyOn.length === 0) return { text: "down (expected)", tone: "quiet" };
  if (health === "down") return { text: "DOWN", tone: "bad" };
  if (health === "up") return { text: "up", tone: "good" };
  if (health !== "partial") return { text: health, tone: "quiet" };
  const nodes = reports.filter((report) => report.health === "down").map(({ node }) => node);
  return { text: `down on ${nodes.join(" ")}`, tone: faultyOn.length > 0 ? "warning" : "quiet" };
}
