/** The alert agents that come with Quorate, and the events that an alert receives. */
import { primitiveId } from "../model/names.js";
import { type Alert, type AlertSubject, allResources, type Configuration, primitivesOf } from "./configuration.js";
import { addressesOf, findSetup } from "./setups/setups.js";

/** An alert names one of these instead of a path. Each node finds the program in its own installation. */
export const MAIL_AGENT = "quorate:mail";
export const WEBHOOK_AGENT = "quorate:webhook";
export const NAMED_AGENTS: readonly string[] = [MAIL_AGENT, WEBHOOK_AGENT];

export const WEBHOOK_FORMATS = ["json", "ntfy"] as const;

const OWN_AGENT = /(?:^quorate:|\/alert-agents\/)(mail|notify|webhook)$/;
const PACEMAKER_SUBJECTS: readonly AlertSubject[] = ["nodes", "fencing", "resources"];

/** Returns the file name of the alert's agent in the folder alert-agents, or undefined for any other program. */
export function ownAgentOf({ path }: Pick<Alert, "path">): string | undefined {
  return OWN_AGENT.exec(path)?.[1];
}

/**
 * Returns the types of event that the alert receives. An agent that was written for Pacemaker gets the verdict only if
 * it selects it. The mail agent gets it with the events of resources, because an outage need not fail any operation.
 */
export function subjectsOf(alert: Alert): readonly AlertSubject[] {
  const agent = ownAgentOf(alert);
  const isForVerdict = alert.path === MAIL_AGENT || agent === "webhook";
  const subjects = alert.select ?? (isForVerdict ? ["verdict"] : PACEMAKER_SUBJECTS);
  return agent === "mail" && subjects.includes("resources") ? [...subjects, "verdict"] : subjects;
}

/**
 * Returns the primitive whose operations stand for those of a service, or undefined if nothing has that name. For a
 * set-up, a group or a clone, that is its first address, or else its first primitive.
 */
export function findLeadingPrimitive(configuration: Configuration, service: string): string | undefined {
  const resource = allResources(configuration).find(({ id }) => id === primitiveId(service));
  if (resource?.kind === "primitive") return service;
  const primitives = resource ? primitivesOf(resource) : (findSetup(configuration, service)?.vips ?? []);
  return (primitives.find((each) => addressesOf(each).length > 0) ?? primitives[0])?.id;
}
