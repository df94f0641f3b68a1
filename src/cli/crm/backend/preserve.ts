/** Keeps a loaded file from silently undoing `crm backend`, whose settings are rarely in the file. */
import type { Configuration } from "../../../core/cib/configuration.js";
import { haproxyResources, SERVER_STATES, serverStatesOf, withServerStates } from "../../../core/cib/server-states.js";

/** A resource keeps its `server_states` unless `loaded` sets it. Returns a warning for each difference. */
export function preserveServerStates(base: Configuration, loaded: Configuration) {
  let configuration = loaded;
  const warnings: string[] = [];
  for (const resource of haproxyResources(base)) {
    const successor = haproxyResources(loaded).find(({ id }) => id === resource.id);
    const current = serverStatesOf(resource, base) ?? "";
    const replacement = successor && serverStatesOf(successor, loaded);
    if (current === (replacement ?? "")) continue;
    const setting = `${SERVER_STATES}="${current}"`;
    if (!successor) warnings.push(`${resource.id} is removed, and with it ${setting}`);
    else if (replacement !== undefined) warnings.push(`${resource.id}: ${setting} is replaced with "${replacement}"`);
    else {
      configuration = withServerStates(configuration, resource.id, current);
      warnings.push(`${resource.id} keeps ${setting}; change it with \`crm backend\``);
    }
  }
  return { configuration, warnings };
}
