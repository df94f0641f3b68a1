/** The backend table of the overview. */
import { nodeBackends } from "../backends.js";
import type { StatusModel } from "../model.js";
import { upCount } from "./node-rows.js";
import type { BackendRow } from "./types.js";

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
