/** Says which resources the cluster would not recover, because an administrator has told it to leave them alone. */
import type { ResourceId } from "../../core/model/names.js";
import { primitivesIn } from "../../core/scheduler/resolve/settings.js";
import type { StatusModel } from "../model.js";

/** With `ids`, covers only these primitives. Maintenance of the whole cluster is a problem of its own (health.ts). */
export function maintenanceNotes({ view: { settings } }: StatusModel, ids?: readonly ResourceId[]): string[] {
  if (settings.options["maintenance-mode"]) return [];
  return settings.resources.flatMap((root) => {
    const unmanaged = primitivesIn(root).filter(({ id, managed }) => !managed && (!ids || ids.includes(id)));
    if (unmanaged.length === 0) return [];
    return (root.managed ? unmanaged : [root]).map(({ id, maintenance }) =>
      maintenance
        ? `${id} is in maintenance, so it is not recovered; to end that, run \`crm resource maintenance ${id} off\``
        : `${id} is unmanaged, so it is not recovered; to end that, run \`crm resource manage ${id}\``,
    );
  });
}
