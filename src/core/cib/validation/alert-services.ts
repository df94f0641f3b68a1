/** Checks the attribute `service` of the alert agents that come with Quorate. */

import { primitiveId } from "../../model/names.js";
import { type Alert, allResources, type Configuration, primitivesOf } from "../configuration.js";
import { findSetup } from "../setups/setups.js";
import { quoteInput } from "./issue.js";

const OWN_AGENT = /\/alert-agents\/(mail|notify)$/;

/** Returns a message for each `service` of the alert that matches no event. Events name only primitives. */
export function findAlertServiceProblems(configuration: Configuration, alert: Alert): string[] {
  if (!OWN_AGENT.test(alert.path)) return [];
  const names = new Set([alert, ...alert.recipients].flatMap(({ attributes }) => attributes.service || []));
  return [...names].flatMap((name) => {
    const resource = allResources(configuration).find(({ id }) => id === primitiveId(name));
    if (resource?.kind === "primitive") return [];
    const meant = findSetup(configuration, name)?.vips[0] ?? (resource && primitivesOf(resource)[0]);
    const remedy = meant ? `use service=${meant.id}` : "name one that `crm status full` lists";
    return `the alert ${alert.id} will report no move, because its service ${quoteInput(name)} is not a primitive resource; ${remedy}`;
  });
}
