/** Tells routine commands from those of an administrator. */
import { failureAttributeResource } from "../cib/operations/failure-attributes.js";
import type { JournalEntry } from "./entry.js";
import type { CommandSummary } from "./event.js";

/**
 * Returns whether the command is routine, rather than an administrator's change. Agents update transient attributes all
 * the time, and a join is listed when the node appears.
 */
export function isBookkeeping({ request, names }: CommandSummary): boolean {
  const isAdministrative = (name: string) =>
    name === "standby" || name === "maintenance" || failureAttributeResource(name) !== undefined;
  return request === "redeem-token" || (request === "set-status-attributes" && !names.some(isAdministrative));
}

/**
 * Returns whether the entry is an agent's update of a transient attribute, which the journal records as a command of
 * the agent's user.
 */
export function isAttributeUpdate({ event }: JournalEntry): boolean {
  return event.kind === "command" && event.command.request === "set-status-attributes" && isBookkeeping(event.command);
}
