/** The actions offered for the selected row. Each is a `crm` command, so the screen needs no logic for them. */

import { nameInCommand } from "../core/cib/setups/resource-names.js";
import { backendArguments } from "../core/health/forecast/backend-command.js";
import { nodeActions, resourceActions } from "../status/actions.js";
import type { StatusModel } from "../status/model.js";
import type { ServerRow } from "../status/overview/overview.js";
import type { Target } from "./table.js";

/** The arguments of a `crm` command. */
export type CrmCommand = readonly string[];

/** Each action is chosen with a single digit. */
const MAX_ACTIONS = 9;

export function availableActions(target: Target, status: StatusModel): CrmCommand[] {
  switch (target.kind) {
    case "node":
      return nodeActions(target.node.name, status).map(({ args }) => args);
    case "resource":
      return resourceActions(target.resource.id, status)
        .slice(0, MAX_ACTIONS)
        .map(({ args }) => args);
    case "server":
      return serverActions(target.server, status);
    default:
      return [];
  }
}

const SERVER_VERBS = { ready: ["drain", "disable"], drain: ["enable", "disable"], maint: ["enable", "drain"] } as const;

function serverActions({ resource, backend, server, state }: ServerRow, { view }: StatusModel): CrmCommand[] {
  const name = nameInCommand(view.input.configuration, resource, "server");
  return SERVER_VERBS[state].map((verb) => backendArguments(verb, [`${backend}/${server}`], name));
}
