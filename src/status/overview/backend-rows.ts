/** The backend table of the overview. */
import { type BackendServer, backendServers, nodeBackends } from "../health/backends.js";
import type { StatusModel } from "../model.js";
import { upCount } from "./node-rows.js";
import type { BackendRow, Label, ServerRow } from "./schema.js";

export function backendRows(model: StatusModel): BackendRow[] {
  const rows = new Map<string, BackendRow>();
  for (const { name: node } of model.view.nodes) {
    for (const { backend, up, down } of nodeBackends(node, model)) {
      const key = JSON.stringify([backend, up, down]);
      const nodes = [...(rows.get(key)?.nodes ?? []), node];
      rows.set(key, { ...splitName(backend, model), nodes, up, total: up + down, state: upCount(up, up + down) });
    }
  }
  return [...rows.keys()].sort().flatMap((key) => rows.get(key) ?? []);
}

/** Splits `RESOURCE.BACKEND`. Both parts may contain dots. */
function splitName(backend: string, { view }: StatusModel): Pick<BackendRow, "resource" | "name"> {
  const owner = view.settings.primitives.findLast(({ id }) => backend.startsWith(`${id}.`));
  const resource = owner?.id ?? backend.split(".")[0] ?? "";
  return { resource, name: backend.slice(resource.length + 1) };
}

export function serverRows(model: StatusModel): ServerRow[] {
  return backendServers(model).map((server) => ({ ...server, status: serverStatus(server) }));
}

function serverStatus({ state, health, sessions, reports }: BackendServer): Label {
  if (health === "missing") return { text: "not configured", tone: "warning" };
  if (state === "maint") return { text: "disabled", tone: "quiet" };
  if (state === "drain") return { text: sessions === 0 ? "drained" : "draining", tone: "warning" };
  if (health === "down") return { text: "DOWN", tone: "bad" };
  if (health === "up") return { text: "up", tone: "good" };
  if (health !== "partial") return { text: health, tone: "quiet" };
  const nodes = reports.filter((report) => report.health === "down").map(({ node }) => node);
  return { text: `down on ${nodes.join(" ")}`, tone: "warning" };
}
