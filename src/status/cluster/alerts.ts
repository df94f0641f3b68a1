/** The alerts that do not work (core/alerts/failures.ts). */
import { at, groupBy } from "../../core/model/collections.js";
import { shellLine } from "../../core/model/shell.js";
import type { StatusModel } from "../model.js";

/**
 * Returns one warning for each alert, with all its online nodes. The public view has no ids, and so at most one
 * warning.
 */
export function alertWarnings({ state, view }: StatusModel) {
  const failures = view.nodes
    .filter(({ online }) => online)
    .flatMap(({ name: node }) =>
      (state.status.nodes[node]?.conditions?.alerts ?? []).map((each) => ({ ...each, node })),
    );
  return [...groupBy(failures, ({ alert }) => alert)].map(([alert, reports]) => {
    const nodes = [...new Set(reports.map(({ node }) => node))].join(" ");
    return {
      critical: false,
      text: `failing alert${alert && `: ${alert}`} on ${nodes}`,
      advice: `${at(reports, 0).reason}; after the repair, run \`crm alert ${shellLine(alert ? ["test", alert] : ["test"])}\``,
    };
  });
}
