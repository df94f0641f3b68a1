/** Says which resources the cluster would not recover, because an administrator has told it to leave them alone. */

import { nameInCommand } from "../../core/cib/setups/resource-names.js";
import { at } from "../../core/model/collections.js";
import type { ResourceId } from "../../core/model/names.js";
import { shellQuote } from "../../core/model/shell.js";
import { primitivesIn, type ResourceSettings } from "../../core/resources/scheduler/resolve/settings.js";
import type { StatusModel } from "../model.js";
import { groupRepetitions, likewise } from "../repetitions.js";

/**
 * Returns notes on the resources that are unmanaged or in maintenance. With `ids`, covers only these primitives.
 * Maintenance of the whole cluster is a problem of its own (problems/operation-problems.ts).
 */
export function maintenanceNotes({ view: { input, settings } }: StatusModel, ids?: readonly ResourceId[]): string[] {
  if (settings.options["maintenance-mode"]) return [];
  const resources = settings.resources.flatMap((root): readonly ResourceSettings[] => {
    const unmanaged = primitivesIn(root).filter(({ id, managed }) => !managed && (!ids || ids.includes(id)));
    if (unmanaged.length === 0) return [];
    return root.managed ? unmanaged : [root];
  });
  return groupRepetitions(resources, ({ maintenance }) => maintenance).map((group) => {
    const { id, maintenance } = at(group, 0);
    const others = group.slice(1).map((each) => each.id);
    const name = nameInCommand(input.configuration, id, "serving");
    const note = maintenance
      ? `${id} is in maintenance, so it is not recovered; to end that, run \`crm resource maintenance ${shellQuote(name)} off\``
      : `${id} is unmanaged, so it is not recovered; to end that, run \`crm resource manage ${shellQuote(name)}\``;
    return likewise(note, others);
  });
}
